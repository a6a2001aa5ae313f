package io.moldau.broker.admin.redrive;

import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.operation.ManagedCluster;
import io.moldau.metadata.ProducerEpoch;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.NullMarked;

/// Finds the records of an attempt that have arrived in one partition.
@NullMarked
record SentRecords(
        ManagedCluster cluster, TopicPartition partition, RedriveAttempt.Destination destination) {
    /// @param count how many records of the producer the partition has committed
    /// @param isExact false if more may have arrived and been removed since
    record Arrivals(int count, boolean isExact) {}

    /// It reads the log, because the leader's producer state expires, and includes batches that a
    /// failover can still remove. Compaction keeps a producer's last batch until that state
    /// expires, and retention does not keep it.
    Arrivals arrivals() {
        var producer = Objects.requireNonNull(destination.producer());
        var requests = new ClusterRequests(cluster);
        var span = written();
        boolean isTrimmed = span.from() > destination.logEnd();
        // Whether offsets are missing after the last batch that was found.
        boolean hasGap = isTrimmed;
        int count = 0;
        long offset = span.from();
        while (offset < span.to() && count < destination.letters().size()) {
            long from = offset;
            for (var batch : requests.fetch(partition, offset).batches()) {
                hasGap |= batch.baseOffset() > offset;
                offset = batch.nextOffset();
                if (batch.producerId() == producer.producerId()
                        && batch.producerEpoch() == producer.epoch()) {
                    count = Math.max(count, batch.lastSequence() + 1);
                    hasGap = false;
                }
            }
            span.requireAdvance(from, offset);
        }
        if (!hasGap || count >= destination.letters().size()) {
            return new Arrivals(count, true);
        }
        var known = countInProducerState(producer);
        return new Arrivals(
                isTrimmed ? Math.max(count, known.orElse(0)) : count, known.isPresent());
    }

    /// For an attempt of version 0.3.0: returns true if the partition still has every record that
    /// it has received since.
    boolean isLogComplete() {
        var span = written();
        if (span.from() > destination.logEnd()) {
            return false;
        }
        for (long offset = span.from(); offset < span.to(); ) {
            long from = offset;
            for (var batch : new ClusterRequests(cluster).fetch(partition, offset).batches()) {
                var records = batch.countOrNull();
                if (batch.baseOffset() > offset
                        || (records != null && records < batch.nextOffset() - batch.baseOffset())) {
                    return false;
                }
                offset = batch.nextOffset();
            }
            span.requireAdvance(from, offset);
        }
        return true;
    }

    /// Returns the offsets that the partition has received since the attempt began.
    private OffsetSpan written() {
        var requests = new ClusterRequests(cluster);
        long start = requests.startOffsets(List.of(partition)).get(partition);
        long end = requests.endOffsets(List.of(partition)).get(partition);
        return new OffsetSpan(partition, start, end).startingAt(destination.logEnd());
    }

    /// Returns empty if the leader does not know the producer.
    private OptionalInt countInProducerState(ProducerEpoch producer) {
        var topic =
                new DescribeProducersRequestData.TopicRequest()
                        .setName(partition.topic())
                        .setPartitionIndexes(List.of(partition.partition()));
        var request = new DescribeProducersRequestData();
        request.topics().add(topic);
        return new ClusterRequests(cluster)
                .toLeader(
                        partition,
                        leader -> {
                            var state =
                                    cluster.send(
                                                    leader,
                                                    request,
                                                    0,
                                                    DescribeProducersResponseData.class)
                                            .topics()
                                            .getFirst()
                                            .partitions()
                                            .getFirst();
                            if (state.errorCode() != Errors.NONE.code()) {
                                throw ClusterRequests.failureOf(partition, state.errorCode());
                            }
                            return state.activeProducers().stream()
                                    .filter(each -> each.producerId() == producer.producerId())
                                    .mapToInt(each ->
                                            each.producerEpoch() == producer.epoch()
                                                    ? each.lastSequence() + 1
                                                    : 0)
                                    .findFirst();
                        });
    }

    /// For an attempt of version 0.3.0: removes the records that have arrived from `unsent`, and
    /// returns those of `timestampsMs` that they have. The timestamp distinguishes a sent record
    /// from an equal one of another producer, unless the broker replaces it.
    Set<Long> removeByContent(
            Collection<ProducerRecord<byte[], byte[]>> unsent, Set<Long> timestampsMs) {
        var span = written();
        long offset = span.from();
        boolean hasAppendTime =
                span.size() > 0
                        && hasAppendTime(new ClusterRequests(cluster).fetch(partition, offset));
        var found = new HashSet<Long>();
        while (offset < span.to() && !unsent.isEmpty()) {
            var range = span.read(cluster, offset);
            for (var stored : range.records()) {
                boolean hasTimestamp = timestampsMs.contains(stored.timestamp());
                if ((hasTimestamp || hasAppendTime)
                        && removeFirstEqual(unsent, stored)
                        && hasTimestamp) {
                    found.add(stored.timestamp());
                }
            }
            offset = range.nextOffset();
        }
        return found;
    }

    private static boolean hasAppendTime(MemoryRecords batches) {
        return batches.batchIterator().hasNext()
                && batches.batchIterator().next().timestampType() == TimestampType.LOG_APPEND_TIME;
    }

    private static boolean removeFirstEqual(
            Collection<ProducerRecord<byte[], byte[]>> unsent,
            ConsumerRecord<byte[], byte[]> stored) {
        for (var records = unsent.iterator(); records.hasNext(); ) {
            var record = records.next();
            // The copy in a dead letter of version 0.4.0 has no headers.
            var headers = record.headers().toArray();
            if (Arrays.equals(record.key(), stored.key())
                    && Arrays.equals(record.value(), stored.value())
                    && (headers.length == 0
                            || Arrays.equals(headers, stored.headers().toArray()))) {
                records.remove();
                return true;
            }
        }
        return false;
    }
}
