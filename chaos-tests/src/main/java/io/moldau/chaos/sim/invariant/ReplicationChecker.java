package io.moldau.chaos.sim.invariant;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.disk.SimBatches;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimLogLayout;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.MetadataCommand.ChangeTiering;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Tracks all committed records, and checks these invariants after each event:
///
/// - The record at a committed offset never changes, on any replica.
/// - A new leader has all committed records, and so does every replica that is eligible for
///   election.
/// - No replica truncates committed records.
/// - An election that loses committed records keeps those that a replica which answers still has.
/// - An election that rules out a loss loses nothing.
/// - The ISR is a subset of the assigned replicas. Node epochs, leader epochs and partition epochs
///   never decrease.
/// - A replica of a tiered partition deletes no record before its upload is committed, unless the
///   record is deleted from the partition.
/// - A record that was acknowledged to a producer is committed exactly once.
public final class ReplicationChecker implements ReplicaView.Listener {
    private final SimContext context;
    private final Scenario scenario;
    private final EventScheduler scheduler;
    private final SimLogLayout layout;
    private final ReplicaLookup replicaLookup;
    private final LossWarningChecker warningChecker;
    private final List<CommittedRecordModel> models = new ArrayList<>();
    private Consumer<ClusterImage> listener = _ -> {};
    private ClusterImage latestImage;

    /// Looks up a replica on a node.
    @FunctionalInterface
    public interface ReplicaLookup {
        /// Returns the replica, or null unless the node is running in the incarnation that is
        /// registered in the metadata.
        @Nullable ReplicaView of(NodeImage node, int partition);
    }

    public ReplicationChecker(
            SimContext context,
            SimLogLayout layout,
            ClusterImage initialImage,
            ReplicaLookup replicaLookup) {
        this.context = context;
        scenario = context.scenario();
        scheduler = context.scheduler();
        this.layout = layout;
        this.replicaLookup = replicaLookup;
        warningChecker = new LossWarningChecker(scenario);
        latestImage = initialImage;
        for (int i = 0; i < scenario.logCount(); i++) {
            models.add(
                    new CommittedRecordModel(
                            i, context, initialImage.topic(layout.topicOf(i)).id()));
        }
    }

    private CommittedRecordModel model(ReplicaView replica) {
        return models.get(replica.partition());
    }

    // ---- replica events ----

    @Override
    public void onLogChanged(ReplicaView replica) {
        model(replica).resetCheckedOffset(replica);
    }

    @Override
    public void onLoaded(ReplicaView replica) {
        if (replica.hasCurrentTopicId()) {
            model(replica).onLoaded(replica);
        }
    }

    @Override
    public void onLogStartChanged(ReplicaView replica) {
        if (replica.hasCurrentTopicId()) {
            if (!replica.isTiered()) {
                onRetention(replica, replica.topicId(), replica.logStartOffset());
            }
            model(replica).checkLocalStart(replica);
        }
    }

    @Override
    public void onCommitted(ReplicaView replica, long offset) {
        int partition = replica.partition();
        scheduler.recordEvent(
                7,
                replica.nodeId(),
                partition,
                offset,
                () ->
                        "node %s advances the high watermark of partition %s to %s"
                                .formatted(replica.nodeId(), partition, offset));
        require(
                offset <= replica.logEndOffset(),
                "node %s has high watermark %s, which exceeds its log end offset %s",
                replica.nodeId(),
                offset,
                replica.logEndOffset());
        var model = model(replica);
        if (model.isChecked(replica) && model.commit(replica, offset)) {
            checkElectable(latestImage);
        }
    }

