package io.moldau.log.directory;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// The identity of a partition directory on disk.
///
/// @param topicId from `partition.metadata`; [Uuid#ZERO_UUID] if that file is missing or unreadable
public record LogName(TopicPartition partition, Uuid topicId) {}
