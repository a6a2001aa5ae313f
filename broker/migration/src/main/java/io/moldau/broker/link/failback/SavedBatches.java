package io.moldau.broker.link.failback;

import io.moldau.broker.partition.ReplicaManager;
import io.moldau.env.Disk;
import io.moldau.log.layout.DroppedOffsets;
import io.moldau.log.layout.SavedRecords;
import io.moldau.log.layout.StrayRecords;
import io.moldau.log.layout.StrayRecords.Outcome;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.LogProbe;
import io.moldau.proto.link.ProbeResult;
import io.moldau.proto.link.Rewind;
import io.moldau.proto.link.SavedBatch;
import io.moldau.proto.link.SavedProbe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Answers a probe from the saved records of this node; see `failback.proto`. Blocks.
@NullMarked
final class SavedBatches {
    private SavedBatches() {}

    /// Returns a live node that was in sync when it saved, or else the leader, or else `NO_LEADER`.
    /// The copy of another replica may have batches that no export prints.
    static int holderOf(Rewind rewind, ClusterImage image) {
        for (int nodeId : rewind.getSavedByList()) {
            var node = image.node(nodeId);
            if (node != null && !node.fenced()) {
                return nodeId;
            }
        }
        var topic = image.topic(Uuid.fromString(rewind.getTopicId()));
        return topic == null
                ? PartitionImage.NO_LEADER
                : topic.partitions().get(rewind.getPartition()).leader();
    }

    /// Returns true if the rewind has saved records, and a probe of them can succeed once the
    /// partition has a leader.
    static boolean exist(Rewind rewind, ClusterImage image) {
        return RewindTable.savedRecords(rewind) > 0
                && (holderOf(rewind, image) != PartitionImage.NO_LEADER
                        || image.topic(Uuid.fromString(rewind.getTopicId())) != null);
    }

    static LogProbe.Builder probeOf(Rewind rewind) {
        return LogProbe.newBuilder()
                .setTopicId(rewind.getTopicId())
                .setPartition(rewind.getPartition())
                .setSaved(
                        SavedProbe.newBuilder()
                                .setTopic(rewind.getTopic())
                                .setRewindId(rewind.getTask().getId()));
    }

    static ProbeResult read(ReplicaManager replicas, LogProbe probe) {
        var request = probe.getSaved();
        var partition = new TopicPartition(request.getTopic(), probe.getPartition());
        var copies =
                replicas.logManager().directories().stream()
                        .filter(directory -> directory.isOnline())
                        .flatMap(directory -> Stream.ofNullable(directory.logs()))
                        .flatMap(logs ->
                                logs
                                        .truncatedCopies()
                                        .saved(Uuid.fromString(probe.getTopicId()), partition)
                                        .stream())
                        .toList();
        try {
            var batches =
                    request.getAmongCount() > 0
                            ? find(copies, request.getAmongList())
                            : list(copies, request);
            return ProbeResult.newBuilder().addAllSaved(batches).build();
        } catch (IOException _) {
            return PartitionProbe.UNAVAILABLE;
        }
    }

    private static List<SavedBatch> list(List<SavedRecords> copies, SavedProbe request)
            throws IOException {
        var batches = new ArrayList<SavedBatch>();
        var longest =
                copies.stream()
                        .filter(copy -> copy.rewindId() == request.getRewindId())
                        .max(Comparator.comparingLong(SavedRecords::endOffset));
        if (longest.isPresent()) {
            scan(
                    longest.get(),
                    request.getOffset(),
                    batch -> batches.add(batch) && batches.size() < request.getMaxBatches());
        }
        return batches;
    }

    /// A batch that is committed in the request counts only if it is committed here too.
    private static List<SavedBatch> find(List<SavedRecords> copies, List<SavedBatch> among)
            throws IOException {
        var held = new HashSet<SavedBatch>();
        long end = among.getLast().getNextOffset();
        var wanted = new HashSet<>(among);
        for (var copy : copies) {
            scan(
                    copy,
                    among.getFirst().getBaseOffset(),
                    batch -> {
                        if (batch.getBaseOffset() >= copy.firstOffset()) {
                            Stream.of(batch, batch.toBuilder().setCommitted(false).build())
                                    .filter(wanted::contains)
                                    .forEach(held::add);
                        }
                        return batch.getNextOffset() < end;
                    });
        }
        return among.stream().filter(held::contains).toList();
    }

    private static void scan(SavedRecords copy, long offset, Predicate<SavedBatch> action)
            throws IOException {
        StrayRecords.readBatches(
                copy.path(),
                offset,
                DroppedOffsets.read(Disk.system(), copy.path()),
                (batch, outcome) ->
                        action.test(
                                SavedBatch.newBuilder()
                                        .setBaseOffset(batch.baseOffset())
                                        .setNextOffset(batch.nextOffset())
                                        .setLeaderEpoch(batch.partitionLeaderEpoch())
                                        .setCrc((int) batch.checksum())
                                        .setCommitted(
                                                outcome == Outcome.COMMITTED
                                                        || outcome == Outcome.NO_TRANSACTION)
                                        .build()));
    }
}