    @Override
    public void onBecomeLeader(ReplicaView replica) {
        var model = model(replica);
        if (!replica.hasCurrentTopicId()) {
            return;
        }
        var current = layout.partition(latestImage, replica.partition());
        if (replica.leaderEpoch() != current.leaderEpoch()) {
            return;
        }
        if (replica.mayHaveLostRecords() && scenario.allowsUncleanElections()) {
            // No other replica could lead, so this one leads despite its data loss.
            model.onUncleanElection(replica.leaderEpoch());
        }
        // An upload or a read may precede the next commit, and no follower reports that of an only
        // replica.
        boolean observesAtOnce =
                scenario.hasTiering()
                        || scenario.hasBackups()
                        || scenario.has(SimFault.POWER_CUT)
                        || scenario.replicas() == 1;
        if (model.isAwaitingUncleanLeader()) {
            model.adoptLeaderLog(replica, latestImage);
            if (observesAtOnce) {
                // The leader uploads up to the high watermark that it had before.
                model.commit(replica, replica.currentHighWatermark());
            }
        } else if (observesAtOnce && current.isr().size() == 1) {
            // The only ISR member can open its log and commit records in the same step.
            if (model.commit(replica, replica.currentHighWatermark())) {
                context.mark(Mark.COMMIT_AT_TAKEOVER, true);
                checkElectable(latestImage);
            }
        }
        model.checkLeaderCompleteness(replica);
        model.onTakeover(replica);
    }

    /// Checks a truncation. It is harmless if the replica follows a deposed leader and is in
    /// neither the ISR nor the ELR.
    @Override
    public void onTruncation(ReplicaView replica, long offset) {
        var model = model(replica);
        var current = layout.partition(latestImage, replica.partition());
        int id = replica.nodeId();
        boolean mustKeepCommitted =
                model.isChecked(replica)
                        && (replica.leaderEpoch() == current.leaderEpoch()
                                || current.isr().contains(id)
                                || current.elr().contains(id));
        long at = Math.max(offset, replica.logStartOffset());
        require(
                !(mustKeepCommitted && model.hasCommitted(replica, at)),
                "node %s truncated partition %s to offset %s, but records are committed up to %s",
                id,
                replica.partition(),
                offset,
                model.committedEnd());
    }

    /// Called when a client or retention requests the deletion of the records below `offset`.
    public void onDeletion(ReplicaView replica, long offset) {
        model(replica).onDeletion(offset);
    }

    /// Called when a log that is not tiered starts at `offset`, which retention may have caused.
    public void onRetention(ReplicaView replica, Uuid topicId, long offset) {
        if (scenario.has(SimFault.RETENTION) && replica.isCurrentTopicId(topicId)) {
            onDeletion(replica, offset);
        }
    }

    /// Called when this leader has acknowledged the deletion of the records below `offset`.
    public void onDeletionAcknowledged(ReplicaView replica, Uuid topic, long offset) {
        var model = model(replica);
        if (topic.equals(model.topicId()) && model.isChecked(replica)) {
            model.onDeletionAcknowledged(offset);
        }
    }

    // ---- metadata events ----

    /// @param imageListener receives each new image after it has been checked
    public void listen(Consumer<ClusterImage> imageListener) {
        listener = imageListener;
    }

    public void onImage(ClusterImage image, MetadataCommand command) {
        for (int partition = 0; partition < scenario.logCount(); partition++) {
            onPartition(partition, image, command);
        }
        for (var node : image.nodes().values()) {
            var before = latestImage.node(node.id());
            require(
                    before == null || before.nodeEpoch() <= node.nodeEpoch(),
                    "the node epoch of node %s decreased",
                    node.id());
        }
        warningChecker.onImage(latestImage, image, command);
        latestImage = image;
        checkElectable(image);
        listener.accept(image);
    }

    private void onPartition(int logIndex, ClusterImage image, MetadataCommand command) {
        var topic = image.topic(layout.topicOf(logIndex));
        if (topic == null) {
            return; // The topic is being recreated.
        }
        var model = models.get(logIndex);
        var after = layout.partition(image, logIndex);
        if (!topic.id().equals(model.topicId())) {
            model.reset(topic.id());
        } else {
            var before = layout.partition(latestImage, logIndex);
            require(
                    after.leaderEpoch() >= before.leaderEpoch()
                            && after.partitionEpoch() >= before.partitionEpoch(),
                    "the leader epoch or partition epoch of partition %s decreased",
                    logIndex);
            onElection(logIndex, before, after, command);
            onTier(logIndex, topic.id(), image, command);
        }
        require(
                after.replicas().containsAll(after.isr()),
                "ISR %s is not a subset of the replicas %s",
                after.isr(),
                after.replicas());
    }

