package io.moldau.broker.link.common;

/// The failure of a link operation. The message is for the operator and has no credentials.
public final class LinkException extends Exception {
    private static final long serialVersionUID = 1;

    private enum Kind {
        PERMANENT,
        RETRIABLE,
        NOT_IN_PAIR
    }

    private final Kind kind;

    public LinkException(String message) {
        this(message, Kind.PERMANENT);
    }

    private LinkException(String message, Kind kind) {
        super(message, null, false, false);
        this.kind = kind;
    }

    /// Returns a failure that may disappear when the operation is repeated.
    public static LinkException retriable(String message) {
        return new LinkException(message, Kind.RETRIABLE);
    }

    /// Returns the failure of a request between two clusters that are no longer a pair.
    public static LinkException notInPair(String message) {
        return new LinkException(message, Kind.NOT_IN_PAIR);
    }

    public boolean isNotInPair() {
        return kind == Kind.NOT_IN_PAIR;
    }

    public boolean isRetriable() {
        return kind == Kind.RETRIABLE;
    }
}
