package io.moldau.peer;

/// Thrown if the inter-node port cannot be bound. The message is one sentence for the operator.
public final class PeerUnavailableException extends RuntimeException {
    public PeerUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
