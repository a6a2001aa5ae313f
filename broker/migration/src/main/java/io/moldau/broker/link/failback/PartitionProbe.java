package io.moldau.broker.link.failback;

import io.moldau.broker.partition.LinkedLog;
import io.moldau.broker.partition.LinkedLog.Position;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.link.BatchDigest;
import io.moldau.proto.link.LogProbe;
import io.moldau.proto.link.ProbeResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Answers one probe from a partition that this node leads; see `failback.proto`. Blocks.
@NullMarked
final class PartitionProbe {
    static final ProbeResult UNAVAILABLE = ProbeResult.newBuilder().setUnavailable(true).build();

    private static final int SCAN_READ_BYTES = 16 * 1024;

    /// A marker that is not found makes a failback save records that the topic has too.
    private static final int SCAN_BYTES_MAX = 16 * 1024 * 1024;

    private record Batches(Position position, ByteBuffer bytes) {}

    private final ReplicaManager replicaManager;
    private final Partition partition;
    private final LinkedLog log;
    private final boolean isCommitted;
    private final ProbeResult.Builder result = ProbeResult.newBuilder();

    private PartitionProbe(
            ReplicaManager replicaManager, Partition partition, boolean isCommitted) {
        this.replicaManager = replicaManager;
        this.partition = partition;
        this.log = new LinkedLog(partition, partition.leadership().leaderEpoch());
        this.isCommitted = isCommitted;
    }

    static ProbeResult run(ReplicaManager replicaManager, LogProbe probe, boolean isCommitted) {
        var topicId = Uuid.fromString(probe.getTopicId());
        try {
            return replicaManager.findLeader(topicId, probe.getPartition(), -1)
                            instanceof PartitionLookup.Found(var partition)
                    ? new PartitionProbe(replicaManager, partition, isCommitted).answer(probe)
                    : UNAVAILABLE;
        } catch (IOException _) {
            return UNAVAILABLE;
        }
    }

    private ProbeResult answer(LogProbe probe) throws IOException {
        // First, so that the high watermark of the read is not that of a new leader.
        require(onShard(() -> isComplete() ? Boolean.TRUE : null));
        long offset =
                probe.hasEndOfEpoch() ? lastOffsetOf(probe.getEndOfEpoch()) : probe.getOffset();
        var first = read(offset, 1, BatchLayout.HEADER_BYTES);
        var header = first.bytes();
        result.setStartOffset(first.position().startOffset()).setEndOffset(endOf(first.position()));
        if (header.remaining() == BatchLayout.HEADER_BYTES) {
            result.setBatch(digestOf(header));
        }
        require(
                onShard(() ->
                        partition.<ProbeResult.@Nullable Builder>query(
                                local -> describe(local, offset, probe.getWithSize(), header),
                                null)));
        if (probe.getWithCommits()) {
            findCommits(offset);
        }
        return result.build();
    }

    private boolean isComplete() {
        return isCommitted ? partition.isHighWatermarkCurrent() : !partition.tier().isAdopting();
    }

    private long endOf(Position position) {
        return isCommitted ? position.highWatermark() : position.endOffset();
    }

    private long lastOffsetOf(int epoch) throws IOException {
        var end = require(log.endOfEpoch(epoch));
        return (end.endOffset() < 0 ? require(onShard(log::position)).endOffset() : end.endOffset())
                - 1;
    }

    /// @param copiedBytesMax limits the part of the read that is copied to the heap
    private Batches read(long offset, int maxBytes, int copiedBytesMax) throws IOException {
        var read = require(log.read(offset, maxBytes, this::endOf));
        var slice = read.read().slice();
        var bytes = ByteBuffer.allocate(Math.min(copiedBytesMax, read.read().sizeBytes()));
        if (slice != null) {
            try {
                slice.readFully(bytes);
            } finally {
                slice.release();
            }
        }
        return new Batches(read.position(), bytes.flip());
    }

