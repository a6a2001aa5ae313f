package io.moldau.log.journal;

import io.moldau.log.segment.SegmentNames;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The names and the layout of the journal's files.
///
/// ```
/// <number>.<salt>.journal              frames, each padded to 4 KiB so that no synced block is rewritten
/// <partition>/<base>.<id>.journaled    the empty marker of the segment to which entries with this ID apply
///
/// frame:  CRC-32C of the rest (4) | length (4) | salt (8) | sequence number (8) | entries
/// entry:  segment ID (8) | end offset (8) | position in the segment (4) | length (4) | bytes
/// ```
///
/// A file gets a new random salt whenever it is reused, so neither an earlier frame nor the content
/// of a record can pass for a frame. The end offset is 0 if the entry continues in the next frame.
@NullMarked
public final class JournalFormat {
    static final int BLOCK_BYTES = 4096;
    static final int FRAME_BYTES_MAX = 1 << 20;
    static final int FRAME_HEADER_BYTES = 24;
    static final int ENTRY_HEADER_BYTES = 24;

    private static final int LENGTH = 4;
    private static final int SALT = 8;
    private static final int SEQUENCE = 16;
    private static final byte[] PADDING = new byte[BLOCK_BYTES];

    /// Exists from a replay that has found a loss until the node has drawn the consequences.
    static final String LOSS_FILE = "journal.incomplete";

    private static final String MARKER_SUFFIX = ".journaled";
    private static final Pattern FILE = Pattern.compile("[0-9]+\\.([0-9a-f]{16})\\.journal");
    private static final Pattern MARKER =
            Pattern.compile("([0-9]{20})\\.([0-9a-f]{16})" + Pattern.quote(MARKER_SUFFIX));

    /// @param segmentName the name of the segment's `.log` file
    record Marker(String segmentName, long id) {}

    record Entry(long segmentId, long endOffset, int position, ByteBuffer bytes) {}

    private JournalFormat() {}

    static String fileName(long number, long salt) {
        return number + "." + HexFormat.of().toHexDigits(salt) + ".journal";
    }

    /// Returns the salt, or empty if the name is not that of a journal file.
    static OptionalLong saltOf(String name) {
        var matcher = FILE.matcher(name);
        return matcher.matches()
                ? OptionalLong.of(HexFormat.fromHexDigitsToLong(matcher.group(1)))
                : OptionalLong.empty();
    }

    static String markerName(long baseOffset, long id) {
        return SegmentNames.of(baseOffset, "." + HexFormat.of().toHexDigits(id) + MARKER_SUFFIX);
    }

    public static boolean isMarker(String name) {
        return markerOf(name) != null;
    }

    static @Nullable Marker markerOf(String name) {
        if (!name.endsWith(MARKER_SUFFIX)) {
            return null;
        }
        var matcher = MARKER.matcher(name);
        return matcher.matches()
                ? new Marker(
                        matcher.group(1) + SegmentNames.LOG,
                        HexFormat.fromHexDigitsToLong(matcher.group(2)))
                : null;
    }

    static void putEntryHeader(
            ByteBuffer frame, long segmentId, long endOffset, int position, int length) {
        frame.putLong(segmentId).putLong(endOffset).putInt(position).putInt(length);
    }

    /// Reads the entry at the position of a valid frame, and advances the position.
    static Entry nextEntry(ByteBuffer frame) {
        long segmentId = frame.getLong();
        long endOffset = frame.getLong();
        int position = frame.getInt();
        int length = frame.getInt();
        var bytes = frame.slice(frame.position(), length);
        frame.position(frame.position() + length);
        return new Entry(segmentId, endOffset, position, bytes);
    }

    /// Completes a frame whose entries end at the buffer's position, and flips the buffer.
    static void seal(ByteBuffer frame, long salt, long sequence) {
        int length = frame.position();
        frame.putInt(LENGTH, length).putLong(SALT, salt).putLong(SEQUENCE, sequence);
        frame.putInt(0, crcOf(frame, length));
        frame.put(PADDING, 0, padded(length) - length).flip();
    }

    static int padded(int length) {
        return Math.ceilDiv(length, BLOCK_BYTES) * BLOCK_BYTES;
    }

    /// Returns the length that a header states, or -1 if it is not a header with this salt.
    static int lengthOf(ByteBuffer header, long salt) {
        int length = header.getInt(LENGTH);
        return header.getLong(SALT) == salt
                        && length >= FRAME_HEADER_BYTES
                        && length <= FRAME_BYTES_MAX
                ? length
                : -1;
    }

    static long sequenceOf(ByteBuffer header) {
        return header.getLong(SEQUENCE);
    }

    /// @param frame its limit is the frame's length
    static boolean hasValidCrc(ByteBuffer frame) {
        return frame.getInt(0) == crcOf(frame, frame.limit());
    }

    private static int crcOf(ByteBuffer frame, int length) {
        var crc = new CRC32C();
        crc.update(frame.slice(LENGTH, length - LENGTH));
        return (int) crc.getValue();
    }
}
