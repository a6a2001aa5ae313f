package io.moldau.chaos.sim.judge;

import static io.moldau.chaos.sim.world.Violation.unless;

import io.moldau.chaos.sim.disk.Records;
import io.moldau.chaos.sim.world.Mix;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Models one partition: all records that were ever committed, and the acknowledgements that
/// clients received.
final class Ledger {
    private final int partition;
    private final Mix mix;
    private final Map<Long, Long> acknowledged = new HashMap<>();
    private final Map<ReplicaView, Long> checkedTo = new HashMap<>();
    private long[] committed = new long[4096];
    private int[] epochs = new int[4096];
    private int committedEnd;
    private long deletedEnd;
    private long goneEnd;
    private Uuid topic;
    private int uncleanEpoch;
    private boolean awaitsEpoch;

    Ledger(int partition, Mix mix, Uuid topic) {
        this.partition = partition;
        this.mix = mix;
        this.topic = topic;
    }

    Uuid topic() {
        return topic;
    }

    int committedEnd() {
        return committedEnd;
    }

    int acknowledgedRecords() {
        return acknowledged.size();
    }

    /// Resets the model for a newly created topic.
    void begin(Uuid newTopic) {
        topic = newTopic;
        committedEnd = 0;
        deletedEnd = 0;
        goneEnd = 0;
        uncleanEpoch = 0;
        awaitsEpoch = false;
        acknowledged.clear();
        checkedTo.clear();
    }

    /// Called after an unclean election. The new leader's log becomes authoritative once that
    /// leader is active.
    void onUncleanElection(int leaderEpoch) {
        uncleanEpoch = leaderEpoch;
        awaitsEpoch = true;
    }

    /// Returns whether the records that survived an unclean election are still unknown.
    boolean isInDoubt() {
        return awaitsEpoch;
    }

    /// Returns false for a replica of a deleted topic, or in an epoch before the last unclean
    /// election. The state of such a replica is not checked.
    boolean counts(ReplicaView replica) {
        return replica.isOfToday() && !awaitsEpoch && replica.leaderEpoch() >= uncleanEpoch;
    }

    /// Makes the next check cover the replica's whole log, because its data on disk may have
    /// changed.
    void forget(ReplicaView replica) {
        checkedTo.remove(replica);
    }

    /// Checks the replica's records below `offset`, and returns whether the committed end offset
    /// advanced.
    boolean commit(ReplicaView replica, long offset) {
        long from = Math.max(replica.logStartOffset(), checkedTo.getOrDefault(replica, 0L));
        for (long at = Math.min(from, offset); at < offset; at++) {
            if (at >= replica.logStartOffset()) {
                agree(replica, (int) at);
            }
        }
        checkedTo.put(replica, offset);
        if (offset <= committedEnd) {
            return false;
        }
        committedEnd = (int) offset;
        return true;
    }

    void agree(ReplicaView replica, int at) {
        if (isBeyondJudgement(at)) {
            return;
        }
        long record = replica.record(at);
        int epoch = replica.epoch(at);
        if (record == Shadow.ILLEGIBLE && at < committedEnd && committed[at] != Shadow.ILLEGIBLE) {
            return; // A reader detects the corruption and uses another replica.
        }
        if (at >= committedEnd || committed[at] == Shadow.ILLEGIBLE) {
            if (at >= committed.length) {
                committed = Arrays.copyOf(committed, at * 2);
                epochs = Arrays.copyOf(epochs, at * 2);
            }
            committed[at] = record;
            epochs[at] = epoch;
            return;
        }
        unless(
                committed[at] == record && epochs[at] == epoch,
                "committed offset %s of partition %s changed from record %x of epoch %s to %x of epoch %s on node %s",
                at,
                partition,
                committed[at],
                epochs[at],
                record,
                epoch,
                replica.nodeId());
    }

    /// Returns true below the log start offset of an uncleanly elected leader, where its records
    /// are unknown.
    private boolean isBeyondJudgement(long at) {
        return uncleanEpoch > 0 && at < deletedEnd;
    }

    /// Returns whether truncating the replica to `at` would remove a committed record.
    boolean hasCommitted(ReplicaView replica, long at) {
        return at < Math.min(committedEnd, replica.logEndOffset())
                && !isBeyondJudgement(at)
                && committed[(int) at] == replica.record(at)
                && epochs[(int) at] == replica.epoch(at);
    }

    /// Called when a client or retention requests the deletion of the records below `offset`.
    void onDeletion(long offset) {
        deletedEnd = Math.max(deletedEnd, offset);
    }

