package io.moldau.chaos.sim.client;

import io.moldau.broker.partition.AppendJob;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.disk.Batches;
import io.moldau.chaos.sim.disk.Records;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Violation;
import io.moldau.log.AppendResult;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// A producer that sends one batch at a time and retries it until it is acknowledged. Some
/// instances use `acks=1` instead, and never retry.
public final class SimProducer {
    private static final long TIMEOUT_MS = 300;
    private static final int REFUSED = -1;
    private static final int OUT_OF_ORDER = -2;

    private final int id;
    private final SimCluster cluster;
    private final Luck luck;
    private final int partition;
    private final boolean acksAll;
    private final long intervalMs;
    private int epoch;
    private long sequence = 1;

    /// The number of records in the last batch.
    private int sent;

    private int attempt;
    private boolean outstanding;
    private boolean stopped;

    public SimProducer(int id, SimCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        luck = new Luck(cluster.mix().seed(), 500 + id);
        partition = luck.below(cluster.mix().partitions());
        acksAll = id == 0 || luck.chance(0.6);
        intervalMs = luck.between(4, 40);
        next();
    }

    public void stop() {
        stopped = true;
    }

    public boolean isDone() {
        return stopped && !outstanding;
    }

    private void next() {
        if (!stopped) {
            sequence += sent;
            sent = Batches.countFrom(Records.of(id + 1, epoch, sequence, acksAll));
            outstanding = acksAll;
            send();
            if (!acksAll) {
                cluster.timeline().in(luck.between(1, intervalMs * 2), this::next);
            }
        }
    }

    private void send() {
        int number = ++attempt;
        long record = Records.of(id + 1, epoch, sequence, acksAll);
        int leader = cluster.partition(partition).leader();
        boolean guesses = leader < 0 || luck.chance(0.1);
        var node = cluster.node(guesses ? 1 + luck.below(cluster.mix().nodes()) : leader);
        if (!cluster.network().strikes(Fault.DROP, 0.03)) {
            cluster.timeline().in(cluster.network().delayMs(), () -> request(node, record, number));
        }
        if (acksAll && cluster.network().strikes(Fault.DUPLICATE, 0.05)) {
            cluster.timeline().in(luck.between(1, 600), () -> request(node, record, number));
        }
        if (acksAll) {
            cluster.timeline().in(luck.between(TIMEOUT_MS / 2, TIMEOUT_MS), () -> retry(number));
        }
    }

    private void request(SimNode node, long record, int number) {
        node.deliver(
                node.life(),
                () -> {
                    var broker = node.broker();
                    var topic = node.replica(partition).topicId();
                    if (broker != null && topic != null) {
                        boolean waits = acksAll && !cluster.rules().answersBeforeCommit();
                        boolean idempotent = acksAll && cluster.rules().recognizesRetries();
                        broker.append(
                                partition,
                                Batches.of(record, idempotent),
                                waits,
                                (int) TIMEOUT_MS,
                                item -> answer(node, topic, record, number, offsetOf(item)));
                    }
                });
    }

    /// Returns the base offset, or a negative code if the batch was rejected.
    private static long offsetOf(AppendJob.Item item) {
        return switch (item.result()) {
            case null -> REFUSED;
            case AppendResult.Appended appended -> appended.baseOffset();
            case AppendResult.Duplicate copy -> copy.baseOffset();
            case AppendResult.Refused(var error, _, _) ->
                    error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER ? OUT_OF_ORDER : REFUSED;
        };
    }

    private void answer(SimNode node, Uuid topic, long record, int number, long offset) {
        if (cluster.network().strikes(Fault.DROP, 0.03)) {
            return;
        }
        cluster.timeline()
                .in(
                        cluster.network().delayMs(),
                        () -> {
                            if (acksAll && offset >= 0) {
                                acknowledged(topic, record, number, offset);
                            } else if (offset == OUT_OF_ORDER && number == attempt) {
                                onOutOfOrder(node);
                            } else if (acksAll && number == attempt) {
                                cluster.timeline().in(luck.between(5, 40), () -> retry(number));
                            }
                        });
    }

    /// Handles `OUT_OF_ORDER_SEQUENCE_NUMBER`. A deposed leader may lack the last batch. The
    /// current leader has lost either the batch or the producer's state, so the producer bumps its
    /// epoch, as Kafka's clients do.
    private void onOutOfOrder(SimNode node) {
        int ledEpoch = node.isAlive() ? node.replica(partition).ledEpoch() : REFUSED;
        if (ledEpoch == cluster.partition(partition).leaderEpoch()) {
            if (!cluster.mix().forgetsProducers()) {
                throw new Violation(
                        "node %s has lost the state of producer %s before sequence %s"
                                .formatted(node.id(), id, sequence));
            }
            epoch++;
            sequence = 1;
            sent = Batches.countFrom(Records.of(id + 1, epoch, sequence, acksAll));
        }
        int number = attempt;
        cluster.timeline().in(luck.between(5, 40), () -> retry(number));
    }

    /// Handles an acknowledgement, which may belong to an earlier attempt.
    private void acknowledged(Uuid topic, long record, int number, long offset) {
        for (int i = 0; i < Batches.countFrom(record); i++) {
            cluster.oracle().onAcknowledged(partition, topic, record + i, offset + i);
        }
        boolean isThisOne =
                outstanding
                        && Records.epoch(record) == epoch
                        && Records.sequence(record) == sequence;
        if (isThisOne && number <= attempt) {
            outstanding = false;
            attempt++;
            cluster.timeline().in(luck.between(1, intervalMs * 2), this::next);
        }
    }

    private void retry(int number) {
        if (outstanding && number == attempt) {
            send();
        }
    }
}
