package io.moldau.broker.link.failback;

import io.moldau.proto.link.BatchDigest;
import io.moldau.proto.link.ProbeResult;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Finds the offset up to which a local log is part of the primary's history, from the headers of a
/// few batches. It does no I/O.
///
/// A batch is only copied onto the records that precede it in its origin. So the logs are equal
/// below a batch that both have, and different above one that differs, and a binary search finds
/// the boundary. The result is the end of a batch that is proven to be common; without a proof,
/// records are saved.
@NullMarked
final class CommonEndSearch {
    /// The boundary is usually at the end or close to it, so the distance from it grows by this.
    private static final int STEP_FACTOR = 4;

    private static final long STEP_MAX = 1L << 40;

    /// What is known from the last promotion of a copy.
    ///
    /// @param epochEnd both clusters assign the leader epochs from this one on independently, so no
    ///   batch in them is common, however equal it is
    /// @param lastBatches those of the primary's `CopyEnd`, newest first
    record Bound(int epochEnd, List<BatchDigest> lastBatches) {
        static final Bound NONE = new Bound(Integer.MAX_VALUE, List.of());
    }

    private enum Verdict {
        COMMON,
        DIFFERENT,
        /// The primary has deleted the offset and all earlier ones.
        UNKNOWN
    }

    private final Bound bound;

    /// `commonEnd <= low`. The local batches from `high` on are not common.
    private long commonEnd;

    private long low;
    private long high;
    private long step = 1;
    private BatchDigest local = BatchDigest.getDefaultInstance();
    private boolean awaitsPrimary;

    CommonEndSearch(long localStart, long localEnd, long primaryEnd, Bound bound) {
        this.bound = bound;
        commonEnd = localStart;
        low = localStart;
        high = bound.epochEnd() == 0 ? 0 : Math.min(localEnd, primaryEnd);
        if (!bound.lastBatches().isEmpty()) {
            high = Math.min(high, bound.lastBatches().getFirst().getNextOffset());
        }
    }

    boolean isDone() {
        return low >= high;
    }

    /// Returns the local start offset if no batch is common.
    long commonEnd() {
        return commonEnd;
    }

    /// Returns the offset at which the local log is to be probed.
    long nextOffset() {
        return Math.max(low + (high - low) / 2, high - step);
    }

    /// Takes the local result for [#nextOffset()].
    void onLocal(ProbeResult result) {
        local = result.getBatch();
        awaitsPrimary =
                result.hasBatch()
                        && local.getBaseOffset() < high
                        && local.getLeaderEpoch() < bound.epochEnd();
        if (!awaitsPrimary) {
            onDifferent(result.hasBatch() ? local.getBaseOffset() : high);
        }
    }

    /// Returns true if the primary is to be probed at [#primaryOffset()].
    boolean awaitsPrimary() {
        return awaitsPrimary;
    }

    long primaryOffset() {
        return local.getNextOffset() - 1;
    }

    void onPrimary(ProbeResult primary) {
        awaitsPrimary = false;
        switch (compareWithLog(primary)) {
            case COMMON -> {
                commonEnd = local.getNextOffset();
                low = commonEnd;
            }
            case DIFFERENT -> onDifferent(local.getBaseOffset());
            case UNKNOWN -> low = local.getNextOffset();
        }
    }

    private void onDifferent(long baseOffset) {
        high = Math.min(nextOffset(), baseOffset);
        step = Math.min(STEP_MAX, step * STEP_FACTOR);
    }

    private Verdict compareWithLog(ProbeResult primary) {
        long offset = primaryOffset();
        if (offset >= primary.getEndOffset()) {
            return Verdict.DIFFERENT;
        }
        var there = primary.getBatch();
        if (offset >= primary.getStartOffset() && primary.hasBatch() && contains(there, offset)) {
            return compareWith(there);
        }
        var recorded = compareWithLastBatches();
        if (recorded != Verdict.UNKNOWN || offset < primary.getStartOffset()) {
            return recorded;
        }
        // Compaction has removed the batch. A rebuilt replica knows an epoch from its first batch
        // on.
        int epoch = local.getLeaderEpoch();
        return verdict(
                primary.getLeaderEpoch() == epoch
                        || (primary.hasBatch() && there.getLeaderEpoch() == epoch));
    }

    /// Before the promotion, a leader epoch had one log, which has only grown.
    private Verdict compareWithLastBatches() {
        long offset = primaryOffset();
        boolean isOldest = true;
        for (var last : bound.lastBatches().reversed()) {
            if (contains(last, offset)) {
                return compareWith(last);
            }
            if (offset < last.getBaseOffset()) {
                return isOldest && local.getLeaderEpoch() < last.getLeaderEpoch()
                        ? Verdict.UNKNOWN
                        : verdict(local.getLeaderEpoch() == last.getLeaderEpoch());
            }
            isOldest = false;
        }
        return isOldest ? Verdict.UNKNOWN : Verdict.DIFFERENT;
    }

    private static boolean contains(BatchDigest batch, long offset) {
        return !batch.getFiller()
                && batch.getBaseOffset() <= offset
                && offset < batch.getNextOffset();
    }

    private Verdict compareWith(BatchDigest there) {
        if (local.getFiller()) {
            return verdict(local.getLeaderEpoch() == there.getLeaderEpoch());
        }
        return verdict(
                local.getLeaderEpoch() == there.getLeaderEpoch()
                        && local.getBaseOffset() == there.getBaseOffset()
                        && local.getNextOffset() == there.getNextOffset()
                        && local.getProducer() == there.getProducer()
                        && (!local.hasCrc()
                                || !there.hasCrc()
                                || local.getCrc() == there.getCrc()));
    }

    private static Verdict verdict(boolean isCommon) {
        return isCommon ? Verdict.COMMON : Verdict.DIFFERENT;
    }
}
