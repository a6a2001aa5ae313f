package io.moldau.env;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the reason for a failure in a chain of exceptions.
public final class FailureCauses {
    private static final int DEPTH_MAX = 32;

    private FailureCauses() {}

    public static Throwable rootCause(Throwable failure) {
        var cause = failure;
        for (int depth = 0; cause.getCause() != null && depth < DEPTH_MAX; depth++) {
            cause = cause.getCause();
        }
        return cause;
    }

    /// Returns true if the failure or one of its causes has the type.
    public static boolean hasCause(@Nullable Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(DEPTH_MAX)
                .anyMatch(type::isInstance);
    }

    /// The failure without the wrappers that futures add.
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? unwrap(failure.getCause())
                : failure;
    }

    /// The outermost message, which names the operation, and the innermost, which names the cause.
    public static String describe(Throwable failure) {
        var outer = unwrap(failure);
        var root = rootCause(outer);
        boolean needsType =
                root instanceof IOException || root instanceof Error || root.getMessage() == null;
        var cause = needsType ? root.toString() : root.getMessage();
        var text = root.equals(outer) ? cause : outer.getMessage() + " (" + cause + ")";
        return text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
    }
}
