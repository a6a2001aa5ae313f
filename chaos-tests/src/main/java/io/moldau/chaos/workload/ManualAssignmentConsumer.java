package io.moldau.chaos.workload;

import io.moldau.chaos.history.OperationAnnotations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/// A consumer that periodically assigns itself a random set of partitions and reads them from near
/// the log end. In half of the cases, it keeps its position in the partitions that it had before.
final class ManualAssignmentConsumer extends ClientThread {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final int ASSIGNMENT_SECONDS_MIN = 10;
    private static final int ASSIGNMENT_SECONDS_MAX = 60;

    /// The maximum number of records to rewind: enough to read records of previous leaders again.
    private static final int REWIND_MAX = 5_000;

    private final WorkloadContext context;
    private final Random random;

    ManualAssignmentConsumer(WorkloadContext context, String name, long seed) {
        super(name);
        this.context = context;
        this.random = new Random(seed);
        start(this::run);
    }

    private void run() {
        while (!isStopping()) {
            int process = context.history().newProcess();
            var consumer = context.newConsumer(name());
            try {
                consumeUntilStopped(consumer, process);
            } finally {
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
            Threads.pause(POLL_TIMEOUT);
        }
    }

    private void consumeUntilStopped(KafkaConsumer<byte[], byte[]> consumer, int process) {
        while (shouldContinue()) {
            assign(consumer, process);
            int assignmentSeconds =
                    ASSIGNMENT_SECONDS_MIN
                            + random.nextInt(ASSIGNMENT_SECONDS_MAX - ASSIGNMENT_SECONDS_MIN + 1);
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(assignmentSeconds);
            while (shouldContinue() && System.nanoTime() < deadlineNanos) {
                if (context.poll(consumer, process, POLL_TIMEOUT) == null) {
                    return; // The process number must not be used again.
                }
            }
        }
        if (consumeCrashRequest()) {
            context.history().crash(process, OperationAnnotations.NONE);
        }
    }

    private void assign(KafkaConsumer<byte[], byte[]> consumer, int process) {
        var partitions = new ArrayList<TopicPartition>();
        for (int key = 0; key < context.keys().size(); key++) {
            if (random.nextBoolean()) {
                partitions.add(context.keys().partition(key));
            }
        }
        if (partitions.isEmpty()) {
            partitions.add(context.keys().partition(random.nextInt(context.keys().size())));
        }
        if (random.nextBoolean()) {
            context.assignNearEnd(consumer, process, partitions, () -> random.nextInt(REWIND_MAX));
        } else {
            context.reassign(consumer, process, partitions, () -> random.nextInt(REWIND_MAX));
        }
    }
}
