package io.moldau.quorum;

/// Thrown if an operation requires the quorum leader and this node is not the leader. The operation
/// had no effect.
public final class NotLeaderException extends RuntimeException {
    public NotLeaderException(String message) {
        super(message);
    }
}
