package io.moldau.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A partition directory filled with records. Both implementations can open it, because they use
/// the same file format.
///
/// @param records the number of records per batch
/// @param batchBytes the size of every batch
/// @param endOffset the log end offset
/// @param firstTimestampMs the timestamp of the first batch; it increases by 1 ms per batch
record FilledLog(Path root, int records, int batchBytes, long endOffset, long firstTimestampMs) {
    static FilledLog write(String name, long bytes, int recordBytes) {
        var root = BenchmarkDirectories.create(name);
        int records = BenchmarkBatches.recordsPerBatch(recordBytes);
        long firstMs = System.currentTimeMillis() - bytes / BenchmarkBatches.BATCH_BYTES - 1;
        long written = 0;
        int batchBytes = 0;
        var moldauLog = MoldauLog.open(root);
        for (long nowMs = firstMs; written < bytes; nowMs++) {
            var batch = BenchmarkBatches.build(records, recordBytes, false, nowMs);
            batchBytes = batch.remaining();
            written += batchBytes;
            moldauLog.append(batch, nowMs);
        }
        long end = moldauLog.log().logEndOffset();
        moldauLog.directory().close();
        return new FilledLog(root, records, batchBytes, end, firstMs);
    }

    /// Deletes the indexes, checkpoints and clean shutdown marker, so that opening the log requires
    /// a full recovery.
    void deleteAllButRecords() {
        try (var paths = Files.walk(root)) {
            for (var path : paths.filter(Files::isRegularFile).toList()) {
                var name = path.getFileName().toString();
                if (!name.endsWith(".log") && !name.equals("partition.metadata")) {
                    Files.delete(path);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void remove() {
        BenchmarkDirectories.delete(root);
    }
}
