package io.moldau.broker.app;

/// Thrown if the node cannot start. The message is one sentence for the operator that states the
/// cause and the remedy.
public final class StartupException extends RuntimeException {
    private final ExitReason reason;

    public StartupException(ExitReason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public StartupException(ExitReason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public ExitReason reason() {
        return reason;
    }
}