    private void onTier(int logIndex, Uuid topicId, ClusterImage image, MetadataCommand command) {
        var model = models.get(logIndex);
        var tier = image.tieredLogs().log(topicId, layout.partitionOf(logIndex));
        if (tier == null) {
            model.onTieringDisabled();
            return;
        }
        if (scenario.has(SimFault.RETENTION)
                && command instanceof ChangeTiering(var change)
                && change.getLog().hasMoveStart()) {
            model.onDeletion(tier.getStartOffset());
        }
        model.onTierChanged(tier.getStartOffset(), tier.getEndOffset());
    }

    /// Checks the records of an object that the quorum has committed for the given offsets.
    public void onUploadCommitted(int partition, long start, long end, ByteBuffer batches) {
        var model = models.get(partition);
        long next = start;
        for (int at = 0; at < batches.limit(); at += (int) BatchLayout.sizeBytes(batches, at)) {
            require(
                    SimBatches.isValid(batches, at),
                    "an object has a corrupt batch at offset %s",
                    next);
            long base = BatchLayout.baseOffset(batches, at);
            require(
                    base == next || (at == 0 && model.isDeletedBelow(Math.max(base, next))),
                    "an object of partition %s continues offset %s with a batch at %s",
                    partition,
                    next,
                    base);
            next = base + SimBatches.count(batches, at);
            for (long offset = Math.max(base, start); offset < next; offset++) {
                model.checkCommitted(
                        "an object",
                        offset,
                        SimBatches.record(batches, at, (int) (offset - base)),
                        BatchLayout.leaderEpoch(batches, at));
            }
        }
        require(next == end, "an object was committed up to offset %s, but ends at %s", end, next);
    }

    private void onElection(
            int logIndex, PartitionImage before, PartitionImage after, MetadataCommand command) {
        int leader = after.leader();
        // A replica that the leader adds to the ISR may become the leader in the same command.
        boolean addedToIsr =
                command instanceof AlterPartition change
                        && change.isr().stream().anyMatch(member -> member.nodeId() == leader);
        // If no complete replica is left, the best log or the last known leader must have all
        // records, unless too many replicas may have lost some.
        var loss = after.possibleLoss();
        boolean hasCompared = !Objects.equals(before.possibleLoss(), loss);
        // A disk that has lost synced records can mislead the election.
        boolean rulesOutLoss =
                hasCompared && loss.isRuledOut() && !scenario.has(SimFault.TRUNCATION);
        context.mark(
                Mark.SWITCHED_TOPIC_COUNTS_AS_SYNCED, rulesOutLoss && scenario.switchesCaching());
        boolean isBestCandidate =
                rulesOutLoss
                        || ((before.lastKnownElr().contains(leader) || hasCompared)
                                && !scenario.mayLoseCommitted());
        // The offsets topic has no records to lose, so any replica may lead an offline partition.
        boolean isEmpty =
                (command instanceof ChangeBalancer || command instanceof ElectLeaders)
                        && layout.topicOf(logIndex).equals(Scenario.OFFSETS_TOPIC)
                        && before.leader() == PartitionImage.NO_LEADER
                        && models.get(logIndex).committedEnd() == 0;
        boolean unclean =
                leader != PartitionImage.NO_LEADER
                        && after.leaderEpoch() > before.leaderEpoch()
                        && !addedToIsr
                        && !isBestCandidate
                        && !before.isr().contains(leader)
                        && !before.elr().contains(leader);
        if (unclean && isEmpty) {
            context.mark(Mark.OFFSETS_PARTITION_IS_RECREATED, command instanceof ChangeBalancer);
            context.mark(
                    Mark.OFFSETS_PARTITION_IS_ELECTED,
                    command instanceof ElectLeaders && !scenario.allowsUncleanElections());
        } else if (unclean) {
            require(
                    scenario.mayLoseCommitted(),
                    "node %s was elected leader of partition %s, but was in neither the ISR nor the"
                            + " ELR: %s became %s",
                    leader,
                    logIndex,
                    before,
                    after);
            checkBestLog(logIndex, before, leader, command);
            models.get(logIndex).onUncleanElection(after.leaderEpoch());
        }
    }

