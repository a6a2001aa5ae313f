package io.moldau.chaos.sim.invariant;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.disk.SimRecords;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.log.EpochEnd;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ProducerEpoch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Models one partition: all records that were ever committed, and the acknowledgements that
/// clients received.
final class CommittedRecordModel {
    /// A marker among the records that an unclean election has removed.
    ///
    /// @param tieredEnd the end offset of the object store's records at that time
    /// @param keptEnd the end offset of the records that remained
    private record LostMarker(long marker, long tieredEnd, int keptEnd) {}

    private final int partition;
    private final SimContext context;
    private final Scenario scenario;
    private final Map<Long, Long> acknowledged = new HashMap<>();
    private final Map<ReplicaView, Long> checkedTo = new HashMap<>();

    /// The uncommitted records that leaders had when they took over, by offset.
    private final Map<Long, Long> inherited = new HashMap<>();

    private final List<UncleanElection> uncleanElections = new ArrayList<>();
    private final List<LostMarker> lostMarkers = new ArrayList<>();

    /// The uncommitted markers that logs had when they were loaded, by offset.
    private final TreeMap<Long, Long> loadedMarkers = new TreeMap<>();

    private long[] committed = new long[4096];
    private int[] epochs = new int[4096];
    private int committedEnd;
    private long requestedDeletionEnd;
    private long acknowledgedDeletionEnd;

    /// The end offset of the records in the object store, or of those that were deleted from it.
    private long tieredEnd;

    /// The highest local start offset of any replica of a tiered partition.
    private long localStartMax;

    /// The first offset whose committed record an election has removed.
    private long firstLostOffset = Long.MAX_VALUE;

    /// The epoch of the last record that the latest election has removed, and the end of the
    /// elected log.
    private @Nullable EpochEnd lostTail;

    private Uuid topicId;
    private int uncleanEpoch;
    private int history;
    private boolean awaitingUncleanLeader;
    private boolean hadUncleanElection;

    CommittedRecordModel(int partition, SimContext context, Uuid topicId) {
        this.partition = partition;
        this.context = context;
        this.scenario = context.scenario();
        this.topicId = topicId;
    }

    Uuid topicId() {
        return topicId;
    }

    int committedEnd() {
        return committedEnd;
    }

    CommittedRecords snapshot() {
        return new CommittedRecords(
                Arrays.copyOf(committed, committedEnd),
                Arrays.copyOf(epochs, committedEnd),
                requestedDeletionEnd,
                uncleanEpoch > 0 ? requestedDeletionEnd : 0,
                awaitingUncleanLeader ? -1 : history,
                List.copyOf(uncleanElections));
    }

    int acknowledgedRecords() {
        return acknowledged.size();
    }

    /// Resets the model for a newly created topic.
    void reset(Uuid newTopicId) {
        topicId = newTopicId;
        history++;
        committedEnd = 0;
        requestedDeletionEnd = 0;
        acknowledgedDeletionEnd = 0;
        tieredEnd = 0;
        localStartMax = 0;
        firstLostOffset = Long.MAX_VALUE;
        lostTail = null;
        uncleanEpoch = 0;
        awaitingUncleanLeader = false;
        acknowledged.clear();
        checkedTo.clear();
        inherited.clear();
        uncleanElections.clear();
        lostMarkers.clear();

        loadedMarkers.clear();
    }

    /// Called after an unclean election. The new leader's log becomes authoritative once that
    /// leader is active.
    void onUncleanElection(int leaderEpoch) {
        uncleanEpoch = leaderEpoch;
        history++;
        awaitingUncleanLeader = true;
        hadUncleanElection = true;
    }

    /// Returns whether this topic or an earlier one of its name has had an unclean election.
    boolean hadUncleanElection() {
        return hadUncleanElection;
    }

    /// Returns a number that changes whenever committed records may be replaced.
    int history() {
        return history;
    }

    /// Returns whether the records that survived an unclean election are still unknown.
    boolean isAwaitingUncleanLeader() {
        return awaitingUncleanLeader;
    }

