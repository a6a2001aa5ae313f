package io.moldau.broker.tiering;

import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.env.Invariant;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Role;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.TieredLog;
import io.moldau.proto.tiering.TieringChange;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Deletes the objects of topics that are deleted or no longer tiered. The live broker with the
/// lowest ID does that. It keeps those that a backup needs, until that is deleted. Thread-safe.
///
/// An upload may have been in flight, so each prefix is emptied again after a delay. Only then is
/// it removed from the metadata, unless a backup still has its objects.
final class DroppedPrefixDeleter {
    private static final Pattern PARTITION_AND_NAME = Pattern.compile("(\\d{1,9})/(.+)");

    /// The last pass over a prefix.
    ///
    /// @param backups how many backups had objects of the prefix
    /// @param isFinal whether it came after the delay and found nothing to delete
    private record Pass(long backups, long endedMs, boolean isFinal) {}

    private final int nodeId;
    private final TieringContext context;
    private final Activity deletion;
    private final Map<String, Pass> passes = new ConcurrentHashMap<>();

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
            passes.clear();
            deletion.clearFailure();
            return;
        }
        if (!deletion.isReady() || !context.access().mayDelete()) {
            return;
        }
        passes.keySet().retainAll(Set.copyOf(state.getDroppedPrefixesList()));
        for (var prefix : state.getDroppedPrefixesList()) {
            Invariant.check(
                    prefix.startsWith(KeyPrefixes.ofCluster(image.clusterId())),
                    "%s is a prefix of another cluster",
                    prefix);
            if (image.backups().suspendsDeletion() && !KeyPrefixes.isOfMarkers(prefix)) {
                continue;
            }
            long backups = countBackups(prefix, image.backups());
            var last = passes.get(prefix);
            boolean isFirst = last == null || last.backups() != backups;
            if (isFirst || isRepetitionDue(last)) {
                deletion.start(() -> delete(prefix, image, !isFirst), this::tick);
                return;
            }
        }
    }

    private static long countBackups(String prefix, Backups backups) {
        return KeyPrefixes.isOfMarkers(prefix)
                ? 0
                : backups.countPinning(KeyPrefixes.generationOf(prefix));
    }

    private boolean isRepetitionDue(Pass last) {
        return !(last.isFinal() && last.backups() > 0)
                && context.clock().monotonicMs() - last.endedMs()
                        >= context.options().deletionDelayMs();
    }

    private CompletableFuture<?> delete(String prefix, ClusterImage image, boolean isRepetition) {
        var backups = image.backups();
        long pinning = countBackups(prefix, backups);
        Predicate<String> isKept = key -> pinning > 0 && mayBePinned(prefix, key, backups);
        return Activity.call(context.workers().maintenance(), () -> deleteAll(prefix, isKept))
                .thenCompose(count -> {
                    boolean isFinal = isRepetition && count == 0;
                    passes.put(prefix, new Pass(pinning, context.clock().monotonicMs(), isFinal));
                    return isFinal && pinning == 0
                            ? LogCommands.submit(
                                    context.commands().metadata(),
                                    Role.FirstBroker.of(image),
                                    TieringChange.newBuilder().setForgetPrefix(prefix))
                            : CompletableFuture.completedFuture(null);
                });
    }

    private long deleteAll(String prefix, Predicate<String> isKept) throws IOException {
        var store = context.reader().store();
        var batch = new BatchedDeletion(store);
        store.forEach(
                prefix,
                object -> {
                    if (!isKept.test(object.key())) {
                        batch.add(object.key());
                    }
                });
        return batch.finish();
    }

    /// An object that is not a segment is kept too.
    private static boolean mayBePinned(String prefix, String key, Backups backups) {
        var parts = PARTITION_AND_NAME.matcher(key.substring(prefix.length()));
        if (!parts.matches()) {
            return true;
        }
        var log =
                TieredLog.newBuilder()
                        .setGeneration(KeyPrefixes.generationOf(prefix))
                        .setPartition(Integer.parseInt(parts.group(1)))
                        .build();
        return SegmentKey.parse(parts.group(2))
                .map(segment -> backups.pins(log, segment.startOffset(), segment.endOffset()))
                .orElse(true);
    }

    @Nullable TieringFailure failure() {
        return deletion.failure();
    }
}