    /// Checks that an acknowledged record survives if a replica that answers still has it. Only the
    /// end of the wait, or an operator, may pass over a running replica that has not answered.
    private void checkBestLog(
            int logIndex, PartitionImage before, int leader, MetadataCommand command) {
        boolean endsWait = command instanceof MetadataCommand.EndComparisons;
        context.mark(
                Mark.ELECTION_OMITS_ABSENT_REPLICA, endsWait && !scenario.allowsUncleanElections());
        var elected = replicaLookup.of(latestImage.node(leader), logIndex);
        for (int id : before.replicas()) {
            var node = latestImage.node(id);
            boolean hasAnswered =
                    before.comparison() != null && before.comparison().hasAnswered(id);
            boolean mayBeOmitted =
                    scenario.allowsUncleanElections()
                            ? !hasAnswered || !node.eligible()
                            : endsWait && !hasAnswered;
            var other = mayBeOmitted ? null : replicaLookup.of(node, logIndex);
            if (isReadable(elected) && isReadable(other)) {
                boolean wasInSync =
                        before.elr().contains(id)
                                || (before.comparison() != null
                                        && before.comparison().lastInSync().contains(id));
                models.get(logIndex).checkHasAllOf(elected, other, wasInSync);
            }
        }
    }

    private static boolean isReadable(@Nullable ReplicaView replica) {
        return replica != null && replica.log() != null && replica.hasCurrentTopicId();
    }

    /// Checks that each ISR and ELR member has all committed records, if it is running in its
    /// registered incarnation.
    private void checkElectable(ClusterImage image) {
        for (int logIndex = 0; logIndex < scenario.logCount(); logIndex++) {
            if (image.topic(layout.topicOf(logIndex)) == null
                    || models.get(logIndex).isAwaitingUncleanLeader()) {
                continue;
            }
            var partition = layout.partition(image, logIndex);
            for (int id : partition.isr()) {
                checkElectable(image, id, logIndex);
            }
            for (int id : partition.elr()) {
                checkElectable(image, id, logIndex);
            }
        }
    }

    private void checkElectable(ClusterImage image, int id, int partition) {
        var nodeImage = image.node(id);
        var model = models.get(partition);
        int end = model.committedEnd();
        var replica = nodeImage == null || end == 0 ? null : replicaLookup.of(nodeImage, partition);
        if (replica == null || replica.isOffline()) {
            return; // An offline replica does not lead, even if it is elected.
        }
        require(
                replica.hasCurrentTopicId(),
                "node %s is eligible to lead partition %s, but does not have the current topic",
                id,
                partition);
        require(
                replica.logEndOffset() >= end,
                "node %s is eligible to lead partition %s with log end offset %s, but records are"
                        + " committed up to %s",
                id,
                partition,
                replica.logEndOffset(),
                end);
        if (end > replica.logStartOffset()) {
            model.checkRecord(replica, end - 1);
        }
    }

    // ---- responses to clients ----

    public void onAcknowledged(int partition, Uuid topic, long record, long offset) {
        scheduler.recordEvent(
                9,
                partition,
                record,
                offset,
                () ->
                        String.format(
                                Locale.ROOT,
                                "record %x of partition %s is acknowledged at offset %s",
                                record,
                                partition,
                                offset));
        models.get(partition).onAcknowledged(topic, record, offset);
    }

    /// Called when a consumer has received a record.
    public void onRead(int partition, Uuid topic, long offset, long record) {
        models.get(partition).onRead(topic, offset, record);
    }

    /// Called when a consumer has received `OFFSET_OUT_OF_RANGE` for `offset`, which makes it reset
    /// its position and so repeat or skip records.
    public void onOutOfRange(int partition, Uuid topic, long offset) {
        models.get(partition).onOutOfRange(topic, offset);
    }

