package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberMetadata;
import java.util.List;
import java.util.SortedMap;

/// The input partitions of one member's tasks, which route interactive queries to its endpoint.
///
/// @param active the partitions of the active tasks, by topic
/// @param standby the partitions of the standby and warm-up tasks, by topic
public record EndpointPartitions(
        MemberMetadata.Endpoint endpoint,
        SortedMap<String, List<Integer>> active,
        SortedMap<String, List<Integer>> standby) {}
