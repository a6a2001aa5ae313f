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
    RETURNED;

    public String displayName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
