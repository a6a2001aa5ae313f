package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.CoordinatorPartition;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Manages a member's single connection to its coordinator. A request timeout closes the
/// connection.
final class CoordinatorConnector {
    static final long TIMEOUT_MS = 300;

    private final String group;
    private final Client member;
    private final SimCluster cluster;
    private final SimRandom random;
    private @Nullable SimClientConnection connection;

    CoordinatorConnector(String group, Client member, SimCluster cluster, SimRandom random) {
        this.group = group;
        this.member = member;
        this.cluster = cluster;
        this.random = random;
    }

    @Nullable SimClientConnection connection() {
        return connection;
    }

    /// Returns true if the member is connected. If it is not, first connects to the coordinator
    /// that a random node reports, which may be stale.
    boolean ensureConnected() {
        if (connection == null || !connection.isOpen()) {
            close();
            connection = open(group, cluster, random);
        }
        return connection != null;
    }

    /// Connects to the coordinator that a random node reports. Returns null if either is down.
    static @Nullable SimClientConnection open(String group, SimCluster cluster, SimRandom random) {
        var bootstrapNode = cluster.randomNode(random);
        if (!bootstrapNode.isAlive()) {
            return null;
        }
        int nodeId = CoordinatorPartition.of(group, bootstrapNode.image()).orElseThrow().node();
        return nodeId >= 1 && cluster.node(nodeId).isAlive()
                ? new SimClientConnection(cluster, cluster.node(nodeId))
                : null;
    }

    void close() {
        if (connection != null) {
            connection.close();
            connection = null;
            member.onDisconnected();
        }
    }

    /// Sends a request, or drops it if the member is not connected.
    ///
    /// @param handler runs when the request arrives, with the node and a consumer of the response
    /// @param callback runs in the member when the response arrives
    <T> void send(long timeoutMs, BiConsumer<SimNode, Consumer<T>> handler, Consumer<T> callback) {
        var requestConnection = connection;
        if (requestConnection == null) {
            return;
        }
        var pending = trackRequest(requestConnection, timeoutMs);
        Consumer<T> respond =
                response ->
                        deliverResponse(
                                requestConnection, pending, () -> callback.accept(response));
        requestConnection.sendRequest(() -> handler.accept(requestConnection.node(), respond));
    }

    /// Delivers a response to the member. If the member is paused and the connection closes before
    /// it resumes, the response is lost.
    void deliverResponse(
            SimClientConnection requestConnection, PendingRequest pending, Runnable action) {
        requestConnection.sendResponse(() ->
                member.runWhenResumed(() -> {
                    if (requestConnection.isOpen()) {
                        pending.complete(action);
                    }
                }));
    }

    PendingRequest trackRequest(SimClientConnection requestConnection, long timeoutMs) {
        var pending = new PendingRequest();
        cluster.schedule(
                timeoutMs,
                () -> member.runWhenResumed(() -> onTimeout(requestConnection, pending)));
        return pending;
    }

    @SuppressWarnings("ReferenceEquality") // Compares connection identity.
    private void onTimeout(SimClientConnection requestConnection, PendingRequest pending) {
        if (!pending.isDone && requestConnection == connection) {
            close();
        }
    }

    /// The member that owns the connection.
    interface Client {
        /// Runs the action as soon as the process is not paused. The action is dropped if the
        /// process has stopped.
        void runWhenResumed(Runnable action);

        /// Called when the connection has closed. In-flight requests receive no response.
        void onDisconnected();
    }

    /// An in-flight request.
    static final class PendingRequest {
        private boolean isDone;

        private void complete(Runnable action) {
            if (!isDone) {
                isDone = true;
                action.run();
            }
        }
    }
}
