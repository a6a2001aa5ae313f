package io.moldau.broker.validation;

import io.moldau.broker.validation.rule.RecordCheck;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.schema.SchemasImage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What the validations of a node's batches share. Thread-safe.
@NullMarked
public final class RecordValidation {
    private static final int RULES_PER_SHARD_MAX = 1_000;

    /// The checks that a shard has created for one state of the registry.
    private record ShardChecks(SchemasImage schemas, Map<ValidationRule, RecordCheck> byRule) {}

    final SharedBarrier barrier;
    final Clock clock;
    private final Supplier<ClusterImage> image;
    private final BiFunction<ValidationRule, SchemasImage, RecordCheck> checks;
    private final InvalidProducers invalidProducers;

    @SuppressWarnings("ThreadLocalUsage") // The shards end with the node that has this object.
    private final ThreadLocal<@Nullable ShardChecks> shardChecks = new ThreadLocal<>();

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

    /// Like [#newCheck], but the calling shard resolves a topic's subjects and ids only once after
    /// each change of the registry, instead of for every batch.
    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    RecordCheck checkOnShard(ValidationRule rule) {
        var schemas = image.get().schemas();
        var known = shardChecks.get();
        if (known == null
                || known.schemas() != schemas
                || known.byRule().size() >= RULES_PER_SHARD_MAX) {
            known = new ShardChecks(schemas, new HashMap<>());
            shardChecks.set(known);
        }
        return known.byRule().computeIfAbsent(rule, _ -> checks.apply(rule, schemas));
    }
}
