package io.moldau.chaos.watch;

import io.moldau.chaos.workload.Threads;
import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Produces as fast as the broker accepts, with data that is expensive to compress.
final class SaturatingProducer implements AutoCloseable {
    private static final int RECORD_BYTES = 200_000;
    private static final int LETTERS = 16;

    private final KafkaProducer<byte[], byte[]> producer;
    private final Thread thread;
    private volatile boolean stopping;

    SaturatingProducer(String bootstrap, String topic) {
        producer = TestClients.of(bootstrap).bytesProducer();
        thread = Thread.ofPlatform().name("flood").start(() -> send(topic));
    }

    /// Sends in a loop. The producer blocks while its buffer is full.
    private void send(String topic) {
        var text = new Random(1).ints(RECORD_BYTES, 'a', 'a' + LETTERS).toArray();
        var record = new byte[RECORD_BYTES];
        for (int i = 0; i < text.length; i++) {
            record[i] = (byte) text[i];
        }
        while (!stopping) {
            var _ = producer.send(new ProducerRecord<>(topic, record));
        }
    }

    @Override
    public void close() {
        stopping = true;
        Threads.join(thread);
        producer.close(Duration.ZERO);
    }
}
