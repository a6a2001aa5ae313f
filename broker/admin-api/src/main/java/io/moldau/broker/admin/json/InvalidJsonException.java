package io.moldau.broker.admin.json;

/// Thrown if JSON or a parameter does not match its type. The message never quotes a value, which
/// may be a password.
public final class InvalidJsonException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvalidJsonException(String message) {
        super(message);
    }
}
