package io.moldau.chaos.sim.group;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.broker.share.core.SharePartitionSettings;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Checks the deliveries of a share group. It observes requests and responses on the nodes, so it
/// also sees those that the network loses.
///
/// - A request never receives a record that was finished before the request arrived: by an accept
///   or reject with a successful response, or by a dead letter.
/// - No delivery count of a record occurs twice or exceeds the limit.
/// - A leader does not deliver a record while another delivery's lock is valid.
/// - Only rejected records and records at the delivery limit have dead letters.
/// - In the end, each deliverable record was accepted, has a dead letter or was deleted, and no
///   other record was delivered.
final class ShareDeliveryChecker {
    private final SimCluster cluster;
    private final SharePartitionSettings settings;
    private final Map<Position, History> histories = new HashMap<>();
    private final Map<String, Integer> releases = new HashMap<>();
    private long sequence;

    /// The position of a record.
    record Position(PartitionId partition, long offset) {
        @Override
        public String toString() {
            return "offset %s of partition %s".formatted(offset, partition.partition());
        }
    }

    /// The arrival of a request on a node.
    ///
    /// @param nodeMs the time on the node's clock
    /// @param releases how many events before it could release the member's locks
    /// @param leaderEpochs the node's leader epoch of each partition
    record Arrival(
            long sequence,
            String memberId,
            SimNode node,
            long incarnation,
            long nodeMs,
            int releases,
            List<Integer> leaderEpochs) {}

    private static final class History {
        final BitSet deliveryCounts = new BitSet();
        @Nullable Arrival lastDelivery;
        long finishedAt = Long.MAX_VALUE;
        boolean isAcceptRequested;
        boolean isRejectRequested;
        boolean isAcceptConfirmed;
        boolean hasDeadLetter;
    }

    ShareDeliveryChecker(SimCluster cluster, SharePartitionSettings settings) {
        this.cluster = cluster;
        this.settings = settings;
    }

    private History history(Position position) {
        return histories.computeIfAbsent(position, _ -> new History());
    }

    /// After an unclean election an offset can belong to another record, and bit rot can change the
    /// offsets in a batch header.
    private boolean hasStableOffsets() {
        return !cluster.scenario().has(SimFault.BIT_ROT)
                && IntStream.range(0, cluster.scenario().partitions())
                        .noneMatch(cluster.replicationChecker()::hadUncleanElection);
    }

    /// Called before an event that can release the member's locks.
    void onRelease(String memberId) {
        releases.merge(memberId, 1, Integer::sum);
    }

    Arrival onRequest(
            String memberId, SimNode node, Map<Position, AcknowledgeType> acknowledgements) {
        acknowledgements.forEach((position, type) -> {
            history(position).isAcceptRequested |= type == AcknowledgeType.ACCEPT;
            history(position).isRejectRequested |= type == AcknowledgeType.REJECT;
        });
        if (acknowledgements.containsValue(AcknowledgeType.RELEASE)) {
            onRelease(memberId);
        }
        return arrival(memberId, node);
    }

    private Arrival arrival(String memberId, SimNode node) {
        var leaderEpochs =
                IntStream.range(0, cluster.scenario().partitions())
                        .mapToObj(partition -> node.replica(partition).activeLeaderEpoch())
                        .toList();
        return new Arrival(
                ++sequence,
                memberId,
                node,
                node.incarnation(),
                node.nowMs(),
                releases.getOrDefault(memberId, 0),
                leaderEpochs);
    }

    /// Called when a response confirms the acknowledgements of one partition.
    void onAcknowledged(PartitionId partition, Map<Position, AcknowledgeType> acknowledgements) {
        acknowledgements.forEach((position, type) -> {
            if (position.partition().equals(partition)
                    && (type == AcknowledgeType.ACCEPT || type == AcknowledgeType.REJECT)) {
                var history = history(position);
                history.finishedAt = Math.min(history.finishedAt, ++sequence);
                history.isAcceptConfirmed |= type == AcknowledgeType.ACCEPT;
            }
        });
    }

