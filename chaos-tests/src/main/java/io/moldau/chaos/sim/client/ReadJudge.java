package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.client.SimReader.Limits;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.disk.Batches;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Violation;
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
final class ReadJudge {
    private final SimCluster cluster;

    ReadJudge(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// @param asked the current state of each partition in the fetch session
    void onAnswer(
            FetchResponseData answer,
            Limits limits,
            Map<TopicPartition, FetchRequest.PartitionData> asked) {
        int total = 0;
        PartitionData starving = null;
        for (var topic : answer.responses()) {
            for (var found : topic.partitions()) {
                int bytes = found.records() == null ? 0 : found.records().sizeInBytes();
                if (bytes > 0) {
                    checkSize(found, total == 0, limits, limits.bytesMax() - total);
                    total += bytes;
                } else if (isReadable(found, asked)) {
                    starving = found;
                }
            }
        }
        if (total == 0 && starving != null) {
            throw new Violation(
                    "the fetch response has no records, but partition %s is readable up to offset %s"
                            .formatted(starving.partitionIndex(), starving.highWatermark()));
        }
    }

    private static boolean isReadable(
            PartitionData found, Map<TopicPartition, FetchRequest.PartitionData> asked) {
        var wanted = asked.get(new TopicPartition(Mix.TOPIC, found.partitionIndex()));
        return wanted != null
                && found.errorCode() == Errors.NONE.code()
                && found.preferredReadReplica() < 0
                && wanted.fetchOffset < found.highWatermark();
    }

    private void checkSize(PartitionData found, boolean isFirst, Limits limits, int left) {
        var records = bytesOf(found);
        int bytes = records.limit();
        long first =
                bytes < BatchLayout.PREFIX_BYTES
                        ? Long.MAX_VALUE
                        : BatchLayout.sizeBytes(records, 0);
        if (cluster.mix().allowsUncleanElections()
                || (cluster.mix().has(Fault.BIT_ROT) && !Batches.isWhole(records, 0))) {
            return; // The batch may have been replaced, or its length may be corrupt.
        }
        if (first > bytes) {
            throw new Violation(
                    "the fetch response has only a partial batch for partition %s: %s bytes"
                            .formatted(found.partitionIndex(), bytes));
        }
        int room = Math.min(left, limits.partitionBytesMax());
        if (bytes > room && !(isFirst && bytes == first)) {
            throw new Violation(
                    "the fetch response has %s bytes for partition %s, but the limit is %s"
                            .formatted(bytes, found.partitionIndex(), room));
        }
    }

    /// Returns whether the scenario can put a corrupt batch in a response. Besides bit rot, an
    /// unclean election can: records are read from the segment file when the response is sent, and
    /// the log may have been truncated and rewritten by then.
    private boolean mayBeIllegible() {
        return cluster.mix().has(Fault.BIT_ROT) || cluster.mix().allowsUncleanElections();
    }

    private static ByteBuffer bytesOf(PartitionData found) {
        return found.records() instanceof MemoryRecords records
                ? records.buffer().duplicate()
                : ByteBuffer.allocate(0);
    }

    /// Checks all records from `position` onwards, and returns the next fetch position.
    long read(PartitionData found, Uuid topic, long position) {
        var records = bytesOf(found);
        long next = position;
        int at = 0;
        while (at + BatchLayout.PREFIX_BYTES <= records.limit()
                && at + BatchLayout.sizeBytes(records, at) <= records.limit()) {
            long base = BatchLayout.baseOffset(records, at);
            if (!Batches.isWhole(records, at)) {
                return onIllegible(found.partitionIndex(), next);
            }
            if (base > next) {
                return onGap(found.partitionIndex(), next, base);
            }
            for (int i = (int) (next - base); i < Batches.count(records, at); i++) {
                cluster.oracle()
                        .onRead(
                                found.partitionIndex(),
                                topic,
                                base + i,
                                Batches.record(records, at, i));
            }
            next = Math.max(next, base + Batches.count(records, at));
            at += (int) BatchLayout.sizeBytes(records, at);
        }
        return next;
    }

    /// Keeps the position, so that the consumer retries until the replica has repaired the
    /// corruption.
    private long onIllegible(int partition, long position) {
        Violation.unless(
                mayBeIllegible(),
                "a fetch at offset %s of partition %s returned a corrupt batch",
                position,
                partition);
        return position;
    }

    /// Checks a gap before the returned batch. A real consumer would skip the missing records
    /// without noticing.
    private long onGap(int partition, long position, long base) {
        Violation.unless(
                cluster.mix().allowsUncleanElections(),
                "a fetch at offset %s of partition %s skipped to offset %s",
                position,
                partition,
                base);
        return position;
    }

    /// Checks an `OFFSET_OUT_OF_RANGE` error, which makes a consumer reset its position and so
    /// repeat or skip records.
    void onOutOfRange(int partition, Uuid topic, long position) {
        cluster.oracle().onOutOfRange(partition, topic, position);
    }
}
