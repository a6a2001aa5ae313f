package io.moldau.broker.link.common;

/// The failure of a link operation. The message is for the operator and has no credentials.
public final class LinkException extends Exception {
    private static final long serialVersionUID = 1;

    public enum Kind {
        PERMANENT,

        /// The failure may disappear when the operation is repeated.
        RETRIABLE,

        /// The two clusters are no longer a pair.
        NOT_IN_PAIR,

        /// The other cluster has rejected the link's credentials. Another of its nodes may not.
        LOGIN_REJECTED,

        /// The other cluster has not authorized the request.
        DENIED
    }

    private final Kind kind;

    public LinkException(String message) {
        this(message, Kind.PERMANENT);
    }

    public LinkException(String message, Kind kind) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public static LinkException retriable(String message) {
        return new LinkException(message, Kind.RETRIABLE);
    }

    public boolean is(Kind expected) {
        return kind == expected;
    }

    public boolean isRetriable() {
        return kind == Kind.RETRIABLE || kind == Kind.LOGIN_REJECTED;
    }
}
