package io.moldau.broker.net;

/// Signals that a listener could not be bound. The message is one sentence for the operator and
/// includes the remedy.
public final class BindFailedException extends RuntimeException {
    BindFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
