package io.moldau.log;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import io.moldau.env.Invariant;
import io.moldau.log.layout.ExpiredOffsetFile;
import io.moldau.log.producer.ProducerEntry;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.producer.ProducerTable;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.SegmentNames;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Persists the producer state of a partition. The state is loaded on first use, from the latest
/// snapshot and the batches after it.
final class ProducerStore {
    private static final Logger LOGGER = LoggerFactory.getLogger(ProducerStore.class);

    private final Disk disk;
    private final Path directory;
    private final TreeSet<Long> snapshots;
    private final DeferredFileOps deferredOps;
    private final EpochCache epochs;
    private final TopicPartition partition;
    private final ProducerMemory.Admission admission;
    private final ProducerMemory.Charge charge;

    /// Offsets of the snapshots that this process wrote, which are known to be valid.
    private final Set<Long> validSnapshots = new HashSet<>();

    /// The offset whose snapshot is known to have the producers of an installed state, or -1.
    private long installedOffset = -1;

    private @Nullable ProducerStates states;
    private Runnable loadListener = () -> {};
    private @Nullable Supplier<SalvageReader> salvageReaders;
    private boolean onlyCopy;
    private boolean recoveredOpenTransaction;
    private int foreignEpochEnd;

    /// @param snapshotOffsets the offsets of the existing snapshot files
    ProducerStore(
            LogContext context,
            TopicPartition partition,
            Path directory,
            Collection<Long> snapshotOffsets,
            DeferredFileOps deferredOps,
            EpochCache epochs) {
        this.epochs = epochs;
        this.disk = context.disk();
        this.partition = partition;
        var memory = context.producerMemory().get();
        this.admission = memory.admission();
        this.charge = memory.newCharge(partition.topic());
        this.directory = directory;
        this.snapshots = new TreeSet<>(snapshotOffsets);
        this.deferredOps = deferredOps;
    }

    /// Returns the state, or null if it has not been loaded.
    @Nullable ProducerStates loaded() {
        return states;
    }

    /// Returns true if the recovery of the log has found an open transaction.
    boolean recoveredOpenTransaction() {
        return recoveredOpenTransaction;
    }

    void setRecoveredOpenTransaction(boolean isOpen) {
        recoveredOpenTransaction = isOpen;
    }

    void setLoadListener(Runnable listener) {
        loadListener = listener;
    }

    private void setStates(@Nullable ProducerStates next) {
        states = next;
        if (next == null) {
            charge.set(0);
        } else {
            loadListener.run();
            next.chargeTo(charge);
        }
    }

    /// Stops counting the state, because the log is closed. Thread-safe.
    void release() {
        charge.close();
    }

    /// Returns why a producer that the loaded state does not know is rejected, or null.
    @Nullable String rejectNewProducer(int producersMax) {
        return states.size() >= producersMax
                ? "the partition has reached max.producer.ids.per.partition %s"
                        .formatted(producersMax)
                : admission.rejectNewProducer(partition, states.size());
    }

    /// Continues with the state of the same log in its previous directory. A snapshot lacks the
    /// earlier batches of each producer, and the transactions whose markers are not committed.
    void inherit(ProducerStore previous) {
        setStates(previous.states);
        onlyCopy = previous.onlyCopy;
        foreignEpochEnd = previous.foreignEpochEnd;
    }

    /// Must be called before the state is loaded.
    void setSalvageReaders(Supplier<SalvageReader> readers) {
        salvageReaders = readers;
    }

    /// See [PartitionLog#setOnlyCopy].
    void setOnlyCopy(boolean isOnlyCopy) {
        onlyCopy = isOnlyCopy;
    }

    /// See [PartitionLog#setForeignEpochEnd].
    void setForeignEpochEnd(int epoch, LogSegments segments, long logEndOffset) {
        if (epoch == foreignEpochEnd) {
            return;
        }
        foreignEpochEnd = epoch;
        var foreign = foreignBatches(segments);
        if (states != null) {
            states.setForeignEpochEnd(epoch, foreign, logEndOffset);
        }
        // If the log is empty, its next epoch replaces the one that shows this snapshot's origin.
        if (foreign.endOffset() >= logEndOffset && snapshots.contains(logEndOffset)) {
            deferredOps.runPending();
            var _ = read(logEndOffset, segments, 0);
        }
    }