    /// Returns false for a replica of a deleted topic, or in an epoch before the last unclean
    /// election. The state of such a replica is not checked.
    boolean isChecked(ReplicaView replica) {
        return replica.hasCurrentTopicId()
                && !awaitingUncleanLeader
                && replica.leaderEpoch() >= uncleanEpoch;
    }

    /// Makes the next check cover the replica's whole log, because its data on disk may have
    /// changed.
    void resetCheckedOffset(ReplicaView replica) {
        checkedTo.remove(replica);
    }

    /// Called when a replica's log has been loaded.
    void onLoaded(ReplicaView replica) {
        for (long at = Math.max(committedEnd, replica.logStartOffset());
                at < replica.logEndOffset();
                at++) {
            if (SimRecords.isMarker(replica.record(at))) {
                loadedMarkers.put(at, replica.record(at));
            }
        }
    }

    /// Checks the replica's records below `offset`, and returns whether the committed end offset
    /// advanced.
    boolean commit(ReplicaView replica, long offset) {
        // Retention can delete records in the step that commits them. Other replicas keep them.
        for (long at = Math.max(committedEnd, replica.firstObservedOffset());
                at < Math.min(offset, replica.logStartOffset());
                at++) {
            context.mark(Mark.DELETION_AT_COMMIT, true);
            checkRecord(replica, (int) at);
        }
        long from = Math.max(replica.logStartOffset(), checkedTo.getOrDefault(replica, 0L));
        for (long recordOffset = Math.min(from, offset); recordOffset < offset; recordOffset++) {
            if (recordOffset >= replica.logStartOffset()) {
                checkRecord(replica, (int) recordOffset);
            }
        }
        checkedTo.put(replica, offset);
        if (offset <= committedEnd) {
            return false;
        }
        committedEnd = (int) offset;
        return true;
    }

    void checkRecord(ReplicaView replica, int recordOffset) {
        if (isUncheckable(recordOffset)) {
            return;
        }
        long record = replica.record(recordOffset);
        int epoch = replica.epoch(recordOffset);
        if (record == LogContentCache.UNREADABLE
                && recordOffset < committedEnd
                && committed[recordOffset] != LogContentCache.UNREADABLE) {
            return; // A reader detects the corruption and uses another replica.
        }
        if (recordOffset >= committedEnd || committed[recordOffset] == LogContentCache.UNREADABLE) {
            if (recordOffset >= committed.length) {
                committed = Arrays.copyOf(committed, recordOffset * 2);
                epochs = Arrays.copyOf(epochs, recordOffset * 2);
            }
            committed[recordOffset] = record;
            epochs[recordOffset] = epoch;
            return;
        }
        require(
                committed[recordOffset] == record && epochs[recordOffset] == epoch,
                "committed offset %s of partition %s changed from record %x of epoch %s to %x of"
                        + " epoch %s on node %s",
                recordOffset,
                partition,
                committed[recordOffset],
                epochs[recordOffset],
                record,
                epoch,
                replica.nodeId());
    }

    /// Returns true below the log start offset of an uncleanly elected leader, where its records
    /// are unknown.
    private boolean isUncheckable(long recordOffset) {
        return uncleanEpoch > 0 && recordOffset < requestedDeletionEnd;
    }

    /// Returns whether truncating the replica to `recordOffset` would remove a committed record.
    boolean hasCommitted(ReplicaView replica, long recordOffset) {
        return recordOffset < Math.min(committedEnd, replica.logEndOffset())
                && !isUncheckable(recordOffset)
                && committed[(int) recordOffset] == replica.record(recordOffset)
                && epochs[(int) recordOffset] == replica.epoch(recordOffset);
    }

    /// Returns true if the record was already corrupt when it was committed, and no producer has
    /// received its acknowledgement.
    boolean wasCorruptBeforeItsCommit(long recordOffset) {
        return recordOffset < committedEnd
                && committed[(int) recordOffset] == LogContentCache.UNREADABLE
                && !acknowledged.containsValue(recordOffset);
    }

