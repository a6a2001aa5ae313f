package io.moldau.broker.registry.format;

import org.jspecify.annotations.NullMarked;

/// A check has ended without a result, because it needs too much time or memory, or is nested too
/// deeply.
@NullMarked
public final class CheckLimitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public CheckLimitException(String message) {
        super(message, null, false, false);
    }
}
