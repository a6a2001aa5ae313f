package io.moldau.metadata.link;

import io.moldau.proto.link.PairRole;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.NullMarked;

/// Tells from which offset a rewind may still need the records of a partition. Retention,
/// compaction and uploads stop there.
@NullMarked
public final class RewindLimit {
    public static final long NONE = Long.MAX_VALUE;

    private RewindLimit() {}

    /// Returns true in the roles in which any offset may be the target of a rewind.
    public static boolean holdsAll(Links links) {
        var link = links.pairLink();
        return link != null
                && !Pairs.is(link, PairRole.PRIMARY)
                && !Pairs.is(link, PairRole.STANDBY);
    }

    public static long of(Links links, String topic, int partition) {
        var link = links.pairLink();
        if (link == null || Topic.isInternal(topic)) {
            return NONE;
        }
        if (holdsAll(links)) {
            return 0;
        }
        return Pairs.is(link, PairRole.STANDBY) ? Cuts.stableLimit(links, topic, partition) : NONE;
    }
}
