package io.moldau.broker.partition.fetch;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.PartitionTier;
import io.moldau.broker.partition.RemoteChunk;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.log.segment.FileSlice;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The parameters and the result of a fetch for one partition.
///
/// Written by the partition's shard thread and read afterwards by the thread that completes the
/// fetch.
public final class FetchItem {
    /// Reports whether another replica can serve an offset, according to the leader.
    @FunctionalInterface
    interface OtherReplicas {
        boolean canServe(int node, long offset);
    }

    private final @Nullable Partition partition;
    private final long fetchOffset;
    private final int bytesMax;
    private final int lastFetchedEpoch;
    private volatile boolean changed;
    private @Nullable SliceCopier copier;
    private long firstBatchBytes = -1;
    private boolean postponed;
    private boolean firstBatchTooLarge;
    private boolean anyReplica;
    private boolean readCommitted;
    private int nearestReplica = -1;

    private Errors error = Errors.NONE;
    private int leaderId = -1;
    private int leaderEpoch = -1;
    private long highWatermark = -1;
    private long lastStableOffset = -1;
    private List<AbortedTransaction> aborted = List.of();
    private long withheldBytes;
    private int remainingBytes; // The bytes that can still be added.
    private long logStartOffset = -1;
    private int preferredReplica = -1;
    private int divergingEpoch = -1;
    private long divergingEndOffset = -1;
    private @Nullable FileSlice slice;
    private boolean isRemote;
    private boolean hasLaterSegment;
    private boolean isStoreError;
    private @Nullable RemoteChunk finishedChunk; // If the slice reaches its end.
    private @Nullable CompletableFuture<?> remoteLoad;

    /// @param bytesMax the maximum record bytes from this partition; only the first batch of the
    ///   whole response may exceed it
    /// @param lastFetchedEpoch the epoch of the record before `fetchOffset`, used to detect
    ///   truncation, or -1 if absent
    public FetchItem(
            @Nullable Partition partition, long fetchOffset, int bytesMax, int lastFetchedEpoch) {
        this.partition = partition;
        this.fetchOffset = fetchOffset;
        this.bytesMax = bytesMax;
        this.lastFetchedEpoch = lastFetchedEpoch;
    }

    /// Returns a failed item for a partition that this node cannot serve. It is not submitted to a
    /// shard.
    public static FetchItem unavailable(PartitionLookup.Unavailable unavailable) {
        var item = new FetchItem(null, -1, 0, -1);
        item.error = unavailable.error();
        item.leaderId = unavailable.leaderId();
        item.leaderEpoch = unavailable.leaderEpoch();
        return item;
    }

    /// Returns a failed item for a partition whose `OffsetsTopicCopy` is behind.
    public static FetchItem outOfDate() {
        return unavailable(PartitionLookup.Unavailable.withError(Errors.OFFSET_NOT_AVAILABLE));
    }

    /// Returns a failed item for a topic that the client is not authorized to read.
    public static FetchItem unauthorized() {
        return unavailable(
                PartitionLookup.Unavailable.withError(Errors.TOPIC_AUTHORIZATION_FAILED));
    }

    long fetchOffset() {
        return fetchOffset;
    }

    int bytesMax() {
        return bytesMax;
    }

    Partition partition() {
        return partition;
    }

    /// Returns null if this node cannot serve the partition.
    public @Nullable Uuid topicId() {
        return partition == null ? null : partition.topicId();
    }

    /// Allows a follower to serve the fetch (KIP-392).
    public FetchItem fromAnyReplica() {
        anyReplica = true;
        return this;
    }

    /// Sets the isolation level to `read_committed`.
    public FetchItem withReadCommitted() {
        readCommitted = true;
        return this;
    }

    boolean isReadCommitted() {
        return readCommitted;
    }

    /// Accounts for `bytes` newly committed bytes, and returns how many more bytes this item can
    /// read. With `read_committed`, bytes are withheld until `stableOffset`, the last stable
    /// offset, advances.
    int onBytesCommitted(int bytes, long stableOffset) {
        long totalBytes = withheldBytes + bytes;
        boolean readable = !readCommitted || stableOffset > Math.max(fetchOffset, lastStableOffset);
        withheldBytes = readable ? 0 : totalBytes;
        int more = readable ? (int) Math.min(totalBytes, remainingBytes) : 0;
        remainingBytes -= more;
        return more;
    }

