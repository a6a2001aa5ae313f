package io.moldau.log.clean;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.BatchPayload;
import io.moldau.log.batch.MalformedBatchException;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/// Searches a range of a log for a tombstone, on the cleaner's thread. Appends cannot do that,
/// because a follower parses no records.
///
/// @param position where the range begins in the first source
/// @param generation changes when the log is truncated
/// @param nowMs the wall clock time at which the scan started
@NullMarked
public record TombstoneScan(
        List<CleanSource> sources, int position, long endOffset, int generation, long nowMs) {

    /// Returns the largest timestamp of the first batch with a tombstone.
    ///
    /// @throws java.io.UncheckedIOException on a disk error, or if a segment is corrupt
    public OptionalLong run(int bufferBytes, IoThrottler throttler) {
        long bytes = sources.stream().mapToLong(CleanSource::sizeBytes).sum() - position;
        var stream = new BatchStream((int) Math.min(bufferBytes, bytes), throttler);
        var payload = new BatchPayload();
        for (int i = 0; i < sources.size(); i++) {
            stream.open(sources.get(i), i == 0 ? position : 0);
            while (stream.next()
                    && BatchLayout.baseOffset(stream.buffer(), stream.at()) < endOffset) {
                if (hasTombstone(stream, payload)) {
                    return OptionalLong.of(BatchLayout.maxTimestamp(stream.buffer(), stream.at()));
                }
            }
        }
        return OptionalLong.empty();
    }

    private static boolean hasTombstone(BatchStream stream, BatchPayload payload) {
        if (BatchLayout.isControl(stream.buffer(), stream.at())
                || BatchLayout.recordCount(stream.buffer(), stream.at()) == 0) {
            return false;
        }
        try (payload) {
            payload.open(stream.buffer(), stream.at(), stream.size());
            while (payload.next()) {
                if (payload.records().hasKey() && !payload.records().hasValue()) {
                    return true;
                }
            }
            return false;
        } catch (MalformedBatchException e) {
            var corruption = stream.corruptionError(e.getMessage());
            corruption.addSuppressed(e);
            throw corruption;
        }
    }
}
