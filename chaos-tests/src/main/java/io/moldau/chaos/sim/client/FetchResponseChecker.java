package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.disk.SimBatches;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;

/// Checks that fetch responses are correct and let the consumer make progress.
///
/// - If a partition returns records, they include a complete batch. A consumer that receives only a
///   partial batch stalls.
/// - Only the first batch of a response may exceed a size limit.
/// - If any partition has readable records, the response contains records.
/// - Only committed records are returned, and none is skipped.
record FetchResponseChecker(SimCluster cluster) {
    /// @param sessionPartitions the current state of each partition in the fetch session
    void onResponse(
            FetchResponseData response,
            Limits limits,
            Map<TopicPartition, FetchRequest.PartitionData> sessionPartitions) {
        int total = 0;
        PartitionData emptyButReadable = null;
        for (var topic : response.responses()) {
            for (var partitionData : topic.partitions()) {
                int bytes =
                        partitionData.records() == null ? 0 : partitionData.records().sizeInBytes();
                if (bytes > 0) {
                    checkSize(partitionData, total == 0, limits, limits.bytesMax() - total);
                    total += bytes;
                } else if (isReadable(topic.topicId(), partitionData, sessionPartitions)) {
                    emptyButReadable = partitionData;
                }
            }
        }
        if (total == 0 && emptyButReadable != null) {
            throw new InvariantViolation(
                    "the fetch response has no records, but partition %s is readable up to offset %s"
                            .formatted(
                                    emptyButReadable.partitionIndex(),
                                    emptyButReadable.highWatermark()));
        }
    }

    /// The size limits of one fetch request.
    ///
    /// @param partitionBytesMax the limit for each partition
    record Limits(int bytesMax, int partitionBytesMax) {}

    /// A fetch may end before the download of its records does.
    private boolean isReadable(
            Uuid topic,
            PartitionData partitionData,
            Map<TopicPartition, FetchRequest.PartitionData> sessionPartitions) {
        var requested =
                sessionPartitions.get(
                        new TopicPartition(Scenario.TOPIC, partitionData.partitionIndex()));
        return requested != null
                && partitionData.errorCode() == Errors.NONE.code()
                && partitionData.preferredReadReplica() < 0
                && requested.fetchOffset < partitionData.highWatermark()
                && !cluster.replicationChecker()
                        .mayBeRemote(partitionData.partitionIndex(), topic, requested.fetchOffset);
    }

    private void checkSize(
            PartitionData partitionData, boolean isFirst, Limits limits, int remainingBytes) {
        var records = bytesOf(partitionData);
        int bytes = records.limit();
        long firstBatchBytes =
                bytes < BatchLayout.PREFIX_BYTES
                        ? Long.MAX_VALUE
                        : BatchLayout.sizeBytes(records, 0);
        if (cluster.scenario().mayLoseCommitted()
                || (cluster.scenario().has(SimFault.BIT_ROT) && !SimBatches.isValid(records, 0))) {
            return; // The batch may have been replaced, or its length may be corrupt.
        }
        if (firstBatchBytes > bytes) {
            throw new InvariantViolation(
                    "the fetch response has only a partial batch for partition %s: %s bytes"
                            .formatted(partitionData.partitionIndex(), bytes));
        }
        int maxBytes = Math.min(remainingBytes, limits.partitionBytesMax());
        if (bytes > maxBytes && !(isFirst && bytes == firstBatchBytes)) {
            throw new InvariantViolation(
                    "the fetch response has %s bytes for partition %s, but the limit is %s"
                            .formatted(bytes, partitionData.partitionIndex(), maxBytes));
        }
    }

    /// Returns whether the scenario can put a corrupt batch in a response. Besides bit rot, an
    /// unclean election can: records are read from the segment file when the response is sent, and
    /// the log may have been truncated and rewritten by then.
    private boolean mayBeCorrupt() {
        return cluster.scenario().has(SimFault.BIT_ROT) || cluster.scenario().mayLoseCommitted();
    }

    private static ByteBuffer bytesOf(PartitionData partitionData) {
        return partitionData.records() instanceof MemoryRecords records
                ? records.buffer().duplicate()
                : ByteBuffer.allocate(0);
    }

    /// Checks all records from `position` onwards, and returns the next fetch position.
    long checkRecords(PartitionData partitionData, Uuid topic, long position) {
        var records = bytesOf(partitionData);
        long next = position;
        int at = 0;
        while (at + BatchLayout.PREFIX_BYTES <= records.limit()
                && at + BatchLayout.sizeBytes(records, at) <= records.limit()) {
            long base = BatchLayout.baseOffset(records, at);
            if (base <= next
                    && cluster.scenario().has(SimFault.BIT_ROT)
                    && SimBatches.isSubstitute(records, at)) {
                next = Math.max(next, BatchLayout.lastOffset(records, at) + 1);
                at += BatchLayout.HEADER_BYTES;
                continue;
            }
            if (!SimBatches.isValid(records, at)) {
                return onCorruptBatch(partitionData.partitionIndex(), next);
            }
            if (base > next && skipsDeletedRecords(partitionData.partitionIndex(), topic, base)) {
                next = base;
            } else if (base > next) {
                return onGap(partitionData.partitionIndex(), next, base);
            }
            for (int i = (int) (next - base); i < SimBatches.count(records, at); i++) {
                cluster.replicationChecker()
                        .onRead(
                                partitionData.partitionIndex(),
                                topic,
                                base + i,
                                SimBatches.record(records, at, i));
            }
            next = Math.max(next, base + SimBatches.count(records, at));
            at += (int) BatchLayout.sizeBytes(records, at);
        }
        return next;
    }

    /// While tiered storage is disabled, replicas start at different offsets. After it is enabled
    /// again, one may upload records that the next leader no longer has, and leave a gap after
    /// them.
    private boolean skipsDeletedRecords(int partition, Uuid topic, long base) {
        return cluster.scenario().has(SimFault.TIERING_DISABLED)
                && cluster.replicationChecker().isDeletedBelow(partition, topic, base);
    }

    /// Keeps the position, so that the consumer retries until the replica has repaired the
    /// corruption.
    private long onCorruptBatch(int partition, long position) {
        InvariantViolation.require(
                mayBeCorrupt(),
                "a fetch at offset %s of partition %s returned a corrupt batch",
                position,
                partition);
        return position;
    }

    /// Checks a gap before the returned batch. A real consumer would skip the missing records
    /// without noticing.
    private long onGap(int partition, long position, long base) {
        InvariantViolation.require(
                cluster.scenario().mayLoseCommitted(),
                "a fetch at offset %s of partition %s skipped to offset %s",
                position,
                partition,
                base);
        return position;
    }
}
