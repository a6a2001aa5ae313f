package io.moldau.chaos.sim.world;

import com.google.errorprone.annotations.FormatMethod;
import java.io.Serial;
import java.util.Locale;
import java.util.Optional;

/// Thrown when a checker detects a violated invariant.
public final class InvariantViolation extends RuntimeException {
    @Serial private static final long serialVersionUID = 1L;

    private static final ThreadLocal<InvariantViolation> FIRST = new ThreadLocal<>();

    public InvariantViolation(String message) {
        super(message);
        if (FIRST.get() == null) {
            FIRST.set(this);
        }
    }

    /// Returns and forgets this thread's first violation. One that is thrown in the callback of a
    /// future reaches no caller.
    public static Optional<InvariantViolation> takeFirst() {
        var first = Optional.ofNullable(FIRST.get());
        FIRST.remove();
        return first;
    }

    /// @throws InvariantViolation if the condition is false
    @FormatMethod
    public static void require(boolean condition, String message, Object... args) {
        if (!condition) {
            throw new InvariantViolation(String.format(Locale.ROOT, message, args));
        }
    }
}
