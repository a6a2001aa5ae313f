package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.env.Clock;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Produces the records of a request as an idempotent producer with `acks=all` would, so that it
/// can repeat a batch after a leader change. Thread-safe.
///
/// A partition remembers each producer id for a day. Requests therefore reuse the ids, of which a
/// node has as many as it has had concurrent requests.
@NullMarked
public final class BatchProducer {
    private static final int INIT_PRODUCER_ID_VERSION = 4;

    /// Further idle producers forget their sequence numbers.
    private static final int IDLE_WITH_SEQUENCES_MAX = 64;

    private final Clock clock;

    /// The most recently used one is first. Guarded by `this`.
    private final Deque<ProducerIdentity> idle = new ArrayDeque<>();

    private volatile boolean isStopped;

    public BatchProducer(Clock clock) {
        this.clock = clock;
    }

    /// Returns when each record has its position or its failure.
    ///
    /// @param deadlineMs on the monotonic clock
    /// @return the throttle time in milliseconds
    /// @throws ApiException if no record has been sent
    public int produce(
            ApiCall call, TopicImage topic, List<OutgoingRecord> records, long deadlineMs) {
        var partitions = byPartition(topic, records);
        if (partitions.isEmpty()) {
            return 0;
        }
        var identity = acquire(call);
        // After an exception, the identity's sequence numbers are unknown, so it is not reused.
        int throttleMs =
                new ProduceRounds(
                                call,
                                topic,
                                identity,
                                () -> isStopped || clock.monotonicMs() > deadlineMs)
                        .send(partitions);
        release(identity);
        return throttleMs;
    }

    /// Ends the retries of all requests.
    public void stop() {
        isStopped = true;
    }

    private static Collection<PartitionBatches> byPartition(
            TopicImage topic, List<OutgoingRecord> records) {
        int count = topic.partitions().size();
        int withoutKey = availablePartition(topic);
        var batches = new HashMap<Integer, PartitionBatches>();
        for (var record : records) {
            var selected = record.selectedPartition();
            var key = record.content().key();
            int partition =
                    selected != null ? selected : key == null ? withoutKey : ofKey(key, count);
            if (partition >= 0 && partition < count) {
                batches.computeIfAbsent(partition, PartitionBatches::new).add(record);
            } else {
                record.onFailed(
                        ApiException.of(
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                "Topic %s has no partition %s."
                                        .formatted(topic.name(), partition)));
            }
        }
        return batches.values();
    }

    private static int ofKey(ByteBuffer key, int partitions) {
        return BuiltInPartitioner.partitionForKey(Utils.toArray(key), partitions);
    }

    /// Returns a random partition, if possible one with a leader.
    private static int availablePartition(TopicImage topic) {
        var partitions = topic.partitions();
        int start = ThreadLocalRandom.current().nextInt(partitions.size());
        for (int i = 0; i < partitions.size(); i++) {
            int candidate = (start + i) % partitions.size();
            if (partitions.get(candidate).leader() != PartitionImage.NO_LEADER) {
                return candidate;
            }
        }
        return start;
    }

    private ProducerIdentity acquire(ApiCall call) {
        var reused = pollIdle();
        if (reused != null) {
            return reused;
        }
        var response =
                call.send(
                        new InitProducerIdRequestData().setTransactionalId(null),
                        INIT_PRODUCER_ID_VERSION,
                        InitProducerIdResponseData.class);
        var error = Errors.forCode(response.errorCode());
        if (error != Errors.NONE) {
            throw ApiException.of(
                    error,
                    "No record is stored, because the node got no producer id: " + error.message());
        }
        return new ProducerIdentity(response.producerId());
    }

    private synchronized @Nullable ProducerIdentity pollIdle() {
        return idle.pollFirst();
    }

    private synchronized void release(ProducerIdentity identity) {
        boolean keepsSequences = idle.size() < IDLE_WITH_SEQUENCES_MAX;
        if (!identity.prepareForReuse(keepsSequences)) {
            return;
        }
        if (keepsSequences) {
            idle.addFirst(identity);
        } else {
            idle.addLast(identity);
        }
    }
}
