package io.moldau.broker.quota;

import io.moldau.env.Clock;
import io.moldau.env.RateLimit;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// The `controller_mutation_rate` of one request's client (KIP-599). Handlers check it for each
/// topic, so a large request uses no more of the quota than several small ones. Thread-safe.
public final class MutationQuota {
    public static final MutationQuota UNLIMITED = new MutationQuota(null, Clock.system(), false);

    private static final short CREATE_TOPICS_STRICT_SINCE = 6;
    private static final short DELETE_TOPICS_STRICT_SINCE = 5;
    private static final short CREATE_PARTITIONS_STRICT_SINCE = 3;

    private final @Nullable RateLimit limit;
    private final Clock clock;
    private final boolean strict;
    private volatile boolean throttled;

    /// @param strict whether topics beyond the quota are rejected; otherwise they are admitted and
    ///   the client is throttled afterwards
    private MutationQuota(@Nullable RateLimit limit, Clock clock, boolean strict) {
        this.limit = limit;
        this.clock = clock;
        this.strict = strict;
    }

    /// Versions that do not know THROTTLING_QUOTA_EXCEEDED are not rejected. Metadata needs no
    /// error: a topic that is not auto-created stays unknown.
    static MutationQuota of(
            @Nullable RateLimit limit, Clock clock, ApiMessage request, short version) {
        if (limit == null) {
            return UNLIMITED;
        }
        return switch (request) {
            case CreateTopicsRequestData _ ->
                    new MutationQuota(limit, clock, version >= CREATE_TOPICS_STRICT_SINCE);
            case CreatePartitionsRequestData _ ->
                    new MutationQuota(limit, clock, version >= CREATE_PARTITIONS_STRICT_SINCE);
            case DeleteTopicsRequestData _ ->
                    new MutationQuota(limit, clock, version >= DELETE_TOPICS_STRICT_SINCE);
            case MetadataRequestData _, StreamsGroupHeartbeatRequestData _ ->
                    new MutationQuota(limit, clock, true);
            default -> UNLIMITED;
        };
    }

    /// Records the partitions that are about to be created or deleted for one topic.
    ///
    /// @return false if the topic must be rejected with THROTTLING_QUOTA_EXCEEDED; nothing is
    ///   recorded then
    public boolean tryRecord(int partitions) {
        if (limit == null || partitions <= 0) {
            return true;
        }
        long now = clock.monotonicNanos();
        if ((strict ? limit.tryRecord(partitions, now) : limit.record(partitions, now)) == 0) {
            return true;
        }
        throttled = true;
        return !strict;
    }

    /// Returns the throttle time of the response.
    long throttleMs() {
        return limit == null || !throttled ? 0 : limit.throttleMs(clock.monotonicNanos());
    }
}
