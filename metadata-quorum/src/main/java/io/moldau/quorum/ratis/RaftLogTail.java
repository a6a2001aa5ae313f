package io.moldau.quorum.ratis;

import io.moldau.quorum.common.QuorumStartException;
import io.moldau.quorum.submit.SubmissionBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Truncates the partial write that a crash left at the end of Ratis's open log segment. Ratis
/// itself either fails to start on it or, with a lenient corruption policy, also drops acknowledged
/// entries.
///
/// ```
/// segment: "RaftLog1" entry* zeros*
/// entry:   varint length | LogEntryProto | CRC-32C of both, big-endian
/// ```
///
/// An entry is acknowledged only after it has been synced, and each entry records the commit index
/// at the time it was written, see [SubmissionBatch] (older logs have Ratis's metadata entries for
/// this). An invalid entry and everything after it are therefore treated as unacknowledged and
/// truncated, unless a later entry records the invalid one as committed. In that case the log is
/// corrupt and startup fails.
public final class RaftLogTail {
    private static final Logger LOGGER = LoggerFactory.getLogger(RaftLogTail.class);
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CRC_BYTES = 4;

    /// `LogEntryProto`: field 1 is the term, field 2 the index; both are varints and come first.
    private static final int TERM_TAG = 1 << 3;

    private static final int INDEX_TAG = 2 << 3;

    /// The maximum index gap between an invalid entry and the next valid one.
    private static final long INDEX_GAP_MAX = 1_000_000;

    private final Path file;
    private final ByteBuffer bytes;
    private final CRC32C crc = new CRC32C();
    private long lastTerm;
    private long lastIndex;

    // These describe the entry that was parsed last.
    private long entryTerm;
    private long entryIndex;
    private int bodyPosition;

    private RaftLogTail(Path file, ByteBuffer bytes, long startIndex) {
        this.file = file;
        this.bytes = bytes;
        this.lastIndex = startIndex - 1;
    }

