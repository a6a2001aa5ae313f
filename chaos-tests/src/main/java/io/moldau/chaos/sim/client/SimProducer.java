package io.moldau.chaos.sim.client;

import io.moldau.broker.partition.AppendJob;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.disk.KeyedBatches;
import io.moldau.chaos.sim.disk.SimBatches;
import io.moldau.chaos.sim.disk.SimRecords;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.log.AppendResult;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// A producer that sends one batch at a time and retries it until it is acknowledged. Some
/// instances use `acks=1` instead, and never retry.
public final class SimProducer {
    private static final long TIMEOUT_MS = 300;
    private static final int ANY_PARTITION = -1;
    private static final int REJECTED = -1;
    private static final int OUT_OF_ORDER = -2;

    private final int id;
    private final SimCluster cluster;
    private final SimRandom random;
    private final int partition;
    private final boolean acksAll;
    private final long intervalMs;
    private int epoch;
    private long sequence = 1;

    /// The number of records in the last batch.
    private int lastBatchRecords;

    private int attempt;
    private boolean inFlight;
    private boolean stopped;
    private long acknowledgedAtMs;

    public SimProducer(int id, SimCluster cluster) {
        this(id, cluster, ANY_PARTITION);
    }

    /// Creates a producer that writes to the given partition with `acks=all`.
    public SimProducer(int id, SimCluster cluster, int fixedPartition) {
        this.id = id;
        this.cluster = cluster;
        random = new SimRandom(cluster.scenario().seed(), 500 + id);
        boolean isFixed = fixedPartition != ANY_PARTITION;
        partition = isFixed ? fixedPartition : random.below(cluster.scenario().partitions());
        acksAll = isFixed || id == 0 || random.chance(0.6);
        intervalMs = random.between(4, isCompacted() ? 10 : 40);
        sendNextBatch();
    }

    public void stop() {
        stopped = true;
    }

    /// Sends the last batch again, as if its acknowledgement had been lost. The producer must be
    /// done.
    public void retryLastBatch() {
        if (acksAll) {
            inFlight = true;
            send();
        }
    }

    /// Returns when the last batch was acknowledged, or 0 if none was.
    public long acknowledgedAtMs() {
        return acknowledgedAtMs;
    }

    public boolean isDone() {
        return stopped && !inFlight;
    }

    private void sendNextBatch() {
        if (!stopped) {
            sequence += lastBatchRecords;
            lastBatchRecords =
                    SimBatches.recordCountFor(SimRecords.of(id + 1, epoch, sequence, acksAll));
            inFlight = acksAll;
            send();
            if (!acksAll) {
                cluster.schedule(random.between(1, intervalMs * 2), this::sendNextBatch);
            }
        }
    }

    private void send() {
        int attemptId = ++attempt;
        long record = SimRecords.of(id + 1, epoch, sequence, acksAll);
        int leader = cluster.partition(partition).leader();
        boolean picksRandomNode = leader < 0 || random.chance(0.1);
        var node = picksRandomNode ? cluster.randomNode(random) : cluster.node(leader);
        cluster.transmit(() -> deliverRequest(node, record, attemptId));
        if (acksAll && cluster.network().shouldInject(SimFault.DUPLICATE, 0.05)) {
            cluster.schedule(random.between(1, 600), () -> deliverRequest(node, record, attemptId));
        }
        if (acksAll) {
            cluster.schedule(random.between(TIMEOUT_MS / 2, TIMEOUT_MS), () -> retry(attemptId));
        }
    }

    private void deliverRequest(SimNode node, long record, int attemptId) {
        node.deliverToBroker(broker -> {
            var topic = node.replica(partition).topicId();
            if (topic != null) {
                boolean waitsForCommit = acksAll && !cluster.hooks().acknowledgesBeforeCommit();
                boolean idempotent = acksAll && cluster.hooks().deduplicatesRetries();
                broker.append(
                        partition,
                        isCompacted()
                                ? KeyedBatches.of(record, idempotent)
                                : SimBatches.of(record, idempotent),
                        waitsForCommit,
                        (int) TIMEOUT_MS,
                        item -> sendResponse(node, topic, record, attemptId, offsetOf(item)));
            }
        });
    }

    private boolean isCompacted() {
        return partition == cluster.scenario().compactedLog();
    }

    /// Returns the base offset, or a negative code if the batch was rejected.
    private static long offsetOf(AppendJob.Item item) {
        return switch (item.result()) {
            case null -> REJECTED;
            case AppendResult.Appended appended -> appended.baseOffset();
            case AppendResult.Duplicate duplicate -> duplicate.baseOffset();
            case AppendResult.Rejected(var error, _, _) ->
                    error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER ? OUT_OF_ORDER : REJECTED;
        };
    }

    private void sendResponse(SimNode node, Uuid topic, long record, int attemptId, long offset) {
        // A deposed leader may be elected again before its response arrives.
        boolean isFromCurrentLeader = offset == OUT_OF_ORDER && isCurrentLeader(node);
        cluster.transmit(() -> {
            if (acksAll && offset >= 0) {
                onAcknowledged(topic, record, attemptId, offset);
            } else if (offset == OUT_OF_ORDER && attemptId == attempt) {
                onOutOfOrder(node, isFromCurrentLeader);
            } else if (acksAll && attemptId == attempt) {
                cluster.schedule(random.between(5, 40), () -> retry(attemptId));
            }
        });
    }

    private boolean isCurrentLeader(SimNode node) {
        return node.isAlive()
                && node.replica(partition).activeLeaderEpoch()
                        == cluster.partition(partition).leaderEpoch();
    }

    /// Handles `OUT_OF_ORDER_SEQUENCE_NUMBER`. A deposed leader may lack the last batch. The
    /// current leader has lost either the batch or the producer's state, so the producer bumps its
    /// epoch, as Kafka's clients do.
    private void onOutOfOrder(SimNode node, boolean isFromCurrentLeader) {
        if (isFromCurrentLeader) {
            if (!cluster.scenario().mayRemoveRecords()) {
                throw new InvariantViolation(
                        "node %s has lost the state of producer %s before sequence %s"
                                .formatted(node.id(), id, sequence));
            }
            epoch++;
            sequence = 1;
            lastBatchRecords =
                    SimBatches.recordCountFor(SimRecords.of(id + 1, epoch, sequence, acksAll));
        }
        int attemptId = attempt;
        cluster.schedule(random.between(5, 40), () -> retry(attemptId));
    }

    /// Handles an acknowledgement, which may belong to an earlier attempt.
    private void onAcknowledged(Uuid topic, long record, int attemptId, long offset) {
        for (int i = 0; !isCompacted() && i < SimBatches.recordCountFor(record); i++) {
            cluster.replicationChecker().onAcknowledged(partition, topic, record + i, offset + i);
        }
        boolean isCurrentBatch =
                inFlight
                        && SimRecords.epoch(record) == epoch
                        && SimRecords.sequence(record) == sequence;
        if (isCurrentBatch && attemptId <= attempt) {
            inFlight = false;
            acknowledgedAtMs = cluster.scheduler().nowMs();
            attempt++;
            cluster.schedule(random.between(1, intervalMs * 2), this::sendNextBatch);
        }
    }

    private void retry(int attemptId) {
        if (inFlight && attemptId == attempt) {
            send();
        }
    }
}
