package io.moldau.quorum.common;

/// Thrown if the quorum cannot start on its data. The message gives the operator the cause and the
/// remedy.
public final class QuorumStartException extends RuntimeException {
    public QuorumStartException(String message) {
        super(message);
    }

    public QuorumStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
