package io.moldau.broker.api.group;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Asks the leaders of partitions for their log start offsets.
@NullMarked
public interface LogStartLookup {
    /// The future does not fail. It omits the partitions whose leaders have not responded in time.
    CompletableFuture<Map<TopicPartition, Long>> of(Set<TopicPartition> partitions);
}
