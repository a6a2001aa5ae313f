package io.moldau.chaos.workload;

import io.moldau.chaos.timeline.Stall;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A `read_committed` consumer of all partitions that only measures its stalls. It is in no group
/// and is never crashed, so that a stall is caused by the cluster.
final class StallObserver extends ClientThread {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Scene scene;
    private final long[] positions;
    private final StallTracker tracker = new StallTracker();

    StallObserver(Scene scene) {
        super("stall-observer");
        this.scene = scene;
        positions = new long[scene.keys().size()];
    }

    void begin() {
        start(() -> {
            while (!isStopping()) {
                consume();
            }
        });
    }

    private void consume() {
        var keys = scene.keys();
        var consumer =
                new KafkaConsumer<>(
                        ClientSettings.consumer(scene.plan(), name()),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
        try {
            consumer.assign(keys.partitions());
            keys.partitions()
                    .forEach(partition -> consumer.seek(partition, positions[keys.key(partition)]));
            while (!isStopping()) {
                var records = consumer.poll(POLL);
                for (var partition : records.partitions()) {
                    positions[keys.key(partition)] =
                            records.records(partition).getLast().offset() + 1;
                }
                observe();
            }
        } catch (KafkaException failure) {
            scene.history().note(name() + " failed: " + failure);
            observe();
            Threads.pause(POLL);
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private void observe() {
        long nowNanos = scene.clock().nanos();
        for (int key = 0; key < positions.length; key++) {
            tracker.observe(key, positions[key], scene.keys().readableEnd(key), nowNanos);
        }
    }

    /// Must be called after [#close()].
    List<Stall> stalls() {
        return tracker.stalls();
    }
}
