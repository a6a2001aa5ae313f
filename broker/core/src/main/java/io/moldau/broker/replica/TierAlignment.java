package io.moldau.broker.replica;

import io.moldau.log.PartitionLog;
import io.moldau.proto.tiering.TieredLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the log of a replica that is about to lead continue the records in the object store.
///
/// After an unclean election or a power failure, the log may end before them or differ from them.
/// They were committed and consumers may have read them, so they take precedence.
final class TierAlignment {
    private static final Logger LOGGER = LoggerFactory.getLogger(TierAlignment.class);

    private TierAlignment() {}

    /// Restarts the log at the tiered end offset unless it continues from there. The log must be
    /// open, and no role may be running on it.
    static void align(
            @Nullable TieredLog tier,
            ReplicaLogHandle logHandle,
            HighWatermarkTracker highWatermark) {
        if (tier == null) {
            return;
        }
        var log = logHandle.log();
        long end = tier.getEndOffset();
        if (log.logEndOffset() >= end && !diverges(log, tier)) {
            return;
        }
        LOGGER.atWarn()
                .addKeyValue("partition", log.partition())
                .addKeyValue("logEndOffset", log.logEndOffset())
                .addKeyValue("offset", end)
                .log(
                        "restarting the log at the end of the records in the object store: it does not continue them");
        if (log.logEndOffset() >= end) {
            logHandle.setAsideAndStartAt(end, "its records differ from those in the object store");
        } else {
            logHandle.truncateFullyAndStartAt(end);
        }
        highWatermark.updateAsFollower(end);
    }

    /// Two logs that have the same leader epoch at an offset are equal up to it (KIP-101).
    private static boolean diverges(PartitionLog log, TieredLog tier) {
        int epoch = tier.hasNewest() ? tier.getNewest().getLastEpoch() : -1;
        if (epoch < 0 || log.logStartOffset() == log.logEndOffset()) {
            return false;
        }
        return log.logStartOffset() < tier.getEndOffset()
                ? log.epochOf(tier.getEndOffset() - 1).orElse(epoch) != epoch
                : log.epochOf(log.logStartOffset()).orElse(epoch) < epoch;
    }
}
