package io.moldau.broker.group.classic;

import io.moldau.metadata.MetadataCommand.GroupCommand;
import java.util.concurrent.TimeUnit;

/// The broker settings that apply to classic groups and to classic protocol members.
///
/// @param maxSize the maximum number of members
/// @param maxBytes the maximum size of the member metadata and assignments
public record ClassicGroupSettings(int initialRebalanceDelayMs, int maxSize, int maxBytes) {
    /// A group is saved in one metadata command, which also holds its members' ids and hosts.
    public static final int LARGEST_MAX_BYTES = 7 << 20;

    /// The maximum number of issued but unused member ids per group. Above it a joining client gets
    /// a retriable error. An unused id expires after the session timeout.
    static final int PENDING_MEMBERS_MAX = 10_000;

    /// A new member cannot heartbeat before its first generation, so its failure would not be
    /// detected during a long rebalance. After this timeout it is removed and must join again.
    static final int NEW_MEMBER_JOIN_TIMEOUT_MS = (int) TimeUnit.MINUTES.toMillis(5);

    /// Describes a size above [#maxBytes] and the remedy.
    public String sizeExceeded(long bytes) {
        return "%s bytes exceed the limit of %s; max.message.bytes of __consumer_offsets raises it up to %s, and offsets.topic.compression.codec to %s"
                .formatted(bytes, maxBytes, LARGEST_MAX_BYTES, GroupCommand.COMPRESSIBLE_BYTES_MAX);
    }
}
