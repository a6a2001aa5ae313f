package io.moldau.cli.admin;

import io.moldau.cli.common.ByteClients;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The records to send for consecutive dead letters of one partition.
final class RedriveBatch {
    private static final int RECORDS_MAX = 500;
    private static final long BYTES_MAX = 1 << 20;

    /// With the longest topic names, a [RedriveAttempt] still fits the default of
    /// `offset.metadata.max.bytes`.
    private static final int DESTINATIONS_MAX = 10;

    private final TopicPartition source;
    private final long startOffset;
    private final @Nullable RedriveAttempt interrupted;
    private final List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    private final Set<TopicPartition> destinations = new HashSet<>();
    private long bytes;

    /// @param source the partition of the dead-letter topic
    /// @param interrupted the attempt of an earlier run that did not finish this batch
    RedriveBatch(TopicPartition source, long startOffset, @Nullable RedriveAttempt interrupted) {
        this.source = source;
        this.startOffset = startOffset;
        this.interrupted = interrupted;
    }

    static TopicPartition destination(ProducerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    /// Whether the record of the dead letter at `offset` belongs to this batch.
    boolean accepts(long offset, ProducerRecord<byte[], byte[]> record) {
        if (interrupted != null) {
            return offset < interrupted.nextOffset();
        }
        return records.isEmpty()
                || (records.size() < RECORDS_MAX
                        && bytes + ByteClients.sizeOf(record) <= BYTES_MAX
                        && (destinations.size() < DESTINATIONS_MAX
                                || destinations.contains(destination(record))));
    }

    void add(ProducerRecord<byte[], byte[]> record) {
        records.add(record);
        destinations.add(destination(record));
        bytes += ByteClients.sizeOf(record);
    }

    TopicPartition source() {
        return source;
    }

    long startOffset() {
        return startOffset;
    }

    @Nullable RedriveAttempt interrupted() {
        return interrupted;
    }

    List<ProducerRecord<byte[], byte[]>> records() {
        return records;
    }

    Set<TopicPartition> destinations() {
        return destinations;
    }
}
