package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BrokerKeys;
import io.moldau.broker.backup.format.Gaps;
import io.moldau.broker.backup.format.StoreListing;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.tiering.Activity;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.OffsetCapture;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.FailAttempt;
import io.moldau.proto.backup.Failure;
import io.moldau.proto.backup.Gap;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.NodeReport;
import io.moldau.proto.backup.ObjectRef;
import io.moldau.proto.backup.PinnedTopic;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Stores the metadata of one attempt, waits for the leaders, checks the backup as a restore would,
/// and completes it. Runs on the node that began the attempt. Thread-safe.
final class AttemptCoordinator {
    private final BackupContext context;
    private final ClusterImage cut;
    private final BackupState state;
    private final List<TopicImage> topics;
    private final SortedSet<Integer> leaders = new TreeSet<>();
    private final long firstReportDeadlineMs;
    private final CompletableFuture<Backup> withMetadata;
    private final Activity ending;
    private final @Nullable String obstacle;

    /// Must be called by the thread that applies metadata.
    AttemptCoordinator(BackupContext context, ClusterImage cut, OffsetCapture offsets) {
        this.context = context;
        this.cut = cut;
        this.state = cut.backups().state();
        this.topics = Selection.topicsOf(cut);
        this.obstacle = Selection.obstacle(cut);
        topics.forEach(topic ->
                topic.partitions()
                        .forEach(partition -> leaders.add(Selection.nodeOf(partition, cut))));
        this.firstReportDeadlineMs =
                context.clock().monotonicMs() + 2 * context.options().commitTimeoutMs();
        this.ending = new Activity("end a backup", "backup", context.clock());
        this.withMetadata =
                context.call(() -> StoredBackup.snapshotOf(cut, offsets))
                        .whenComplete((_, _) -> offsets.close())
                        .thenCompose(snapshot -> context.call(() -> storeMetadata(snapshot)));
    }

    private CompletableFuture<Outcome> submit(BackupChange.Builder change) {
        return context.submit(new Role.BackupCoordinator(number()), change);
    }

    private long number() {
        return state.getAttempt().getNumber();
    }

    private Backup storeMetadata(byte[] snapshot) throws IOException {
        var keys = context.keys().load();
        return Backup.newBuilder()
                .setNumber(number())
                .setClusterId(cut.clusterId())
                .setFeatureLevel(cut.featureLevel())
                .setRequest(state.getRequest())
                .setBegunMs(state.getAttempt().getBegunMs())
                .setKeyId(keys.keyId())
                .setMetadata(
                        context.ownBackups()
                                .write(
                                        BackupKeys.METADATA + number(),
                                        keys.encrypt(snapshot, context.random())))
                .putAllTopicDefaults(new TreeMap<>(context.topicDefaults()))
                .build();
    }

    /// @param image has this attempt
    void tick(ClusterImage image) {
        var reports = image.backups().state().getAttempt().getReportsList();
        var problem = problem(image, reports);
        var lackedKey = lackedKey(image);
        if (lackedKey != null) {
            ending.start(() -> submit(failure(state, lackedKey, true, context)), () -> {});
        } else if (problem != null) {
            ending.start(() -> submit(failure(state, problem, false, context)), () -> {});
        } else if (withMetadata.state() == Future.State.SUCCESS
                && withUnconfirmedKeys(image).isEmpty()
                && reports.stream().filter(NodeReport::getComplete).count() == leaders.size()) {
            ending.start(
                    () ->
                            context.call(() -> complete(reports))
                                    .exceptionally(cause ->
                                            failure(
                                                    state,
                                                    BackupException.describe(cause),
                                                    false,
                                                    context))
                                    .thenCompose(this::submit),
                    () -> {});
        }
    }

    /// Returns why a broker could not open this backup, or null.
    private @Nullable String lackedKey(ClusterImage image) {
        if (withMetadata.state() != Future.State.SUCCESS) {
            return null;
        }
        long keyId = withMetadata.resultNow().getKeyId();
        for (var broker : BrokerKeys.brokers(image)) {
            var keys = BrokerKeys.of(broker.id(), image.backups().state());
            if (keys.getNumber() >= number() && !keys.getKeyIdsList().contains(keyId)) {
                return BrokerKeys.cannotOpen(broker.id(), keyId, context.nodeId());
            }
        }
        return null;
    }

    /// An impaired broker may not be able to read its file, and must not prevent backups.
    private List<NodeImage> withUnconfirmedKeys(ClusterImage image) {
        return BrokerKeys.brokers(image).stream()
                .filter(broker -> !broker.isImpaired())
                .filter(broker ->
                        BrokerKeys.of(broker.id(), image.backups().state()).getNumber() < number())
                .toList();
    }