    /// Called when a client or retention requests the deletion of the records below `offset`.
    void onDeletion(long offset) {
        requestedDeletionEnd = Math.max(requestedDeletionEnd, offset);
    }

    /// Called when the deletion of the records below `offset` has been acknowledged.
    void onDeletionAcknowledged(long offset) {
        acknowledgedDeletionEnd = Math.max(acknowledgedDeletionEnd, offset);
    }

    /// Makes the log of an uncleanly elected leader authoritative, and discards the committed
    /// records that it lacks.
    void adoptLeaderLog(ReplicaView leader, ClusterImage image) {
        awaitingUncleanLeader = false;
        context.mark(
                Mark.SECOND_UNCLEAN_ELECTION_BELOW_DELETION,
                !uncleanElections.isEmpty()
                        && Math.min(requestedDeletionEnd, leader.logEndOffset())
                                > leader.logStartOffset());
        uncleanElections.add(UncleanElection.of(leader, image));
        // After an earlier unclean election, the records below a requested deletion are unknown.
        long comparedFrom =
                Math.max(
                        leader.logStartOffset(),
                        Math.min(requestedDeletionEnd, leader.logEndOffset()));
        int end = (int) Math.min(committedEnd, comparedFrom);
        while (end < Math.min(committedEnd, leader.logEndOffset())
                && matchesCommitted(leader, end)) {
            end++;
        }
        int kept = end;
        for (int at = kept; tieredEnd > 0 && at < committedEnd; at++) {
            if (SimRecords.isMarker(committed[at])) {
                lostMarkers.add(new LostMarker(committed[at], tieredEnd, kept));
            }
        }
        lostTail = null;
        if (kept < committedEnd) {

            firstLostOffset = Math.min(firstLostOffset, kept);
            lostTail = new EpochEnd(epochs[committedEnd - 1], leader.logEndOffset());
        }
        committedEnd = kept;
        requestedDeletionEnd = Math.max(requestedDeletionEnd, leader.startOffset());
        require(
                Math.max(kept, requestedDeletionEnd) >= tieredEnd,
                "node %s leads partition %s with a log that ends or differs at offset %s, but the object store has records up to %s",
                leader.nodeId(),
                partition,
                kept,
                tieredEnd);
        if (scenario.allowsUncleanElections()) {
            acknowledgedDeletionEnd = 0;
        }
        inherited.clear();
        acknowledged.values().removeIf(offset -> offset >= kept);
        checkedTo.clear();
    }

    /// Checks that an elected replica has every committed record that another replica still has.
    ///
    /// @param wasInSync whether `other` is an eligible or last in-sync replica
    void checkHasAllOf(ReplicaView elected, ReplicaView other, boolean wasInSync) {
        long last = Math.min(elected.logEndOffset(), other.logEndOffset()) - 1;
        // The model has only the offsets of a compacted log, so it cannot tell the records that an
        // earlier election has removed, committed or not, from those that replaced them.
        boolean mayHaveRemoved =
                partition == scenario.compactedLog()
                        && (last >= firstLostOffset || hasLaterEpoch(elected, other, last));
        if ((scenario.allowsUncleanElections() || mayHaveRemoved)
                && !wasInSync
                && last >= Math.max(elected.logStartOffset(), other.logStartOffset())
                && !elected.log().epochOf(last).equals(other.log().epochOf(last))) {
            return; // The logs have diverged, and either or both may have acknowledged records.
        }
        long from =
                Math.max(
                        requestedDeletionEnd,
                        Math.max(elected.logStartOffset(), other.logStartOffset()));
        for (long at = from;
                hasCommitted(other, at) && other.record(at) != LogContentCache.UNREADABLE;
                at++) {
            context.mark(Mark.ELECTION_COMPARES_RECORDS, true);
            require(
                    hasCommitted(elected, at),
                    "acknowledged record missing: node %s is elected for partition %s without offset %s, which node %s has",
                    elected.nodeId(),
                    partition,
                    at,
                    other.nodeId());
        }
    }

