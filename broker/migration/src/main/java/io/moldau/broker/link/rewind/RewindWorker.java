package io.moldau.broker.link.rewind;

import io.moldau.broker.config.definition.TransactionSettings;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.partition.RewindLog;
import io.moldau.env.Tasks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.RewindTable;
import io.moldau.metadata.link.command.RewindDecisions;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.ReportRewinds;
import io.moldau.proto.link.Rewind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that saves and truncates the replicas of this node, as the rewinds in the metadata
/// require. A restart repeats the steps that were not reported.
@NullMarked
public final class RewindWorker {
    private static final Logger LOGGER = LoggerFactory.getLogger(RewindWorker.class);
    private static final long RETRY_MS = 1_000;
    private static final long IDLE_MS = 60_000;
    private static final int REPORT_ENTRIES = 500;
    private static final long REPORT_INTERVAL_MS = 500;

    /// Allows for a late marker, and for the clocks of different leaders.
    private static final long TRANSACTION_SLACK_MS = 3_600_000;

    private final LinkContext node;
    private final ReplicaManager replicas;

    /// When the replicas whose last attempt has failed are tried again.
    private final Map<Partition, Long> retryAtMs = new HashMap<>();

    private final Signal signal = new Signal();
    private final Thread thread =
            Thread.ofPlatform().daemon(true).name("link-rewind").unstarted(this::run);

    private RewindWorker(LinkContext node, ReplicaManager replicas) {
        this.node = node;
        this.replicas = replicas;
    }

    public static RewindWorker start(LinkContext node, ReplicaManager replicas) {
        var worker = new RewindWorker(node, replicas);
        worker.thread.start();
        return worker;
    }

    private void run() {
        while (!signal.isStopped()) {
            boolean isInvolved =
                    node.image().links().rewinds().all().stream()
                            .anyMatch(rewind ->
                                    RewindTable.isSaving(rewind)
                                            || rewind.containsUntruncated(node.nodeId()));
            if (isInvolved) {
                Tasks.runSafely(this::runOnce, LOGGER, "rewind failed");
            }
            boolean drops = SavedDrops.isDue(node.image(), node.nodeId());
            if (drops) {
                Tasks.runSafely(this::dropAll, LOGGER, "rewind failed");
            }
            signal.await(isInvolved || drops ? RETRY_MS : IDLE_MS);
        }
    }

    private void runOnce() {
        retryAtMs.values().removeIf(atMs -> node.nowMs() - atMs >= 0);
        try {
            var image = node.image();
            if (image.links().rewinds().all().stream()
                    .anyMatch(each ->
                            RewindDecisions.mayAdvance(each, image)
                                    || dueReplica(each, image) != null)) {
                // A node that restarts may first see a truncation that it has completed long ago.
                node.awaitCurrentImage();
                stepAll(node.image());
            }
        } catch (LinkException e) {
            logUnreported(e);
        }
    }

    private void dropAll() {
        var report = ReportRewinds.newBuilder().setNodeId(node.nodeId());
        int ranges = 0;
        try {
            for (var rewind : node.image().links().rewinds().all()) {
                for (var drop : RewindTable.dueDrops(rewind, node.nodeId())) {
                    if (!signal.isStopped() && SavedDrops.run(replicas, rewind, drop)) {
                        report.addEntries(
                                entryOf(rewind).setDropped(drop.toBuilder().clearNodes()));
                        ranges += drop.getRangesCount();
                    }
                    if (ranges >= REPORT_ENTRIES) {
                        submit(report);
                        ranges = 0;
                    }
                }
            }
            submit(report);
        } catch (LinkException e) {
            logUnreported(e);
        }
    }

    private static void logUnreported(LinkException e) {
        LOGGER.atDebug()
                .addKeyValue("reason", e.getMessage())
                .log("cannot report rewinds; retrying");
    }

    private void stepAll(ClusterImage image) throws LinkException {
        var report = ReportRewinds.newBuilder().setNodeId(node.nodeId());
        long reportedMs = node.nowMs();
        for (var rewind : image.links().rewinds().all()) {
            var partition = signal.isStopped() ? null : dueReplica(rewind, image);
            var entry = partition == null ? null : step(rewind, partition, image);
            if (entry != null) {
                report.addEntries(entry);
            } else if (RewindDecisions.mayAdvance(rewind, image)) {
                report.addEntries(entryOf(rewind));
            }
            if (report.getEntriesCount() >= REPORT_ENTRIES
                    || node.nowMs() - reportedMs >= REPORT_INTERVAL_MS) {
                submit(report);
                reportedMs = node.nowMs();
            }
        }
        submit(report);
    }

