package io.moldau.log;

import io.moldau.env.Disk;
import io.moldau.log.layout.CheckpointFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/// Maps each leader epoch to its start offset. Stored in `leader-epoch-checkpoint` in the partition
/// directory.
///
/// ```
/// 0
/// 2
/// 0 0        epoch 0 starts at offset 0
/// 3 418      epoch 3 starts at offset 418
/// ```
///
/// See KIP-101 and KIP-279.
public final class EpochCache {
    public static final String FILE = "leader-epoch-checkpoint";

    private record Entry(int epoch, long startOffset) {}

    private final Disk disk;
    private final DeferredFileOps deferredOps;
    private Path directory;
    private List<Entry> entries;
    private boolean corrupt;
    private boolean dirty;
    private boolean unsynced;

    /// True if the file may contain an epoch whose records were truncated.
    private boolean hasRemovedEpochs;

    private int removals;

    private LongSupplier logEnd = () -> Long.MAX_VALUE;

    /// The offset from which epochs rebuilt from the records may be wrong.
    private long suspectFrom = EpochReader.NONE;

    /// @param clean whether the existing file is known to be durable
    EpochCache(Disk disk, Path directory, DeferredFileOps deferredOps, boolean clean) {
        this.deferredOps = deferredOps;
        this.unsynced = !clean && disk.exists(directory.resolve(FILE));
        this.disk = disk;
        this.directory = directory;
    }

    /// Returns the latest epoch in the file, or -1 if it is empty, missing or corrupt.
    public static int latestIn(Disk disk, Path directory) {
        return new EpochCache(disk, directory, new DeferredFileOps(Runnable::run), true).latest();
    }

    /// Sets the source of the log end offset. A rebuild ignores batches that claim offsets beyond
    /// it.
    void setLogEndSupplier(LongSupplier logEndOffset) {
        logEnd = logEndOffset;
    }

    /// Returns true if the file is missing or corrupt, so the epochs must be rebuilt from the
    /// records.
    boolean isCorrupt() {
        entries();
        return corrupt;
    }

    /// Returns this cache, after rebuilding it from the records if the file was missing or corrupt.
    EpochCache rebuildIfCorrupt(LogSegments segments) {
        if (isCorrupt()) {
            if (segments.isEmpty()) {
                corrupt = false; // An empty log has no epochs to lose.
            } else {
                rebuild(segments);
            }
        }
        return this;
    }

    int earliest() {
        return entries().isEmpty() ? -1 : entries().getFirst().epoch();
    }

    int latest() {
        return entries().isEmpty() ? -1 : entries().getLast().epoch();
    }

    /// Starts `epoch` at `startOffset`. Older epochs that start at or after that offset wrote no
    /// records and are removed.
    void assign(int epoch, long startOffset) {
        if (epoch <= latest()) {
            return;
        }
        var list = entries();
        while (!list.isEmpty() && list.getLast().startOffset() >= startOffset) {
            list.removeLast();
        }
        list.add(new Entry(epoch, startOffset));
        dirty = true;
    }

    /// Updates the cache to match a batch of `epoch` at `offset`. The cache may disagree because a
    /// later epoch started there without writing, or because a crash restored an older file.
    void observe(int epoch, long offset) {
        var list = entries();
        if (list.removeIf(entry -> entry.startOffset() <= offset && entry.epoch() > epoch)) {
            dirty = true;
            hasRemovedEpochs = true;
        }
        if (epochOf(offset).orElse(-1) < epoch) {
            truncateFromEnd(offset);
            assign(epoch, offset);
        }
    }

    /// Rebuilds the cache from the leader epochs in the batch headers.
    void rebuild(LogSegments segments) {
        entries = new ArrayList<>();
        corrupt = false;
        var reader = new EpochReader(this, logEnd.getAsLong());
        segments.all().forEach(reader::read);
        suspectFrom = reader.suspectFrom();
        dirty = true;
    }

    /// Returns the end offset of `epoch`; see [EpochEnd].
    EpochEnd endOffsetFor(int epoch, long logEndOffset) {
        var list = entries();
        if (epoch == EpochEnd.UNKNOWN.epoch() || list.isEmpty() || epoch > latest()) {
            return EpochEnd.UNKNOWN;
        }
        if (epoch == latest()) {
            return new EpochEnd(epoch, logEndOffset);
        }
        if (epoch < list.getFirst().epoch()) {
            return new EpochEnd(epoch, list.getFirst().startOffset());
        }
        for (int i = list.size() - 2; ; i--) {
            if (list.get(i).epoch() <= epoch) {
                return new EpochEnd(list.get(i).epoch(), list.get(i + 1).startOffset());
            }
        }
    }

    /// Like [#endOffsetFor], for clients, which cannot see records below the log start offset. An
    /// epoch that ended below it is reported as ending at it.
    ///
    /// @param currentEpoch the current leader epoch, which starts at the log end offset until a
    ///   record is written in it
    EpochEnd visibleEndFor(int epoch, int currentEpoch, LogBounds bounds) {
        if (epoch == currentEpoch) {
            return new EpochEnd(epoch, bounds.endOffset());
        }
        var end = endOffsetFor(epoch, bounds.endOffset());
        if (!end.equals(EpochEnd.UNKNOWN)) {
            return epoch < latest() && end.endOffset() <= bounds.startOffset()
                    ? new EpochEnd(epoch, bounds.startOffset())
                    : end;
        }
        return epoch == EpochEnd.UNKNOWN.epoch() || epoch > currentEpoch
                ? end
                : new EpochEnd(latest() < 0 ? epoch : latest(), bounds.endOffset());
    }

