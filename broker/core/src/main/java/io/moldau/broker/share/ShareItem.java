package io.moldau.broker.share;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.share.core.Acknowledgement;
import io.moldau.broker.share.core.AcquiredRange;
import io.moldau.broker.share.core.ShareError;
import io.moldau.log.segment.FileSlice;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One partition of a ShareFetch or ShareAcknowledge request, with its result.
///
/// Written by the partition's shard thread, and read afterwards by the thread that completes the
/// request.
public final class ShareItem {
    private final PartitionId id;
    private final @Nullable Partition partition;
    private final boolean isFetched;
    private List<Acknowledgement> acknowledgements = List.of();

    private @Nullable ShareError fetchError;
    private @Nullable ShareError acknowledgeError;
    private List<AcquiredRange> acquired = List.of();
    private @Nullable FileSlice slice;

    private ShareItem(PartitionId id, @Nullable Partition partition, boolean isFetched) {
        this.id = id;
        this.partition = partition;
        this.isFetched = isFetched;
    }

    /// @param isFetched false if the request only acknowledges records of the partition
    public static ShareItem of(PartitionId id, Partition partition, boolean isFetched) {
        return new ShareItem(id, partition, isFetched);
    }

    /// Returns an item for a partition that this node cannot serve. It is not submitted to a shard.
    public static ShareItem unavailable(PartitionId id, Errors error, boolean isFetched) {
        var item = new ShareItem(id, null, isFetched);
        item.failFetch(ShareError.of(error));
        item.acknowledgeError = ShareError.of(error);
        return item;
    }

    public void setAcknowledgements(List<Acknowledgement> requested) {
        acknowledgements = requested;
    }

    public void failAcknowledgements(ShareError error) {
        acknowledgements = List.of();
        acknowledgeError = error;
    }

    /// Replaces the acquired records with an error. They stay acquired until the session ends or
    /// their locks expire.
    public void withhold(Errors error) {
        var records = takeSlice();
        if (records != null) {
            records.release();
        }
        acquired = List.of();
        fetchError = ShareError.of(error);
    }

    public PartitionId id() {
        return id;
    }

    public @Nullable ShareError fetchError() {
        return fetchError;
    }

    /// Valid only if the request has acknowledgements for the partition.
    public @Nullable ShareError acknowledgeError() {
        return acknowledgeError;
    }

    public List<AcquiredRange> acquired() {
        return acquired;
    }

    /// Returns the batches that contain the acquired records. The caller must release the slice.
    public @Nullable FileSlice takeSlice() {
        var taken = slice;
        slice = null;
        return taken;
    }

    /// Returns the executor that must read the records for the response; null if any thread may.
    public @Nullable Executor fileReader() {
        return partition == null ? null : partition.shard().fileReader();
    }

    @Nullable Partition partition() {
        return partition;
    }

    List<Acknowledgement> takeAcknowledgements() {
        var taken = acknowledgements;
        acknowledgements = List.of();
        return taken;
    }

    boolean hasAcknowledgements() {
        return !acknowledgements.isEmpty();
    }

    boolean mayAcquire() {
        return isFetched && fetchError == null;
    }

    void onAcquired(List<AcquiredRange> ranges, FileSlice records) {
        acquired = ranges;
        slice = records;
    }

    long acquiredRecords() {
        long count = 0;
        for (var range : acquired) {
            count += range.length();
        }
        return count;
    }

    int sizeBytes() {
        return slice == null ? 0 : slice.length();
    }

    void failFetch(ShareError error) {
        var records = takeSlice();
        if (records != null) {
            records.release();
        }
        acquired = List.of();
        fetchError = isFetched ? error : null;
    }
}