    /// Returns a condition that holds while the replica's committed records are those of the model:
    /// until its topic is recreated or an unclean election deposes its leader.
    public BooleanSupplier hasCurrentRecords(ReplicaView replica) {
        var model = model(replica);
        boolean isChecked = model.isChecked(replica) && !model.servesRemovedRecords(replica);
        int history = model.history();
        return () -> isChecked && model.history() == history;
    }

    /// Called when a `read_committed` consumer has received a transactional batch from a replica
    /// that has the current records.
    public void onTransactionalRead(
            int partition, long offset, long producerId, boolean isAborted) {
        models.get(partition).onTransactionalRead(offset, producerId, isAborted);
    }

    /// Returns true if the record was acknowledged in the current topic, and no deletion or unclean
    /// election may have removed it since.
    public boolean mustHave(int partition, long record) {
        return models.get(partition).mustHave(record);
    }

    /// Like [#mustHave], but true for a deleted record too.
    public boolean isAcknowledged(int partition, long record) {
        return models.get(partition).isAcknowledged(record);
    }

    /// Returns true if an unclean election may have removed the transaction's commit marker. The
    /// new leader then aborts the records that it has of it.
    public boolean mayHaveLostCommitOf(int partition, ProducerEpoch producer) {
        return models.get(partition).mayHaveLostCommitOf(producer);
    }

    /// Returns the sequence of the producer's last record in the log of each uncleanly elected
    /// leader that had its transaction open.
    ///
    /// @param fromIndex excludes the elections before this index of the metadata log
    public IntStream lastSequencesAtUncleanElections(
            int logIndex, ProducerEpoch producer, int fromIndex) {
        return models.get(logIndex).lastSequencesAtUncleanElections(producer, fromIndex);
    }

    /// Returns the records that followed the producer's last marker at the same elections.
    public Stream<Long> unmarkedRecordsAtUncleanElections(
            int logIndex, ProducerEpoch producer, int fromIndex) {
        return models.get(logIndex).unmarkedRecordsAtUncleanElections(producer, fromIndex);
    }

    public boolean hadUncleanElection(int logIndex) {
        return models.get(logIndex).hadUncleanElection();
    }

    /// Returns whether a replica may have to read the offset from the object store.
    public boolean mayBeRemote(int partition, Uuid topic, long offset) {
        var model = models.get(partition);
        return topic.equals(model.topicId()) ? model.mayBeRemote(offset) : scenario.hasTiering();
    }

    /// Returns whether all records below the offset may have been deleted.
    public boolean isDeletedBelow(int partition, Uuid topic, long offset) {
        var model = models.get(partition);
        return !topic.equals(model.topicId()) || model.isDeletedBelow(offset);
    }

    public CommittedRecords committedRecords(int logIndex) {
        return models.get(logIndex).snapshot();
    }

    public int acknowledgedRecords() {
        return models.stream().mapToInt(CommittedRecordModel::acknowledgedRecords).sum();
    }

    // ---- final checks ----

    /// Checks the start offset that a consumer has received from the recovered cluster.
    public void onReplayStarted(int partition, long offset) {
        models.get(partition).checkStart("the replay", offset);
    }

    /// Checks a record that a consumer has received from the recovered cluster.
    public void onReplayed(int partition, long offset, long record, int epoch) {
        models.get(partition).checkCommitted("the replay", offset, record, epoch);
    }

    /// Checks that no idempotent record is duplicated, and that each acknowledged record is at its
    /// acknowledged offset.
    public void checkExactlyOnce(int partition) {
        models.get(partition).checkExactlyOnce();
    }

    /// Checks that consumers with leader epochs skip no record after the last loss.
    public void checkLossIsDetected(ReplicaView leader) {
        model(leader).checkLossIsDetected(leader);
    }

    /// Checks that the log on disk contains the records that were written to it.
    public void checkDisk(ReplicaView replica) {
        var mismatch = replica.diskMismatch(model(replica)::wasCorruptBeforeItsCommit);
        require(
                mismatch == null,
                "node %s, partition %s: the log on disk differs: %s",
                replica.nodeId(),
                replica.partition(),
                mismatch);
    }
}
