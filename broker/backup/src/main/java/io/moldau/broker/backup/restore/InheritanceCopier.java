package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.Lanes;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.UploadSlots;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.Inheritance;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Copies the tiered segments of restored topics to the cluster's own prefix, so that it no longer
/// depends on the backup. The first live broker does that, one segment at a time. Thread-safe.
public final class InheritanceCopier {
    private static final long INDEX_CACHE_BYTES = 4L << 20;

    private record Copy(TieredLog log, RemoteSegment segment) {}

    private final BackupContext context;
    private final UploadSlots slots;
    private final Activity copying;

    public InheritanceCopier(BackupContext context, UploadSlots slots) {
        this.context = context;
        this.slots = slots;
        this.copying =
                new Activity(
                        "copy the tiered records of a restored topic", "restore", context.clock());
    }

    public void tick(ClusterImage image) {
        var inheritances = image.backups().state().getInheritancesList();
        var store = context.store();
        if (inheritances.isEmpty()
                || store == null
                || image.firstLiveBroker() != context.nodeId()) {
            copying.clearFailure();
            return;
        }
        // A topic whose copy fails must not hold up the others.
        var inheritance =
                inheritances.get(Math.floorMod(context.random().getAsLong(), inheritances.size()));
        if (logsOf(inheritance).isEmpty() || context.access().mayWrite()) {
            copying.start(() -> copy(inheritance, store), () -> {});
        }
    }

    /// Returns none if the topic was deleted or is no longer tiered.
    private Map<Integer, TieredLog> logsOf(Inheritance inheritance) {
        var topic =
                context.metadata()
                        .image()
                        .tieredLogs()
                        .topics()
                        .get(Uuid.fromString(inheritance.getTopicId()));
        return topic == null || topic.generation() != inheritance.getGeneration()
                ? Map.of()
                : topic.logs();
    }

    private CompletableFuture<?> copy(Inheritance inheritance, ObjectStore own) {
        var clusterId = context.metadata().image().clusterId();
        var reader =
                new SegmentReader(
                        new InheritingStore(own, context.metadata()::image, context.otherStores()),
                        clusterId,
                        INDEX_CACHE_BYTES);
        var partitions = new ArrayDeque<>(new TreeSet<>(logsOf(inheritance).keySet()));
        return Lanes.run(
                        partitions,
                        1,
                        partition ->
                                context.call(() ->
                                                missing(logsOf(inheritance).get(partition), reader))
                                        .thenCompose(copies ->
                                                Lanes.run(
                                                        copies,
                                                        1,
                                                        copy ->
                                                                copyInTurn(
                                                                        inheritance, copy, reader)))
                                        .thenApply(_ -> true))
                .thenCompose(_ ->
                        context.submit(
                                BackupChange.newBuilder()
                                        .setEndInheritance(inheritance.getGeneration())));
    }

    private Deque<Copy> missing(@Nullable TieredLog log, SegmentReader reader) throws IOException {
        var copies = new ArrayDeque<Copy>();
        if (log == null) {
            return copies;
        }
        var present = new HashSet<SegmentKey>();
        reader.list(log, (key, _) -> !present.add(key));
        reader.visit(
                log,
                _ -> true,
                segment ->
                        !present.contains(SegmentKey.of(segment))
                                && !copies.add(new Copy(log, segment)));
        return copies;
    }

    private CompletableFuture<Boolean> copyInTurn(
            Inheritance inheritance, Copy copy, SegmentReader reader) {
        return slots.acquire()
                .thenCompose(_ ->
                        Activity.call(context.transfers(), () -> copy(inheritance, copy, reader)))
                .whenComplete((bytes, _) -> slots.release(bytes == null ? 0 : bytes))
                .thenApply(_ -> true);
    }

    private int copy(Inheritance inheritance, Copy copy, SegmentReader reader) throws IOException {
        var current = logsOf(inheritance).get(copy.log().getPartition());
        if (current == null || copy.segment().getEndOffset() <= current.getStartOffset()) {
            return 0;
        }
        var key = reader.keyOf(copy.log(), copy.segment());
        try (var arena = Arena.ofShared()) {
            var bytes = arena.allocate(SegmentReader.objectBytes(copy.segment())).asByteBuffer();
            reader.readObject(copy.log(), copy.segment(), bytes);
            context.ownBackups().write(key, bytes);
        }
        if (logsOf(inheritance).isEmpty()) { // The topic's objects may already have been deleted.
            reader.store().delete(key);
        }
        return copy.segment().getRecordsBytes();
    }

    public Activity activity() {
        return copying;
    }
}
