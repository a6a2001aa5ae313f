package io.moldau.chaos.sim.world;

import com.google.errorprone.annotations.FormatMethod;
import java.io.Serial;
import java.util.Locale;

/// Thrown when a checker detects a violated invariant.
public final class Violation extends RuntimeException {
    @Serial private static final long serialVersionUID = 1L;

    public Violation(String message) {
        super(message);
    }

    /// @throws Violation if the condition is false
    @FormatMethod
    public static void unless(boolean holds, String message, Object... facts) {
        if (!holds) {
            throw new Violation(String.format(Locale.ROOT, message, facts));
        }
    }
}
