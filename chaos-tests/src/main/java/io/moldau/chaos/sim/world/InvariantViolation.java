package io.moldau.chaos.sim.world;

import com.google.errorprone.annotations.FormatMethod;
import java.io.Serial;
import java.util.Locale;

/// Thrown when a checker detects a violated invariant.
public final class InvariantViolation extends RuntimeException {
    @Serial private static final long serialVersionUID = 1L;

    public InvariantViolation(String message) {
        super(message);
    }

    /// @throws Violation if the condition is false
    @FormatMethod
    public static void require(boolean condition, String message, Object... args) {
        if (!condition) {
            throw new InvariantViolation(String.format(Locale.ROOT, message, args));
        }
    }
}
