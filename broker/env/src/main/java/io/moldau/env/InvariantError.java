package io.moldau.env;

/// Signals an invariant violation; see [Invariant]. The message contains the offending values.
public final class InvariantError extends Error {
    private static final long serialVersionUID = 1;

    InvariantError(String message) {
        super(message);
    }
}
