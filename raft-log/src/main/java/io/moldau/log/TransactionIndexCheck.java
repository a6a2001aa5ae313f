package io.moldau.log;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.producer.ProducerTable;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.BatchVisitor;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.TransactionIndex;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Verifies the transaction index of a segment against the segment's records, during a scrub or
/// after an entry did not match its checksum.
///
/// The expected entries are derived from the segment's markers and from the transactions that were
/// open at its base offset, which are in the producer snapshot. Used by one thread at a time.
final class TransactionIndexCheck implements BatchVisitor {
    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionIndexCheck.class);

    private final Disk disk;
    private final Path file;
    private final long baseOffset;
    private final long endOffset;
    private final @Nullable Path snapshot;
    private final List<AbortedTransaction> expected = new ArrayList<>();
    private final boolean mayHaveGaps;
    private Supplier<@Nullable ProducerStates> replay = () -> null;

    /// False if only the format and the order of the index can be verified.
    private boolean isDerivable = true;

    private @Nullable ProducerStates producerStates;
    private boolean corrupt;

    /// @param endOffset the exclusive end offset of the segment
    /// @param snapshot the producer snapshot at the segment's base offset; null if there is none
    /// @param mayHaveGaps whether compaction may have removed records; if so, a segment without
    ///   entries counts as compacted, and needs none
    TransactionIndexCheck(
            Disk disk,
            Segment segment,
            long endOffset,
            @Nullable Path snapshot,
            boolean mayHaveGaps) {
        this.disk = disk;
        this.file = segment.files().transactions().path();
        this.baseOffset = segment.baseOffset();
        this.endOffset = endOffset;
        this.snapshot = snapshot;
        this.mayHaveGaps = mayHaveGaps;
    }

    /// Sets the source of the producer state at the base offset if the snapshot is unusable.
    TransactionIndexCheck orReplaying(Supplier<@Nullable ProducerStates> states) {
        replay = states;
        return this;
    }

    @Override
    public void visit(BatchScanner batch) {
        if (!isDerivable || !BatchLayout.isTransactional(batch.header(), batch.headerAt())) {
            return;
        }
        if (producerStates == null) {
            producerStates = producersAtBase();
        }
        if (producerStates == null) {
            isDerivable = false;
            return;
        }
        var aborted = ProducerReplay.applyBatch(producerStates, batch, baseOffset, 0);
        if (aborted != null) {
            expected.add(aborted);
        }
    }

    private @Nullable ProducerStates producersAtBase() {
        var found =
                snapshot == null
                        ? Optional.of(new ProducerTable())
                        : ProducerSnapshot.read(disk, snapshot, 0);
        if (found.isEmpty() || (snapshot == null && baseOffset > 0)) {
            return replay.get();
        }
        var states = new ProducerStates();
        states.restore(found.get());
        return states;
    }

    /// Compares the index with the expected entries. Call after the whole segment has been read.
    void compare() {
        var found = read();
        if (mayHaveGaps && found.isPresent() && found.get().isEmpty()) {
            isDerivable = false;
        }
        corrupt =
                found.isEmpty()
                        || !(isDerivable ? found.get().equals(expected) : isInOrder(found.get()));
    }

    private Optional<List<AbortedTransaction>> read() {
        try {
            return TransactionIndex.decode(AtomicFile.read(disk, file));
        } catch (UncheckedIOException e) { // Treat an unreadable sector as lost.
            LOGGER.atWarn()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("failed to read transaction index");
            return Optional.empty();
        }
    }

    private boolean isInOrder(List<AbortedTransaction> found) {
        long last = baseOffset - 1;
        for (var aborted : found) {
            if (aborted.lastOffset() <= last
                    || aborted.lastOffset() >= endOffset
                    || aborted.firstOffset() < 0
                    || aborted.firstOffset() > aborted.lastOffset()) {
                return false;
            }
            last = aborted.lastOffset();
        }
        return true;
    }

    /// Rebuilds a corrupt index, and missing or wrong checksums, if the entries could be derived
    /// from the records. Otherwise returns any corruption. Must run on the partition's shard
    /// thread.
    @Nullable LogCorruption repair(Segment segment) {
        if (!isDerivable) {
            return corrupt
                    ? new LogCorruption(file, 0, baseOffset, endOffset, "corrupt transaction index")
                    : null;
        }
        if (corrupt) {
            rewrite();
            segment.files().transactions().reload();
        }
        segment.files().transactions().onVerified(expected);
        return null;
    }

    private void rewrite() {
        // Kafka's compaction keeps entries for records that it has removed.
        LOGGER.atLevel(mayHaveGaps ? Level.WARN : Level.ERROR)
                .addKeyValue("file", file)
                .addKeyValue("transactions", expected.size())
                .log("rebuilding corrupt transaction index");
        if (expected.isEmpty()) {
            disk.delete(file);
            disk.syncDirectory(file.getParent());
        } else {
            AtomicFile.replace(disk, file, TransactionIndex.encode(expected), true);
        }
    }
}
