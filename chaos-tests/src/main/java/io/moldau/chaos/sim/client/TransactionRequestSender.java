package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimTransactionApis;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.PartitionImage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sends the requests of one transactional producer, which waits for one response or timer at a
/// time. A request that the producer no longer waits for still arrives and runs.
@NullMarked
final class TransactionRequestSender {
    private final SimCluster cluster;
    private final SimRandom random;
    private final boolean keepsEpoch;
    private int attempt;
    private int transactionCoordinator = 1;

    /// A call to a node, and the consumer of its response.
    interface Request<T> extends BiConsumer<SimTransactionApis, Consumer<@Nullable T>> {}

    TransactionRequestSender(SimCluster cluster, SimRandom random, boolean keepsEpoch) {
        this.cluster = cluster;
        this.random = random;
        this.keepsEpoch = keepsEpoch;
    }

    /// Stops waiting for all earlier responses and timers, and returns the number of the next.
    int nextAttempt() {
        return ++attempt;
    }

    boolean isCurrent(int attemptId) {
        return attemptId == attempt;
    }

    int anyNode() {
        return cluster.randomNode(random).id();
    }

    /// Returns the transaction coordinator that a random node reports, which may be stale. If it
    /// reports none, the producer uses the last one that it knows.
    int findTransactionCoordinator(String transactionalId) {
        var asked = cluster.randomNode(random);
        int reported =
                CoordinatorPartition.ofTransactions(transactionalId, asked.image())
                        .map(CoordinatorPartition::node)
                        .orElse(asked.id());
        if (reported != PartitionImage.NO_LEADER) {
            transactionCoordinator = reported;
        }
        return transactionCoordinator;
    }

    /// Returns the group coordinator that a random node reports. Without an offsets topic, every
    /// node serves the group, and a producer that keeps its epoch always uses the first.
    int findGroupCoordinator(String group) {
        var asked = cluster.randomNode(random);
        int reported =
                CoordinatorPartition.of(group, asked.image())
                        .map(CoordinatorPartition::node)
                        .orElse(keepsEpoch ? 1 : asked.id());
        return reported == PartitionImage.NO_LEADER ? asked.id() : reported;
    }

    /// Sends a request. The callback receives null if it times out. For a producer that keeps its
    /// epoch, the timeout is shorter than most pauses.
    <T> void send(int nodeId, Request<T> request, Consumer<@Nullable T> callback) {
        int attemptId = nextAttempt();
        Consumer<@Nullable T> once =
                response -> {
                    if (isCurrent(attemptId)) {
                        attempt++;
                        callback.accept(response);
                    }
                };
        transmit(
                nodeId,
                node ->
                        request.accept(
                                node, response -> cluster.transmit(() -> once.accept(response))));
        long timeoutMs = keepsEpoch ? random.between(100, 500) : random.between(1_200, 2_500);
        cluster.schedule(timeoutMs, () -> once.accept(null));
    }

    /// Delivers a request, unless the network drops it. Duplicates are rarer for a producer that
    /// keeps its epoch, because each may exempt a transaction from the checks.
    void transmit(int nodeId, Consumer<SimTransactionApis> request) {
        if (cluster.network().shouldInject(SimFault.DROP, 0.03)) {
            return;
        }
        var node = cluster.node(nodeId);
        Runnable onArrival =
                () -> node.deliverToBroker(broker -> request.accept(broker.transactions()));
        cluster.schedule(cluster.network().delayMs(), onArrival);
        if (cluster.network().shouldInject(SimFault.DUPLICATE, keepsEpoch ? 0.05 : 0.15)) {
            cluster.schedule(random.between(1, 1_500), onArrival);
        }
    }

    void scheduleStep(Runnable step) {
        scheduleIfCurrent(nextAttempt(), random.between(1, 30), step);
    }

    void scheduleIfCurrent(int attemptId, long delayMs, Runnable step) {
        cluster.schedule(
                delayMs,
                () -> {
                    if (isCurrent(attemptId)) {
                        step.run();
                    }
                });
    }
}
