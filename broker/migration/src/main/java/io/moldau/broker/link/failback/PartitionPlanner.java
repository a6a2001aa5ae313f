package io.moldau.broker.link.failback;

import io.moldau.broker.link.failback.CommonEndSearch.Bound;
import io.moldau.broker.link.rewind.Rewinds.Target;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.LogProbe;
import io.moldau.proto.link.PartitionPlan;
import io.moldau.proto.link.PartitionPlan.Reason;
import io.moldau.proto.link.ProbeResult;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Decides what a failback does with one partition. It does no I/O: [FailbackPlanner] probes the
/// logs and calls the methods in the order of this file.
@NullMarked
final class PartitionPlanner {
    private final TopicPartition name;
    private final String localId;
    private final String primaryId;
    private final Bound bound;
    private Reason reason;
    private ProbeResult local = ProbeResult.getDefaultInstance();
    private ProbeResult primary = ProbeResult.getDefaultInstance();
    private CommonEndSearch search = new CommonEndSearch(0, 0, 0, Bound.NONE);
    private long copyBytes;
    private Set<Long> committingProducerIds = Set.of();

    /// @param localId the topic's ID; empty if this cluster lacks the partition
    /// @param primaryId likewise
    /// @param reason what the metadata of the topic has decided
    PartitionPlanner(
            TopicPartition name, String localId, String primaryId, Bound bound, Reason reason) {
        this.name = name;
        this.localId = localId;
        this.primaryId = primaryId;
        this.bound = bound;
        this.reason = reason;
    }

    TopicPartition name() {
        return name;
    }

    boolean isLocal() {
        return !localId.isEmpty();
    }

    boolean isInPrimary() {
        return !primaryId.isEmpty();
    }

    LogProbe.Builder localProbe(long offset) {
        return probe(localId, offset);
    }

    LogProbe.Builder primaryProbe(long offset) {
        return probe(primaryId, offset);
    }

    private LogProbe.Builder probe(String topicId, long offset) {
        return LogProbe.newBuilder()
                .setTopicId(topicId)
                .setPartition(name.partition())
                .setOffset(offset);
    }

    void onLocalEnd(ProbeResult result) {
        local = result;
        search = newSearch();
    }

    /// @param result for the offset 0, with the size
    void onPrimaryStart(ProbeResult result) {
        primary = result;
        copyBytes = result.getSizeBytes();
        search = newSearch();
    }

    private CommonEndSearch newSearch() {
        long primaryEnd = reason == Reason.ONLY_HERE ? 0 : primary.getEndOffset();
        return new CommonEndSearch(local.getStartOffset(), local.getEndOffset(), primaryEnd, bound);
    }

    CommonEndSearch search() {
        return search;
    }

    private long saveFrom() {
        return search.commonEnd();
    }

    /// Decides whether the common records can stay.
    void onSearched() {
        if (reason != Reason.NONE || local.getEndOffset() == 0) {
            return;
        }
        if (saveFrom() == local.getStartOffset()) {
            reason = Reason.NOTHING_IN_COMMON;
        } else if (saveFrom() <= primary.getStartOffset()) {
            reason = Reason.DELETED_IN_PRIMARY;
        } else if (local.getCleanedOffset() > saveFrom()) {
            reason = Reason.COMPACTED_HERE;
        } else if (primary.getExpiredOffset() > saveFrom()) {
            reason = Reason.MISSED_TOMBSTONES;
        }
    }

    boolean startsLaterHere() {
        return reason == Reason.NONE && local.getStartOffset() > primary.getStartOffset();
    }

    LogProbe.Builder probeBeforeLocalStart() {
        return primaryProbe(local.getStartOffset() - 1).setWithSize(true);
    }

    /// Retention deletes whole segments, so it is normal that one cluster is ahead of the other.
    void onBeforeLocalStart(ProbeResult result) {
        if (!result.getBeyondRetention()) {
            reason = Reason.DELETED_HERE;
        }
    }

    boolean hasCommonRecords() {
        return saveFrom() > local.getStartOffset();
    }

    LogProbe.Builder probeAfterCommonEnd() {
        return primaryProbe(saveFrom())
                .setWithSize(true)
                .setWithCommits(saveFrom() < local.getEndOffset());
    }

    void onAfterCommonEnd(ProbeResult result) {
        committingProducerIds = Set.copyOf(result.getCommittingProducerIdsList());
        if (reason == Reason.NONE) {
            copyBytes = result.getSizeBytes();
        }
    }

    /// The log of a topic that is deleted afterwards stays as it is.
    Target target() {
        long truncateTo =
                switch (reason) {
                    case NONE -> saveFrom();
                    case ONLY_HERE, MORE_PARTITIONS_HERE -> RewindTable.NO_TRUNCATION;
                    case ONLY_IN_PRIMARY,
                            NOTHING_IN_COMMON,
                            DELETED_IN_PRIMARY,
                            DELETED_HERE,
                            COMPACTED_HERE,
                            MISSED_TOMBSTONES,
                            UNRECOGNIZED ->
                            0;
                };
        return new Target(saveFrom(), truncateTo, committingProducerIds);
    }

    PartitionPlan plan() {
        return PartitionPlan.newBuilder()
                .setTopic(name.topic())
                .setPartition(name.partition())
                .setSaveFrom(saveFrom())
                .setSaveTo(local.getEndOffset())
                .setRecords(local.getEndOffset() - saveFrom())
                .setCopyBytes(copyBytes)
                .setReason(reason)
                .build();
    }

    @Override
    public String toString() {
        return name.toString();
    }
}
