package io.moldau.chaos.workload;

import io.moldau.chaos.timeline.Stall;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.KafkaException;

/// A `read_committed` consumer of all partitions that only measures its stalls. It is in no group
/// and is never crashed, so that a stall is caused by the cluster.
final class StallObserver extends ClientThread {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    private final WorkloadContext context;
    private final long[] positions;
    private final StallTracker tracker = new StallTracker();

    StallObserver(WorkloadContext context) {
        super("stall-observer");
        this.context = context;
        positions = new long[context.keys().size()];
    }

    void begin() {
        start(() -> {
            while (!isStopping()) {
                consume();
            }
        });
    }

    private void consume() {
        var keys = context.keys();
        var consumer = context.newConsumer(name());
        try {
            consumer.assign(keys.partitions());
            keys.partitions()
                    .forEach(partition -> consumer.seek(partition, positions[keys.key(partition)]));
            while (!isStopping()) {
                var records = consumer.poll(POLL_TIMEOUT);
                for (var partition : records.partitions()) {
                    positions[keys.key(partition)] =
                            records.records(partition).getLast().offset() + 1;
                }
                observe();
            }
        } catch (KafkaException failure) {
            context.history().comment(name() + " failed: " + failure);
            observe();
            Threads.pause(POLL_TIMEOUT);
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private void observe() {
        long nowNanos = context.clock().nanos();
        for (int key = 0; key < positions.length; key++) {
            tracker.observe(key, positions[key], context.keys().readableEnd(key), nowNanos);
        }
    }

    /// Must be called after [#close()].
    List<Stall> stalls() {
        return tracker.stalls();
    }
}
