package io.moldau.broker.link.rewind;

import io.moldau.broker.partition.RewindLog;
import io.moldau.env.Disk;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.directory.SavedRecordsWriter;
import io.moldau.log.layout.SavedRecords;
import io.moldau.proto.link.RewindTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the records of one replica for a rewind, in the data directory of its log. Blocks.
@NullMarked
final class RecordSaver {
    private static final Logger LOGGER = LoggerFactory.getLogger(RecordSaver.class);
    private static final int SPACE_CHECK_BYTES = 8 << 20;

    private final BatchReader reader;
    private final RewindLog.State state;
    private final RewindTask task;
    private final long startOffset;
    private final long transactionMsMax;
    private long firstOffset = Long.MAX_VALUE;
    private long records;
    private long uncheckedBytes;

    /// @param startOffset the first offset that may be read
    RecordSaver(
            BatchReader reader,
            RewindLog.State state,
            RewindTask task,
            long startOffset,
            long transactionMsMax) {
        this.reader = reader;
        this.state = state;
        this.task = task;
        this.startOffset = startOffset;
        this.transactionMsMax = transactionMsMax;
    }

    /// Returns the durable copy, which an earlier attempt may have made; empty if the log has
    /// nothing to save.
    Optional<SavedRecords> save() throws IOException {
        long from = Math.max(task.getTarget().getSaveFrom(), startOffset);
        if (from >= state.endOffset()) {
            return Optional.empty();
        }
        var logs = state.directory().logs();
        if (logs == null) {
            throw new IOException(state.directory().problem());
        }
        var partition = reader.log().partition();
        var root = state.directory().root();
        var path =
                SavedRecords.pathOf(
                        root,
                        partition.name(),
                        partition.topicId(),
                        task.getId(),
                        state.endOffset(),
                        state.lastEpoch());
        var existing = SavedRecords.read(logs.disk(), path);
        if (existing.isPresent()) {
            logs.disk().syncDirectory(root); // The earlier attempt may have failed here.
            return existing;
        }
        return Optional.of(write(logs, path, from));
    }

    private SavedRecords write(LogDirectory logs, Path path, long from) throws IOException {
        var partition = reader.log().partition();
        var transactions =
                new CommittedTransactions(task.getTarget().getCommittingProducerIdsList());
        try (var writer = logs.truncatedCopies().newSavedRecords(partition.name())) {
            reader.read(
                    from,
                    state.endOffset(),
                    batch -> {
                        transactions.onSaved(batch);
                        append(batch, writer, logs.disk());
                    });
            writer.endFile();
            firstOffset = Math.min(firstOffset, from);
            long end = firstOffset;
            long start = transactions.findStart(reader, startOffset, end, transactionMsMax);
            reader.read(
                    Math.max(start, startOffset),
                    end,
                    batch -> {
                        if (transactions.includes(batch)) {
                            append(batch, writer, logs.disk());
                        }
                    });
            var saved =
                    new SavedRecords(
                            path,
                            partition.topicId(),
                            partition.name(),
                            task.getId(),
                            Math.max(firstOffset, startOffset),
                            state.endOffset(),
                            state.lastEpoch(),
                            records);
            if (records == 0) {
                return saved; // Markers alone are of no use to an operator.
            }
            writer.commit(saved);
            LOGGER.atInfo()
                    .addKeyValue("partition", partition.name())
                    .addKeyValue("offset", saved.firstOffset())
                    .addKeyValue("endOffset", saved.endOffset())
                    .addKeyValue("directory", path)
                    .log("saved records for moldau strays export");
            return saved;
        }
    }

    private void append(ByteBuffer batch, SavedRecordsWriter writer, Disk disk) throws IOException {
        var directory = state.directory();
        if (uncheckedBytes < batch.limit()) {
            long spareBytes = disk.usableBytes(directory.root()) - directory.thresholds().low();
            if (spareBytes < batch.limit()) {
                throw new IOException(
                        "the disk of %s would have less than disk.min.free.bytes"
                                .formatted(directory.root()));
            }
            uncheckedBytes = Math.min(spareBytes, SPACE_CHECK_BYTES);
        }
        uncheckedBytes -= batch.limit();
        long baseOffset = BatchLayout.baseOffset(batch, 0);
        firstOffset = Math.min(firstOffset, baseOffset);
        if (!BatchLayout.isControl(batch, 0)) {
            long deleted = Math.max(0, startOffset - baseOffset);
            records += Math.max(0, BatchLayout.recordCount(batch, 0) - deleted);
        }
        writer.append(batch);
    }
}
