package io.moldau.log.clean;

import io.moldau.env.Invariant;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.BatchPayload;
import io.moldau.log.batch.MalformedBatchException;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Compacts one log. The first pass builds a map from each key to its last offset, covering as much
/// of the dirty section as fits in memory. The second pass rewrites the segments up to that point
/// without the obsolete records. Runs on a thread that need not be the log's shard thread. Another
/// thread may sync a cleaned segment while the next one is written.
public final class LogCleaner {
    /// Replaces a group of segments with a cleaned segment.
    public interface Swap {
        /// Returns false if the log has changed concurrently and nothing was replaced.
        boolean replace(List<CleanSource> group, Segment cleaned);
    }

    /// The memory limits of one cleaner.
    ///
    /// @param mapBytes the maximum size of the offset map
    /// @param ioBytes the size of the read buffer, and also of the write buffer
    /// @param loadFactor the maximum load factor of the offset map
    public record Memory(long mapBytes, int ioBytes, double loadFactor) {
        /// Returns the limit of the offset map for which [#reservedBytes] is at most `bytes`.
        public static long mapBytesWithin(long bytes) {
            return bytes / 9 * 8;
        }

        /// Returns the most memory that the offset map and the obsolete offsets take together.
        public long reservedBytes() {
            return mapBytes + ObsoleteOffsets.bytesMax(mapBytes);
        }
    }

    /// The statistics of a compaction.
    ///
    /// @param cleanedUpTo the new first dirty offset
    public record Result(
            long cleanedUpTo,
            int keys,
            long recordsRead,
            long recordsKept,
            long bytesRead,
            long bytesBefore,
            long bytesAfter) {
        /// Returns the bytes that the keys occupied in the offset map.
        public long keyBytes() {
            return (long) keys * OffsetMap.SLOT_BYTES;
        }
    }

    /// A cleaned segment that is not swapped in yet.
    private record Replacement(List<CleanSource> group, CleanedSegmentWriter writer) {}

    private final CleanJob job;
    private final IoThrottler throttler;
    private final Swap swap;
    private final OffsetMap map;
    private final ObsoleteOffsets obsolete;
    private final KeyHashChunk keys;
    private final BatchStream stream;
    private final ByteBuffer output;
    private final Executor syncer;
    private @Nullable BatchStream prefixStream;
    private @Nullable Replacement writing;
    private @Nullable Replacement syncing;
    private AbortedTransactionRanges transactions;
    private int transactionsFrom;
    private long bytesBefore;
    private long bytesAfter;

    /// Creates a cleaner that uses only the calling thread.
    public LogCleaner(CleanJob job, Memory memory, long seed, IoThrottler throttler, Swap swap) {
        this(job, memory, seed, throttler, swap, Runnable::run);
    }

    /// @param seed the secret for the key hash, which clients must not know
    /// @param syncer syncs the cleaned segments
    public LogCleaner(
            CleanJob job,
            Memory memory,
            long seed,
            IoThrottler throttler,
            Swap swap,
            Executor syncer) {
        this.job = job;
        this.throttler = throttler;
        this.swap = swap;
        this.map = new OffsetMap(job.keysMax(), memory.mapBytes(), memory.loadFactor());
        this.obsolete = new ObsoleteOffsets(job.firstDirty(), memory.mapBytes());
        this.keys = new KeyHashChunk(KeyHash.seeded(seed));
        this.stream = new BatchStream(memory.ioBytes(), throttler);
        this.output = ByteBuffer.allocate(Math.max(4096, memory.ioBytes()));
        this.syncer = syncer;
    }

    /// @throws CleaningStoppedException if the compaction is cancelled or the log has changed
    ///   concurrently
    /// @throws CorruptLogException if a segment is corrupt
    /// @throws java.io.UncheckedIOException on a disk error
    public Result clean() {
        // After a failed job, a segment of the log can still have the name that this one writes.
        job.awaitSwaps().run();
        job.checkpointRecoveryPoint().run();
        long end = new MapBuilder().build();
        var filter =
                new BatchFilter(
                        map,
                        obsolete,
                        keys,
                        job.lastBatches(),
                        job.expiration(),
                        job.nowMs(),
                        job.limits().deleteRetentionMs());
        cleanGroups(groups(end), filter);
        job.awaitSwaps().run();
        return new Result(
                end,
                map.size(),
                filter.recordsRead(),
                filter.recordsKept(),
                stream.bytesRead() + (prefixStream == null ? 0 : prefixStream.bytesRead()),
                bytesBefore,
                bytesAfter);
    }

