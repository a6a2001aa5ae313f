package io.moldau.broker.tiering;

import io.moldau.env.Invariant;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.TieringChange;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Deletes the objects of topics that are deleted or no longer tiered. The live broker with the
/// lowest ID does that, once no backup needs them. Thread-safe.
///
/// An upload may have been in flight, so each prefix is emptied again after a delay. Only then is
/// it removed from the metadata.
final class DroppedPrefixDeleter {

    private final int nodeId;
    private final TieringContext context;
    private final Activity deletion;
    private final Map<String, Long> emptiedAtMs = new ConcurrentHashMap<>();

    DroppedPrefixDeleter(int nodeId, TieringContext context) {
        this.nodeId = nodeId;
        this.context = context;
        this.deletion =
                new Activity("delete the objects of a deleted topic", "store", context.clock());
    }

    void tick() {
        var image = context.commands().metadata().image();
        var state = image.tieredLogs().state();
        if (state.getDroppedPrefixesCount() == 0 || image.firstLiveBroker() != nodeId) {
            emptiedAtMs.clear();
            deletion.clearFailure();
            return;
        }
        if (!deletion.isReady() || !context.access().mayDelete()) {
            return;
        }
        emptiedAtMs.keySet().retainAll(Set.copyOf(state.getDroppedPrefixesList()));
        for (var prefix : state.getDroppedPrefixesList()) {
            Invariant.check(
                    prefix.startsWith(KeyPrefixes.ofCluster(image.clusterId())),
                    "%s is a prefix of another cluster",
                    prefix);
            if (image.backups().pins(KeyPrefixes.generationOf(prefix))
                    && !KeyPrefixes.isOfMarkers(prefix)) {
                continue;
            }
            var emptiedMs = emptiedAtMs.get(prefix);
            if (emptiedMs == null
                    || context.clock().monotonicMs() - emptiedMs
                            >= context.options().deletionDelayMs()) {
                deletion.start(() -> delete(prefix, emptiedMs != null), this::tick);
                return;
            }
        }
    }

    private CompletableFuture<?> delete(String prefix, boolean isLastPass) {
        return Activity.call(context.workers().maintenance(), () -> deleteAll(prefix))
                .thenCompose(count -> {
                    emptiedAtMs.put(prefix, context.clock().monotonicMs());
                    return isLastPass && count == 0
                            ? context.commands()
                                    .submit(TieringChange.newBuilder().setForgetPrefix(prefix))
                            : CompletableFuture.completedFuture(null);
                });
    }

    private long deleteAll(String prefix) throws IOException {
        var store = context.reader().store();
        var batch = new BatchedDeletion(store);
        store.forEach(prefix, object -> batch.add(object.key()));
        return batch.finish();
    }

    @Nullable TieringFailure failure() {
        return deletion.failure();
    }
}
