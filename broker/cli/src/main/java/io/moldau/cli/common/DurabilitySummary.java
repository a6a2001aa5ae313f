package io.moldau.cli.common;

/// Describes in one line how durable an acknowledged record is.
public final class DurabilitySummary {
    private static final long NEVER = Long.MAX_VALUE;

    private DurabilitySummary() {}

    /// @param writeCaching the effective value of `write.caching`
    /// @param flushMessages the effective value of `flush.messages`
    /// @param flushMs the effective value of `flush.ms`
    public static String of(boolean writeCaching, long flushMessages, long flushMs) {
        if (flushMessages == 1) {
            return "acknowledged after a flush to disk";
        }
        if (!writeCaching) {
            return "acknowledged after a flush to disk, with acks=all";
        }
        var text = new StringBuilder("acknowledged when in the page cache");
        if (flushMessages != NEVER) {
            text.append(", flushed every %s records".formatted(flushMessages));
        }
        if (flushMs != NEVER) {
            text.append(", flushed within %s ms".formatted(flushMs));
        }
        return text.toString();
    }
}
