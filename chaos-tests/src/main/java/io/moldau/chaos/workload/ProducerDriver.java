package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp.Send;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// The transactional producer of one client library. A call that fails throws a `KafkaException`.
@NullMarked
interface ProducerDriver extends AutoCloseable {
    /// Names the library and its transaction version, for the report.
    String description();

    void init();

    void begin();

    /// Sends records in this order, and waits for their responses.
    ///
    /// @param offsets receives each acknowledged record, even if another one fails
    void send(List<Send> sends, ObjLongConsumer<Send> offsets);

    void sendOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group);

    void commit();

    void abort();

    /// Returns true if consecutive transactions have the same producer epoch.
    boolean keepsEpoch();

    /// Closes the producer as if its process had been killed, so that the broker has to abort an
    /// open transaction.
    @Override
    void close();
}
