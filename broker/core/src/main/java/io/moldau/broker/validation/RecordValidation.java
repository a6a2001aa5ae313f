package io.moldau.broker.validation;

import io.moldau.broker.validation.rule.RecordCheck;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.schema.SchemasImage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// What the validations of a node's batches share. Thread-safe.
@NullMarked
public final class RecordValidation {
    final SharedBarrier barrier;
    final Clock clock;
    private final Supplier<ClusterImage> image;
    private final BiFunction<ValidationRule, SchemasImage, RecordCheck> checks;
    private final InvalidProducers invalidProducers;

    /// @param barrier completes when `image` has every change that was acknowledged before the call
    public RecordValidation(
            Supplier<ClusterImage> image,
            Supplier<CompletableFuture<?>> barrier,
            BiFunction<ValidationRule, SchemasImage, RecordCheck> checks,
            Clock clock) {
        this.image = image;
        this.barrier =
                new SharedBarrier(
                        barrier,
                        CompletableFuture.delayedExecutor(
                                SharedBarrier.PAUSE_MS, TimeUnit.MILLISECONDS, Runnable::run));
        this.checks = checks;
        this.clock = clock;
        this.invalidProducers = new InvalidProducers(image, clock);
    }

    public InvalidProducers invalidProducers() {
        return invalidProducers;
    }

    RecordCheck newCheck(ValidationRule rule) {
        return checks.apply(rule, image.get().schemas());
    }
}
