package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp.Send;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// A transactional producer of any library, whose calls to coordinators a fault can time. A call
/// that fails throws a `KafkaException`. Not thread-safe.
@NullMarked
final class TransactionalProducer implements AutoCloseable {
    private final WorkloadContext context;
    private final String id;
    private final ProducerDriver driver;
    private boolean isFirstSend;
    private boolean hasPendingCopy;

    /// Selects the client library and the transaction version.
    @FunctionalInterface
    interface Library {
        ProducerDriver open(WorkloadContext context, String transactionalId);
    }

    TransactionalProducer(WorkloadContext context, String transactionalId, Library library) {
        this.context = context;
        this.id = transactionalId;
        this.driver = library.open(context, transactionalId);
    }

    void init() {
        context.coordinators().run(CoordinatorRequest.INIT_PRODUCER_ID, id, driver::init);
    }

    void begin() {
        driver.begin();
        isFirstSend = true;
    }

    /// @see ProducerDriver#send
    void send(List<Send> sends, ObjLongConsumer<Send> offsets) {
        if (isFirstSend) {
            isFirstSend = false;
            context.coordinators()
                    .run(
                            CoordinatorRequest.ADD_PARTITIONS_TO_TXN,
                            id,
                            () -> driver.send(sends, offsets));
        } else {
            driver.send(sends, offsets);
        }
    }

    void sendOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
        runWatched(
                CoordinatorRequest.TXN_OFFSET_COMMIT,
                group.groupId(),
                () -> driver.sendOffsets(offsets, group));
    }

    void commit() {
        runWatched(CoordinatorRequest.END_TXN, id, driver::commit);
        context.clients().add(driver.description());
    }

    void abort() {
        runWatched(CoordinatorRequest.END_TXN, id, driver::abort);
    }

    private void runWatched(CoordinatorRequest request, String key, Runnable call) {
        if (driver.keepsEpoch()) {
            context.coordinators().run(request, key, call, () -> onCopyPending(request));
        } else {
            context.coordinators().run(request, key, call);
        }
    }

    private void onCopyPending(CoordinatorRequest request) {
        hasPendingCopy = true;
        context.history()
                .comment(
                        "%s was slow, so the next transaction has a new producer"
                                .formatted(request.describe(id)));
    }

    /// Returns false if the next transaction needs a new producer, and thus a new epoch.
    ///
    /// Until an upgrade is finalized, a delayed request can become part of the next transaction
    /// with the same epoch.
    boolean mayBeginAnother() {
        return !hasPendingCopy;
    }

    /// Leaves an open transaction for the broker to abort.
    @Override
    public void close() {
        driver.close();
    }
}