    private ForeignBatches foreignBatches(LogSegments segments) {
        return foreignEpochEnd == 0
                ? ForeignBatches.NONE
                : ForeignBatches.of(epochs.rebuildIfCorrupt(segments), foreignEpochEnd);
    }

    /// Reads a snapshot without its foreign batches. A snapshot that has any is replaced, because
    /// it may outlast the leader epochs by which they are recognized.
    private Optional<ProducerTable> read(long offset, LogSegments segments, long nowMs) {
        var file = file(offset);
        var entries = ProducerSnapshot.read(disk, file, nowMs);
        if (entries.isPresent() && foreignBatches(segments).removeFrom(entries.get(), offset)) {
            var kept = entries.get().capture();
            deferredOps.add(() -> ProducerSnapshot.write(disk, file, kept, true));
        }
        return entries;
    }

    /// @throws CorruptLogException if the records are corrupt and another replica may have them
    ProducerStates load(LogSegments segments, long logEndOffset, long nowMs) {
        if (states == null) {
            try {
                setStates(rebuildState(segments, logEndOffset, nowMs));
            } catch (CorruptLogException e) {
                if (!onlyCopy) {
                    throw e;
                }
                LOGGER.atWarn()
                        .addKeyValue("directory", directory)
                        .setCause(e)
                        .log(
                                "records are corrupt; rebuilding the producer state from the intact ones");
                var salvaged = new ProducerStates(foreignEpochEnd);
                long from = restore(salvaged, segments, logEndOffset, nowMs);
                var reader = Objects.requireNonNull(salvageReaders).get();
                ProducerSalvage.replay(reader, from, logEndOffset, salvaged, nowMs, _ -> {});
                setStates(salvaged);
            }
        }
        return states;
    }

    /// Replays the log from the latest snapshot, even below the log start offset, because a
    /// transaction that is open in the snapshot may have ended there.
    ProducerStates rebuildState(LogSegments segments, long logEndOffset, long nowMs) {
        var rebuilt = new ProducerStates(foreignEpochEnd);
        long from = restore(rebuilt, segments, logEndOffset, nowMs);
        ProducerReplay.replay(segments, from, logEndOffset, rebuilt, nowMs);
        return rebuilt;
    }

    /// Returns the snapshot file for `offset`, or null if there is none.
    @Nullable Path snapshotAt(long offset) {
        return snapshots.contains(offset) ? file(offset) : null;
    }

    /// Loads the latest valid snapshot at or before `logEndOffset` into `into`. Returns its offset,
    /// or 0 if there is none.
    ///
    /// Snapshots before the first segment are ignored. The records after them are deleted, so their
    /// state is stale and a producer's next batch would be rejected as out of order, whereas an
    /// unknown producer is accepted.
    long restore(ProducerStates into, LogSegments segments, long logEndOffset, long nowMs) {
        long oldest = segments.isEmpty() ? 0 : segments.first().baseOffset();
        for (var offset = snapshots.floor(logEndOffset);
                offset != null && offset >= oldest;
                offset = snapshots.lower(offset)) {
            var entries = read(offset, segments, nowMs);
            if (entries.isPresent() && mayLackMarker(entries.get(), offset)) {
                continue;
            }
            if (entries.isPresent()) {
                into.restore(entries.get());
                return offset;
            }
            LOGGER.atWarn()
                    .addKeyValue("file", file(offset))
                    .log("ignoring corrupt producer snapshot");
        }
        return 0;
    }

    /// Returns true if the snapshot at `offset` has an open transaction whose marker compaction may
    /// have removed since. A replay from that snapshot would leave the transaction open.
    private boolean mayLackMarker(ProducerTable entries, long offset) {
        return !entries.inTransaction().isEmpty()
                && offset < ExpiredOffsetFile.read(disk, directory).orElse(Long.MAX_VALUE);
    }

    /// Writes a snapshot at `offset`, the log end offset. Deletes the other snapshots that are not
    /// at a segment's base offset.
    void snapshot(long offset, LogSegments segments) {
        Invariant.check(
                segments.isEmpty() || offset >= segments.last().baseOffset(),
                "the current producer state is not that at offset %s, before the active segment",
                offset);
        if (states == null) {
            return;
        }
        write(offset, states.entries(), false);
        removeLater(other -> other != offset && !segments.hasBaseOffset(other));
    }

