package io.moldau.log.journal;

import io.moldau.log.segment.PooledFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// An active segment whose appends may be synced through the journal, from the creation of its
/// marker until [#cancel]. Thread-safe, but only the owner of the log may submit entries.
///
/// Every sync of the segment passes through here. The log and the journal both sync it, and the
/// operating system reports a write error to only one of two syncs.
@NullMarked
public final class JournaledSegment {
    final long id;
    private final Consumer<UncheckedIOException> onSyncFailure;
    private volatile PooledFile file;

    /// The position up to which the segment is either synced or submitted to the journal.
    private volatile int submittedEnd;

    private final AtomicInteger syncedEnd = new AtomicInteger();
    private volatile int flushedEnd;
    private volatile int failedEnd;
    private volatile boolean released;
    private volatile boolean cancelling;
    private volatile boolean cancelled;
    private volatile @Nullable UncheckedIOException failure;

    /// Its entries in the latest file that has any. Only the journal's thread uses it.
    JournalFile.@Nullable Member member;

    JournaledSegment(long id, PooledFile file, Consumer<UncheckedIOException> onSyncFailure) {
        this.id = id;
        this.file = file;
        this.onSyncFailure = onSyncFailure;
    }

    public PooledFile file() {
        return file;
    }

    Path marker() {
        return file.directory().resolve(JournalFormat.markerName(file.baseOffset(), id));
    }

    /// The caller must sync the partition directory before it submits an entry. On ext4 without a
    /// journal, that alone would not write the marker's inode.
    public void createMarker() {
        try (var channel = file.disk().create(marker())) {
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + marker(), e);
        }
    }

    public int submittedEnd() {
        return submittedEnd;
    }

    /// Returns an entry for the bytes from [#submittedEnd] to `endPosition`.
    public JournalEntry nextEntry(int endPosition, long endOffset) {
        var entry = new JournalEntry(this, submittedEnd, endPosition, endOffset);
        submittedEnd = endPosition;
        return entry;
    }

    /// Records that the log has synced the segment up to `position`, which so needs no entry.
    public void onFlushed(int position) {
        submittedEnd = Math.max(submittedEnd, position);
        flushedEnd = position;
        onSynced(position);
    }

    private void onSynced(int position) {
        syncedEnd.accumulateAndGet(position, Math::max);
    }

    /// Returns true from the first attempt to [#cancel] on, after which the marker may be gone.
    public boolean isCancelling() {
        return cancelling;
    }

    /// Returns false from a failed entry until a flush of the log has covered it, so that the
    /// entries have no gap. A sync by the journal does not count: it acknowledges nothing.
    public boolean acceptsEntries() {
        return flushedEnd >= failedEnd && !cancelling;
    }

    void onEntryFailed(int endPosition) {
        failedEnd = Math.max(failedEnd, endPosition);
    }

    /// Syncs the segment in place.
    ///
    /// @param isGradual see [PooledFile#force(boolean)]
    /// @throws UncheckedIOException if this or an earlier sync has failed
    public void sync(boolean isGradual) {
        var target = file;
        var open = target.acquire();
        try {
            if (isGradual) {
                target.disk().writeBack(target.path(), open.channel());
            }
            synchronized (this) {
                checkNotFailed();
                int end = submittedEnd;
                try {
                    target.force(open);
                } catch (UncheckedIOException e) {
                    failure = e;
                    onSyncFailure.accept(e);
                    throw e;
                }
                onSynced(end);
            }
        } finally {
            open.release();
        }
    }

    private void checkNotFailed() {
        var earlier = failure;
        if (earlier != null) {
            throw new UncheckedIOException(earlier.getMessage(), earlier.getCause());
        }
    }

    /// Returns true if only the journal may have some of the bytes below `position`.
    boolean isUnsyncedBelow(int position) {
        return syncedEnd.get() < position && !cancelled;
    }

    int unsyncedBytes() {
        return submittedEnd - syncedEnd.get();
    }

    /// Makes the journal's copy of the bytes below `position` unnecessary.
    ///
    /// @throws UncheckedIOException if the sync fails, or the log was released and not yet
    ///   [settled][ReleasedSegments#settle]
    void syncBelow(int position, boolean isGradual) {
        if (!isUnsyncedBelow(position)) {
            return;
        }
        try {
            sync(isGradual);
        } catch (UncheckedIOException e) {
            if (!(e.getCause() instanceof NoSuchFileException) || !file.isDeleted() || released) {
                throw e;
            }
            // Retention has deleted it. A crash must not restore it without its last records.
            file.disk().syncDirectory(file.directory());
            onSynced(submittedEnd);
        }
    }

    /// Syncs the segment and durably voids its entries. Must precede any change of the segment
    /// other than an append, because a replay would otherwise overwrite that change.
    public void cancel() {
        if (cancelled) {
            return;
        }
        cancelling = true;
        syncBelow(submittedEnd, false);
        file.disk().delete(marker());
        file.disk().syncDirectory(file.directory());
        cancelled = true;
    }

    /// Called before the log releases its files.
    void onReleased() {
        released = true;
    }

    /// Like [#cancel], after the log was released.
    ///
    /// @param reopened the same file
    void cancelThrough(PooledFile reopened) {
        checkNotFailed();
        file = reopened;
        if (!reopened.exists()) { // Retention has deleted it.
            onSynced(submittedEnd);
        }
        cancel();
    }

    /// Gives up the entries, because the segment's directory is gone or is being deleted.
    void discard() {
        cancelling = true;
        cancelled = true;
    }
}
