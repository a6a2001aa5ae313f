package io.moldau.quorum.common;

/// Thrown if the outcome of a command is unknown: it timed out, the node is not the leader, or the
/// quorum is closed or has failed. The command may still commit later, so only idempotent commands
/// should be retried.
public final class QuorumUnavailableException extends RuntimeException {
    public QuorumUnavailableException(String message) {
        super(message);
    }

    public QuorumUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
