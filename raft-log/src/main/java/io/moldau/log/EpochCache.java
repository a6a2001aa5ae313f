package io.moldau.log;

import io.moldau.env.Disk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/// Which leader epoch began at which offset. Kept in `leader-epoch-checkpoint`, beside the records.
///
/// ```
/// 0
/// 2
/// 0 0        epoch 0 began at offset 0
/// 3 418      epoch 3 began at offset 418
/// ```
///
/// Source: KIP-101 and KIP-279.
final class EpochCache {
    static final String FILE = "leader-epoch-checkpoint";

    private record Entry(int epoch, long startOffset) {}

    private final Disk disk;
    private final Backlog backlog;
    private Path folder;
    private List<Entry> entries;
    private boolean damaged;
    private boolean dirty;
    private boolean unsynced;

    /// Whether the file may know of an epoch whose records are gone.
    private boolean overstates;

    private LongSupplier logEnd = () -> Long.MAX_VALUE;

    /// From where on what was read from the records may be wrong.
    private long doubtfulFrom = EpochReader.NOWHERE;

    /// @param clean whether the file that was found is durable
    EpochCache(Disk disk, Path folder, Backlog backlog, boolean clean) {
        this.backlog = backlog;
        this.unsynced = !clean && disk.exists(folder.resolve(FILE));
        this.disk = disk;
        this.folder = folder;
    }

    /// The latest epoch in the file; -1 if it is empty, missing or corrupt.
    static int latestIn(Disk disk, Path folder) {
        return new EpochCache(disk, folder, new Backlog(Runnable::run), true).latest();
    }

    /// What stands behind the log's end is no record, whatever its offset says.
    void endAt(LongSupplier logEndOffset) {
        logEnd = logEndOffset;
    }

    /// Whether the file is missing or illegible, so that epochs must be read from the records.
    boolean isDamaged() {
        entries();
        return damaged;
    }

    /// This one, read from the records if the file was illegible.
    EpochCache sound(LogSegments segments) {
        if (isDamaged()) {
            if (segments.isEmpty()) {
                damaged = false; // There is nothing that it could have said.
            } else {
                rebuild(segments);
            }
        }
        return this;
    }

    int latest() {
        return entries().isEmpty() ? -1 : entries().getLast().epoch();
    }

    /// From `startOffset` on records are of `epoch`. What an older epoch claimed from there on, it
    /// never wrote.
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

    /// A batch of `epoch` stands at `offset`, whatever was believed. An epoch that began there and
    /// wrote nothing, and an older file after a crash, may have said otherwise.
    void observe(int epoch, long offset) {
        var list = entries();
        if (list.removeIf(entry -> entry.startOffset() <= offset && entry.epoch() > epoch)) {
            dirty = true;
            overstates = true;
        }
        if (epochOf(offset).orElse(-1) < epoch) {
            truncateFromEnd(offset);
            assign(epoch, offset);
        }
    }

    /// Reads the epochs from the records, which have them all.
    void rebuild(LogSegments segments) {
        entries = new ArrayList<>();
        damaged = false;
        var reader = new EpochReader(this, logEnd.getAsLong());
        segments.all().forEach(reader::read);
        doubtfulFrom = reader.doubtfulFrom();
        dirty = true;
    }

    /// Where `epoch` ends: see [EpochEnd].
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

    /// The same for whoever sees no records below the log start: what ended there ended at it.
    ///
    /// @param present the leader's epoch, which begins at the log's end while nothing was written
    ///   in it
    EpochEnd visibleEndFor(int epoch, int present, LogBounds bounds) {
        if (epoch == present) {
            return new EpochEnd(epoch, bounds.endOffset());
        }
        var end = endOffsetFor(epoch, bounds.endOffset());
        if (!end.equals(EpochEnd.UNKNOWN)) {
            return epoch < latest() && end.endOffset() <= bounds.startOffset()
                    ? new EpochEnd(epoch, bounds.startOffset())
                    : end;
        }
        return epoch == EpochEnd.UNKNOWN.epoch() || epoch > present
                ? end
                : new EpochEnd(latest() < 0 ? epoch : latest(), bounds.endOffset());
    }

    /// Where the first epoch after `epoch` began; -1 while there is none.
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

    /// The epochs as they are now, for any thread: from an offset to its epoch, -1 when unknown.
    LongToIntFunction frozen() {
        var seen = List.copyOf(entries());
        return offset -> {
            for (int i = seen.size() - 1; i >= 0; i--) {
                if (seen.get(i).startOffset() <= offset) {
                    return seen.get(i).epoch();
                }
            }
            return -1;
        };
    }

    /// Records from `endOffset` on are gone.
    void truncateFromEnd(long endOffset) {
        if (entries().removeIf(entry -> entry.startOffset() >= endOffset)) {
            dirty = true;
            overstates = true;
        }
    }

    /// Forgets epochs after `newest`, which cannot be.
    ///
    /// @return from where on epochs cannot be trusted, by that or since they were read from the
    ///   records; -1 when all can
    long mend(int newest) {
        long from = startAfter(newest);
        if (from >= 0) {
            entries().removeIf(entry -> entry.epoch() > newest);
            dirty = true;
            overstates = true;
        }
        if (doubtfulFrom != EpochReader.NOWHERE) {
            from = from < 0 ? doubtfulFrom : Math.min(from, doubtfulFrom);
            doubtfulFrom = EpochReader.NOWHERE;
        }
        return from;
    }

    /// Records below `startOffset` are gone; the epoch that it is in now begins there.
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

    /// Writes the file, if it does not say so already. A torn one is found out when it is read, and
    /// the records have all that it says.
    ///
    /// Epochs that it lacks may come later. Those that it has too many of go here and now: recovery
    /// would take what is written in their place for torn.
    void store() {
        if (!dirty) {
            return;
        }
        var lines =
                entries().stream().map(entry -> entry.epoch() + " " + entry.startOffset()).toList();
        backlog.add(() -> CheckpointFile.write(disk, folder.resolve(FILE), lines, false));
        dirty = false;
        unsynced = true;
        if (overstates) {
            backlog.finish();
            overstates = false;
        }
    }

    /// Writes the file though it says so already.
    void rewrite() {
        entries();
        dirty = true;
        store();
    }

    /// Whether the machine's crash could still take back what was written to the file.
    boolean isUnsynced() {
        return unsynced;
    }

    /// The file, if the machine's crash could still take back what was written to it; null
    /// otherwise. Whoever asks sees to it that it becomes durable.
    @Nullable Path takeUnsynced() {
        var file = unsynced ? folder.resolve(FILE) : null;
        unsynced = false;
        return file;
    }

    /// It did not become so.
    void giveBackUnsynced() {
        unsynced = true;
    }

    private List<Entry> entries() {
        if (entries == null) {
            entries = load().orElseGet(ArrayList::new);
        }
        return entries;
    }

    private Optional<List<Entry>> load() {
        var file = folder.resolve(FILE);
        var lines = CheckpointFile.read(disk, file);
        var loaded = new ArrayList<Entry>();
        damaged = lines.isEmpty();
        for (var line : lines.orElse(List.of())) {
            try {
                int space = line.indexOf(' ');
                int epoch = Integer.parseInt(line.substring(0, Math.max(0, space)));
                loaded.add(new Entry(epoch, Long.parseLong(line.substring(space + 1))));
            } catch (NumberFormatException _) {
                damaged = true;
                return Optional.empty();
            }
        }
        return Optional.of(loaded);
    }
}