    /// Groups consecutive segments that fit into one segment.
    private List<List<CleanSource>> groups(long end) {
        var groups = new ArrayList<List<CleanSource>>();
        var group = new ArrayList<CleanSource>();
        long bytes = 0;
        for (var source : job.sources()) {
            if (source.baseOffset() >= end) {
                break;
            }
            boolean fits =
                    bytes + source.sizeBytes() <= job.limits().segmentBytes()
                            && (group.isEmpty()
                                    || source.endOffset() - group.getFirst().baseOffset()
                                            <= Integer.MAX_VALUE);
            if (!fits && !group.isEmpty()) {
                groups.add(List.copyOf(group));
                group.clear();
                bytes = 0;
            }
            group.add(source);
            bytes += source.sizeBytes();
        }
        groups.add(List.copyOf(group));
        return groups;
    }

    private void cleanGroups(List<List<CleanSource>> groups, BatchFilter filter) {
        try {
            int index = 0;
            for (var group : groups) {
                cleanGroup(group, index, filter);
                index += group.size();
            }
            swapIn();
        } finally {
            try {
                abandon(writing);
            } finally {
                abandon(syncing);
            }
        }
    }

    private static void abandon(@Nullable Replacement replacement) {
        if (replacement != null) {
            replacement.writer().abandon();
        }
    }

    /// A single segment is written only once a batch has changed, because most segments of the
    /// clean section stay as they are.
    private void cleanGroup(List<CleanSource> group, int firstIndex, BatchFilter filter) {
        if (group.size() > 1) {
            startWriting(group);
        }
        int lastIndex = group.size() - 1;
        while (lastIndex > 0 && group.get(lastIndex).sizeBytes() == 0) {
            lastIndex--;
        }
        for (int i = 0; i < group.size(); i++) {
            filterSource(group.get(i), firstIndex + i, i == lastIndex, filter);
        }
        long before = group.stream().mapToLong(CleanSource::sizeBytes).sum();
        bytesBefore += before;
        if (writing == null) {
            bytesAfter += before;
            return;
        }
        writing.writer().finish(syncer);
        swapIn();
        syncing = writing;
        writing = null;
        swapInIfSynced();
    }

    private CleanedSegmentWriter startWriting(List<CleanSource> group) {
        var writer =
                new CleanedSegmentWriter(job, group.getFirst().baseOffset(), output, throttler);
        writing = new Replacement(group, writer);
        return writer;
    }

    private void swapInIfSynced() {
        if (syncing != null && syncing.writer().isSyncDone()) {
            swapIn();
        }
    }

    /// Waits for the segment that is being synced, if any. The swaps are in offset order, or a
    /// tombstone could disappear before the records that it deletes.
    private void swapIn() {
        if (syncing == null) {
            return;
        }
        var cleaned = syncing.writer().awaitSynced();
        bytesAfter += cleaned.sizeBytes();
        if (!swap.replace(syncing.group(), cleaned)) {
            throw new CleaningStoppedException("the log changed during compaction");
        }
        syncing = null;
    }

    private void filterSource(CleanSource source, int index, boolean last, BatchFilter filter) {
        stream.open(source, 0);
        while (stream.next()) {
            swapInIfSynced();
            var batch = stream.buffer();
            int at = stream.at();
            boolean endsSegment = last && stream.position() + stream.size() == source.sizeBytes();
            var aborted = BatchLayout.isTransactional(batch, at) ? transactionsFrom(index) : null;
            var outcome = filterBatch(filter, batch, at, endsSegment, aborted);
            if (writing == null && outcome == BatchFilter.Outcome.KEPT) {
                continue;
            }
            var writer = writing == null ? copyPrefix(source, stream.position()) : writing.writer();
            switch (outcome) {
                case KEPT -> writer.add(batch, at, stream.size());
                case REWRITTEN -> {
                    Invariant.check(
                            BatchLayout.lastOffset(filter.rewritten(), 0)
                                    == BatchLayout.lastOffset(batch, at),
                            "compaction has changed the last offset %s of a batch",
                            BatchLayout.lastOffset(batch, at));
                    writer.add(filter.rewritten(), 0, filter.rewritten().remaining());
                }
                case DROPPED -> {}
            }
        }
    }