    /// Called when the deletion of the records below `offset` has been acknowledged.
    void onDeletionAnswered(long offset) {
        goneEnd = Math.max(goneEnd, offset);
    }

    /// Makes the log of an uncleanly elected leader authoritative, and discards the committed
    /// records that it lacks.
    void believe(ReplicaView leader) {
        awaitsEpoch = false;
        int end = (int) Math.min(committedEnd, leader.logStartOffset());
        while (end < Math.min(committedEnd, leader.logEndOffset()) && isThere(leader, end)) {
            end++;
        }
        int kept = end;
        committedEnd = kept;
        deletedEnd = Math.max(deletedEnd, leader.logStartOffset());
        goneEnd = 0;
        acknowledged.values().removeIf(offset -> offset >= kept);
        checkedTo.clear();
    }

    private boolean isThere(ReplicaView leader, int at) {
        long record = leader.record(at);
        return record == Shadow.ILLEGIBLE
                || (record == committed[at] && leader.epoch(at) == epochs[at]);
    }

    /// Checks that a leader has all committed records, and none whose deletion was acknowledged.
    void checkAll(ReplicaView leader) {
        unless(
                leader.logStartOffset() >= goneEnd,
                "deleted records reappeared: node %s leads partition %s with log start offset %s, but a deletion up to %s was acknowledged",
                leader.nodeId(),
                partition,
                leader.logStartOffset(),
                goneEnd);
        unless(
                leader.logStartOffset() <= deletedEnd,
                "acknowledged record missing: node %s leads partition %s with log start offset %s, but records were deleted only up to %s",
                leader.nodeId(),
                partition,
                leader.logStartOffset(),
                deletedEnd);
        unless(
                leader.logEndOffset() >= committedEnd,
                "acknowledged record missing: node %s leads partition %s with log end offset %s, but records are committed up to %s",
                leader.nodeId(),
                partition,
                leader.logEndOffset(),
                committedEnd);
        for (int at = (int) leader.logStartOffset(); at < committedEnd; at++) {
            agree(leader, at);
        }
    }

    // ---- responses to clients ----

    void onAcknowledged(Uuid ofTopic, long record, long offset) {
        boolean isThere = offset >= 0 && offset < committedEnd && committed[(int) offset] == record;
        boolean isForgiven = !ofTopic.equals(topic) || (!isThere && mix.allowsUncleanElections());
        if (isForgiven) {
            return;
        }
        unless(
                offset >= 0 && offset < committedEnd,
                "record %x was acknowledged at offset %s, but records are committed only up to %s",
                record,
                offset,
                committedEnd);
        long known = committed[(int) offset];
        unless(
                known == record || known == Shadow.ILLEGIBLE,
                "record %x was acknowledged at offset %s, which holds record %x",
                record,
                offset,
                known);
        acknowledged.put(record, offset);
    }

    void onRead(Uuid ofTopic, long offset, long record) {
        if (!ofTopic.equals(topic) || mix.allowsUncleanElections()) {
            return;
        }
        unless(
                offset < committedEnd,
                "record %x was fetched at offset %s of partition %s, but records are committed only up to %s",
                record,
                offset,
                partition,
                committedEnd);
        long known = committed[(int) offset];
        unless(
                known == record || known == Shadow.ILLEGIBLE,
                "record %x was fetched at offset %s of partition %s, which holds record %x",
                record,
                offset,
                partition,
                known);
    }

    void onOutOfRange(Uuid ofTopic, long offset) {
        unless(
                !ofTopic.equals(topic)
                        || mix.allowsUncleanElections()
                        || offset < deletedEnd
                        || offset > committedEnd,
                "a fetch at offset %s of partition %s was out of range, but offsets %s to %s exist",
                offset,
                partition,
                deletedEnd,
                committedEnd);
    }

    /// The final check: no idempotent record is duplicated, and each acknowledged record is at its
    /// acknowledged offset.
    void checkOnce() {
        var seen = new HashMap<Long, Long>();
        for (long at = 0; at < committedEnd; at++) {
            long record = committed[(int) at];
            var before = seen.put(record, at);
            unless(
                    before == null || !mayBeOnceOnly(record),
                    "record %x is duplicated at offsets %s and %s of partition %s",
                    record,
                    before,
                    at,
                    partition);
        }
        acknowledged.forEach((record, offset) ->
                unless(
                        committed[offset.intValue()] == record,
                        "acknowledged record missing: %x at offset %s",
                        record,
                        offset));
    }

    private boolean mayBeOnceOnly(long record) {
        return Records.isIdempotent(record) && !mix.forgetsProducers();
    }
}
