package io.moldau.log.journal;

import io.moldau.env.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleConsumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// One file of the journal. It is filled with zeros in advance, so that the sync of a frame changes
/// no metadata of the file system. One thread at a time may use it.
@NullMarked
final class JournalFile {
    /// The entries of one segment in one use of a file.
    static final class Member {
        final JournaledSegment segment;
        private final long salt;
        int endPosition;

        private Member(JournaledSegment segment, long salt) {
            this.segment = segment;
            this.salt = salt;
        }
    }

    /// Allocated on first use, and shared by all journals.
    private static final class Zeros {
        static final ByteBuffer BUFFER = alignedBuffer(256 << 10);
    }

    private final Disk disk;
    private final int sizeBytes;
    private Path path;
    private long salt;
    private @Nullable FileChannel channel;
    private List<Member> members = new ArrayList<>();
    private volatile int position;
    private boolean failed;
    private long firstFrameMs;

    /// When the oldest frame was written that the file may still contain, also from an earlier use.
    private volatile long oldestFrameMs = Long.MAX_VALUE;

    JournalFile(Disk disk, Path root, long number, int sizeBytes) {
        this.disk = disk;
        this.sizeBytes = sizeBytes;
        this.salt = randomLong();
        this.path = root.resolve(JournalFormat.fileName(number, salt));
    }

    static long randomLong() {
        var random = Uuid.randomUuid();
        return random.getMostSignificantBits() ^ random.getLeastSignificantBits();
    }

    /// Returns a buffer that direct I/O accepts.
    static ByteBuffer alignedBuffer(int bytes) {
        return ByteBuffer.allocateDirect(bytes + JournalFormat.BLOCK_BYTES)
                .alignedSlice(JournalFormat.BLOCK_BYTES)
                .slice(0, bytes);
    }

    /// Durably creates the file.
    ///
    /// @param betweenSteps receives the fraction of the file that is filled
    void create(DoubleConsumer betweenSteps) {
        try {
            disk.create(path).close();
            var opened = disk.openUncached(path);
            channel = opened;
            for (int at = 0; at < sizeBytes; at += Zeros.BUFFER.capacity()) {
                int count = Math.min(Zeros.BUFFER.capacity(), sizeBytes - at);
                write(opened, Zeros.BUFFER.slice(0, count), at);
                if (at + count < sizeBytes) {
                    betweenSteps.accept((double) (at + count) / sizeBytes);
                }
            }
            opened.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + path, e);
        }
        disk.syncDirectory(path.getParent());
    }

    private static void write(FileChannel target, ByteBuffer bytes, long at) throws IOException {
        while (bytes.hasRemaining()) {
            var _ = target.write(bytes, at + bytes.position());
        }
    }

    int sizeBytes() {
        return sizeBytes;
    }

    int remainingBytes() {
        return sizeBytes - position;
    }

    /// Thread-safe.
    double usedFraction() {
        return (double) position / sizeBytes;
    }

    boolean hasFailed() {
        return failed;
    }

    boolean hasFrameBefore(long timeMs) {
        return oldestFrameMs < timeMs;
    }

    /// Durably appends the frame whose entries end at the buffer's position.
    void append(ByteBuffer frame, long sequence, long nowMs) {
        JournalFormat.seal(frame, salt, sequence);
        if (position == 0) {
            firstFrameMs = nowMs;
            oldestFrameMs = Math.min(oldestFrameMs, nowMs);
        }
        try {
            var target = channel;
            if (target == null) {
                throw new IOException("the journal is closed");
            }
            write(target, frame, position);
            target.force(false);
        } catch (IOException e) {
            failed = true;
            throw new UncheckedIOException("cannot write " + path, e);
        }
        int end = position + frame.limit();
        position = end;
        if (end == sizeBytes) {
            oldestFrameMs = firstFrameMs;
        }
    }

    /// Records that the file has the segment's bytes up to `endPosition`.
    void add(JournaledSegment segment, int endPosition) {
        var member = segment.member;
        if (member == null || member.salt != salt) {
            member = new Member(segment, salt);
            segment.member = member;
            members.add(member);
        }
        member.endPosition = endPosition;
    }

    List<Member> members() {
        return members;
    }

    /// Durably voids the frames, and starts again at the beginning.
    void reuse(long number) {
        long newSalt = randomLong();
        var renamed = path.resolveSibling(JournalFormat.fileName(number, newSalt));
        disk.rename(path, renamed);
        path = renamed;
        salt = newSalt;
        members = new ArrayList<>();
        position = 0;
        disk.syncDirectory(path.getParent());
    }

    /// Durably deletes the file.
    void delete() {
        failed = true; // If the deletion fails, it is repeated.
        close();
        disk.delete(path);
        disk.syncDirectory(path.getParent());
    }

    void close() {
        var open = channel;
        channel = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close " + path, e);
        }
    }
}