    /// Returns true if the item has records of a segment or a chunk that others follow. Only the
    /// next fetch can return those, so a wait for more bytes would slow down a consumer that is
    /// behind.
    boolean isBehind() {
        return slice != null && (hasLaterSegment || isRemote);
    }

    /// Returns true if future records could add to the result.
    boolean canGrow() {
        return !mustRespondNow() && remainingBytes > 0;
    }

    /// Sets the in-sync replica that is closer to the consumer. The consumer is redirected to it if
    /// it has the fetch offset.
    public FetchItem withNearestReplica(int nodeId) {
        nearestReplica = nodeId;
        return this;
    }

    /// Returns the preferred read replica, or -1 if the consumer should stay on this node.
    public int preferredReplica() {
        return preferredReplica;
    }

    boolean anyReplica() {
        return anyReplica;
    }

    /// Reads from the log and stores the result in this item.
    ///
    /// An offset outside a follower's log is not reported as out of range. The follower may be
    /// lagging, or it may have truncated corrupt records while a fetch was delayed whose client
    /// still takes it for the leader. `OFFSET_OUT_OF_RANGE` would make that consumer reset its
    /// offset, whereas `OFFSET_NOT_AVAILABLE` sends it to the leader, which is authoritative.
    /// Kafka's followers check the range against their own log (KIP-392).
    ///
    /// @param mayBeUnstable false if no transaction is open, so that the producer state need not be
    ///   loaded
    /// @param isFollower whether this replica is a follower, whose high watermark may be stale
    /// @param others reports whether another replica can serve an offset
    void readFrom(
            PartitionLog log,
            long highWatermark,
            boolean mayBeUnstable,
            PartitionImage leadership,
            boolean isFollower,
            OtherReplicas others) {
        releaseSlice();
        this.error = Errors.NONE;
        this.highWatermark = highWatermark;
        this.lastStableOffset =
                readCommitted || mayBeUnstable
                        ? log.lastStableOffset(highWatermark)
                        : highWatermark;
        this.aborted = List.of();
        this.isRemote = false;
        this.hasLaterSegment = false;
        this.isStoreError = false;
        this.finishedChunk = null;
        this.remoteLoad = null;
        this.logStartOffset = partition.tier().startOffset(log);
        long localStartOffset = Math.max(logStartOffset, log.logStartOffset());
        this.leaderId = leadership.leader();
        this.leaderEpoch = leadership.leaderEpoch();
        long readable = Math.min(highWatermark, log.logEndOffset());
        if (isFollower && (fetchOffset < localStartOffset || fetchOffset > readable)) {
            error = Errors.OFFSET_NOT_AVAILABLE;
            return;
        }
        if (partition.tier().isAdopting() && fetchOffset > readable) {
            failForStore(Errors.OFFSET_NOT_AVAILABLE, leadership);
            return;
        }
        if (lastFetchedEpoch >= 0 && fetchOffset >= localStartOffset && diverges(log)) {
            return;
        }
        if (nearestReplica >= 0
                && fetchOffset >= localStartOffset
                && fetchOffset <= highWatermark
                && others.canServe(nearestReplica, fetchOffset)) {
            preferredReplica = nearestReplica;
            return;
        }
        if (fetchOffset < logStartOffset && partition.tier().isStartPending(log)) {
            failForStore(Errors.OFFSET_NOT_AVAILABLE, leadership);
            return;
        }
        if (fetchOffset < logStartOffset) {
            outOfRange();
            return;
        }
        long endOffset = readCommitted ? lastStableOffset : highWatermark;
        var remote = partition.tier().remoteAt(log, fetchOffset);
        if (remote != null) {
            readRemote(partition.tier().read(remote, log, fetchOffset), endOffset, leadership);
            return;
        }
        // Offsets between the tiered end and the local start have no records.
        long offset = Math.max(fetchOffset, localStartOffset);
        try {
            // With a negative limit, not even the one batch that may exceed the limit is returned.
            var read =
                    log.read(
                            offset,
                            postponed ? offset : endOffset,
                            Math.max(0, bytesMax),
                            bytesMax >= 0);
            aborted =
                    readCommitted
                            ? log.transactions().abortedIn(read, lastStableOffset)
                            : List.of();
            slice = copyIfSmall(read.slice());
            hasLaterSegment = read.hasLaterSegment();
            remainingBytes = bytesMax < 0 ? 0 : Math.max(1, bytesMax) - sizeBytes();
        } catch (OffsetOutOfRangeException e) {
            outOfRange();
        }
    }

