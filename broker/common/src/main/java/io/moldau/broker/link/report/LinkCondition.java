package io.moldau.broker.link.report;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/// What a link, or some of its topics, is doing. See [LinkProgress#condition()].
@NullMarked
public enum LinkCondition {
    COPYING,
    /// A partition has a problem, and the link retries.
    STALLED,
    PAUSED,
    /// A topic is no longer copied, and needs an operator.
    FAILED,
    PROMOTING,
    PROMOTED,
    REVERSING,
    RETURNING,
    RETURNED,
    /// This cluster is the primary of a pair.
    PRIMARY,
    /// A standby does not copy until the other cluster has become the primary.
    WAITING,
    /// A switchover is in progress.
    SWITCHING,
    /// The other cluster of the pair was promoted, and this one needs a failback.
    FENCED,
    /// A failback saves and removes the records that only this cluster has.
    REJOINING;

    public String displayName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