    void onDelivered(Arrival request, PartitionId partition, AcquiredRecords range) {
        int count = range.deliveryCount();
        require(
                count >= 1 && count <= settings.deliveryLimit(),
                "offset %s has delivery count %s, but the limit is %s",
                range.firstOffset(),
                count,
                settings.deliveryLimit());
        for (long offset = range.firstOffset();
                offset <= range.lastOffset() && hasStableOffsets();
                offset++) {
            var position = new Position(partition, offset);
            var history = history(position);
            require(
                    request.sequence() < history.finishedAt,
                    "%s was delivered after it was finished",
                    position);
            require(
                    !history.deliveryCounts.get(count),
                    "%s was delivered twice with delivery count %s",
                    position,
                    count);
            if (count >= history.deliveryCounts.length()) {
                require(
                        history.lastDelivery == null
                                || !holdsLock(
                                        history.lastDelivery,
                                        request.node(),
                                        partition.partition()),
                        "%s was delivered while it was locked",
                        position);
                history.lastDelivery = request;
            }
            history.deliveryCounts.set(count);
        }
    }

    /// Returns true if the locks that `holder` has acquired are certainly valid on `node`.
    private boolean holdsLock(Arrival holder, SimNode node, int partition) {
        int leaderEpoch = holder.leaderEpochs().get(partition);
        return holder.node().id() == node.id()
                && holder.incarnation() == node.incarnation()
                && leaderEpoch >= 0
                && leaderEpoch == node.replica(partition).activeLeaderEpoch()
                && holder.releases() == releases.getOrDefault(holder.memberId(), 0)
                && node.nowMs() < holder.nodeMs() + settings.lockDurationMs();
    }

    void onDeadLetter(Position position, int deliveryCount) {
        var history = history(position);
        if (hasStableOffsets()) {
            require(
                    history.isRejectRequested || deliveryCount >= settings.deliveryLimit(),
                    "%s has a dead letter after %s deliveries, but was not rejected",
                    position,
                    deliveryCount);
            require(
                    history.hasDeadLetter || !history.isAcceptConfirmed,
                    "%s has a dead letter, but was accepted",
                    position);
        }
        history.hasDeadLetter = true;
        history.finishedAt = Math.min(history.finishedAt, ++sequence);
    }

    /// The final check of one partition, against all of its batches.
    void checkCompleteness(PartitionId partition, Supplier<List<RecordBatch>> batches) {
        if (!hasStableOffsets()) {
            return;
        }
        var isCommitted = new HashMap<Long, Boolean>();
        long followingOffset = Long.MAX_VALUE;
        boolean mayLackMarkers = false;
        // In reverse order, each transaction's marker precedes its records.
        for (var batch : batches.get().reversed()) {
            // Retention can overtake the replay, which then misses the markers that follow.
            if (batch.nextOffset() < followingOffset
                    && cluster.replicationChecker()
                            .isDeletedBelow(
                                    partition.partition(),
                                    partition.topicId(),
                                    batch.nextOffset() + 1)) {
                isCommitted.clear();
                mayLackMarkers = true;
            }
            followingOffset = batch.baseOffset();
            if (batch.isControlBatch()) {
                isCommitted.put(
                        batch.producerId(),
                        ControlRecordType.parse(batch.iterator().next().key())
                                == ControlRecordType.COMMIT);
            }
            if (mayLackMarkers
                    && batch.isTransactional()
                    && !isCommitted.containsKey(batch.producerId())) {
                continue;
            }
            boolean isDeliverable =
                    !batch.isControlBatch()
                            && (!settings.isReadCommitted()
                                    || !batch.isTransactional()
                                    || isCommitted.getOrDefault(batch.producerId(), false));
            for (long offset = batch.baseOffset(); offset <= batch.lastOffset(); offset++) {
                var position = new Position(partition, offset);
                var history = history(position);
                require(
                        isDeliverable || history.deliveryCounts.isEmpty(),
                        "%s was delivered, but is a marker or an aborted record",
                        position);
                require(
                        !isDeliverable
                                || !settings.hasDeadLetterTopic()
                                || cluster.replicationChecker()
                                        .isDeletedBelow(
                                                partition.partition(),
                                                partition.topicId(),
                                                offset + 1)
                                || history.isAcceptRequested
                                || history.hasDeadLetter,
                        "%s was lost: it was not accepted and has no dead letter",
                        position);
            }
        }
    }

    static List<RecordBatch> batchesOf(PartitionLog log) {
        var batches = new ArrayList<RecordBatch>();
        for (long offset = log.logStartOffset();
                offset < log.logEndOffset();
                offset = batches.getLast().nextOffset()) {
            var slice = log.readWhole(offset, 1 << 20).slice();
            var bytes = ByteBuffer.allocate(slice.length());
            slice.readFully(bytes);
            slice.release();
            MemoryRecords.readableRecords(bytes.flip()).batches().forEach(batches::add);
        }
        return batches;
    }
}
