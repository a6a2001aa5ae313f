package io.moldau.metadata;

import org.apache.kafka.common.Uuid;

/// A committed offset.
///
/// @param leaderEpoch the leader epoch of the last consumed record, or -1
/// @param expireTimestampMs the expiry time that the client requested, or -1
/// @param topicId the ID of the topic for which the offset was committed
public record OffsetAndMetadata(
        long offset,
        int leaderEpoch,
        String metadata,
        long commitTimestampMs,
        long expireTimestampMs,
        Uuid topicId) {}