    private static boolean hasLaterEpoch(ReplicaView replica, ReplicaView other, long offset) {
        return offset >= Math.max(replica.logStartOffset(), other.logStartOffset())
                && replica.log().epochOf(offset).orElse(-1)
                        > other.log().epochOf(offset).orElse(Integer.MAX_VALUE);
    }

    private boolean matchesCommitted(ReplicaView leader, int recordOffset) {
        // A leader can append markers as it takes over. The model has only the offsets of a
        // compacted log, so only the epoch tells them from the lost records.
        if (leader.log().epochOf(recordOffset).orElse(-1) >= uncleanEpoch) {
            context.mark(
                    Mark.MARKER_REPLACES_COMPACTED_RECORD, partition == scenario.compactedLog());
            return false;
        }
        long record = leader.record(recordOffset);
        return record == LogContentCache.UNREADABLE
                || (record == committed[recordOffset]
                        && leader.epoch(recordOffset) == epochs[recordOffset]);
    }

    /// Checks that a leader has all committed records, and none whose deletion was acknowledged.
    void checkLeaderCompleteness(ReplicaView leader) {
        require(
                leader.startOffset() >= acknowledgedDeletionEnd,
                "deleted records reappeared: node %s leads partition %s with log start offset %s,"
                        + " but a deletion up to %s was acknowledged",
                leader.nodeId(),
                partition,
                leader.startOffset(),
                acknowledgedDeletionEnd);
        require(
                leader.startOffset() <= requestedDeletionEnd,
                "acknowledged record missing: node %s leads partition %s with log start offset %s,"
                        + " but records were deleted only up to %s",
                leader.nodeId(),
                partition,
                leader.startOffset(),
                requestedDeletionEnd);
        require(
                leader.logEndOffset() >= committedEnd,
                "acknowledged record missing: node %s leads partition %s with log end offset %s,"
                        + " but records are committed up to %s",
                leader.nodeId(),
                partition,
                leader.logEndOffset(),
                committedEnd);
        for (int recordOffset = (int) leader.logStartOffset();
                recordOffset < committedEnd;
                recordOffset++) {
            checkRecord(leader, recordOffset);
        }
    }

    /// Called when a replica begins to lead.
    void onTakeover(ReplicaView leader) {
        for (long at = Math.max(committedEnd, leader.logStartOffset());
                at < leader.logEndOffset();
                at++) {
            inherited.put(at, leader.record(at));
        }
    }

    // ---- tiered storage ----

    /// Called when the quorum has changed the remote log.
    void onTierChanged(long startOffset, long endOffset) {
        checkStart("the remote log", startOffset);
        tieredEnd = endOffset;
    }

    /// Called when the remote records are deleted because tiered storage is disabled.
    void onTieringDisabled() {
        onDeletion(tieredEnd);
        tieredEnd = 0;
    }

    void checkStart(String subject, long offset) {
        require(
                isDeletedBelow(offset),
                "%s of partition %s starts at offset %s, but records were deleted only up to %s",
                subject,
                partition,
                offset,
                requestedDeletionEnd);
    }

    boolean isDeletedBelow(long offset) {
        return offset <= requestedDeletionEnd;
    }

    boolean mayBeRemote(long offset) {
        return offset < localStartMax;
    }

    void checkLocalStart(ReplicaView replica) {
        long start = replica.logStartOffset();
        localStartMax = Math.max(localStartMax, start);
        require(
                start <= tieredEnd || isDeletedBelow(start),
                "node %s deleted the records of partition %s below offset %s, but uploads are committed only up to %s",
                replica.nodeId(),
                partition,
                start,
                tieredEnd);
    }

    /// Checks a record that must be the committed one even after an unclean election.
    void checkCommitted(String source, long offset, long record, int epoch) {
        if (isUncheckable(offset)) {
            return;
        }
        require(
                offset < committedEnd,
                "%s has offset %s of partition %s, but records are committed only up to %s",
                source,
                offset,
                partition,
                committedEnd);
        long expected = committed[(int) offset];
        require(
                expected == LogContentCache.UNREADABLE
                        || (expected == record && epochs[(int) offset] == epoch),
                "%s has record %x of epoch %s at offset %s of partition %s, which holds record %x of epoch %s",
                source,
                record,
                epoch,
                offset,
                partition,
                expected,
                epochs[(int) offset]);
    }

