package io.moldau.quorum;

/// A change of the members was not started, because the quorum could not commit afterwards.
public final class UnsafeChangeException extends RuntimeException {
    UnsafeChangeException(String message) {
        super(message);
    }
}