    /// Starts the replacement of `source` with its batches before the file position `end`.
    private CleanedSegmentWriter copyPrefix(CleanSource source, long end) {
        var writer = startWriting(List.of(source));
        if (prefixStream == null) {
            prefixStream = new BatchStream(output.capacity(), throttler);
        }
        prefixStream.open(source, 0);
        for (long copied = 0; copied < end; copied += prefixStream.size()) {
            if (!prefixStream.next()) {
                throw prefixStream.corruptionError("the file has become shorter");
            }
            writer.add(prefixStream.buffer(), prefixStream.at(), prefixStream.size());
        }
        return writer;
    }

    private BatchFilter.Outcome filterBatch(
            BatchFilter filter,
            ByteBuffer batch,
            int at,
            boolean endsSegment,
            AbortedTransactionRanges aborted) {
        try {
            return filter.filter(batch, at, stream.size(), endsSegment, aborted);
        } catch (MalformedBatchException e) {
            throw malformed(e);
        }
    }

    /// Treats malformed records with a valid CRC as corruption, because no consumer can read them.
    private CorruptLogException malformed(MalformedBatchException e) {
        var corruption = stream.corruptionError(e.getMessage());
        corruption.addSuppressed(e);
        return corruption;
    }

    /// Returns the aborted transactions from source `index` on. The markers are scanned lazily, so
    /// a log without transactions is not scanned.
    private AbortedTransactionRanges transactionsFrom(int index) {
        if (transactions == null || index < transactionsFrom) {
            var all = new ArrayList<>(job.sources().subList(index, job.sources().size()));
            all.addAll(job.laterSegments());
            transactions = TransactionMarkerScan.of(all, output.capacity(), throttler);
            transactionsFrom = index;
        }
        return transactions;
    }

    /// The first pass.
    private final class MapBuilder {
        private final BatchPayload payload = new BatchPayload();

        /// Returns the first offset that the map does not cover.
        long build() {
            for (int i = 0; i < job.sources().size(); i++) {
                var source = job.sources().get(i);
                if (source.endOffset() > job.firstDirty() && !read(source, i)) {
                    return map.lastOffset() + 1;
                }
            }
            map.advanceLastOffset(job.sources().getLast().endOffset() - 1);
            return job.sources().getLast().endOffset();
        }

        /// Returns false if the map is full.
        private boolean read(CleanSource source, int index) {
            stream.open(source, 0);
            while (stream.next()) {
                var batch = stream.buffer();
                int at = stream.at();
                boolean isRelevant =
                        BatchLayout.lastOffset(batch, at) >= job.firstDirty()
                                && !BatchLayout.isControl(batch, at)
                                && !isAborted(batch, at, index);
                if (isRelevant && !readRecords(batch, at)) {
                    return false;
                }
            }
            return true;
        }

        private boolean isAborted(ByteBuffer batch, int at, int index) {
            return BatchLayout.isTransactional(batch, at)
                    && transactionsFrom(index)
                            .isAborted(
                                    BatchLayout.producerId(batch, at),
                                    BatchLayout.baseOffset(batch, at));
        }

        private boolean readRecords(ByteBuffer batch, int at) {
            try (payload) {
                payload.open(batch, at, stream.size());
                while (keys.read(payload, true)) {
                    map.prefetch(keys);
                    if (!putChunk(
                            BatchLayout.baseOffset(batch, at), BatchLayout.lastOffset(batch, at))) {
                        return false;
                    }
                }
                return true;
            } catch (MalformedBatchException e) {
                throw malformed(e);
            }
        }

        private boolean putChunk(long baseOffset, long lastOffset) {
            for (int i = 0; i < keys.count(); i++) {
                long offset = baseOffset + keys.offsetDelta(i);
                if (offset >= job.firstDirty()) {
                    if (keys.hasKey(i) && !map.put(keys.low(i), keys.high(i), offset)) {
                        return false;
                    }
                    obsolete.onRecord(offset, baseOffset, lastOffset, keys.hasValue(i));
                    obsolete.add(keys.hasKey(i) ? map.replacedOffset() : offset);
                }
            }
            return true;
        }
    }
}
