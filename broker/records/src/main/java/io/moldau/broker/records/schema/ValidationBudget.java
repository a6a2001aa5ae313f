package io.moldau.broker.records.schema;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/// Limits the work of validating one value against a JSON Schema. References can make the number of
/// steps exponential in the size of the schema.
@NullMarked
final class ValidationBudget {
    /// The budget of the running validation, for the callbacks to which the library passes nothing.
    static final ScopedValue<ValidationBudget> CURRENT = ScopedValue.newInstance();

    private static final int STEPS_MAX = 2_000_000;
    private static final int STEPS_PER_CHAR = 8;
    private static final long PATTERN_STEPS_MAX = 200_000_000;

    /// For `unevaluatedProperties` and `unevaluatedItems`, the library keeps what each step saw.
    private static final int ANNOTATIONS_MAX = 50_000;

    /// One step can take time in proportion to the value, so the steps alone are not enough.
    private static final Duration TIME_MAX = Duration.ofSeconds(5);

    /// A longer time between two looks at the clock counts as this, because it may be a pause.
    private static final long INTERVAL_NANOS_MAX = TIME_MAX.toNanos() / 10;

    private static final int TICKS_PER_INTERVAL = 32;

    private final long stepsMax;
    private long steps;
    private long patternSteps;
    private long annotationsLeft;
    private int ticks;
    private long usedNanos;
    private long lastNanos = System.nanoTime();

    /// The value may be valid, but that cannot be established.
    static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1;

        Exceeded(String reason) {
            super(reason, null, false, false);
        }
    }

    ValidationBudget(int valueChars) {
        stepsMax = STEPS_MAX + (long) STEPS_PER_CHAR * valueChars;
        annotationsLeft = ANNOTATIONS_MAX + valueChars / 2L;
    }

    void addStep() {
        if (++steps > stepsMax) {
            throw new Exceeded("it takes more than %s steps".formatted(stepsMax));
        }
        tick();
    }

    void addAnnotation() {
        if (--annotationsLeft < 0) {
            throw new Exceeded("its rules for unevaluated members take too much memory");
        }
    }

    void addPatternSteps(long count) {
        patternSteps += count;
        if (patternSteps > PATTERN_STEPS_MAX) {
            throw new Exceeded("its patterns take more than %s steps".formatted(PATTERN_STEPS_MAX));
        }
        tick();
    }

    void tick() {
        if (++ticks % TICKS_PER_INTERVAL == 0) {
            long now = System.nanoTime();
            usedNanos += Math.min(now - lastNanos, INTERVAL_NANOS_MAX);
            lastNanos = now;
            if (usedNanos > TIME_MAX.toNanos()) {
                throw new Exceeded("it takes more than %s s".formatted(TIME_MAX.toSeconds()));
            }
        }
    }
}
