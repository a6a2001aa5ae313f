package io.moldau.chaos.fault;

/// Thrown if the preconditions of a fault are not met. The message gives the reason.
final class FaultSkippedException extends RuntimeException {
    FaultSkippedException(String reason) {
        super(reason);
    }
}
