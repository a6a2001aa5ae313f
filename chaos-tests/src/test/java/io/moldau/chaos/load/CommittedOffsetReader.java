package io.moldau.chaos.load;

import io.moldau.chaos.load.DeliveryEvent.Resumed;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/// Reads a group's committed offsets as history events.
public final class CommittedOffsetReader {
    private CommittedOffsetReader() {}

    /// Fetches the offsets from the group's coordinator. A partition without a committed offset is
    /// reported as -1.
    public static List<DeliveryEvent> fetch(
            Admin admin, String group, String topic, int partitionCount) {
        try {
            var positions =
                    admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
            return IntStream.range(0, partitionCount)
                    .mapToObj(i -> new TopicPartition(topic, i))
                    .<DeliveryEvent>map(tp ->
                            new Resumed(
                                    group,
                                    tp.toString(),
                                    positions.containsKey(tp) ? positions.get(tp).offset() : -1))
                    .toList();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