    /// Repairs the open segment `file`, whose first entry has the index `startIndex`.
    ///
    /// @throws QuorumStartException if acknowledged entries are corrupt
    static void repair(Path file, long startIndex) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int length = validLength(file, bytes, startIndex);
        if (length == bytes.length) {
            return;
        }
        LOGGER.atWarn()
                .addKeyValue("file", file)
                .addKeyValue("position", length)
                .log(
                        "truncated a partial write at the end of the metadata log; it was never"
                                + " acknowledged");
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
            channel.force(true);
        }
    }

    /// Returns the number of bytes of a segment that Ratis can read: the whole segment, or the part
    /// before a partial write.
    ///
    /// @throws QuorumStartException if acknowledged entries are corrupt
    public static int validLength(Path file, byte[] bytes, long startIndex) throws IOException {
        return new RaftLogTail(file, ByteBuffer.wrap(bytes), startIndex).validLength();
    }

    /// Returns the term of the segment's last valid entry, or 0 if it has none.
    static long lastTerm(Path file, long startIndex) throws IOException {
        return scan(file, startIndex).lastTerm;
    }

    /// Returns the index of the segment's last valid entry, or `startIndex - 1` if it has none.
    static long lastIndex(Path file, long startIndex) throws IOException {
        return scan(file, startIndex).lastIndex;
    }

    /// Passes the segment's entries to `consumer` in order, up to the first invalid one.
    ///
    /// @return false if acknowledged entries after those are corrupt
    static boolean forEachEntry(Path file, long startIndex, Consumer<LogEntryProto> consumer)
            throws IOException {
        var tail = new RaftLogTail(file, ByteBuffer.wrap(Files.readAllBytes(file)), startIndex);
        int position = tail.hasHeader() ? HEADER.length : 0;
        for (int end = position == 0 ? -1 : tail.validEntryEnd(position);
                end > 0;
                end = tail.validEntryEnd(position)) {
            position = end;
            tail.lastTerm = tail.entryTerm;
            tail.lastIndex = tail.entryIndex;
            consumer.accept(
                    LogEntryProto.parseFrom(
                            tail.bytes
                                    .duplicate()
                                    .position(tail.bodyPosition)
                                    .limit(end - CRC_BYTES)));
        }
        return tail.zerosFrom(position)
                || tail.maxCommitIndexAfter(Math.max(position, 1)) <= tail.lastIndex;
    }

    private static RaftLogTail scan(Path file, long startIndex) throws IOException {
        var tail = new RaftLogTail(file, ByteBuffer.wrap(Files.readAllBytes(file)), startIndex);
        if (tail.hasHeader()) {
            tail.endOfValidEntries();
        }
        return tail;
    }

    private int validLength() throws IOException {
        int end = hasHeader() ? endOfValidEntries() : 0;
        if (zerosFrom(Math.max(end, matchingHeaderBytes()))) {
            return bytes.limit(); // Ratis preallocated the rest of the file.
        }
        if (maxCommitIndexAfter(Math.max(end, 1)) > lastIndex) {
            throw new QuorumStartException(
                    ("The metadata log %s is corrupt at byte %s, within acknowledged entries:"
                                    + " restore the directory from a backup or from another node.")
                            .formatted(file, end));
        }
        return end;
    }

    private boolean hasHeader() {
        return matchingHeaderBytes() == HEADER.length;
    }

    private int matchingHeaderBytes() {
        int matching = 0;
        while (matching < Math.min(HEADER.length, bytes.limit())
                && bytes.get(matching) == HEADER[matching]) {
            matching++;
        }
        return matching;
    }

    private boolean zerosFrom(int position) {
        for (int i = position; i < bytes.limit(); i++) {
            if (bytes.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    private int endOfValidEntries() {
        int position = HEADER.length;
        for (int next = validEntryEnd(position); next > 0; next = validEntryEnd(position)) {
            position = next;
            lastTerm = entryTerm;
            lastIndex = entryIndex;
        }
        return position;
    }

    /// Returns the highest commit index recorded in any valid entry after `from`, or -1 if there is
    /// none.
    private long maxCommitIndexAfter(int from) throws IOException {
        long committed = -1;
        int position = from;
        while (position < bytes.limit()) {
            int end = validEntryEnd(position);
            if (end < 0) {
                position++;
                continue;
            }
            var body = bytes.duplicate().position(bodyPosition).limit(end - CRC_BYTES);
            var entry = LogEntryProto.parseFrom(body);
            committed = Math.max(committed, commitIndexOf(entry));
            position = end;
        }
        return committed;
    }

    private static long commitIndexOf(LogEntryProto entry) {
        if (entry.hasStateMachineLogEntry()) {
            return SubmissionBatch.commitIndexOf(entry.getStateMachineLogEntry().getLogData());
        }
        return entry.hasMetadataEntry() ? entry.getMetadataEntry().getCommitIndex() : -1;
    }

    /// @return the position after the entry, or -1 if no valid entry starts at `position`
    private int validEntryEnd(int position) {
        bytes.position(position);
        long length = varint();
        bodyPosition = bytes.position();
        if (length <= 0 || bodyPosition + length + CRC_BYTES > bytes.limit()) {
            return -1;
        }
        // Do the cheap checks before the CRC: the position may be anywhere in corrupt data.
        long term = 0;
        if (tagIs(TERM_TAG)) {
            term = varint();
        }
        // Protobuf omits index 0, the default value.
        long index = tagIs(INDEX_TAG) ? varint() : 0;
        if (term < lastTerm || index <= lastIndex || index > lastIndex + INDEX_GAP_MAX) {
            return -1;
        }
        int end = bodyPosition + (int) length;
        crc.reset();
        crc.update(bytes.duplicate().position(position).limit(end));
        if ((int) crc.getValue() != bytes.getInt(end)) {
            return -1;
        }
        entryTerm = term;
        entryIndex = index;
        return end + CRC_BYTES;
    }

    private boolean tagIs(int tag) {
        if (!bytes.hasRemaining() || bytes.get(bytes.position()) != tag) {
            return false;
        }
        bytes.get();
        return true;
    }

    /// @return -1 if there is no valid varint
    private long varint() {
        long value = 0;
        for (int shift = 0; shift < 64 && bytes.hasRemaining(); shift += 7) {
            byte next = bytes.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        return -1;
    }
}
