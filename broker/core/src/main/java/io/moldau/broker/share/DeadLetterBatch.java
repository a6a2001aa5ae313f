package io.moldau.broker.share;

import io.moldau.broker.deadletter.DeadLetterHeaders;
import io.moldau.broker.share.core.ArchivingRange;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.MalformedBatchException;
import io.moldau.log.batch.RecordStream;
import io.moldau.metadata.share.SharePartitionKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// A record batch of dead letters.
///
/// @param count the number of dead letters; if it is 0, there is nothing to append
/// @param endOffset the batch covers the requested records below this offset
record DeadLetterBatch(ByteBuffer bytes, int count, long endOffset) {

    /// Batches of the source partition.
    ///
    /// @param endOffset the offset up to which the batches are complete
    /// @param isUnreadable whether the records below `endOffset` are deleted or too large
    record Source(ByteBuffer batches, long endOffset, boolean isUnreadable) {}

    /// @param copiesRecords whether a dead letter has the record's key, value and headers
    /// @param maxBytes the largest batch that the dead-letter topic accepts
    record Builder(
            String clusterId,
            SharePartitionKey key,
            TopicPartition partition,
            boolean copiesRecords,
            int maxBytes,
            long timestampMs) {
        /// Stands for a record that exists or existed, but cannot be read.
        private static final SimpleRecord UNREADABLE = new SimpleRecord((byte[]) null);

        /// Only a batch with one dead letter is larger. This bounds the dead letters that a new
        /// leader repeats, among which a redrive looks for duplicates.
        private static final int FILLED_BYTES_MAX = 15 * 1024 * 1024;

        /// The heap of a decoded header, which may have only two bytes in its record.
        private static final int HEADER_HEAP_BYTES = 100;

        private int filledBytes() {
            return Math.min(maxBytes, FILLED_BYTES_MAX);
        }

        /// Builds the dead letters of as many records as fit into one batch, and at least one.
        DeadLetterBatch build(List<ArchivingRange> records, Source source) {
            var originals = new HashMap<Long, SimpleRecord>();
            long endOffset = decode(records, source, originals);
            var letters = new ArrayList<SimpleRecord>();
            int bytes = BatchLayout.HEADER_BYTES;
            for (var range : records) {
                for (long offset = range.first();
                        offset <= range.last() && offset < endOffset;
                        offset++) {
                    // Without a record, only a rejection shows that the offset was not a gap.
                    var original =
                            originals.getOrDefault(
                                    offset,
                                    range.isRejected() || source.isUnreadable()
                                            ? UNREADABLE
                                            : null);
                    if (original == null) {
                        continue;
                    }
                    var letter = letter(offset, range, original);
                    bytes += sizeOf(letter, letters.size());
                    if (bytes > filledBytes() && !letters.isEmpty()) {
                        return batchOf(letters, offset);
                    }
                    letters.add(letter);
                }
            }
            return batchOf(letters, endOffset);
        }

        /// Collects the wanted records until they fill a batch, and returns the offset reached.
        private long decode(
                List<ArchivingRange> records, Source source, Map<Long, SimpleRecord> originals) {
            var wanted = new TreeSet<Long>();
            records.forEach(range ->
                    LongStream.rangeClosed(range.first(), range.last()).forEach(wanted::add));
            long bytes = 0;
            int position = 0;
            for (var batch : MemoryRecords.readableRecords(source.batches()).batches()) {
                var raw = source.batches().slice(position, batch.sizeInBytes());
                position += batch.sizeInBytes();
                var inBatch = wanted.subSet(batch.baseOffset(), true, batch.lastOffset(), true);
                if (inBatch.isEmpty() || batch.isControlBatch()) {
                    continue;
                }
                try {
                    batch.ensureValid();
                    try (var stream = new RecordStream(raw)) {
                        while (stream.next()) {
                            long offset = batch.baseOffset() + stream.offsetDelta();
                            if (inBatch.contains(offset)) {
                                var original = read(stream, raw);
                                originals.put(offset, original);
                                bytes +=
                                        sizeOf(original, 0)
                                                + (long) HEADER_HEAP_BYTES
                                                        * original.headers().length;
                            }
                            if (bytes >= filledBytes()) {
                                return offset + 1;
                            }
                        }
                    }
                } catch (KafkaException | MalformedBatchException corrupt) {
                    inBatch.forEach(offset -> originals.putIfAbsent(offset, UNREADABLE));
                }
            }
            return source.endOffset();
        }

        /// Decodes only a record whose copy may fit into a dead letter.
        private SimpleRecord read(RecordStream stream, ByteBuffer batch) {
            long timestamp =
                    BatchLayout.hasAppendTime(batch, 0)
                            ? BatchLayout.maxTimestamp(batch, 0)
                            : BatchLayout.baseTimestamp(batch, 0) + stream.timestampDelta();
            if (!copiesRecords || stream.sizeBytes() > maxBytes) {
                return new SimpleRecord(timestamp, (byte[]) null, null);
            }
            var bytes =
                    new ByteBufferOutputStream(
                            stream.sizeBytes() + ByteUtils.sizeOfVarint(stream.sizeBytes()));
            stream.copyTo(bytes, 0);
            var record =
                    DefaultRecord.readFrom(
                            bytes.buffer().flip(), 0, 0, RecordBatch.NO_SEQUENCE, timestamp);
            return new SimpleRecord(
                    timestamp,
                    record.key(),
                    record.value(),
                    DeadLetterHeaders.ofApplication(record.headers()));
        }

        /// Leaves out the copy if the topic would reject the dead letter as too large.
        private SimpleRecord letter(long offset, ArchivingRange range, SimpleRecord original) {
            Header[] headers = {
                header(DeadLetterHeaders.TOPIC, partition.topic()),
                header(DeadLetterHeaders.PARTITION, partition.partition()),
                header(DeadLetterHeaders.OFFSET, offset),
                header(DeadLetterHeaders.GROUP, key.groupId()),
                header(DeadLetterHeaders.DELIVERY_COUNT, range.deliveryCount()),
                header(
                        DeadLetterHeaders.MESSAGE,
                        range.isRejected()
                                ? DeadLetterHeaders.REJECTED
                                : DeadLetterHeaders.EXHAUSTED),
                header(DeadLetterHeaders.CLUSTER_ID, clusterId),
                header(DeadLetterHeaders.TOPIC_ID, key.topicId()),
                header(DeadLetterHeaders.TIMESTAMP, original.timestamp())
            };
            var all =
                    Stream.concat(Stream.of(original.headers()), Stream.of(headers))
                            .toArray(Header[]::new);
            var letter = new SimpleRecord(timestampMs, original.key(), original.value(), all);
            return BatchLayout.HEADER_BYTES + sizeOf(letter, 0) <= maxBytes
                    ? letter
                    : new SimpleRecord(timestampMs, (ByteBuffer) null, null, headers);
        }

        private static Header header(String name, Object value) {
            return new RecordHeader(name, value.toString().getBytes(StandardCharsets.UTF_8));
        }

        private static int sizeOf(SimpleRecord letter, int index) {
            return DefaultRecord.sizeInBytes(
                    index, 0, letter.key(), letter.value(), letter.headers());
        }

        private static DeadLetterBatch batchOf(List<SimpleRecord> letters, long endOffset) {
            var records =
                    MemoryRecords.withRecords(
                            Compression.NONE, letters.toArray(SimpleRecord[]::new));
            return new DeadLetterBatch(records.buffer(), letters.size(), endOffset);
        }
    }
}
