package io.moldau.chaos.sim.judge;

import static io.moldau.chaos.sim.world.Violation.unless;

import io.moldau.chaos.sim.world.Layout;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Timeline;
import io.moldau.chaos.sim.world.World;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeIsr;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Tracks all committed records, and checks these invariants after each event:
///
/// - The record at a committed offset never changes, on any replica.
/// - A new leader has all committed records, and so does every replica that is eligible for
///   election.
/// - No replica truncates committed records.
/// - The ISR is a subset of the assigned replicas. Node epochs, leader epochs and partition epochs
///   never decrease.
/// - A record that was acknowledged to a producer is committed exactly once.
public final class Oracle implements ReplicaView.Watcher {
    private final Mix mix;
    private final Timeline timeline;
    private final Layout layout;
    private final Replicas replicas;
    private final List<Ledger> ledgers = new ArrayList<>();
    private Consumer<ClusterImage> listener = _ -> {};
    private ClusterImage last;

    /// Looks up a replica on a node.
    @FunctionalInterface
    public interface Replicas {
        /// Returns the replica, or null unless the node is running in the incarnation that is
        /// registered in the metadata.
        @Nullable ReplicaView of(NodeImage node, int partition);
    }

    public Oracle(World world, Layout layout, ClusterImage first, Replicas replicas) {
        mix = world.mix();
        timeline = world.timeline();
        this.layout = layout;
        this.replicas = replicas;
        last = first;
        for (int i = 0; i < mix.logs(); i++) {
            ledgers.add(new Ledger(i, mix, first.topic(layout.topicOf(i)).id()));
        }
    }

    private Ledger ledger(ReplicaView replica) {
        return ledgers.get(replica.partition());
    }

    // ---- replica events ----

    @Override
    public void onStart(ReplicaView replica) {
        ledger(replica).forget(replica);
    }

    @Override
    public void onCommitted(ReplicaView replica, long offset) {
        int partition = replica.partition();
        timeline.note(
                7,
                replica.nodeId(),
                partition,
                offset,
                () ->
                        "node %s advances the high watermark of partition %s to %s"
                                .formatted(replica.nodeId(), partition, offset));
        unless(
                offset <= replica.logEndOffset(),
                "node %s has high watermark %s, which exceeds its log end offset %s",
                replica.nodeId(),
                offset,
                replica.logEndOffset());
        var ledger = ledger(replica);
        if (ledger.counts(replica) && ledger.commit(replica, offset)) {
            checkElectable(last);
        }
    }

    @Override
    public void onEpoch(ReplicaView replica) {
        var ledger = ledger(replica);
        boolean isNewest =
                replica.isOfToday()
                        && replica.leaderEpoch()
                                == layout.partition(last, replica.partition()).leaderEpoch();
        if (!isNewest) {
            return;
        }
        if (replica.isReturning() && mix.allowsUncleanElections()) {
            // No other replica could lead, so this one leads despite its data loss.
            ledger.onUncleanElection(replica.leaderEpoch());
        }
        if (ledger.isInDoubt()) {
            ledger.believe(replica);
        }
        ledger.checkAll(replica);
    }

    /// Checks a truncation. It is harmless if the replica follows a deposed leader and is in
    /// neither the ISR nor the ELR.
    @Override
    public void onTruncation(ReplicaView replica, long offset) {
        var ledger = ledger(replica);
        var now = layout.partition(last, replica.partition());
        int id = replica.nodeId();
        boolean matters =
                ledger.counts(replica)
                        && (replica.leaderEpoch() == now.leaderEpoch()
                                || now.isr().contains(id)
                                || now.elr().contains(id));
        long at = Math.max(offset, replica.logStartOffset());
        unless(
                !(matters && ledger.hasCommitted(replica, at)),
                "node %s truncated partition %s to offset %s, but records are committed up to %s",
                id,
                replica.partition(),
                offset,
                ledger.committedEnd());
    }

    /// Called when a client or retention requests the deletion of the records below `offset`.
    public void onDeletion(ReplicaView replica, long offset) {
        ledger(replica).onDeletion(offset);
    }

    /// Called when this leader has acknowledged the deletion of the records below `offset`.
    public void onDeletionAnswered(ReplicaView replica, Uuid topic, long offset) {
        var ledger = ledger(replica);
        if (topic.equals(ledger.topic()) && ledger.counts(replica)) {
            ledger.onDeletionAnswered(offset);
        }
    }

    // ---- metadata events ----

    /// @param imageListener receives each new image after it has been checked
    public void listen(Consumer<ClusterImage> imageListener) {
        listener = imageListener;
    }