    private void submit(ReportRewinds.Builder report) throws LinkException {
        if (report.getEntriesCount() > 0 && !signal.isStopped()) {
            node.apply(LinkChange.newBuilder().setReportRewinds(report.build()));
        }
        report.clearEntries();
    }

    /// Returns this node's replica if it must save or truncate.
    private @Nullable Partition dueReplica(Rewind rewind, ClusterImage image) {
        var topic = image.topic(Uuid.fromString(rewind.getTopicId()));
        var partition =
                topic == null
                        ? null
                        : replicas.partition(
                                new TopicPartition(topic.name(), rewind.getPartition()));
        if (topic == null
                || partition == null
                || !partition.topicId().equals(topic.id())
                || retryAtMs.containsKey(partition)) {
            return null;
        }
        var isr = topic.partitions().get(rewind.getPartition()).isr();
        boolean saves =
                RewindTable.isSaving(rewind)
                        && isr.contains(node.nodeId())
                        && !rewind.getSavedByList().contains(node.nodeId());
        return saves || rewind.containsUntruncated(node.nodeId()) ? partition : null;
    }

    private static ReportRewinds.Entry.Builder entryOf(Rewind rewind) {
        return ReportRewinds.Entry.newBuilder()
                .setTopicId(rewind.getTopicId())
                .setPartition(rewind.getPartition());
    }

    /// Returns null if the step has failed for the reason that the metadata already has.
    private ReportRewinds.@Nullable Entry step(
            Rewind rewind, Partition partition, ClusterImage image) {
        var task = rewind.getUntruncatedOrDefault(node.nodeId(), rewind.getTask());
        var entry = entryOf(rewind).setTask(task);
        long transactionMsMax =
                node.settings().get().getInt(TransactionSettings.MAX_TIMEOUT_MS)
                        + TRANSACTION_SLACK_MS;
        var replica =
                new ReplicaRewind(
                        new BatchReader(new RewindLog(partition), signal), task, transactionMsMax);
        boolean hasSaved = rewind.getSavedByList().contains(node.nodeId());
        long startMs = node.nowMs();
        try {
            if (rewind.containsUntruncated(node.nodeId())) {
                // If it has saved, the decision has taken its compaction into account. Once the
                // cluster no longer copies, a replica that can be elected must keep its records.
                boolean mayEmptyLog =
                        !hasSaved
                                && (image.links().isCopy(partition.name().topic())
                                        || !partition
                                                .leadership()
                                                .hasCommittedRecordsOn(node.nodeId()));
                entry.setTruncated(replica.truncate(mayEmptyLog));
            } else {
                entry.setSaved(replica.save());
            }
            return entry.build();
        } catch (IOException | UncheckedIOException e) {
            retryAtMs.put(partition, node.nowMs() + Math.max(RETRY_MS, node.nowMs() - startMs));
            return failed(rewind, partition, entry, e);
        }
    }

    private ReportRewinds.@Nullable Entry failed(
            Rewind rewind,
            Partition partition,
            ReportRewinds.Entry.Builder entry,
            Exception failure) {
        var cause =
                failure instanceof UncheckedIOException
                        ? Objects.requireNonNull(failure.getCause())
                        : failure;
        var problem =
                "cannot save and truncate the records: %s. No unsaved record was removed, and the node keeps trying. Free disk space or repair the cause; if another replica is in sync, you can stop this node instead."
                        .formatted(cause.getMessage());
        if (signal.isStopped() || problem.equals(rewind.getProblemsMap().get(node.nodeId()))) {
            return null;
        }
        LOGGER.atWarn()
                .addKeyValue("partition", partition.name())
                .addKeyValue("reason", cause.getMessage())
                .log("cannot save and truncate records; retrying");
        return entry.setProblem(problem).build();
    }

    /// Thread-safe.
    public void wake() {
        signal.wake();
    }

    public void stop(Duration timeout) throws InterruptedException {
        signal.stop();
        var _ = thread.join(timeout);
    }
}