    /// Replaces the state of an empty log that starts at `offset`, and makes it durable. Waits for
    /// the disk if it has none of the producers yet, because the log will not receive them again
    /// once it has records.
    void install(long offset, ProducerTable entries) {
        boolean hasProducers = entries.size() > 0;
        boolean mustWait = hasProducers && !hasStoredProducers(offset);
        var installed = new ProducerStates(foreignEpochEnd);
        installed.restore(entries);
        setStates(installed);
        write(offset, installed.entries(), true);
        if (mustWait) {
            deferredOps.runPending();
        }
        installedOffset = hasProducers ? offset : -1;
    }

    /// A log that was closed before it received any state has an empty snapshot.
    private boolean hasStoredProducers(long offset) {
        return snapshots.contains(offset)
                && (installedOffset == offset
                        || ProducerSnapshot.read(disk, file(offset), 0)
                                .filter(stored -> stored.size() > 0)
                                .isPresent());
    }

    /// @param entries immutable; they are encoded in the background
    private void write(long offset, Collection<ProducerEntry> entries, boolean durable) {
        var file = file(offset);
        deferredOps.add(() -> ProducerSnapshot.write(disk, file, entries, durable));
        snapshots.add(offset);
        validSnapshots.add(offset);
    }

    /// Discards the state and the snapshots after `offset`. Returns true if files were deleted; the
    /// caller must then fsync the directory before files with the same names are created.
    boolean truncateTo(long offset) {
        setStates(null);
        return removeIf(snapshot -> snapshot > offset);
    }

    /// Makes the snapshot at `offset` durable before the records below it are deleted. If an
    /// earlier crash tore or lost that snapshot, it is rebuilt from an older one and the records
    /// after it.
    ///
    /// @param offset the base offset of a segment
    void ensureDurableSnapshot(LogSegments segments, long offset, long nowMs) {
        var snapshotFile = snapshotAt(offset);
        if (snapshotFile == null
                || !(validSnapshots.contains(offset)
                        || ProducerSnapshot.read(disk, snapshotFile, nowMs).isPresent())) {
            rewrite(segments, offset, nowMs);
        }
        var latest = snapshots.floor(offset);
        if (latest != null) {
            var file = file(latest);
            deferredOps.add(() -> AtomicFile.force(disk, file));
        }
    }

    private void rewrite(LogSegments segments, long offset, long nowMs) {
        ProducerStates statesAtOffset;
        try {
            statesAtOffset = rebuildState(segments, offset, nowMs);
        } catch (CorruptLogException e) {
            LOGGER.atWarn()
                    .addKeyValue("directory", directory)
                    .setCause(e)
                    .log(
                            "cannot rebuild producer snapshot from corrupt records; their producer"
                                    + " state is lost");
            return;
        }
        write(offset, statesAtOffset.entries(), false);
    }

    /// Deletes the snapshots below `offset`, but always keeps the latest snapshot.
    void dropBelow(long offset) {
        removeLater(snapshot -> snapshot < offset && !snapshot.equals(snapshots.last()));
    }

    void clear() {
        removeIf(_ -> true);
        installedOffset = -1;
        setStates(new ProducerStates(foreignEpochEnd));
    }

    private boolean removeIf(Predicate<Long> unwanted) {
        var removed = untrackIf(unwanted);
        removed.forEach(offset -> disk.delete(file(offset)));
        return !removed.isEmpty();
    }

    private void removeLater(Predicate<Long> unwanted) {
        var removed = untrackIf(unwanted);
        if (!removed.isEmpty()) {
            deferredOps.add(() -> removed.forEach(offset -> disk.delete(file(offset))));
        }
    }

    private List<Long> untrackIf(Predicate<Long> unwanted) {
        var removed = snapshots.stream().filter(unwanted).toList();
        removed.forEach(snapshots::remove);
        removed.forEach(validSnapshots::remove);
        return removed;
    }

    private Path file(long offset) {
        return directory.resolve(SegmentNames.of(offset, SegmentNames.SNAPSHOT));
    }
}
