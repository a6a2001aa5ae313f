package io.moldau.broker.replica;

import io.moldau.log.PartitionLog;
import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Truncates a log at its first corrupt record, so that the rest is replicated again. Must run on
/// the partition's shard thread.
final class Repair {
    private static final Logger LOGGER = LoggerFactory.getLogger(Repair.class);

    private Repair() {}

    static void of(LogKeeper keeper, LogDamage damage) {
        var log = keeper.log();
        long start = log.logStartOffset();
        try {
            long from = damagedFrom(log, damage);
            LOGGER.atWarn()
                    .addKeyValue("partition", log.partition())
                    .addKeyValue("fromOffset", Math.max(from, start))
                    .addKeyValue("logEndOffset", log.logEndOffset())
                    .log("truncating corrupt records to replicate them again");
            if (from < start) { // Truncation would keep corruption below the log start offset.
                keeper.startFreshAt(start);
            } else {
                keeper.truncateTo(from);
            }
        } catch (DamagedLogException unreadable) {
            LOGGER.atWarn()
                    .addKeyValue("partition", log.partition())
                    .setCause(unreadable)
                    .log("log is unreadable; truncating fully to replicate it again");
            keeper.startFreshAt(start);
        }
    }

    /// Returns the offset to truncate to. The checksum does not cover a batch's length field, so
    /// corruption that appears at the log end means that the length of the last batch is wrong.
    private static long damagedFrom(PartitionLog log, LogDamage damage) {
        long end = log.logEndOffset();
        long from = log.soundEndBefore(damage);
        return from < end || end == log.logStartOffset() ? from : log.batchStart(end - 1);
    }
}
