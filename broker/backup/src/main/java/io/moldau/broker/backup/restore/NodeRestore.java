package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupCatalog;
import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.FallbackStore;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.Lanes;
import io.moldau.broker.backup.work.NodeProgress;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.env.FailureCauses;
import io.moldau.log.directory.LogTrash;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.NodeReport;
import io.moldau.proto.backup.ObjectSource;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoredTopic;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// One node's part of a restore: it downloads its replicas, except those that an earlier process
/// has completed. Thread-safe.
final class NodeRestore {
    private record Replica(RestoredTopic topic, int partition) {}

    private final BackupContext context;
    private final Restore restore;
    private final List<Replica> replicas = new ArrayList<>();
    private final NodeProgress progress;
    private final Activity download;
    private final Activity reporting;
    private volatile @Nullable Deque<StagedReplica> jobs;
    private volatile @Nullable String failure;
    private volatile boolean isRunning;
    private volatile boolean isComplete;
    private volatile boolean isCancelled;

    NodeRestore(BackupContext context, Restore restore) {
        this.context = context;
        this.restore = restore;
        this.progress = new NodeProgress(context);
        this.download = new Activity("download a backup", "restore", context.clock());
        this.reporting =
                new Activity("report the progress of a restore", "restore", context.clock());
        for (var topic : restore.getTopicsList()) {
            for (int i = 0; i < topic.getPartitionsCount(); i++) {
                if (topic.getPartitions(i).getReplicasList().contains(context.nodeId())) {
                    replicas.add(new Replica(topic, i));
                }
            }
        }
    }

    long id() {
        return restore.getId();
    }

    /// @param image has this restore, whose topics do not exist yet
    void tick(ClusterImage image) {
        if (replicas.isEmpty()) {
            return;
        }
        var reason = failure;
        if (reason != null) {
            reporting.start(
                    () -> context.submit(RestoreRunner.end(restore, reason, context)), () -> {});
            return;
        }
        if (!isComplete && download.isReady()) {
            isRunning = true;
            download.start(this::run, () -> {});
        }
        var report =
                reporting.isReady()
                        ? progress.due(
                                id(),
                                context.nodeEpoch(image),
                                image.backups().state().getRestore().getReportsList())
                        : null;
        if (report != null) {
            reporting.start(
                    () -> context.submit(BackupChange.newBuilder().setReportRestore(report)),
                    () -> {});
        }
    }

    private CompletableFuture<?> run() {
        return context.call(this::plannedJobs)
                .thenCompose(queue ->
                        Lanes.run(
                                queue,
                                context.options().concurrentDownloads(),
                                job -> Activity.call(context.transfers(), () -> step(job))))
                .whenComplete((_, cause) -> {
                    var problem = cause == null ? "" : BackupException.describe(cause);
                    if (cause != null && BackupException.isPermanent(FailureCauses.unwrap(cause))) {
                        failure = "Node %s: %s".formatted(context.nodeId(), problem);
                    }
                    isComplete = cause == null;
                    progress.update(
                            report -> report.setComplete(cause == null).setProblem(problem));
                    isRunning = false;
                })
                .exceptionallyCompose(cause ->
                        failure == null
                                ? CompletableFuture.failedFuture(cause)
                                : CompletableFuture.completedFuture(null));
    }

    private boolean step(StagedReplica job) throws IOException {
        if (isCancelled) {
            throw new RejectedExecutionException("the restore has ended");
        }
        boolean isLast = job.step(progress);
        progress.update(NodeReport.Builder::clearProblem);
        return isLast;
    }

    private Deque<StagedReplica> plannedJobs() throws IOException {
        var planned = jobs;
        if (planned == null) {
            planned = plan();
            jobs = planned;
        }
        return planned;
    }