    /// Checks that a `read_committed` consumer treats a batch as its transaction's marker requires.
    ///
    /// The marker must be committed, unless a log had it when it was loaded or its replica took
    /// over. As in Kafka, a reopened log does not know which of its markers are not replicated yet.
    /// The outcome is final either way, because the quorum decides it before any marker is written.
    void onTransactionalRead(long offset, long producerId, boolean isAborted) {
        if (isUncheckable(offset) || hasUploadedOutcome(offset, producerId, isAborted)) {
            return;
        }
        for (long at = offset; at < committedEnd || inherited.containsKey(at); at++) {
            long record = at < committedEnd ? committed[(int) at] : inherited.get(at);
            if (record == LogContentCache.UNREADABLE) {
                return;
            }
            if (SimRecords.isMarkerOf(record, producerId)) {
                context.mark(Mark.INHERITED_MARKER_IS_READ, at >= committedEnd);
                require(
                        isAborted != SimRecords.isCommitMarker(record),
                        "a consumer treats offset %s of partition %s as %s, contrary to the marker at offset %s",
                        offset,
                        partition,
                        isAborted ? "aborted" : "committed",
                        at);
                return;
            }
        }
        require(
                loadedMarkers.tailMap((long) committedEnd).values().stream()
                        .filter(marker -> SimRecords.isMarkerOf(marker, producerId))
                        .limit(1)
                        .anyMatch(marker -> isAborted != SimRecords.isCommitMarker(marker)),
                "a consumer received offset %s of partition %s before its transaction ended",
                offset,
                partition);
    }

    /// Returns true if the batch was uploaded with this outcome before an unclean election removed
    /// its marker. An object lists its aborted transactions, so it needs no marker.
    private boolean hasUploadedOutcome(long offset, long producerId, boolean isAborted) {
        return lostMarkers.stream()
                .filter(lost ->
                        offset < lost.tieredEnd()
                                && SimRecords.isMarkerOf(lost.marker(), producerId))
                .findFirst()
                .filter(lost -> isAborted != SimRecords.isCommitMarker(lost.marker()))
                .filter(lost ->
                        IntStream.range((int) offset, lost.keptEnd())
                                .noneMatch(at -> SimRecords.isMarkerOf(committed[at], producerId)))
                .isPresent();
    }

    /// Returns true for a follower that has not yet truncated the committed records that an unclean
    /// election has removed. As in Kafka, it serves them until then.
    boolean servesRemovedRecords(ReplicaView replica) {
        long last = replica.highWatermark() - 1;
        return uncleanEpoch > 0
                && !replica.isLeader()
                && last >= replica.logStartOffset()
                && !isUncheckable(last)
                && !hasCommitted(replica, last);
    }

    // ---- responses to clients ----

    /// Returns true if a response may describe another record than the one that is committed at the
    /// offset now.
    private boolean mayBeLost(long offset) {
        return scenario.allowsUncleanElections()
                || awaitingUncleanLeader
                || offset >= firstLostOffset
                || isUncheckable(offset);
    }

    /// Checks that a consumer that has committed the last lost record with its epoch goes back to
    /// the first new record (KIP-320).
    void checkLossIsDetected(ReplicaView leader) {
        if (lostTail != null) {
            long end =
                    leader.log().visibleEndFor(lostTail.epoch(), leader.leaderEpoch()).endOffset();
            require(
                    end <= Math.max(lostTail.endOffset(), leader.logStartOffset()),
                    "a consumer of partition %s skips the records from offset %s, because epoch %s ends at %s",
                    partition,
                    lostTail.endOffset(),
                    lostTail.epoch(),
                    end);
        }
    }

