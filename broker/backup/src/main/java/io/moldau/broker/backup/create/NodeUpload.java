package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.Gaps;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.Lanes;
import io.moldau.broker.backup.work.NodeProgress;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.UploadSlots;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.backup.Backups;
import io.moldau.proto.backup.Attempt;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.LogList;
import io.moldau.proto.backup.ObjectRef;
import io.moldau.proto.backup.Piece;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// One node's part of an attempt: the partitions that it led at the cut. Thread-safe.
final class NodeUpload {
    private record Job(PartitionCut cut, LogUpload upload) {}

    private final BackupContext context;
    private final UploadSlots slots;
    private final ClusterImage image;
    private final BackupState state;
    private final boolean acceptsGaps;
    private final List<Backup> bases;
    private final long nodeEpoch;
    private final long commitDeadlineMs;
    private final List<PartitionCut> cuts = new ArrayList<>();
    private final Queue<LogBackup> uploaded = new ConcurrentLinkedQueue<>();
    private final NodeProgress progress;
    private final Activity reporting;
    private volatile boolean isCommitted;
    private volatile boolean isCancelled;
    private volatile @Nullable String failure;

    private NodeUpload(BackupContext context, UploadSlots slots, ClusterImage image) {
        this.context = context;
        this.slots = slots;
        this.state = image.backups().state();
        this.image = image;
        this.acceptsGaps = Selection.acceptsGaps(image);
        // The state may not name all corrupt objects.
        boolean isFull =
                state.getRequest().getFull()
                        || image.backups().corruptKeys().size() >= Backups.DAMAGE_MAX;
        this.bases = isFull ? List.of() : image.backups().published().reversed();
        this.nodeEpoch = context.nodeEpoch(image);
        this.commitDeadlineMs = context.clock().monotonicMs() + context.options().commitTimeoutMs();
        this.progress = new NodeProgress(context);
        this.reporting = new Activity("report the progress of a backup", "backup", context.clock());
    }