    private Deque<StagedReplica> plan() throws IOException {
        var source = restore.getSource();
        var store = new BackupStore(context.storeAt(source.getUrl()), source.getClusterId());
        var manifest = BackupCatalog.get(store, source.getBackupId());
        var logs = new HashMap<String, LogBackup>();
        var damage = new ArrayList<BackupException>();
        store.readIntactLogs(manifest, damage::add)
                .forEach(log -> logs.put(log.getTopicId() + log.getPartition(), log));
        var segments = segmentsOf(store, logs.values());
        var buffers = new ChunkBuffers(context.options().pieceBytes());
        var plannedBytes = new LinkedHashMap<DataDir, Long>();
        context.replicas().logManager().directories().stream()
                .filter(directory -> directory.logs() != null && directory.isOnline())
                .forEach(directory -> plannedBytes.put(directory, 0L));
        var planned = new ArrayDeque<StagedReplica>();
        long totalBytes = 0;
        long doneBytes = 0;
        for (var replica : replicas) {
            var topic = replica.topic();
            var options =
                    new LogRestore.Options(
                            topic.getPartitions(replica.partition()),
                            restore.getUntilMs(),
                            !topic.getLinkCopy(),
                            manifest.getBegunMs(),
                            topic.getPartitions(replica.partition()).getReplicas(0)
                                    == context.nodeId());
            var described =
                    options.plan().getOmitted()
                            ? LogBackup.getDefaultInstance()
                            : logs.get(topic.getSourceTopicId() + replica.partition());
            if (described == null) {
                throw damage.getFirst();
            }
            var log =
                    new LogRestore(
                            new LogObjects(
                                    store,
                                    segments,
                                    topic.getName(),
                                    described,
                                    options.plan().getSkippedList()),
                            buffers,
                            options);
            totalBytes += log.sizeBytes();
            if (isStaged(replica, plannedBytes.keySet())) {
                doneBytes += log.sizeBytes();
            } else {
                var directory = emptiest(plannedBytes, log.sizeBytes());
                plannedBytes.merge(directory, log.sizeBytes() + 1, Long::sum);
                planned.add(
                        new StagedReplica(
                                restore, topic, replica.partition(), log, directory, context));
            }
        }
        long total = totalBytes;
        progress.update(report -> report.setTotalBytes(total));
        progress.add(doneBytes, 0);
        return planned;
    }

    /// Returns a reader that also finds the segments that the backup's cluster had not copied yet.
    private SegmentReader segmentsOf(BackupStore store, Collection<LogBackup> logs) {
        var byTopic = new HashMap<String, List<ObjectSource>>();
        restore.getTopicsList()
                .forEach(topic ->
                        byTopic.put(topic.getSourceTopicId(), topic.getEarlierSourcesList()));
        var byPrefix = new HashMap<String, List<ObjectSource>>();
        for (var log : logs) {
            var sources = byTopic.getOrDefault(log.getTopicId(), List.of());
            if (log.hasTier() && !sources.isEmpty()) {
                byPrefix.put(
                        KeyPrefixes.ofTopic(
                                store.keys().clusterId(),
                                log.getTopicId(),
                                log.getTier().getGeneration()),
                        sources);
            }
        }
        return new BackupStore(
                        new FallbackStore(store.store(), () -> byPrefix, context.otherStores()),
                        store.keys())
                .segments();
    }

    /// Deletes what a cancelled restore of the same topic has left.
    private boolean isStaged(Replica replica, Set<DataDir> directories) {
        var entry =
                new LogTrash.Entry(
                        Uuid.fromString(replica.topic().getTopicId()), replica.partition());
        boolean isFound = false;
        for (var directory : directories) {
            var trash = Objects.requireNonNull(directory.logs()).trash();
            if (!isFound && trash.isStaged(entry, id())) {
                context.replicas()
                        .logManager()
                        .trash()
                        .onStaging(entry.topicId(), entry.partition(), directory);
                isFound = true;
            } else if (trash.entries().contains(entry)) {
                trash.purge(entry);
            }
        }
        return isFound;
    }

    /// Returns the directory of whose free space the smallest share is planned with another
    /// replica.
    private static DataDir emptiest(Map<DataDir, Long> plannedBytes, long sizeBytes)
            throws BackupException {
        return plannedBytes.keySet().stream()
                .min(
                        Comparator.comparing(DataDir::isCordoned)
                                .thenComparingDouble(directory ->
                                        (plannedBytes.get(directory) + sizeBytes + 1.0)
                                                / Math.max(1, directory.freeBytes())))
                .orElseThrow(() ->
                        new BackupException(
                                "No data directory is online. See 'moldau cluster health'."));
    }

    /// Returns true once no step is running, and the incomplete logs are queued for deletion.
    boolean cancel() {
        isCancelled = true;
        if (isRunning) {
            return false;
        }
        var remaining = jobs;
        while (remaining != null && !remaining.isEmpty()) {
            remaining.removeFirst().discard();
        }
        return true;
    }
}
