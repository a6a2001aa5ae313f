package io.moldau.broker.link.common;

/// The failure of a link operation. The message is for the operator and has no credentials.
public final class LinkException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean retriable;

    public LinkException(String message) {
        this(message, false);
    }

    private LinkException(String message, boolean retriable) {
        super(message, null, false, false);
        this.retriable = retriable;
    }

    /// Returns a failure that may disappear when the operation is repeated.
    public static LinkException retriable(String message) {
        return new LinkException(message, true);
    }

    public boolean isRetriable() {
        return retriable;
    }
}
