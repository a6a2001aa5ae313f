package io.moldau.benchmarks.compare;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Sends generated records as fast as the producer accepts them.
public final class RecordSender {
    private final KafkaProducer<byte[], byte[]> producer;
    private final byte[][] values;
    private final AtomicReference<Exception> firstError = new AtomicReference<>();

    RecordSender(Clients clients, int recordBytes) {
        this(clients, recordBytes, Map.of());
    }

    public RecordSender(Clients clients, int recordBytes, Map<String, ?> producerSettings) {
        this(clients.producer(producerSettings), values(recordBytes));
    }

    public RecordSender(KafkaProducer<byte[], byte[]> producer, byte[][] values) {
        this.producer = producer;
        this.values = values;
    }

    static byte[][] values(int recordBytes) {
        return values(recordBytes, 1000);
    }

    /// Returns values that are the same in every run and compress about as well as text.
    static byte[][] values(int recordBytes, int count) {
        var random = new Random(1);
        var words = new String[1000];
        Arrays.setAll(
                words,
                _ -> Long.toString(random.nextLong(1L << (10 + random.nextInt(30))), 36) + " ");
        var values = new byte[count][];
        for (int i = 0; i < values.length; i++) {
            var text = new StringBuilder();
            while (text.length() < recordBytes) {
                text.append(words[random.nextInt(words.length)]);
            }
            values[i] =
                    Arrays.copyOf(text.toString().getBytes(StandardCharsets.US_ASCII), recordBytes);
        }
        return values;
    }

    /// Sends records, waits for all acknowledgements and returns their latencies.
    public Latencies send(String topic, int count) {
        return send(topic, count, _ -> null);
    }

    /// @param keys returns the key of the record with this number
    Latencies send(String topic, int count, IntFunction<byte @Nullable []> keys) {
        var latencies = new Latencies();
        for (int i = 0; i < count && firstError.get() == null; i++) {
            send(new ProducerRecord<>(topic, keys.apply(i), values[i % values.length]), latencies);
        }
        flush();
        return latencies;
    }

    /// Sends one record to each partition and waits for all acknowledgements.
    void sendToEach(List<TopicPartition> partitions) {
        var latencies = new Latencies();
        for (var partition : partitions) {
            send(
                    new ProducerRecord<>(partition.topic(), partition.partition(), null, values[0]),
                    latencies);
        }
        flush();
    }

    private void send(ProducerRecord<byte[], byte[]> record, Latencies latencies) {
        long sentNs = System.nanoTime();
        var _ =
                producer.send(
                        record,
                        (_, error) -> {
                            latencies.add(System.nanoTime() - sentNs);
                            if (error != null) {
                                firstError.compareAndSet(null, error);
                            }
                        });
    }

    private void flush() {
        producer.flush();
        var error = firstError.get();
        if (error != null) {
            throw new IllegalStateException("a send failed: " + error, error);
        }
    }
}
