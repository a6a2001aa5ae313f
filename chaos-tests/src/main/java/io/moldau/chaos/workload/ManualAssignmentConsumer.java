package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationAnnotations;
import io.moldau.chaos.history.OperationValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A consumer that periodically assigns itself a random set of partitions and reads them from near
/// the log end.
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
            var consumer = newConsumer();
            try {
                consumeUntilStopped(consumer, process);
            } finally {
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
            Threads.pause(POLL_TIMEOUT);
        }
    }

    private KafkaConsumer<byte[], byte[]> newConsumer() {
        return new KafkaConsumer<>(
                ClientSettings.consumer(context.config(), name()),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    private void consumeUntilStopped(KafkaConsumer<byte[], byte[]> consumer, int process) {
        while (shouldContinue()) {
            assign(consumer, process);
            int assignmentSeconds =
                    ASSIGNMENT_SECONDS_MIN
                            + random.nextInt(ASSIGNMENT_SECONDS_MAX - ASSIGNMENT_SECONDS_MIN + 1);
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(assignmentSeconds);
            while (shouldContinue() && System.nanoTime() < deadlineNanos) {
                if (!poll(consumer, process)) {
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
        var value = new OperationValue.Keys(context.keys().keysOf(partitions));
        context.history().invoke(process, "assign", value);
        consumer.assign(partitions);
        for (var partition : partitions) {
            long end = context.keys().acknowledgedEnd(context.keys().key(partition));
            consumer.seek(partition, Math.max(0, end - random.nextInt(REWIND_MAX)));
        }
        context.history().complete(process, Stage.OK, "assign", value, OperationAnnotations.NONE);
    }

    private boolean poll(KafkaConsumer<byte[], byte[]> consumer, int process) {
        var request = OperationValue.of(new Poll());
        context.history().invoke(process, "poll", request);
        try {
            var records = consumer.poll(POLL_TIMEOUT);
            var result = PollResults.valueOf(context.keys(), records);
            context.history()
                    .complete(process, Stage.OK, "poll", result, OperationAnnotations.NONE);
            context.meter().onPolled(records.count());
            return true;
        } catch (KafkaException e) {
            var annotations = PollResults.failed(e);
            context.history().complete(process, Stage.INFO, "poll", request, annotations);
            return false;
        }
    }
}
