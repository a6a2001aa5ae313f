package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.share.DeadLetter;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Consecutive records of a partition, as a `read_uncommitted` consumer returns them.
///
/// @param nextOffset the end of the range
record RecordRange(List<ConsumerRecord<byte[], byte[]>> records, long nextOffset) {
    private static final int FETCH_BYTES = 256 << 10;

    /// Reads from `from`, and at most to `to`, which is exclusive.
    ///
    /// @throws ApiException if a record cannot be decoded, or a quota allows no bytes
    static RecordRange read(ApiCall call, TopicPartition partition, long from, long to) {
        var fetcher =
                new PartitionFetcher(
                        call,
                        partition,
                        notice -> {
                            throw ApiException.of(Errors.INVALID_RECORD, notice);
                        });
        var chunk = fetcher.fetch(from, to, FETCH_BYTES);
        if (chunk.nextOffset() == from
                && from < LogOffsets.ends(call, List.of(partition)).get(partition)) {
            throw ApiException.tooManyRequests(
                    "A quota allows no read of %s at the moment. Try again.".formatted(partition),
                    1);
        }
        return new RecordRange(
                chunk.records().stream().map(stored -> copyOf(partition, stored)).toList(),
                chunk.nextOffset());
    }

    private static ConsumerRecord<byte[], byte[]> copyOf(
            TopicPartition partition, StoredRecord stored) {
        var record = stored.record();
        return new ConsumerRecord<>(
                partition.topic(),
                partition.partition(),
                record.offset(),
                record.timestamp(),
                TimestampType.NO_TIMESTAMP_TYPE,
                record.keySize(),
                record.valueSize(),
                Utils.toNullableArray(record.key()),
                Utils.toNullableArray(record.value()),
                new RecordHeaders(record.headers()),
                Optional.empty());
    }

    List<DeadLetter> deadLetters(String group) {
        return records.stream()
                .flatMap(record -> DeadLetter.parse(record).stream())
                .filter(letter -> letter.group().equals(group))
                .toList();
    }

    @Nullable ConsumerRecord<byte[], byte[]> find(long offset) {
        return records.stream()
                .filter(record -> record.offset() == offset)
                .findFirst()
                .orElse(null);
    }
}
