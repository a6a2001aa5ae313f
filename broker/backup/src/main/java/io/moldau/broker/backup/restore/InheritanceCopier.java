package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.verify.BackupVerifier;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.Lanes;
import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.UploadSlots;
import io.moldau.broker.tiering.format.CorruptObjectException;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Role;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.Inheritance;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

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
        // The pins of a running attempt are not known yet. A later one needs no earlier segments.
        boolean isNeeded =
                !logsOf(inheritance, image).isEmpty()
                        || image.backups().pins(inheritance.getGeneration());
        if (!image.backups().suspendsDeletion() && (!isNeeded || context.access().mayWrite())) {
            copying.start(
                    () ->
                            context.call(
                                            () -> {
                                                writeName(inheritance, image, store);
                                                return neededLogs(inheritance, image);
                                            })
                                    .thenCompose(logs ->
                                            copy(
                                                    Role.FirstBroker.of(image),
                                                    inheritance,
                                                    logs,
                                                    store)),
                    () -> {});
        }
    }

    /// Lets `moldau remote` tell the topic from its original.
    private void writeName(Inheritance inheritance, ClusterImage image, ObjectStore own)
            throws IOException {
        var name = image.topicName(Uuid.fromString(inheritance.getTopicId()));
        if (name != null && !logsOf(inheritance, image).isEmpty()) {
            var key =
                    KeyPrefixes.ofTopic(
                                    image.clusterId(),
                                    inheritance.getTopicId(),
                                    inheritance.getGeneration())
                            + KeyPrefixes.NAME
                            + name;
            own.put(key, ObjectContent.of(name.getBytes(StandardCharsets.US_ASCII)));
            if (logsOf(inheritance, context.metadata().image()).isEmpty()) {
                own.delete(key);
            }
        }
    }

    /// Returns the states of the topic's partitions that lead to all needed segments: those in the
    /// oldest backups that have them, and the current ones.
    private Deque<TieredLog> neededLogs(Inheritance inheritance, ClusterImage image)
            throws IOException {
        var oldest = new TreeMap<Integer, TieredLog>();
        for (var backup : image.backups().byNumber().values()) {
            if (backup.getState() == Backup.State.DELETING
                    || !backup.containsPins(inheritance.getGeneration())) {
                continue;
            }
            for (var log : context.ownBackups().readLogs(backup)) {
                if (log.hasTier() && log.getTier().getGeneration() == inheritance.getGeneration()) {
                    oldest.putIfAbsent(log.getPartition(), log.getTier());
                }
            }
        }
        var logs = new ArrayDeque<>(oldest.values());
        logs.addAll(new TreeMap<>(logsOf(inheritance, image)).values());
        return logs;
    }

    /// Returns none if the topic was deleted or is no longer tiered.
    private static Map<Integer, TieredLog> logsOf(Inheritance inheritance, ClusterImage image) {
        var topic = image.tieredLogs().topics().get(Uuid.fromString(inheritance.getTopicId()));
        return topic == null || topic.generation() != inheritance.getGeneration()
                ? Map.of()
                : topic.logs();
    }

    private CompletableFuture<?> copy(
            Role role, Inheritance inheritance, Deque<TieredLog> logs, ObjectStore own) {
        var clusterId = context.metadata().image().clusterId();
        var reader =
                new SegmentReader(
                        new InheritingStore(own, context.metadata()::image, context.otherStores()),
                        clusterId,
                        INDEX_CACHE_BYTES,
                        id ->
                                Objects.requireNonNullElse(
                                        context.metadata().image().topicName(Uuid.fromString(id)),
                                        id));
        return Lanes.run(
                        logs,
                        1,
                        log ->
                                context.call(() -> missing(inheritance, log, reader))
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
                                role,
                                BackupChange.newBuilder()
                                        .setEndInheritance(inheritance.getGeneration())));
    }

    /// Returns true if the topic or a backup still has any of the records from `start` up to `end`.
    private boolean isNeeded(Inheritance inheritance, TieredLog log, long start, long end) {
        var image = context.metadata().image();
        var current = logsOf(inheritance, image).get(log.getPartition());
        var prefix =
                KeyPrefixes.ofTopic(
                        image.clusterId(), inheritance.getTopicId(), inheritance.getGeneration());
        return (current != null && end > current.getStartOffset())
                || (image.backups().pins(log, start, end)
                        && (current != null
                                || image.tieredLogs()
                                        .state()
                                        .getDroppedPrefixesList()
                                        .contains(prefix)));
    }

    private Deque<Copy> missing(Inheritance inheritance, TieredLog log, SegmentReader reader)
            throws IOException {
        var copies = new ArrayDeque<Copy>();
        if (!isNeeded(inheritance, log, log.getStartOffset(), log.getEndOffset())) {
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
        long start = copy.segment().getStartOffset();
        long end = copy.segment().getEndOffset();
        if (!isNeeded(inheritance, copy.log(), start, end)) {
            return 0;
        }
        var key = reader.keyOf(copy.log(), copy.segment());
        try (var arena = Arena.ofShared()) {
            var bytes = arena.allocate(SegmentReader.objectBytes(copy.segment())).asByteBuffer();
            try {
                reader.readObject(copy.log(), copy.segment(), bytes);
            } catch (CorruptObjectException e) {
                BackupVerifier.record(context, key, true);
                throw new IOException(
                        "%s. Until it is copied, it is read from %s%s"
                                .formatted(
                                        e.getMessage(),
                                        inheritance
                                                .getSource()
                                                .getUrl()
                                                .replaceFirst("(?<=[^/])$", "/"),
                                        inheritance.getSourcePrefix()),
                        e);
            }
            BackupVerifier.record(context, key, false);
            context.ownBackups().write(key, bytes);
        }
        if (!isNeeded(inheritance, copy.log(), start, end)) { // A sweep may have missed it.
            reader.store().delete(key);
        }
        return copy.segment().getRecordsBytes();
    }

    public Activity activity() {
        return copying;
    }
}
