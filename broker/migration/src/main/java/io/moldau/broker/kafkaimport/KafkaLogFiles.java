package io.moldau.broker.kafkaimport;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Reads the files of one of Kafka's logs. Opens them only for reading.
final class KafkaLogFiles {
    private static final int SCAN_BYTES = 256 * 1024;
    private static final int HEADER_SCAN_BYTES = 32 * 1024;

    /// The bytes up to and including the magic byte, which all message formats have in common.
    private static final int MAGIC_END = 17;

    private KafkaLogFiles() {}

    /// An invalid batch, at which a scan has ended.
    ///
    /// @param position its position in the file
    record InvalidBatch(Path file, long position, String reason) {
        ImportException toException() {
            return new ImportException(
                    "%s is corrupt at byte %s (%s): start Kafka, so that it recovers the log, and stop it cleanly"
                            .formatted(file, position, reason));
        }

        /// Returns true if no batch was written here, as in the rest of a preallocated segment.
        boolean isUnwritten() throws IOException {
            try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
                var header = ByteBuffer.allocate(BatchLayout.HEADER_BYTES);
                read(channel, header, position);
                return Arrays.equals(header.array(), new byte[header.capacity()]);
            }
        }

        /// Returns true if an interrupted write explains the batch: only zeros follow it. The CRC
        /// does not cover its length, so it must not contain a valid batch either.
        boolean isTornTail() throws IOException {
            try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
                var tail = channel.map(MapMode.READ_ONLY, position, channel.size() - position);
                if (tail.limit() <= BatchLayout.HEADER_BYTES) {
                    return true;
                }
                long end = Math.max(BatchLayout.HEADER_BYTES, BatchLayout.sizeBytes(tail, 0));
                for (int at = 1; at < tail.limit(); at++) {
                    if (at < end ? isValidBatch(tail, at) : tail.get(at) != 0) {
                        return false;
                    }
                }
                return true;
            }
        }
    }

    private static boolean isValidBatch(ByteBuffer bytes, int at) {
        int remaining = bytes.limit() - at;
        if (remaining < BatchLayout.HEADER_BYTES
                || BatchLayout.magic(bytes, at) != BatchLayout.MAGIC) {
            return false;
        }
        long size = BatchLayout.sizeBytes(bytes, at);
        return size >= BatchLayout.HEADER_BYTES
                && size <= remaining
                && BatchLayout.computeCrc(bytes, at, (int) size) == BatchLayout.crc(bytes, at);
    }

    /// Returns the names in a directory, sorted.
    static List<String> names(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /// Returns the sizes of the files in a directory, by name.
    static Map<String, Long> sizes(Path directory) throws IOException {
        var sizes = new TreeMap<String, Long>();
        for (var name : names(directory)) {
            sizes.put(name, Files.size(directory.resolve(name)));
        }
        return sizes;
    }

    /// Returns the base offsets of the segments among the sorted `names`.
    static List<Long> baseOffsets(List<String> names) {
        return names.stream()
                .map(name -> SegmentNames.parse(name, SegmentNames.LOG))
                .filter(base -> base >= 0)
                .toList();
    }

    static Path segment(Path directory, long baseOffset) {
        return directory.resolve(SegmentNames.of(baseOffset, SegmentNames.LOG));
    }

    /// Passes each batch of the file to `visitor`, which must not keep it, after verifying its CRC.
    ///
    /// @return the first invalid batch; null if there is none
    /// @throws ImportException if the visitor cannot decode a record
    static @Nullable InvalidBatch scan(Path file, Consumer<RecordBatch> visitor)
            throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var scanner = scanner(channel, SCAN_BYTES, true);
            while (scanner.next()) {
                var buffered = scanner.header();
                var batch =
                        scanner.sizeBytes() <= buffered.limit() - scanner.headerAt()
                                ? buffered.slice(scanner.headerAt(), scanner.sizeBytes())
                                : scanner.wholeBatch();
                visit(batch, visitor, file, scanner.position());
            }
            return scanner.error() == null
                    ? null
                    : new InvalidBatch(file, scanner.position(), scanner.error());
        }
    }

    /// Kafka's decoders throw various unchecked exceptions for a malformed record.
    private static void visit(
            ByteBuffer batch, Consumer<RecordBatch> visitor, Path file, long position) {
        try {
            MemoryRecords.readableRecords(batch).batches().forEach(visitor);
        } catch (ImportException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new ImportException(
                    "%s has an invalid record in the batch at byte %s (%s): check that Kafka starts on this directory"
                            .formatted(file, position, e),
                    e);
        }
    }

    /// Returns the message format of the first batch of a segment; the current one if it has none.
    static byte firstMagic(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var header = ByteBuffer.allocate(MAGIC_END);
            // A preallocated or torn segment starts with zeros, including the length field.
            boolean hasBatch =
                    read(channel, header, 0) == MAGIC_END
                            && BatchLayout.sizeBytes(header, 0) > BatchLayout.PREFIX_BYTES;
            return hasBatch ? BatchLayout.magic(header, 0) : BatchLayout.MAGIC;
        }
    }

    /// Returns the message format of the first batch of a segment that has an old one; the current
    /// one if there is none before the first corrupt batch. Reads all batch headers.
    static byte firstOldMagic(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var scanner = scanner(channel, HEADER_SCAN_BYTES, false);
            while (scanner.next()) {
                // The scanner stops at a batch in any other format.
            }
            long remaining = channel.size() - scanner.position();
            if (remaining < MAGIC_END) {
                return BatchLayout.MAGIC;
            }
            var rest = channel.map(MapMode.READ_ONLY, scanner.position(), remaining);
            return isOldBatch(rest) ? BatchLayout.magic(rest, 0) : BatchLayout.MAGIC;
        }
    }

    /// The CRC distinguishes format v0 from a torn batch whose magic byte was not written. In the
    /// old formats, it follows the length and covers everything after it.
    private static boolean isOldBatch(ByteBuffer bytes) {
        long size = BatchLayout.sizeBytes(bytes, 0);
        if (!isOld(BatchLayout.magic(bytes, 0)) || size < MAGIC_END || size > bytes.limit()) {
            return false;
        }
        int from = BatchLayout.PREFIX_BYTES + Integer.BYTES;
        var crc = new CRC32();
        crc.update(bytes.slice(from, (int) size - from));
        return (int) crc.getValue() == bytes.getInt(BatchLayout.PREFIX_BYTES);
    }

    static boolean isOld(byte magic) {
        return magic >= 0 && magic < BatchLayout.MAGIC;
    }

    /// Returns true if a file ends with zeros, like one that Kafka preallocated and did not trim.
    static boolean isPreallocated(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var tail = ByteBuffer.allocate(2 * Long.BYTES);
            return channel.size() >= tail.capacity()
                    && read(channel, tail, channel.size() - tail.capacity()) == tail.capacity()
                    && tail.getLong(Long.BYTES) == 0
                    && tail.getInt(Integer.BYTES) == 0;
        }
    }

    private static BatchScanner scanner(FileChannel channel, int bufferBytes, boolean checksCrc)
            throws IOException {
        var buffer = ByteBuffer.allocate(bufferBytes);
        return new BatchScanner(
                (target, at) -> read(channel, target, at), buffer, 0, channel.size(), checksCrc);
    }

    private static int read(FileChannel channel, ByteBuffer target, long position) {
        int total = 0;
        try {
            while (target.hasRemaining()) {
                int count = channel.read(target, position + total);
                if (count < 0) {
                    break;
                }
                total += count;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return total;
    }
}
