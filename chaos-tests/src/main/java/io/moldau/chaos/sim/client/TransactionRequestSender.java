package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.cluster.ProducerConnection;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimTransactionApis;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sends the requests of one transactional producer, which waits for one response or timer at a
/// time. A request that the producer no longer waits for still arrives and runs. As real clients
/// do, the producer then gives up that request's connection.
@NullMarked
final class TransactionRequestSender {
    private final SimCluster cluster;
    private final SimRandom random;
    private final boolean keepsEpoch;
    private int attempt;
    private int transactionCoordinator = 1;

    private final List<Runnable> delayed = new ArrayList<>();
    private long connections;
    private Map.Entry<Endpoint, ProducerConnection> awaited =
            Map.entry(Endpoint.of(0), new ProducerConnection(0));

    /// The connections whose last response the producer has read.
    private final Map<Endpoint, ProducerConnection> idle = new HashMap<>();

    /// As in librdkafka, the transaction coordinator has a connection of its own.
    record Endpoint(int nodeId, boolean isTransactionCoordinator) {
        static Endpoint of(int nodeId) {
            return new Endpoint(nodeId, false);
        }
    }

    /// A call to a node.
    interface Request<T> {
        void send(
                SimTransactionApis node,
                ProducerConnection connection,
                Consumer<@Nullable T> reply);
    }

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

    Endpoint anyNode() {
        return Endpoint.of(cluster.randomNode(random).id());
    }

    /// Returns the transaction coordinator that a random node reports, which may be stale. If it
    /// reports none, the producer uses the last one that it knows.
    Endpoint findTransactionCoordinator(String transactionalId) {
        var asked = cluster.randomNode(random);
        int reported =
                CoordinatorPartition.ofTransactions(transactionalId, asked.image())
                        .map(CoordinatorPartition::node)
                        .orElse(asked.id());
        if (reported != PartitionImage.NO_LEADER) {
            transactionCoordinator = reported;
        }
        return new Endpoint(transactionCoordinator, true);
    }

    /// Returns the group coordinator that a random node reports. Without an offsets topic, every
    /// node serves the group, and a producer that keeps its epoch always uses the first.
    Endpoint findGroupCoordinator(String group) {
        var asked = cluster.randomNode(random);
        int reported =
                CoordinatorPartition.of(group, asked.image())
                        .map(CoordinatorPartition::node)
                        .orElse(keepsEpoch ? 1 : asked.id());
        return Endpoint.of(reported == PartitionImage.NO_LEADER ? asked.id() : reported);
    }

    /// Sends a request. The callback receives null if it times out. For a producer that keeps its
    /// epoch, the timeout is shorter than most pauses.
    <T> void send(Endpoint to, Request<T> request, Consumer<@Nullable T> callback) {
        int attemptId = nextAttempt();
        Consumer<@Nullable T> once =
                response -> {
                    if (isCurrent(attemptId)) {
                        attempt++;
                        if (response != null) {
                            onResponse();
                        }
                        callback.accept(response);
                    }
                };
        this.<T>call(to, request, response -> cluster.transmit(() -> once.accept(response)));
        long timeoutMs = keepsEpoch ? random.between(100, 500) : random.between(1_200, 2_500);
        cluster.schedule(timeoutMs, () -> once.accept(null));
    }

    /// Sends a request of the current attempt. `reply` runs on the node.
    <T> void call(Endpoint to, Request<T> request, Consumer<@Nullable T> reply) {
        var reused = idle.remove(to);
        var connection =
                reused == null || reused.isClosed()
                        ? new ProducerConnection(++connections)
                        : reused;
        awaited = Map.entry(to, connection);
        transmit(to.nodeId(), node -> request.send(node, connection, reply));
    }

    /// Called when the producer has read the response to its last request.
    void onResponse() {
        idle.put(awaited.getKey(), awaited.getValue());
    }

    /// Lets some delayed requests arrive now.
    void deliverDelayed() {
        for (var request : delayed) {
            if (random.chance(0.5)) {
                cluster.schedule(0, () -> deliver(request));
            }
        }
    }

    /// Delivers a request, unless the network drops it. A producer that keeps its epoch relies on
    /// its connections, which can delay a request but never repeat it.
    void transmit(int nodeId, Consumer<SimTransactionApis> request) {
        if (cluster.network().shouldInject(SimFault.DROP, 0.03)) {
            return;
        }
        var node = cluster.node(nodeId);
        Runnable onArrival =
                () -> node.deliverToBroker(broker -> request.accept(broker.transactions()));
        boolean isLate = cluster.network().shouldInject(SimFault.DUPLICATE, 0.15);
        if (isLate && keepsEpoch) {
            delayed.add(onArrival);
            cluster.schedule(random.between(1, 3_000), () -> deliver(onArrival));
            return;
        }
        cluster.schedule(cluster.network().delayMs(), onArrival);
        if (isLate) {
            cluster.schedule(random.between(1, 1_500), onArrival);
        }
    }

    private void deliver(Runnable request) {
        if (delayed.remove(request)) {
            request.run();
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
