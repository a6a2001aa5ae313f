package io.moldau.chaos.workload;

import io.moldau.chaos.check.ShareDeliveryLedger;
import io.moldau.chaos.check.ShareDeliveryLedger.Position;
import io.moldau.cli.common.ByteClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRecordStateException;

/// A share consumer that accepts, releases and rejects records at random, and sometimes crashes
/// while it holds records.
final class WorkloadShareMember extends ClientThread {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(15);
    private static final double CRASH_PROBABILITY = 0.003;

    private final WorkloadContext context;
    private final ShareDeliveryLedger ledger;
    private final Random random;
    private final Set<Position> confirmedSinceEmptyBuffer = new HashSet<>();

    WorkloadShareMember(
            WorkloadContext context, String name, ShareDeliveryLedger ledger, long seed) {
        super(name);
        this.context = context;
        this.ledger = ledger;
        this.random = new Random(seed);
        start(this::run);
    }

    private void run() {
        while (!isStopping()) {
            var consumer =
                    ByteClients.shareConsumer(
                            ClientSettings.shareMember(
                                    context.config(),
                                    name(),
                                    ShareWorkload.GROUP,
                                    random.nextBoolean()));
            try {
                consumer.subscribe(
                        context.keys().partitions().stream()
                                .map(TopicPartition::topic)
                                .distinct()
                                .toList());
                while (shouldContinue()) {
                    process(consumer, poll(consumer));
                }
            } catch (KafkaException e) {
                context.history().comment("%s restarts after %s".formatted(name(), e));
            } finally {
                var _ = consumeCrashRequest();
                confirmedSinceEmptyBuffer.clear();
                closeAtOnce(consumer);
            }
        }
    }

    /// The client fetches only when its buffer is empty, which a poll without a wait reveals.
    private ConsumerRecords<byte[], byte[]> poll(KafkaShareConsumer<byte[], byte[]> consumer) {
        var buffered = consumer.poll(Duration.ZERO);
        if (!buffered.isEmpty()) {
            return buffered;
        }
        confirmedSinceEmptyBuffer.clear();
        return consumer.poll(POLL_TIMEOUT);
    }

    private void closeAtOnce(KafkaShareConsumer<?, ?> consumer) {
        try {
            consumer.close(Duration.ZERO);
        } catch (KafkaException e) {
            context.history().comment("%s closed with %s".formatted(name(), e));
        }
    }

    private void process(
            KafkaShareConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records) {
        if (records.isEmpty()) {
            return;
        }
        if (random.nextDouble() < CRASH_PROBABILITY) {
            crash();
        }
        boolean isCrashing = isCrashing();
        var acknowledged = new HashMap<Position, AcknowledgeType>();
        for (var record : records) {
            var position = new Position(record.topic(), record.partition(), record.offset());
            var type = isCrashing ? null : chooseType();
            int deliveryCount = record.deliveryCount().orElseThrow();
            ledger.onDelivered(position, deliveryCount, type);
            if (confirmedSinceEmptyBuffer.contains(position)) {
                ledger.onBufferedBeforeConfirmation(position, deliveryCount);
            }
            if (type != null) {
                consumer.acknowledge(record, type);
                acknowledged.put(position, type);
            }
        }
        if (!isCrashing) {
            consumer.commitSync(COMMIT_TIMEOUT)
                    .forEach((partition, error) ->
                            acknowledged.forEach((position, type) -> {
                                if (position.topic().equals(partition.topic())
                                        && position.partition() == partition.partition()) {
                                    onResponse(position, type, error);
                                }
                            }));
        }
    }

    private AcknowledgeType chooseType() {
        int percent = random.nextInt(100);
        return percent < 2
                ? AcknowledgeType.REJECT
                : percent < 25 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
    }

    private void onResponse(
            Position position, AcknowledgeType type, Optional<KafkaException> error) {
        if (error.isEmpty() && type != AcknowledgeType.RELEASE) {
            ledger.onConfirmed(position);
            confirmedSinceEmptyBuffer.add(position);
        } else if (type == AcknowledgeType.ACCEPT
                && error.orElseThrow() instanceof InvalidRecordStateException) {
            ledger.onAcceptFailed(position);
        }
    }
}
