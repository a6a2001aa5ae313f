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

/// Objects to answers that a consumer cannot go on with, or should never get.
///
/// - Where a partition has records in an answer, there is a whole batch of them: a reader that gets
///   a part and nothing else is stuck.
/// - No limit is exceeded but by the answer's first batch.
/// - Where there is something to read, the answer has records.
/// - What is read is committed, and nothing is passed over.
final class ReadJudge {
    private final SimCluster cluster;

    ReadJudge(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// @param asked what the session has of each partition by now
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
                    "a reader gets nothing, and partition %s is readable to %s"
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
            return; // It may be another one than was read, or its size what has rotted.
        }
        if (first > bytes) {
            throw new Violation(
                    "a reader gets a part of a batch of partition %s and nothing else: %s bytes"
                            .formatted(found.partitionIndex(), bytes));
        }
        int room = Math.min(left, limits.partitionBytesMax());
        if (bytes > room && !(isFirst && bytes == first)) {
            throw new Violation(
                    "a reader gets %s bytes of partition %s, and there is room for %s"
                            .formatted(bytes, found.partitionIndex(), room));
        }
    }

    /// An answer is read from the log's file when it is sent. Only an unclean election takes back
    /// what readers were shown, and then others' records may be there by that time.
    private boolean mayBeIllegible() {
        return cluster.mix().has(Fault.BIT_ROT) || cluster.mix().allowsUncleanElections();
    }

    private static ByteBuffer bytesOf(PartitionData found) {
        return found.records() instanceof MemoryRecords records
                ? records.buffer().duplicate()
                : ByteBuffer.allocate(0);
    }

    /// Looks at all records from `position` on. Returns where to go on.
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

    /// A reader that finds out asks again, until the replica has mended what has rotted.
    private long onIllegible(int partition, long position) {
        Violation.unless(
                mayBeIllegible(),
                "a reader at %s of partition %s gets an illegible batch",
                position,
                partition);
        return position;
    }

    /// A real reader would go on behind it, and never know what it has missed.
    private long onGap(int partition, long position, long base) {
        Violation.unless(
                cluster.mix().allowsUncleanElections(),
                "a reader at %s of partition %s gets a batch from %s on",
                position,
                partition,
                base);
        return position;
    }

    /// Then a reader begins anew, or passes over records.
    void onOutOfRange(int partition, Uuid topic, long position) {
        cluster.oracle().onOutOfRange(partition, topic, position);
    }
}
