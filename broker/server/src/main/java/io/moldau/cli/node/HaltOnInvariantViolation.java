package io.moldau.cli.node;

import io.moldau.cli.common.ExitStatus;
import io.moldau.env.Invariant;
import io.moldau.env.InvariantError;
import java.io.PrintStream;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Halts the process immediately when any thread detects an [Invariant] violation.
///
/// There is no clean shutdown, because it would mark possibly incorrect state as clean. The next
/// start recovers as after a crash.
public final class HaltOnInvariantViolation {
    private static final Logger LOGGER = LoggerFactory.getLogger(HaltOnInvariantViolation.class);

    private final PrintStream err;
    private final IntConsumer halt;

    /// @param halt terminates the process with a status, like [Runtime#halt]
    public HaltOnInvariantViolation(PrintStream err, IntConsumer halt) {
        this.err = err;
        this.halt = halt;
    }

    public void install() {
        Invariant.setViolationHandler(this::onViolation);
    }

    private void onViolation(InvariantError violation) {
        try {
            LOGGER.atError().setCause(violation).log("halting after an invariant violation");
            err.println(
                    "moldau: Halted after an invariant violation: %s. Restart the node, and please report this bug."
                            .formatted(violation.getMessage()));
            err.flush();
        } finally {
            halt.accept(ExitStatus.INVARIANT_VIOLATION);
        }
    }
}
