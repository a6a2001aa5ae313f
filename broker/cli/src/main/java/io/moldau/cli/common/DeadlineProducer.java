package io.moldau.cli.common;

import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// A producer whose records always fail after `delivery.timeout.ms`. Kafka's expires none while it
/// waits for a producer id, which a cluster without an active controller cannot assign.
final class DeadlineProducer extends KafkaProducer<byte[], byte[]> {
    /// The lengths, offset and timestamp of a small record in a batch.
    private static final int RECORD_OVERHEAD_BYTES = 10;

    /// Lets Kafka's own expiry, which names the partition, come first.
    private static final Duration MARGIN = Duration.ofSeconds(3);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Duration timeout;
    private final long queuedBytesMax;
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong completedBytes = new AtomicLong();
    private final Thread watch;
    private volatile @Nullable TimeoutException expiry;

    /// @param queuedBytesMax a record that would exceed it waits for the results of all earlier
    ///   ones
    DeadlineProducer(Properties properties, long queuedBytesMax) {
        super(properties, new ByteArraySerializer(), new ByteArraySerializer());
        this.queuedBytesMax = queuedBytesMax;
        var name = ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG;
        var millis =
                properties.getOrDefault(name, ProducerConfig.configDef().defaultValues().get(name));
        timeout = Duration.ofMillis(Long.parseLong(millis.toString().strip()));
        watch = Thread.ofVirtual().name("delivery-deadline").start(this::watch);
    }

    @Override
    public Future<RecordMetadata> send(
            ProducerRecord<byte[], byte[]> record, @Nullable Callback callback) {
        long size = sizeOf(record);
        if (sentBytes.get() - completedBytes.get() + size > queuedBytesMax) {
            flush();
        }
        if (expiry != null) {
            throw expiry;
        }

        var result =
                super.send(
                        record,
                        (metadata, failure) -> {
                            completedBytes.addAndGet(size);
                            if (callback != null) {
                                callback.onCompletion(
                                        metadata,
                                        failure == null || expiry == null ? failure : expiry);
                            }
                        });
        // The call may have waited for metadata, which is no time of delivery.
        sentBytes.addAndGet(size);
        return result;
    }

    /// Returns about the size of a record in an uncompressed batch.
    static long sizeOf(ProducerRecord<byte[], byte[]> record) {
        long size = RECORD_OVERHEAD_BYTES + length(record.key()) + length(record.value());
        for (var header : record.headers().toArray()) {
            size += header.key().length() + length(header.value());
        }
        return size;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private void watch() {
        long progressNanos = System.nanoTime();
        long lastCompleted = 0;
        try {
            while (System.nanoTime() - progressNanos < timeout.plus(MARGIN).toNanos()) {
                boolean wasIdle = sentBytes.get() <= lastCompleted;
                Thread.sleep(INTERVAL);
                long completed = completedBytes.get();
                if (wasIdle || completed != lastCompleted) {
                    progressNanos = System.nanoTime();
                    lastCompleted = completed;
                }
            }
        } catch (InterruptedException _) {
            return; // The producer is closed.
        }
        expiry =
                new TimeoutException(
                        "No record was acknowledged within %s ms; run 'moldau cluster health'."
                                .formatted(timeout.toMillis()));
        super.close(Duration.ZERO);
    }

    @Override
    public void close(Duration wait) {
        try {
            super.close(wait);
        } finally {
            watch.interrupt();
        }
    }
}
