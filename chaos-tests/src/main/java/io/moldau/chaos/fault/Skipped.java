package io.moldau.chaos.fault;

/// Thrown if the preconditions of a fault are not met. The message gives the reason.
final class Skipped extends RuntimeException {
    Skipped(String why) {
        super(why);
    }
}
