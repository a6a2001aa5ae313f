package io.moldau.chaos.clean;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.workload.Threads;
import io.moldau.testing.TestClients;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// A producer that writes an increasing counter for each key and tracks the highest acknowledged
/// value.
public final class KeyCounterProducer implements AutoCloseable {
    private static final int VALUE_BYTES = 200;
    private static final int RECORDS_PER_ROUND = 500;

    private final String topic;
    private final int keys;
    private final AtomicLongArray sent;
    private final AtomicLongArray acknowledged;
    private final Producer<byte[], byte[]> producer;
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();
    private final Thread thread;
    private volatile boolean stopped;

    public KeyCounterProducer(String bootstrap, String topic, int keys) {
        this.topic = topic;
        this.keys = keys;
        this.sent = new AtomicLongArray(keys);
        this.acknowledged = new AtomicLongArray(keys);
        var settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("acks", "all");
        settings.put("linger.ms", "5");
        settings.put("compression.type", "lz4");
        settings.put("delivery.timeout.ms", "120000");
        settings.put("reconnect.backoff.max.ms", "100");
        this.producer = TestClients.of(settings).bytesProducer();
        this.thread = Thread.ofPlatform().name("last-values").start(this::send);
    }

    private void send() {
        var random = new Random(7);
        var padding = new byte[VALUE_BYTES];
        while (!stopped) {
            for (int i = 0; i < RECORDS_PER_ROUND; i++) {
                random.nextBytes(padding);
                sendOne(random.nextInt(keys), padding);
            }
            producer.flush();
        }
    }

    private void sendOne(int key, byte[] padding) {
        long value = sent.incrementAndGet(key);
        var text = value + " ";
        var bytes = padding.clone();
        var head = text.getBytes(StandardCharsets.UTF_8);
        System.arraycopy(head, 0, bytes, 0, head.length);
        var keyBytes = ("key-" + key).getBytes(StandardCharsets.UTF_8);
        var _ =
                producer.send(
                        new ProducerRecord<>(topic, keyBytes, bytes),
                        (_, failure) -> {
                            if (failure == null) {
                                acknowledged.accumulateAndGet(key, value, Math::max);
                            } else {
                                failures.merge(failure.toString(), 1, Integer::sum);
                            }
                        });
    }

    public long acknowledgedCount() {
        long total = 0;
        for (int key = 0; key < keys; key++) {
            total += acknowledged.get(key);
        }
        return total;
    }

    /// Asserts that each key has its last acknowledged value or one that was sent later.
    ///
    /// @param latestValues the latest value that was read for each key
    public void assertLatestValues(Map<String, Long> latestValues) {
        for (int key = 0; key < keys; key++) {
            assertThat(latestValues.getOrDefault("key-" + key, 0L))
                    .as("key %s", key)
                    .isBetween(acknowledged.get(key), sent.get(key));
        }
    }

    public Map<String, Integer> failures() {
        return failures;
    }

    /// Stops producing and waits until every send has been acknowledged or has timed out.
    public void stop() {
        stopped = true;
        Threads.join(thread);
    }

    @Override
    public void close() {
        stop();
        producer.close();
    }
}