    public void onImage(ClusterImage image, MetadataCommand command) {
        for (int partition = 0; partition < mix.logs(); partition++) {
            onPartition(partition, image, command);
        }
        for (var node : image.nodes().values()) {
            var before = last.node(node.id());
            unless(
                    before == null || before.nodeEpoch() <= node.nodeEpoch(),
                    "the node epoch of node %s decreased",
                    node.id());
        }
        last = image;
        checkElectable(image);
        listener.accept(image);
    }

    private void onPartition(int number, ClusterImage image, MetadataCommand command) {
        var topic = image.topic(layout.topicOf(number));
        if (topic == null) {
            return; // The topic is being recreated.
        }
        var ledger = ledgers.get(number);
        var after = layout.partition(image, number);
        if (!topic.id().equals(ledger.topic())) {
            ledger.begin(topic.id());
        } else {
            var before = layout.partition(last, number);
            unless(
                    after.leaderEpoch() >= before.leaderEpoch()
                            && after.partitionEpoch() >= before.partitionEpoch(),
                    "the leader epoch or partition epoch of partition %s decreased",
                    number);
            onElection(number, before, after, command);
        }
        unless(
                after.replicas().containsAll(after.isr()),
                "ISR %s is not a subset of the replicas %s",
                after.isr(),
                after.replicas());
    }

    private void onElection(
            int number, PartitionImage before, PartitionImage after, MetadataCommand command) {
        int leader = after.leader();
        // A replica that the leader adds to the ISR may become the leader in the same command.
        boolean named =
                command instanceof ChangeIsr change
                        && change.isr().stream().anyMatch(member -> member.nodeId() == leader);
        // If no complete replica is left, the last known leader is the best candidate (KIP-966).
        boolean isLast = before.lastKnownElr().contains(leader) && !mix.allowsUncleanElections();
        boolean unclean =
                leader != PartitionImage.NO_LEADER
                        && after.leaderEpoch() > before.leaderEpoch()
                        && !named
                        && !isLast
                        && !before.isr().contains(leader)
                        && !before.elr().contains(leader);
        if (unclean) {
            unless(
                    mix.allowsUncleanElections(),
                    "node %s was elected leader of partition %s, but was in neither the ISR nor the ELR",
                    leader,
                    number);
            ledgers.get(number).onUncleanElection(after.leaderEpoch());
        }
    }

    /// Checks that each ISR and ELR member has all committed records, if it is running in its
    /// registered incarnation.
    private void checkElectable(ClusterImage image) {
        for (int number = 0; number < mix.logs(); number++) {
            if (image.topic(layout.topicOf(number)) == null || ledgers.get(number).isInDoubt()) {
                continue;
            }
            var partition = layout.partition(image, number);
            for (int id : partition.isr()) {
                checkElectable(image, id, number);
            }
            for (int id : partition.elr()) {
                checkElectable(image, id, number);
            }
        }
    }

    private void checkElectable(ClusterImage image, int id, int partition) {
        var known = image.node(id);
        var ledger = ledgers.get(partition);
        int end = ledger.committedEnd();
        var replica = known == null || end == 0 ? null : replicas.of(known, partition);
        if (replica == null || replica.isAway()) {
            return; // An offline replica does not lead, even if it is elected.
        }
        unless(
                replica.isOfToday(),
                "node %s is eligible to lead partition %s, but does not have the current topic",
                id,
                partition);
        unless(
                replica.logEndOffset() >= end,
                "node %s is eligible to lead partition %s with log end offset %s, but records are committed up to %s",
                id,
                partition,
                replica.logEndOffset(),
                end);
        if (end > replica.logStartOffset()) {
            ledger.agree(replica, end - 1);
        }
    }

    // ---- responses to clients ----

    public void onAcknowledged(int partition, Uuid topic, long record, long offset) {
        timeline.note(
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
        ledgers.get(partition).onAcknowledged(topic, record, offset);
    }

    /// Called when a consumer has received a record.
    public void onRead(int partition, Uuid topic, long offset, long record) {
        ledgers.get(partition).onRead(topic, offset, record);
    }

    /// Called when a consumer has received `OFFSET_OUT_OF_RANGE` for `offset`.
    public void onOutOfRange(int partition, Uuid topic, long offset) {
        ledgers.get(partition).onOutOfRange(topic, offset);
    }

    public int acknowledgedRecords() {
        return ledgers.stream().mapToInt(Ledger::acknowledgedRecords).sum();
    }

    // ---- final checks ----

    /// Checks that no idempotent record is duplicated, and that each acknowledged record is at its
    /// acknowledged offset.
    public void checkOnce(int partition) {
        ledgers.get(partition).checkOnce();
    }

    /// Checks that the log on disk contains the records that were written to it.
    public void checkDisk(ReplicaView replica) {
        var flaw = replica.flaw();
        unless(
                flaw == null,
                "node %s, partition %s: the log on disk differs: %s",
                replica.nodeId(),
                replica.partition(),
                flaw);
    }
}
