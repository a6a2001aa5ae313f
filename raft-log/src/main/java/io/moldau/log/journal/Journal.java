package io.moldau.log.journal;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.env.Tasks;
import io.moldau.log.segment.FilePool;
import io.moldau.log.segment.PooledFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The journal of one log directory. It has no files, buffer or thread until a log uses it.
/// Thread-safe.
///
/// The journal only saves syncs: whenever it is disabled, full or has failed, a log syncs in place.
@NullMarked
public final class Journal {
    private static final Logger LOGGER = LoggerFactory.getLogger(Journal.class);

    /// Receives each sync of a frame, on the journal's thread.
    @FunctionalInterface
    public interface SyncListener {
        void onSynced(long tookNanos, long bytes);
    }

    private record Submission(List<JournalEntry> entries, Runnable done) {}

    private record Enabled(JournalFiles files, Executor thread, SyncListener listener) {}

    private final Disk disk;
    private final Path root;
    private final Clock clock;
    private final FilePool pool;
    private final Executor background;
    private final AtomicLong nextSegmentId = new AtomicLong();
    private final ReleasedSegments released;

    private volatile JournalLimits limits = JournalLimits.DEFAULTS;
    private volatile @Nullable Enabled enabled;
    private volatile boolean intact = true;
    private volatile boolean inMemory;
    private List<Submission> queue = new ArrayList<>();
    private boolean writing;
    private volatile boolean checksAge;
    private @Nullable FrameWriter writer;

    /// @param background runs tasks that may block on the disk for long
    public Journal(Disk disk, Path root, Clock clock, FilePool pool, Executor background) {
        this.disk = disk;
        this.root = root;
        this.clock = clock;
        this.pool = pool;
        this.background = background;
        this.released = new ReleasedSegments(disk, pool);
    }

    /// Restores the segments from the files that an earlier process has left, and deletes those.
    /// Must be called before a log is opened.
    public void recover() {
        intact =
                JournalReplay.run(disk, root, pool)
                        && !disk.exists(root.resolve(JournalFormat.LOSS_FILE));
        inMemory = disk.isInMemory(root);
    }

    /// Returns false if a [#recover], also that of an earlier start, has found that synced entries
    /// or the bytes before them are lost.
    public boolean wasIntact() {
        return intact;
    }

    /// Ends the report of [#wasIntact] for later starts, once its consequences are durable.
    public void onLossHandled() {
        disk.delete(root.resolve(JournalFormat.LOSS_FILE));
    }

    public JournalLimits limits() {
        return limits;
    }

    /// Must be called before [#enable].
    public void setLimits(JournalLimits newLimits) {
        limits = newLimits;
    }

    /// Lets the logs use the journal from their next flush on, unless the directory is in memory.
    /// Later calls do nothing. Does no I/O.
    ///
    /// @param thread writes the frames, one task at a time; it must not wait for other work
    public synchronized void enable(Executor thread, SyncListener listener) {
        if (enabled == null && !inMemory) {
            nextSegmentId.set(JournalFile.randomLong() >>> 2);
            enabled =
                    new Enabled(
                            new JournalFiles(disk, root, clock, limits, background),
                            thread,
                            listener);
        }
    }

    /// Returns a new identity for an active segment, or null if the journal is disabled. Does no
    /// I/O.
    ///
    /// @param onSyncFailure called on any thread if a sync of the segment fails
    public @Nullable JournaledSegment register(
            PooledFile file, Consumer<UncheckedIOException> onSyncFailure) {
        return enabled == null
                ? null
                : new JournaledSegment(nextSegmentId.getAndIncrement(), file, onSyncFailure);
    }

    /// Returns true if an entry can probably be written now. Otherwise has a file prepared.
    public boolean hasRoom() {
        var state = enabled;
        return state != null && state.files().hasRoom();
    }

    /// Makes the entries durable, together with all others that wait.
    ///
    /// @param done runs on the journal's thread when each entry is durable or has failed
    public void submit(List<JournalEntry> entries, Runnable done) {
        var state = Objects.requireNonNull(enabled);
        synchronized (this) {
            queue.add(new Submission(entries, done));
            if (writing) {
                return;
            }
            writing = true;
        }
        boolean isScheduled = false;
        try {
            state.thread().execute(() -> writeQueued(state));
            isScheduled = true;
        } finally {
            if (!isScheduled) { // The thread could not be started. The next call tries again.
                setIdle();
            }
        }
    }

    private synchronized void setIdle() {
        writing = false;
    }

    private synchronized boolean hasUnscheduledEntries() {
        return !writing && !queue.isEmpty();
    }

    private void writeQueued(Enabled state) {
        for (var taken = takeQueued(); !taken.isEmpty(); taken = takeQueued()) {
            var submissions = taken;
            if (!Tasks.runSafely(() -> write(state, submissions), LOGGER, "journal failed")) {
                if (writer != null) {
                    writer.discard();
                }
                submissions.forEach(each -> each.entries().forEach(JournalEntry::fail));
            }
            submissions.forEach(submission -> submission.done().run());
        }
    }

    private synchronized List<Submission> takeQueued() {
        if (queue.isEmpty()) {
            writing = false;
            return List.of();
        }
        var taken = queue;
        queue = new ArrayList<>();
        return taken;
    }

    private void write(Enabled state, List<Submission> submissions) {
        if (checksAge) {
            checksAge = false;
            state.files().sealOldFiles();
        }
        var frames = writer;
        if (frames == null) {
            frames = new FrameWriter(state.files(), limits, clock, state.listener());
            writer = frames;
        }
        for (var submission : submissions) {
            submission.entries().forEach(frames::add);
        }
        frames.finish();
    }

    /// Removes old copies of records, and repeats background work that has failed. Call every few
    /// seconds.
    public void maintain() {
        var state = enabled;
        if (state == null) {
            return;
        }
        if (state.files().hasOldFiles() || hasUnscheduledEntries()) {
            checksAge = true;
            submit(List.of(), () -> {});
        } else {
            state.files().startWork(false);
        }
    }

    public ReleasedSegments released() {
        return released;
    }

    /// Deletes the journal after all logs were closed. Returns false if it must stay for the next
    /// start, because a log was not synced.
    public boolean close() {
        var state = enabled;
        try {
            if (state != null) {
                state.files().closeAndDelete();
            }
            released.deleteMarkers();
            return true;
        } catch (UncheckedIOException e) {
            LOGGER.atWarn()
                    .addKeyValue("directory", root)
                    .addKeyValue("reason", e.getMessage())
                    .log("the journal has records of a failed log; the next start replays it");
            return false;
        }
    }

    /// Closes the files without any other I/O, like a killed process.
    public void abandon() {
        var state = enabled;
        if (state != null) {
            var _ = state.files().close();
        }
    }
}
