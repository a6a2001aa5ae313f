package io.moldau.broker.admin.redrive;

import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.operation.ManagedCluster;
import io.moldau.broker.admin.route.ApiException;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.NullMarked;

/// Appends the records of one destination in order, with the sequence numbers of their attempt. The
/// partition accepts each number once, whichever run sends it.
@NullMarked
final class SequencedSender {
    /// The last version that names topics.
    private static final int PRODUCE_VERSION = 12;

    /// Below the commands' `request.timeout.ms`. The request is repeated if it expires.
    private static final int TIMEOUT_MS = 8_000;

    /// A topic limits the compressed size, so it may hold records that only fit that way.
    private static final List<CompressionType> CODECS =
            List.of(CompressionType.NONE, CompressionType.GZIP, CompressionType.ZSTD);

    private final ManagedCluster cluster;
    private final TopicPartition partition;
    private final RedriveAttempt.Destination destination;
    private final RedriveBatch batch;
    private final long timestampMs;

    /// The sequence number of the first record that has not arrived.
    private int next;

    /// @param batch has the records of the destination's last dead letters, which have not arrived
    SequencedSender(
            ManagedCluster cluster,
            TopicPartition partition,
            RedriveAttempt.Destination destination,
            RedriveBatch batch,
            long timestampMs) {
        this.cluster = cluster;
        this.partition = partition;
        this.destination = destination;
        this.batch = batch;
        this.timestampMs = timestampMs;
        this.next = destination.letters().size() - batch.recordsOf(partition).size();
    }

    void send() {
        try {
            sendRemaining();
        } catch (ApiException failure) {
            if (failure.is(Errors.INVALID_PRODUCER_EPOCH)) {
                throw RedriveProgress.conflict();
            }
            throw new ApiException(
                    failure.status(),
                    failure.error().code(),
                    "Cannot send a record to %s: offset %s of %s was not confirmed. %s The next redrive continues with it."
                            .formatted(
                                    partition,
                                    batch.originOffset(destination.letters().get(next)),
                                    partition,
                                    failure.getMessage()));
        }
    }

    private void sendRemaining() {
        int total = destination.letters().size();
        int limit = total;
        while (next < total) {
            int count = Math.min(limit, total - next);
            var error = append(count);
            if (error == Errors.NONE) {
                next += count;
                limit = 2 * count;
            } else if (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER) {
                next = awaitArrivals();
            } else if (count > 1) {
                limit = count / 2;
            } else {
                throw ApiException.of(
                        Errors.MESSAGE_TOO_LARGE,
                        "The record exceeds max.message.bytes of the topic, even when it is compressed. Raise that setting.");
            }
        }
    }

    /// A request of an earlier run has arrived after this run looked. Waits until it is committed.
    private int awaitArrivals() {
        long startNanos = System.nanoTime();
        do {
            int count = new SentRecords(cluster, partition, destination).arrivals().count();
            if (count > next) {
                return count;
            }
        } while (new ClusterRequests(cluster).backOff(startNanos));
        throw ApiException.of(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, null);
    }

    /// Returns no error, `OUT_OF_ORDER_SEQUENCE_NUMBER`, `MESSAGE_TOO_LARGE` or, for several
    /// records, `INVALID_RECORD`. Throws all others.
    private Errors append(int count) {
        for (var codec : count == 1 ? CODECS : CODECS.subList(0, 1)) {
            var error =
                    new ClusterRequests(cluster)
                            .toLeader(
                                    partition,
                                    leader -> produce(leader, encode(count, codec), count));
            if (error != Errors.MESSAGE_TOO_LARGE) {
                return error;
            }
        }
        return Errors.MESSAGE_TOO_LARGE;
    }

    private MemoryRecords encode(int count, CompressionType codec) {
        var producer = Objects.requireNonNull(destination.producer());
        var records =
                destination.letters().subList(next, next + count).stream()
                        .map(offset ->
                                Objects.requireNonNull(batch.recordsOf(partition).get(offset)))
                        .map(record ->
                                new SimpleRecord(
                                        timestampMs,
                                        record.key(),
                                        record.value(),
                                        record.headers().toArray()))
                        .toArray(SimpleRecord[]::new);
        return MemoryRecords.withIdempotentRecords(
                Compression.of(codec).build(),
                producer.producerId(),
                producer.epoch(),
                next,
                records);
    }

    private Errors produce(int leader, MemoryRecords records, int count) {
        var data =
                new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition.partition())
                        .setRecords(records);
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(partition.topic())
                                .setPartitionData(List.of(data)));
        var response =
                cluster.send(leader, request, PRODUCE_VERSION, ProduceResponseData.class)
                        .responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .getFirst();
        var error = Errors.forCode(response.errorCode());
        if (error == Errors.INVALID_RECORD && count > 1) {
            return error;
        }
        return switch (error) {
            case NONE, OUT_OF_ORDER_SEQUENCE_NUMBER, MESSAGE_TOO_LARGE -> error;
            case RECORD_LIST_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            default -> throw ApiException.of(error, response.errorMessage());
        };
    }
}