    /// A failure of the cache or the store says nothing about the local log, so it is handled here.
    private void readRemote(
            CompletableFuture<RemoteChunk> load, long endOffset, PartitionImage leadership) {
        remainingBytes = 0;
        if (!load.isDone()) {
            remoteLoad = load;
        } else if (load.isCompletedExceptionally()) {
            failForStore(PartitionTier.errorOf(load.exceptionNow()), leadership);
            partition.tier().count(logs -> logs.onFetchFailed(partition.name().topic()));
        } else if (bytesMax >= 0) {
            var chunk = load.resultNow();
            try {
                var file = chunk.file();
                int from = file.positionOf(fetchOffset);
                int to =
                        endOffset < chunk.endOffset()
                                ? file.positionOf(endOffset)
                                : file.sizeBytes();
                slice = copyIfSmall(file.read(from, to, bytesMax));
                isRemote = slice != null;
                aborted = readCommitted && isRemote ? chunk.abortedFrom(fetchOffset) : List.of();
                finishedChunk = from + sizeBytes() == file.sizeBytes() ? chunk : null;
            } catch (UncheckedIOException e) {
                chunk.discard(e);
                failForStore(Errors.KAFKA_STORAGE_ERROR, leadership);
            }
        }
    }

    /// The Java consumer repeats a fetch after such an error without a backoff, so the response is
    /// delayed as if the partition had no new records.
    private void failForStore(Errors storeError, PartitionImage leadership) {
        fail(storeError, leadership);
        remainingBytes = 0;
        isStoreError = true;
    }

    /// Returns true if the item has no records because the store is slow or fails.
    boolean awaitsStore() {
        return remoteLoad != null || isStoreError;
    }

    /// Returns the download that the last read has started or joined, if it returned no records for
    /// that reason.
    @Nullable CompletableFuture<?> remoteLoad() {
        return remoteLoad;
    }

    private void outOfRange() {
        error = Errors.OFFSET_OUT_OF_RANGE;
        highWatermark = -1;
        logStartOffset = -1;
        lastStableOffset = -1;
    }

    /// Makes the next read copy a small slice instead of holding its file open, unless null.
    void setCopier(@Nullable SliceCopier sliceCopier) {
        copier = sliceCopier;
    }

    private @Nullable FileSlice copyIfSmall(@Nullable FileSlice read) {
        var kept = copier == null || read == null ? read : copier.copyIfSmall(read);
        // With several directories, the thread that builds the response must not read this one.
        boolean readsHeader = kept != null && partition.shard().fileReader() != null;
        firstBatchBytes = readsHeader ? ShortenedSlice.firstBatchBytes(kept) : -1;
        return kept;
    }

    /// Returns the executor that must read the records for the response; null if any thread may.
    public @Nullable Executor fileReader() {
        return slice == null || slice instanceof CopiedSlice
                ? null
                : partition.shard().fileReader();
    }

    private boolean hasWholeBatch(FileSlice records, int bytes) {
        return bytes >= BatchLayout.HEADER_BYTES
                && (firstBatchBytes < 0 ? ShortenedSlice.firstBatchBytes(records) : firstBatchBytes)
                        <= bytes;
    }

    /// Checks for divergence (KIP-595). If the consumer's last fetched epoch ends before its fetch
    /// offset in this log, the consumer has read records that were truncated.
    private boolean diverges(PartitionLog log) {
        var end = log.visibleEndFor(lastFetchedEpoch, leaderEpoch);
        if (end.epoch() < 0) { // The epoch is newer than any in this log.
            outOfRange();
            return true;
        }
        if (end.epoch() == lastFetchedEpoch && end.endOffset() >= fetchOffset) {
            return false;
        }
        divergingEpoch = end.epoch();
        divergingEndOffset = end.endOffset();
        return true;
    }

    /// Returns true if the fetch offset is out of range in a replicated partition, which may have
    /// another leader by now.
    public boolean needsLeadershipCheck() {
        return error == Errors.OFFSET_OUT_OF_RANGE && partition.leadership().replicas().size() > 1;
    }