    void onAcknowledged(Uuid responseTopicId, long record, long offset) {
        boolean isCommitted =
                offset >= 0 && offset < committedEnd && committed[(int) offset] == record;
        boolean isExempt = !responseTopicId.equals(topicId) || (!isCommitted && mayBeLost(offset));
        if (isExempt) {
            return;
        }
        require(
                offset >= 0 && offset < committedEnd,
                "record %x was acknowledged at offset %s, but records are committed only up to %s",
                record,
                offset,
                committedEnd);
        long expected = committed[(int) offset];
        if (expected == 0 && scenario.replicas() == 1 && isDeletedBelow(offset + 1)) {
            // A sole replica committed and deleted the record before it was observed.

            committed[(int) offset] = record;
            expected = record;
        }
        require(
                expected == record || expected == LogContentCache.UNREADABLE,
                "record %x was acknowledged at offset %s, which holds record %x",
                record,
                offset,
                expected);
        acknowledged.put(record, offset);
    }

    /// Returns true if the record was acknowledged, and no deletion or unclean election may have
    /// removed it since.
    boolean mustHave(long record) {
        return acknowledged.getOrDefault(record, -1L) >= requestedDeletionEnd;
    }

    /// Returns true if the record was acknowledged, and no unclean election has removed it since.
    boolean isAcknowledged(long record) {
        return acknowledged.containsKey(record);
    }

    boolean mayHaveLostCommitOf(ProducerEpoch producer) {
        return uncleanElections.stream()
                .anyMatch(election -> election.mayHaveLostCommitOf(producer));
    }

    IntStream lastSequencesAtUncleanElections(ProducerEpoch producer, int fromIndex) {
        return uncleanElections.stream()
                .filter(election -> election.image().appliedIndex() >= fromIndex)
                .flatMapToInt(election -> election.lastSequenceOf(producer));
    }

    Stream<Long> unmarkedRecordsAtUncleanElections(ProducerEpoch producer, int fromIndex) {
        return uncleanElections.stream()
                .filter(election -> election.image().appliedIndex() >= fromIndex)
                .flatMap(election -> election.recordsAfterLastMarkerOf(producer));
    }

    void onRead(Uuid responseTopicId, long offset, long record) {
        if (!responseTopicId.equals(topicId) || mayBeLost(offset)) {
            return;
        }
        require(
                offset < committedEnd,
                "record %x was fetched at offset %s of partition %s, but records are committed only"
                        + " up to %s",
                record,
                offset,
                partition,
                committedEnd);
        long expected = committed[(int) offset];
        require(
                expected == record || expected == LogContentCache.UNREADABLE,
                "record %x was fetched at offset %s of partition %s, which holds record %x",
                record,
                offset,
                partition,
                expected);
    }

    void onOutOfRange(Uuid responseTopicId, long offset) {
        require(
                !responseTopicId.equals(topicId)
                        || mayBeLost(offset)
                        || offset < requestedDeletionEnd
                        || offset > committedEnd,
                "a fetch at offset %s of partition %s was out of range, but offsets %s to %s exist",
                offset,
                partition,
                requestedDeletionEnd,
                committedEnd);
    }

    /// The final check: no idempotent record is duplicated, and each acknowledged record is at its
    /// acknowledged offset.
    void checkExactlyOnce() {
        var seen = new HashMap<Long, Long>();
        for (long recordOffset = 0; recordOffset < committedEnd; recordOffset++) {
            long record = committed[(int) recordOffset];
            var before = seen.put(record, recordOffset);
            require(
                    before == null || !mustBeUnique(record),
                    "record %x is duplicated at offsets %s and %s of partition %s",
                    record,
                    before,
                    recordOffset,
                    partition);
        }
        acknowledged.forEach((record, offset) ->
                require(
                        committed[offset.intValue()] == record,
                        "acknowledged record missing: %x at offset %s",
                        record,
                        offset));
    }

    private boolean mustBeUnique(long record) {
        return SimRecords.isIdempotent(record) && !scenario.mayRemoveRecords();
    }
}
