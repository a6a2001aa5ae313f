package io.moldau.broker.replica;

import io.moldau.log.PartitionLog;
import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes away what is damaged of a log, and all behind it. Belongs to the partition's shard.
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
                    .log("damaged records are fetched again");
            if (from < start) { // What is cut goes, and not what lies before it.
                keeper.startFreshAt(start);
            } else {
                keeper.truncateTo(from);
            }
        } catch (DamagedLogException unreadable) {
            LOGGER.atWarn()
                    .addKeyValue("partition", log.partition())
                    .setCause(unreadable)
                    .log("the whole log is fetched again");
            keeper.startFreshAt(start);
        }
    }

    /// No checksum covers how large a batch says it is. Where damage seems to lie at the log's end,
    /// it is the last batch that leads to the wrong place.
    private static long damagedFrom(PartitionLog log, LogDamage damage) {
        long end = log.logEndOffset();
        long from = log.soundEndBefore(damage);
        return from < end || end == log.logStartOffset() ? from : log.batchStart(end - 1);
    }
}
