package io.moldau.broker.net;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// A snapshot of a connection that has fetched records.
///
/// @param host its IP address
/// @param topicId one of the topics of its last fetch
/// @param hasRecords whether a Fetch has ever returned some
/// @param hasAskedForEarliest whether it has looked up the earliest offset of a partition, as a
///   consumer with `auto.offset.reset=earliest` does without a committed offset
/// @param idleMs the time since that fetch arrived
/// @param throttleTimeMs the length of its pauses if they take most of its time, otherwise 0
@NullMarked
public record FetchingClient(
        String clientId,
        String host,
        Uuid topicId,
        boolean readCommitted,
        boolean hasRecords,
        boolean hasAskedForEarliest,
        long idleMs,
        long throttleTimeMs) {}