    private @Nullable String problem(ClusterImage image, List<NodeReport> reports) {
        if (obstacle != null) {
            return obstacle;
        }
        if (withMetadata.state() == Future.State.FAILED) {
            return "Node %s: %s"
                    .formatted(
                            context.nodeId(),
                            BackupException.describe(withMetadata.exceptionNow()));
        }
        for (int id : leaders) {
            var report = reports.stream().filter(each -> each.getNodeId() == id).findFirst();
            var node = image.node(id);
            if (report.filter(NodeReport::getComplete).isPresent()) {
                continue;
            }
            if (node == null || node.fenced() || node.nodeEpoch() != cut.node(id).nodeEpoch()) {
                return "Node %s stopped before it had uploaded its partitions.".formatted(id);
            }
            if (node.hasImpairment(Impairment.Cause.DISK_STALLED)
                    && !cut.node(id).hasImpairment(Impairment.Cause.DISK_STALLED)) {
                return "A disk of node %s stopped responding before the node had uploaded its partitions."
                        .formatted(id);
            }
            if (report.isEmpty() && context.clock().monotonicMs() > firstReportDeadlineMs) {
                return "Node %s does not take part. Check that it has remote.storage.url, and see 'moldau cluster health'."
                        .formatted(id);
            }
        }
        var silent = withUnconfirmedKeys(image);
        return silent.isEmpty() || context.clock().monotonicMs() <= firstReportDeadlineMs
                ? null
                : "Node %s has not confirmed its keys. Check that it has remote.storage.url and backup.key.file."
                        .formatted(silent.getFirst().id());
    }

    /// Reading the lists proves that every node has written to this node's store.
    private BackupChange.Builder complete(List<NodeReport> reports) throws IOException {
        var backup = withMetadata.resultNow().toBuilder().setTopicCount(topics.size());
        var pins = new TreeMap<Long, PinnedTopic.Builder>();
        var logs = new ArrayList<LogBackup>();
        for (var report : reports) {
            backup.addLogs(report.getLogs())
                    .setUploadedBytes(backup.getUploadedBytes() + report.getTransferredBytes());
            for (var log : readLogs(report)) {
                logs.add(log);
                backup.setPartitionCount(backup.getPartitionCount() + 1)
                        .setSizeBytes(backup.getSizeBytes() + StoredBackup.sizeBytes(log))
                        .setTieredBytes(
                                backup.getTieredBytes() + TieredLogs.sizeBytes(log.getTier()));
                if (log.hasTier()) {
                    pin(
                            log.getTier(),
                            pins.computeIfAbsent(
                                    log.getTier().getGeneration(), _ -> PinnedTopic.newBuilder()));
                }
            }
        }
        int expected = topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
        if (backup.getPartitionCount() != expected) {
            throw new IOException(
                    "The nodes have uploaded %s of %s partitions."
                            .formatted(backup.getPartitionCount(), expected));
        }
        var gaps = findGaps(backup.getMetadata(), logs);
        backup.setGapCount(gaps.size())
                .addAllGaps(gaps.subList(0, Math.min(gaps.size(), Backups.GAPS_MAX)));
        pins.forEach((generation, pinned) -> backup.putPins(generation, pinned.build()));
        return BackupChange.newBuilder()
                .setComplete(backup.setCompletedMs(context.clock().wallMs()));
    }

    /// @throws IOException if another attempt can upload what is lacking
    private List<Gap> findGaps(ObjectRef metadata, List<LogBackup> logs) throws IOException {
        var store = context.ownBackups();
        var _ = store.read(metadata);
        // The inheritances are those of the cut, because a restore will have no others.
        var listing =
                new StoreListing(
                        store,
                        cut,
                        context.otherStores(),
                        context.metadata().image().backups().corruptKeys());
        var gaps = new ArrayList<Gap>();
        logs.sort(
                Comparator.comparing(LogBackup::getTopicId)
                        .thenComparingInt(LogBackup::getPartition));
        for (var log : logs) {
            gaps.addAll(listing.findGaps(cut.topicName(Uuid.fromString(log.getTopicId())), log));
        }
        for (var gap : gaps) {
            if (gap.getKey().startsWith(store.keys().of(BackupKeys.RECORDS))
                    && !Selection.acceptsGaps(cut)) {
                throw new IOException(Gaps.describe(gap));
            }
        }
        return gaps;
    }

    private List<LogBackup> readLogs(NodeReport report) throws IOException {
        try {
            return context.ownBackups().readLogs(report.getLogs());
        } catch (BackupException e) {
            throw new IOException(
                    "Node %s cannot read what node %s has uploaded. Give all brokers the same remote.storage.url."
                            .formatted(context.nodeId(), report.getNodeId()),
                    e);
        }
    }

    private static void pin(TieredLog tier, PinnedTopic.Builder pinned) {
        while (pinned.getEndOffsetsCount() <= tier.getPartition()) {
            pinned.addStartOffsets(0).addEndOffsets(0);
        }
        pinned.setStartOffsets(tier.getPartition(), tier.getStartOffset())
                .setEndOffsets(tier.getPartition(), tier.getEndOffset());
    }

    /// Returns the command that fails the attempt of `state`, or the one that would begin next.
    static BackupChange.Builder failure(
            BackupState state, String reason, boolean isPermanent, BackupContext context) {
        var failure =
                Failure.newBuilder()
                        .setRequestId(state.getRequest().getId())
                        .setTimeMs(context.clock().wallMs())
                        .setReason(reason);
        return BackupChange.newBuilder()
                .setFail(
                        FailAttempt.newBuilder()
                                .setFailure(failure)
                                .setFailures(state.getRequest().getFailures())
                                .setPermanent(isPermanent));
    }
}