    /// Must be called by the thread that applies metadata. Returns null if the node describes none
    /// of the partitions.
    static @Nullable NodeUpload begin(
            BackupContext context, UploadSlots slots, ClusterImage image) {
        var upload = new NodeUpload(context, slots, image);
        for (var topic : Selection.topicsOf(image)) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var assigned = topic.partitions().get(i);
                var partition = context.replicas().partition(new TopicPartition(topic.name(), i));
                if (partition != null && assigned.leader() == context.nodeId()) {
                    upload.cuts.add(new PartitionCut(partition, image, context));
                } else if (upload.acceptsGaps
                        && Selection.nodeOf(assigned, image) == context.nodeId()) {
                    upload.uploaded.add(Gaps.omitted(topic, i, "The partition had no leader."));
                }
            }
        }
        if (upload.cuts.isEmpty() && upload.uploaded.isEmpty()) {
            return null;
        }
        upload.run();
        return upload;
    }

    private void run() {
        var _ =
                awaitCommitted()
                        .thenCompose(_ -> {
                            reportTotal();
                            isCommitted = true;
                            return context.call(this::findLostSegments);
                        })
                        .thenCompose(this::takeFromDisk)
                        .thenCompose(_ -> context.call(this::plan))
                        .thenCompose(jobs ->
                                Lanes.run(
                                        jobs,
                                        context.options().concurrentUploads(),
                                        this::stepInTurn))
                        .thenCompose(_ -> context.call(this::writeList))
                        .whenComplete((list, cause) -> {
                            if (cause == null) {
                                progress.update(report -> report.setComplete(true).setLogs(list));
                            } else {
                                failure =
                                        "Node %s: %s"
                                                .formatted(
                                                        context.nodeId(),
                                                        BackupException.describe(cause));
                            }
                            var _ =
                                    context.call(() -> {
                                        cuts.forEach(PartitionCut::release);
                                        return true;
                                    });
                        });
    }

    /// Fails with the first partition that fails, unless gaps are accepted.
    private CompletableFuture<?> awaitCommitted() {
        var all = new CompletableFuture<Void>();
        var ended = new ArrayList<CompletableFuture<?>>();
        for (var cut : cuts) {
            ended.add(
                    cut.committed()
                            .exceptionally(cause -> {
                                if (acceptsGaps) {
                                    uploaded.add(cut.omitted(BackupException.describe(cause)));
                                } else {
                                    all.completeExceptionally(cause);
                                }
                                return cut;
                            }));
        }
        var _ =
                CompletableFuture.allOf(ended.toArray(CompletableFuture[]::new))
                        .thenAccept(all::complete);
        return all;
    }

    private List<PartitionCut> committedCuts() {
        return cuts.stream()
                .filter(cut -> cut.committed().state() == Future.State.SUCCESS)
                .toList();
    }

    private void reportTotal() {
        long bytes = committedCuts().stream().mapToLong(cut -> cut.records().sizeBytes()).sum();
        progress.update(report -> report.setTotalBytes(bytes));
    }

    private CompletableFuture<Void> takeFromDisk(Map<PartitionCut, LogBackup> shortened) {
        return CompletableFuture.allOf(
                        shortened.entrySet().stream()
                                .map(each -> each.getKey().takeFromDisk(each.getValue()))
                                .toArray(CompletableFuture[]::new))
                .thenRun(this::reportTotal);
    }

    /// Returns the partitions whose lost tiered records are still local, without those records.
    private Map<PartitionCut, LogBackup> findLostSegments() throws IOException {
        var listing = context.listing(image);
        var reader = context.ownBackups().segments();
        var known =
                state.getVerification().getDamageList().stream()
                        .map(damage -> damage.getGap().getKey())
                        .collect(Collectors.toSet());
        var taken = new LinkedHashMap<PartitionCut, LogBackup>();
        boolean isNew = false;
        for (var cut : committedCuts()) {
            var lost = listing.lostSegments(cut.name().topic(), cut.description());
            isNew |= lost.stream().anyMatch(gap -> !known.contains(gap.getKey()));
            var shortened =
                    LostSegments.shorten(cut.description(), lost, cut.localStartOffset(), reader);
            if (shortened != null) {
                taken.put(cut, shortened);
            }
        }
        if (isNew && known.size() < Backups.DAMAGE_MAX && !image.backups().byNumber().isEmpty()) {
            context.requestRecheck();
        }
        return taken;
    }

    private Deque<Job> plan() throws IOException {
        var store = context.ownBackups();
        var shared =
                new LogUpload.Shared(
                        store,
                        new ChunkBuffers(context.options().pieceBytes()),
                        number(),
                        state.getSettledNumber(),
                        image.backups().corruptKeys());
        var earlier = readBases(store);
        var jobs = new ArrayDeque<Job>();
        for (var cut : committedCuts()) {
            var log = cut.description();
            jobs.add(
                    new Job(
                            cut,
                            new LogUpload(
                                    shared,
                                    cut.records(),
                                    log,
                                    earlier.get(store.keys().pieces(log)))));
        }
        return jobs;
    }

    /// Returns the logs of the latest backup that selects each topic, by the prefix of their
    /// pieces.
    private Map<String, LogBackup> readBases(BackupStore store) throws IOException {
        var topics =
                committedCuts().stream()
                        .map(cut -> cut.name().topic())
                        .collect(Collectors.toCollection(HashSet::new));
        var wanted =
                committedCuts().stream()
                        .map(cut -> store.keys().pieces(cut.description()))
                        .collect(Collectors.toSet());
        var found = new HashMap<String, LogBackup>();
        for (int i = 0; i < bases.size() && !topics.isEmpty(); i++) {
            var selected = bases.get(i).getRequest().getTopicsList();
            if (selected.isEmpty()) {
                topics.clear();
            } else if (!topics.removeAll(Set.copyOf(selected))) {
                continue;
            }
            try {
                for (var log : store.readLogs(bases.get(i))) {
                    var prefix = store.keys().pieces(log);
                    if (wanted.contains(prefix)) {
                        found.putIfAbsent(prefix, log);
                    }
                }
            } catch (BackupException _) {
                break; // The records are uploaded again.
            }
        }
        return found.isEmpty() ? found : withoutLostPieces(found, store);
    }

    /// Every later backup would lack a piece that is lost or corrupt. Without the mark of its last
    /// batch, such a log is compared piece by piece.
    private Map<String, LogBackup> withoutLostPieces(Map<String, LogBackup> logs, BackupStore store)
            throws IOException {
        var stored = new HashMap<String, Set<Piece>>();
        var corrupt = context.metadata().image().backups().corruptKeys();
        store.list(
                store.keys().of(BackupKeys.RECORDS),
                object -> {
                    var prefix = BackupKeys.prefixOf(object);
                    if (logs.containsKey(prefix) && !corrupt.contains(object.key())) {
                        BackupKeys.parsePiece(object)
                                .ifPresent(
                                        stored.computeIfAbsent(prefix, _ -> new HashSet<>())::add);
                    }
                });
        var before = Map.copyOf(logs);
        logs.replaceAll((prefix, log) -> {
            var present =
                    log.getPiecesList().stream()
                            .filter(stored.getOrDefault(prefix, Set.of())::contains)
                            .toList();
            return present.size() == log.getPiecesCount()
                    ? log
                    : log.toBuilder().clearPieces().addAllPieces(present).clearLastBatch().build();
        });
        if (!logs.equals(before)) {
            context.requestRecheck();
        }
        return logs;
    }

    private CompletableFuture<Boolean> stepInTurn(Job job) {
        return slots.acquire()
                .thenCompose(_ -> Activity.call(context.transfers(), () -> step(job)))
                .whenComplete((bytes, _) -> slots.release(bytes == null ? 0 : bytes))
                .thenApply(_ -> job.upload().isDone());
    }

    private int step(Job job) throws IOException {
        if (isCancelled) {
            throw new IOException("the attempt has ended");
        }
        var upload = job.upload();
        try {
            long before = upload.position();
            int bytes = upload.step();
            progress.add(upload.position() - before, bytes);
            if (upload.isDone()) {
                uploaded.add(upload.result());
                job.cut().release();
            }
            return bytes;
        } catch (LogUpload.LocalFailure e) {
            job.cut().onUnreadable(e.offset);
            var reason = "In %s, %s".formatted(job.cut().name(), e.getMessage());
            if (!acceptsGaps) {
                throw new IOException(reason, e);
            }
            uploaded.add(job.cut().omitted(reason + "."));
            job.cut().release();
            upload.abandon();
            return 0;
        }
    }

    private ObjectRef writeList() throws IOException {
        if (isCancelled) {
            throw new IOException("the attempt has ended");
        }
        var logs =
                uploaded.stream()
                        .sorted(
                                Comparator.comparing(LogBackup::getTopicId)
                                        .thenComparingInt(LogBackup::getPartition))
                        .toList();
        return context.ownBackups()
                .write(
                        BackupKeys.LOGS + number() + "-" + context.nodeId(),
                        LogList.newBuilder().addAllLogs(logs).build().toByteArray());
    }

    private long number() {
        return state.getAttempt().getNumber();
    }

    /// @param attempt the current state of this attempt
    void tick(Attempt attempt) {
        if (!isCommitted && context.clock().monotonicMs() > commitDeadlineMs) {
            cuts.forEach(cut ->
                    cut.fail(
                            "has records that its in-sync replicas have not acknowledged in time. See 'moldau cluster health'"));
        }
        if (!reporting.isReady()) {
            return;
        }
        var reason = failure;
        if (reason != null) {
            reporting.start(
                    () -> context.submit(AttemptCoordinator.failure(state, reason, false, context)),
                    () -> {});
        } else if (isCommitted) {
            var report = progress.due(number(), nodeEpoch, attempt.getReportsList());
            if (report != null) {
                reporting.start(
                        () -> context.submit(BackupChange.newBuilder().setReport(report)),
                        () -> {});
            }
        }
    }

    void cancel() {
        isCancelled = true;
        cuts.forEach(cut -> cut.fail("is no longer backed up"));
    }
}
