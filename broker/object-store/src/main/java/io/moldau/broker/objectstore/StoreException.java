package io.moldau.broker.objectstore;

import java.io.IOException;

/// A failure of an object store. The message names the cause and the remedy, and no secret.
public class StoreException extends IOException {
    private static final long serialVersionUID = 1;

    public enum Kind {
        /// The store works, and has no object with the key.
        NOT_FOUND,
        /// The object ends before the requested range does.
        OUT_OF_RANGE,
        /// The store did not respond, or failed. A later call may succeed.
        UNAVAILABLE,
        /// The credentials are missing or wrong, or the store refuses the request for its
        /// permissions or a quota.
        DENIED,
        /// The bucket, the region, another setting or the node's clock is wrong.
        MISCONFIGURED
    }

    private final Kind kind;

    public StoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public StoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
