package io.moldau.log.journal;

import static io.moldau.log.journal.JournalFormat.ENTRY_HEADER_BYTES;
import static io.moldau.log.journal.JournalFormat.FRAME_HEADER_BYTES;

import io.moldau.env.Clock;
import io.moldau.env.RepetitionLimiter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies entries from the page cache into frames, and syncs the frames. An entry that cannot be
/// written is marked as failed. One thread at a time may use it.
@NullMarked
final class FrameWriter {
    private static final Logger LOGGER = LoggerFactory.getLogger(FrameWriter.class);

    private final JournalFiles files;
    private final Clock clock;
    private final Journal.SyncListener listener;
    private final ByteBuffer frame;
    private final List<JournalEntry> framed = new ArrayList<>();
    private long sequence;

    /// The file of the frame that is being built.
    private @Nullable JournalFile file;

    FrameWriter(
            JournalFiles files, JournalLimits limits, Clock clock, Journal.SyncListener listener) {
        this.files = files;
        this.clock = clock;
        this.listener = listener;
        this.frame =
                JournalFile.alignedBuffer(
                        Math.min(limits.fileBytesMax(), JournalFormat.FRAME_BYTES_MAX));
    }

    /// Adds an entry to the frame. Writes the frame whenever it is full.
    void add(JournalEntry entry) {
        int at = entry.position;
        while (at < entry.endPosition) {
            var target = file == null ? begin() : file;
            int count = Math.min(entry.endPosition - at, frame.remaining() - ENTRY_HEADER_BYTES);
            if (target != null && count <= 0) {
                finish();
            } else if (target != null && entry.segment.acceptsEntries() && copy(entry, at, count)) {
                at += count;
                target.add(entry.segment, at);
                framed.add(entry);
            } else {
                entry.fail();
                return;
            }
        }
    }

    private @Nullable JournalFile begin() {
        var next = files.current();
        if (next != null) {
            frame.limit(Math.min(frame.capacity(), next.remainingBytes()));
            frame.position(FRAME_HEADER_BYTES);
        }
        file = next;
        return next;
    }

    /// Returns false if the bytes cannot be read, as after a truncation or the release of the log.
    private boolean copy(JournalEntry entry, int position, int count) {
        int start = frame.position();
        int limit = frame.limit();
        long endOffset = position + count == entry.endPosition ? entry.endOffset() : 0;
        JournalFormat.putEntryHeader(frame, entry.segment.id, endOffset, position, count);
        boolean isComplete = false;
        try {
            frame.limit(frame.position() + count);
            isComplete = entry.segment.file().read(frame, position) == count;
        } catch (UncheckedIOException e) {
            LOGGER.atDebug().setCause(e).log("failed to read a segment for the journal");
        } finally {
            frame.limit(limit).position(isComplete ? frame.position() : start);
        }
        return isComplete;
    }

    /// Drops the frame that is being built.
    void discard() {
        file = null;
        framed.clear();
    }

    /// Writes and syncs the frame, if it has entries.
    void finish() {
        var target = file;
        file = null;
        if (target == null || framed.isEmpty()) {
            return;
        }
        int bytes = frame.position();
        long startNanos = clock.monotonicNanos();
        try {
            target.append(frame, sequence, clock.monotonicMs());
            sequence++;
            listener.onSynced(clock.monotonicNanos() - startNanos, bytes);
        } catch (UncheckedIOException e) {
            framed.forEach(JournalEntry::fail);
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "failed to write the journal; the logs sync in place",
                            e.getMessage())
                    .setCause(e)
                    .log();
        } finally {
            framed.clear();
        }
    }
}
