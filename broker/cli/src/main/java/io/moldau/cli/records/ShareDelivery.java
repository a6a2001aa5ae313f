package io.moldau.cli.records;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Prints and acknowledges the records of a share consumer. A record is accepted once it has been
/// delivered, rejected if it is skipped, and otherwise released. Its lock is renewed while it waits
/// in a pipe.
@NullMarked
final class ShareDelivery {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    private static final int LOCK_DEFAULT_MS = 30_000;
    private static final int RENEWALS_PER_LOCK = 3;

    /// In place of the output position of a skipped record.
    private static final long SKIPPED = -1;

    private record Position(TopicPartition partition, long offset) {
        static Position of(ConsumerRecord<?, ?> record) {
            return new Position(
                    new TopicPartition(record.topic(), record.partition()), record.offset());
        }
    }

    private final ShareConsumer<byte[], byte[]> consumer;
    private final RecordPrinter printer;
    private final RecordOutput out;
    private final ConsumerShutdown shutdown;
    private final CliSession session;
    private final DroppedShareRecords dropped;
    private final AtomicLong unacceptedRecords = new AtomicLong();

    /// The records of the current poll that are neither delivered nor skipped, and were acquired
    /// before.
    private final Map<Position, ConsumerRecord<?, ?>> redelivered = new LinkedHashMap<>();

    /// The output position of the end of each unfinished record.
    private final Map<Position, Long> unfinished = new HashMap<>();

    ShareDelivery(
            ShareConsumer<byte[], byte[]> consumer,
            RecordPrinter printer,
            RecordOutput out,
            ConsumerShutdown shutdown,
            CliSession session,
            DroppedShareRecords dropped) {
        this.consumer = consumer;
        this.printer = printer;
        this.out = out;
        this.shutdown = shutdown;
        this.session = session;
        this.dropped = dropped;
    }

    /// Returns the number of printed records that were not accepted. May be called by any thread.
    long unacceptedRecords() {
        return unacceptedRecords.get();
    }

    /// Prints records until `count` have been printed in total, and waits for their reader.
    ///
    /// @return false if there are none
    /// @throws CliException at a record that cannot be printed, once those before it are finished
    boolean deliver(ConsumerRecords<byte[], byte[]> records, long count) throws IOException {
        if (records.isEmpty()) {
            return false;
        }
        for (var record : records) {
            if (record.deliveryCount().orElse((short) 1) > 1) {
                redelivered.put(Position.of(record), record);
            }
        }
        try {
            printAndAcknowledge(records, count);
        } finally {
            redelivered.values().forEach(dropped::onReleased);
            redelivered.clear();
        }
        return true;
    }

    private void printAndAcknowledge(ConsumerRecords<byte[], byte[]> records, long count)
            throws IOException {
        try {
            for (var record : records) {
                if (printer.printed() < count && !shutdown.isRequested()) {
                    boolean isPrinted = printer.print(record, out);
                    unacceptedRecords.addAndGet(isPrinted ? 1 : 0);
                    unfinished.put(Position.of(record), isPrinted ? out.endRecord() : SKIPPED);
                }
            }
        } finally {
            // A poll returns the records whose locks were renewed.
            for (var held = records; acknowledge(held); ) {
                held = consumer.poll(POLL_TIMEOUT);
            }
        }
    }

    /// Returns true if records are still waiting for the reader.
    private boolean acknowledge(ConsumerRecords<byte[], byte[]> records) {
        var lock = Duration.ofMillis(consumer.acquisitionLockTimeoutMs().orElse(LOCK_DEFAULT_MS));
        boolean waits =
                !out.awaitReader(lock.dividedBy(RENEWALS_PER_LOCK), shutdown)
                        && !shutdown.isRequested();
        long delivered = out.delivered();
        long accepted = 0;
        for (var record : records) {
            var position = Position.of(record);
            var end = unfinished.get(position);
            var type = typeFor(end, delivered, waits);
            consumer.acknowledge(record, type);
            if (type != AcknowledgeType.RENEW) {
                unfinished.remove(position);
            }
            if (type == AcknowledgeType.ACCEPT || type == AcknowledgeType.REJECT) {
                redelivered.remove(position);
            }
            accepted += type == AcknowledgeType.ACCEPT ? 1 : 0;
        }
        boolean hasFailed = false;
        for (var result : consumer.commitSync().entrySet()) {
            if (result.getValue().isPresent()) {
                onFailure(result.getKey().topicPartition(), result.getValue().get());
                hasFailed = true;
            }
        }
        unacceptedRecords.addAndGet(hasFailed ? 0 : -accepted);
        // Without its locks, another poll would acquire records that nobody reads yet.
        if (hasFailed && waits) {
            out.awaitReader(shutdown);
            if (out.delivered() == out.written()) {
                redelivered.keySet().removeAll(unfinished.keySet());
            }
        }
        if (hasFailed || !waits) {
            unfinished.clear();
        }
        return !unfinished.isEmpty();
    }

    private static AcknowledgeType typeFor(@Nullable Long end, long delivered, boolean waits) {
        if (end == null) {
            return AcknowledgeType.RELEASE;
        }
        if (end == SKIPPED) {
            return AcknowledgeType.REJECT;
        }
        if (end <= delivered) {
            return AcknowledgeType.ACCEPT;
        }
        return waits ? AcknowledgeType.RENEW : AcknowledgeType.RELEASE;
    }

    private void onFailure(TopicPartition partition, Exception cause) {
        session.err()
                .println(
                        "Records of %s may be delivered again: %s"
                                .formatted(partition, cause.getMessage()));
    }
}
