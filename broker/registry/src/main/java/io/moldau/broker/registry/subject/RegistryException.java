package io.moldau.broker.registry.subject;

import org.jspecify.annotations.NullMarked;

/// Ends a request with an error of Confluent's API.
@NullMarked
public final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int code;

    /// @param code an HTTP status, which two more digits may follow
    public RegistryException(int code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public int code() {
        return code;
    }

    public int status() {
        return code < 1_000 ? code : code / 100;
    }
}