    /// Replaces the out-of-range error with `NOT_LEADER_OR_FOLLOWER`, unless this node is still the
    /// leader in the epoch in which it read the log.
    ///
    /// @param image the current metadata, or null if it is unknown. [Partition#leadership] does not
    ///   suffice, because it stops changing when the replica is removed from this node.
    public void confirmOutOfRange(@Nullable ClusterImage image) {
        var id = new PartitionId(partition.topicId(), partition.name().partition());
        var current = image == null ? null : image.partition(id);
        if (current == null) {
            fail(Errors.NOT_LEADER_OR_FOLLOWER, partition.leadership());
        } else if (current.leaderEpoch() != leaderEpoch) {
            fail(Errors.NOT_LEADER_OR_FOLLOWER, current);
        }
    }

    void fail(Errors error, PartitionImage leadership) {
        isStoreError = false;
        releaseSlice();
        this.error = error;
        this.leaderId = leadership.leader();
        this.leaderEpoch = leadership.leaderEpoch();
        this.highWatermark = -1;
        this.lastStableOffset = -1;
        this.aborted = List.of();
        this.logStartOffset = -1;
    }

    /// Returns true if the result must be returned immediately, regardless of its size.
    boolean mustRespondNow() {
        return (error != Errors.NONE && !isStoreError)
                || divergingEpoch >= 0
                || preferredReplica >= 0
                || isRemote;
    }

    int sizeBytes() {
        return slice == null ? 0 : slice.length();
    }

    /// Sets whether the next read returns only offsets and leaves the records for a later one.
    void setPostponed(boolean postpone) {
        postponed = postpone;
        if (postpone) {
            markChanged();
        }
    }

    boolean isPostponed() {
        return postponed;
    }

    void markChanged() {
        changed = true;
    }

    boolean takeChanged() {
        boolean wasChanged = changed;
        changed = false;
        return wasChanged;
    }

    public Errors error() {
        return error;
    }

    public int leaderId() {
        return leaderId;
    }

    public int leaderEpoch() {
        return leaderEpoch;
    }

    public long highWatermark() {
        return highWatermark;
    }

    public long lastStableOffset() {
        return lastStableOffset;
    }

    /// Returns the aborted transactions for the records that were read. Some of them may start
    /// after those records.
    public List<AbortedTransaction> aborted() {
        return aborted;
    }

    public long logStartOffset() {
        return logStartOffset;
    }

    public int divergingEpoch() {
        return divergingEpoch;
    }

    public long divergingEndOffset() {
        return divergingEndOffset;
    }

    /// Returns the records that fit into the response: all of them, a prefix with at least one
    /// whole batch, or null. The caller must release the slice.
    ///
    /// A consumer that receives only a partial batch cannot make progress. Therefore only the first
    /// records of a response may exceed a limit, by one batch, and a partition whose first batch
    /// does not fit returns nothing and must be fetched again.
    ///
    /// @param isFirst whether the response has no records yet
    public @Nullable FileSlice takeSlice(int bytesLeft, boolean isFirst) {
        var records = slice;
        slice = null;
        if (records == null) {
            return null;
        }
        int limitBytes = isFirst ? Integer.MAX_VALUE : Math.min(bytesLeft, bytesMax);
        if (records.length() > limitBytes && !hasWholeBatch(records, limitBytes)) {
            records.release();
            firstBatchTooLarge = limitBytes > 0;
            aborted = List.of();
            return null;
        }
        var taken =
                records.length() <= limitBytes ? records : new ShortenedSlice(records, limitBytes);
        if (finishedChunk != null && records.length() <= limitBytes) {
            finishedChunk.onReadToEnd();
        }
        partition.traffic().sent(taken.length());
        if (isRemote) {
            partition
                    .tier()
                    .count(logs -> logs.onFetched(partition.name().topic(), taken.length()));
        }
        return taken;
    }

    /// Returns true if [#takeSlice] had space left, but less than the first batch needs.
    public boolean isFirstBatchTooLarge() {
        return firstBatchTooLarge;
    }

    /// Records the completed fetch in the topic's metrics.
    void recordMetrics() {
        if (partition != null) {
            partition.traffic().read(error);
        }
    }

    public void releaseSlice() {
        if (slice != null) {
            slice.release();
            slice = null;
        }
    }
}