    /// Returns the start offset of the first epoch after `epoch`, or -1 if there is none.
    long startAfter(int epoch) {
        for (var entry : entries()) {
            if (entry.epoch() > epoch) {
                return entry.startOffset();
            }
        }
        return -1;
    }

    OptionalInt epochOf(long offset) {
        var list = entries();
        for (int i = list.size() - 1; i >= 0; i--) {
            if (list.get(i).startOffset() <= offset) {
                return OptionalInt.of(list.get(i).epoch());
            }
        }
        return OptionalInt.empty();
    }

    /// Returns an immutable, thread-safe snapshot that maps an offset to its epoch, or to -1 if
    /// that is unknown.
    LongToIntFunction snapshot() {
        var copy = List.copyOf(entries());
        return offset -> {
            for (int i = copy.size() - 1; i >= 0; i--) {
                if (copy.get(i).startOffset() <= offset) {
                    return copy.get(i).epoch();
                }
            }
            return -1;
        };
    }

    /// Removes the epochs that start at or after `endOffset`.
    void truncateFromEnd(long endOffset) {
        if (entries().removeIf(entry -> entry.startOffset() >= endOffset)) {
            dirty = true;
            hasRemovedEpochs = true;
        }
    }

    /// Removes epochs later than `newest`, which can only result from corruption.
    ///
    /// @return the first offset whose epoch is suspect, either for that reason or because of
    ///   inconsistencies found during a rebuild; -1 if there is none
    long repair(int newest) {
        long from = startAfter(newest);
        if (from >= 0) {
            entries().removeIf(entry -> entry.epoch() > newest);
            dirty = true;
            hasRemovedEpochs = true;
        }
        if (suspectFrom != EpochReader.NONE) {
            from = from < 0 ? suspectFrom : Math.min(from, suspectFrom);
            suspectFrom = EpochReader.NONE;
        }
        return from;
    }

    /// Removes the epochs that end at or before `startOffset`, and moves the start of the epoch
    /// that contains it up to that offset.
    void truncateFromStart(long startOffset) {
        var list = entries();
        while (list.size() > 1 && list.get(1).startOffset() <= startOffset) {
            list.removeFirst();
            dirty = true;
        }
        if (!list.isEmpty() && list.getFirst().startOffset() < startOffset) {
            list.set(0, new Entry(list.getFirst().epoch(), startOffset));
            dirty = true;
        }
    }

    void clear() {
        entries = new ArrayList<>();
        dirty = true;
    }

    /// Writes the file if the cache has changed. The write is not fsynced: a torn file is detected
    /// on load and rebuilt from the records.
    ///
    /// New epochs may be written in the background. Removed epochs are written synchronously,
    /// because recovery would otherwise treat the records that replace them as torn.
    public void store() {
        if (!dirty) {
            return;
        }
        var lines =
                entries().stream().map(entry -> entry.epoch() + " " + entry.startOffset()).toList();
        deferredOps.add(() -> CheckpointFile.write(disk, directory.resolve(FILE), lines, false));
        dirty = false;
        unsynced = true;
        if (hasRemovedEpochs) {
            removals++;
            deferredOps.runPending();
            hasRemovedEpochs = false;
        }
    }

    /// Counts the stored changes that have removed epochs. Until the file is fsynced, a crash can
    /// restore those epochs, and recovery then truncates the records that have replaced them.
    int removals() {
        return removals;
    }

    /// Writes the file even if the cache has not changed.
    void rewrite() {
        entries();
        dirty = true;
        store();
    }

    /// Returns true if the file was written but not fsynced.
    boolean isUnsynced() {
        return unsynced;
    }

    /// Returns the file if it needs an fsync, otherwise null. The caller must perform the fsync.
    @Nullable Path takeUnsynced() {
        var file = unsynced ? directory.resolve(FILE) : null;
        unsynced = false;
        return file;
    }

    /// Marks the file as unsynced again after a cancelled flush.
    void markUnsynced() {
        unsynced = true;
    }

    private List<Entry> entries() {
        if (entries == null) {
            entries = load().orElseGet(ArrayList::new);
        }
        return entries;
    }

    private Optional<List<Entry>> load() {
        var file = directory.resolve(FILE);
        var lines = CheckpointFile.read(disk, file);
        var loaded = new ArrayList<Entry>();
        corrupt = lines.isEmpty();
        for (var line : lines.orElse(List.of())) {
            try {
                int space = line.indexOf(' ');
                int epoch = Integer.parseInt(line.substring(0, Math.max(0, space)));
                loaded.add(new Entry(epoch, Long.parseLong(line.substring(space + 1))));
            } catch (NumberFormatException _) {
                corrupt = true;
                return Optional.empty();
            }
        }
        return Optional.of(loaded);
    }
}
