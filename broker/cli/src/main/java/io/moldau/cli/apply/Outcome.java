package io.moldau.cli.apply;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/// A row of the output.
@NullMarked
record Outcome(Target target, Result result, String message) {
    /// In the order of the output, which ends with what needs attention.
    enum Result {
        CHANGED,
        WOULD_CHANGE,
        WOULD_REMOVE,
        /// A difference that the command leaves as it is.
        KEPT,
        /// There may be a difference.
        UNCHECKED,
        FAILED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Outcome failed(Target target, String reason) {
        return new Outcome(
                target, Result.FAILED, "Could not apply %s. %s".formatted(target, reason));
    }
}
