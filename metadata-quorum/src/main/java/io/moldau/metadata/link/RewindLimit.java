package io.moldau.metadata.link;

import org.jspecify.annotations.NullMarked;

/// Tells from which offset a rewind may still need the records of a partition. Retention,
/// compaction and uploads stop there.
@NullMarked
public final class RewindLimit {
    public static final long NONE = Long.MAX_VALUE;

    private RewindLimit() {}

    public static long of(Links links, String topic, int partition) {
        var link = links.pairLink();
        if (link == null) {
            return NONE;
        }
        return switch (link.getPair().getOwn().getRole()) {
            case PRIMARY -> NONE;
            case STANDBY -> Cuts.stableLimit(links, topic, partition);
            case PROMOTING, FENCED, REJOINING, UNRECOGNIZED -> 0;
        };
    }
}
