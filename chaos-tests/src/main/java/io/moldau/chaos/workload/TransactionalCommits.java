package io.moldau.chaos.workload;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Commits the offsets of one group member in transactions. Not thread-safe.
final class TransactionalCommits implements AutoCloseable {
    /// How the Java client reports an error code that the request must not receive.
    private static final String UNEXPECTED_ERROR = "Unexpected error in";

    private final WorkloadContext context;
    private final String name;
    private final TransactionalProducer.Library library;
    private @Nullable TransactionalProducer producer;

    TransactionalCommits(
            WorkloadContext context, String name, TransactionalProducer.Library library) {
        this.context = context;
        this.name = name;
        this.library = library;
    }

    /// @throws KafkaException if the offsets may not have been committed; the next call uses a new
    ///   producer
    void commit(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata member) {
        try {
            if (producer == null) {
                producer = new TransactionalProducer(context, name, library);
                producer.init();
            }
            producer.begin();
            producer.sendOffsets(offsets, member);
            producer.commit();
            if (!producer.mayBeginAnother()) {
                close();
            }
        } catch (KafkaException failure) {
            close();
            var error = PollResults.failed(failure).error();
            if (error.contains(UNEXPECTED_ERROR)) {
                context.problems().add("a transactional offset commit failed fatally: " + error);
            }
            throw failure;
        }
    }

    /// Leaves an open transaction for the broker to abort.
    @Override
    public void close() {
        if (producer != null) {
            producer.close();
            producer = null;
        }
    }
}