    static BatchDigest digestOf(ByteBuffer header) {
        long baseOffset = BatchLayout.baseOffset(header, 0);
        long nextOffset = BatchLayout.lastOffset(header, 0) + 1;
        long producerId = BatchLayout.producerId(header, 0);
        int count = BatchLayout.recordCount(header, 0);
        var producer = new CRC32C();
        producer.update(
                ByteBuffer.allocate(Long.BYTES + Short.BYTES + Integer.BYTES)
                        .putLong(producerId)
                        .putShort(BatchLayout.producerEpoch(header, 0))
                        .putInt(BatchLayout.baseSequence(header, 0))
                        .flip());
        var digest =
                BatchDigest.newBuilder()
                        .setBaseOffset(baseOffset)
                        .setNextOffset(nextOffset)
                        .setLeaderEpoch(BatchLayout.leaderEpoch(header, 0))
                        .setProducer((int) producer.getValue())
                        .setFiller(count == 0 && producerId == BatchLayout.NO_PRODUCER_ID);
        if (count == nextOffset - baseOffset && !BatchLayout.hasDeleteHorizon(header, 0)) {
            digest.setCrc(BatchLayout.crc(header, 0));
        }
        return digest.build();
    }

    private ProbeResult.Builder describe(
            PartitionLog local, long offset, boolean withSize, ByteBuffer header) {
        result.setLeaderEpoch(
                        offset < local.logStartOffset() ? -1 : local.epochOf(offset).orElse(-1))
                .setCleanedOffset(local.cleaning().cleanedUpTo())
                .setExpiredOffset(local.cleaning().expiredUpTo());
        if (withSize) {
            result.setSizeBytes(local.bytesFrom(offset) + bytesInStore(local, offset));
            result.setBeyondRetention(result.hasBatch() && isBeyondRetention(local, header));
        }
        return result;
    }

    private long bytesInStore(PartitionLog local, long offset) {
        long from = Math.max(offset, result.getStartOffset());
        var tier = partition.tier().remoteAt(local, from);
        if (tier == null) {
            return 0;
        }
        double share =
                (double) (local.logStartOffset() - from)
                        / (tier.getEndOffset() - tier.getStartOffset());
        return (long) (share * TieredLogs.sizeBytes(tier));
    }

    private boolean isBeyondRetention(PartitionLog local, ByteBuffer header) {
        var retention = local.config().retention();
        long timestampMs = BatchLayout.maxTimestamp(header, 0);
        long ageMs = timestampMs < 0 ? 0 : replicaManager.clock().wallMs() - timestampMs;
        long laterBytes = result.getSizeBytes() - BatchLayout.sizeBytes(header, 0);
        return (retention.retentionMs() >= 0 && ageMs > retention.retentionMs())
                || (retention.retentionBytes() >= 0 && laterBytes >= retention.retentionBytes());
    }

    /// A promotion ends the open transactions before any client writes, so the search ends at the
    /// first record after it.
    private void findCommits(long offset) throws IOException {
        var linked = replicaManager.image().links().topic(partition.name().topic());
        int promotedEpoch =
                linked != null && linked.hasOpened()
                        ? linked.getOpened().getLeaderEpoch()
                        : Integer.MAX_VALUE;
        var ended = new HashSet<Long>();
        long scannedBytes = 0;
        for (long next = offset, previous = -1;
                next > previous && scannedBytes < SCAN_BYTES_MAX; ) {
            previous = next;
            var bytes = read(next, SCAN_READ_BYTES, Integer.MAX_VALUE).bytes();
            scannedBytes += bytes.remaining();
            for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
                if (!batch.isControlBatch() && batch.partitionLeaderEpoch() >= promotedEpoch) {
                    return;
                }
                if (batch.isControlBatch() && ended.add(batch.producerId()) && commits(batch)) {
                    result.addCommittingProducerIds(batch.producerId());
                }
                next = batch.nextOffset();
            }
        }
    }

    private static boolean commits(RecordBatch marker) {
        var records = marker.iterator();
        return records.hasNext()
                && ControlRecordType.parse(records.next().key()) == ControlRecordType.COMMIT;
    }

    private <T> CompletableFuture<@Nullable T> onShard(Supplier<@Nullable T> query) {
        return CompletableFuture.supplyAsync(query, partition.shard());
    }

    private static <T> T require(CompletableFuture<@Nullable T> future) throws IOException {
        var value = future.join();
        if (value == null) {
            throw new IOException("the log is unavailable");
        }
        return value;
    }
}
