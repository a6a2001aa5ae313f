package io.moldau.chaos.sim.group;

import io.moldau.broker.group.ShareGroupCoordinator;
import io.moldau.broker.group.share.ShareHeartbeat;
import io.moldau.broker.group.share.ShareHeartbeatResult;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// One process of a share consumer. It sends heartbeats, and has a session with the leader of each
/// assigned partition.
final class SimShareMember implements CoordinatorConnector.Client {
    private static final long STEP_MS = 50;

    private final SimShareGroup group;
    private final SimCluster cluster;
    private final String id;
    private final CoordinatorConnector coordinator;
    private final Map<Integer, SimShareSession> sessions = new TreeMap<>();
    private List<PartitionId> assignment = List.of();
    private ClusterImage metadata;
    private int epoch = ShareHeartbeat.JOINING;
    private long nextHeartbeatMs;
    private long pausedUntilMs;
    private boolean isStopped;

    SimShareMember(SimShareGroup group, String id) {
        this.group = group;
        this.cluster = group.cluster();
        this.id = id;
        this.coordinator =
                new CoordinatorConnector(SimShareGroup.NAME, this, cluster, group.random());
        this.metadata = cluster.latestImage();
        schedule(group.random().below(200), this::step);
    }

    String id() {
        return id;
    }

    List<PartitionId> assignment() {
        return assignment;
    }

    /// Returns the assigned partitions that the node leads, according to the member's metadata.
    Set<PartitionId> partitionsOn(SimNode node) {
        var led = new LinkedHashSet<PartitionId>();
        for (var partition : assignment) {
            var topic = metadata.topic(partition.topicId());
            if (topic != null
                    && topic.partitions().get(partition.partition()).leader() == node.id()) {
                led.add(partition);
            }
        }
        return led;
    }

    private void step() {
        var bootstrapNode = cluster.node(1 + group.random().below(cluster.scenario().nodes()));
        if (bootstrapNode.isAlive() && group.random().chance(0.3)) {
            metadata = bootstrapNode.image();
        }
        if (cluster.scheduler().nowMs() >= nextHeartbeatMs) {
            heartbeat();
        }
        sessions.values().removeIf(SimShareSession::isClosed);
        for (var node : cluster.nodes()) {
            var broker = group.brokerOn(node);
            if (broker != null
                    && !sessions.containsKey(node.id())
                    && !partitionsOn(node).isEmpty()) {
                var session = new SimShareSession(group, this, node, broker);
                sessions.put(node.id(), session);
                session.sendNext();
            }
        }
        schedule(STEP_MS, this::step);
    }

    private void heartbeat() {
        if (!coordinator.ensureConnected()) {
            return;
        }
        var connection = coordinator.connection();
        var request =
                new ShareHeartbeat(
                        id,
                        epoch,
                        null,
                        epoch == ShareHeartbeat.JOINING ? List.of(Scenario.TOPIC) : null,
                        "simulated",
                        "localhost");
        var pending = coordinator.trackRequest(connection, CoordinatorConnector.TIMEOUT_MS);
        nextHeartbeatMs = Long.MAX_VALUE;
        Consumer<Runnable> respond =
                action -> coordinator.deliverResponse(connection, pending, action);
        var target = group.coordinatorOn(connection.node());
        connection.sendRequest(() ->
                target.call(
                        SimShareGroup.NAME,
                        groups ->
                                new ShareGroupCoordinator(groups)
                                        .heartbeat(SimShareGroup.NAME, request),
                        (result, _) -> respond.accept(() -> onHeartbeatResponse(result)),
                        _ -> respond.accept(coordinator::close)));
    }

    private void onHeartbeatResponse(ShareHeartbeatResult result) {
        nextHeartbeatMs = cluster.scheduler().nowMs() + result.heartbeatIntervalMs();
        switch (result.error()) {
            case NONE -> {
                InvariantViolation.require(
                        result.memberEpoch() >= epoch,
                        "the epoch of share member %s went from %s to %s",
                        id,
                        epoch,
                        result.memberEpoch());
                epoch = result.memberEpoch();
                if (result.assignment() != null) {
                    assignment =
                            result.assignment().stream()
                                    .sorted(
                                            Comparator.comparing(PartitionId::topicId)
                                                    .thenComparingInt(PartitionId::partition))
                                    .toList();
                }
            }
            case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, GROUP_ID_NOT_FOUND -> {
                epoch = ShareHeartbeat.JOINING;
                assignment = List.of();
            }
            default -> coordinator.close();
        }
    }

    @Override
    public void onDisconnected() {
        nextHeartbeatMs = 0;
    }

    void schedule(long delayMs, Runnable action) {
        cluster.schedule(delayMs, () -> runWhenResumed(action));
    }

    @Override
    public void runWhenResumed(Runnable action) {
        long pausedForMs = pausedUntilMs - cluster.scheduler().nowMs();
        if (isStopped) {
            return;
        }
        if (pausedForMs > 0) {
            schedule(pausedForMs, action);
        } else {
            action.run();
        }
    }

    void pause(long ms) {
        pausedUntilMs = cluster.scheduler().nowMs() + ms;
    }

    /// Ends the process without acknowledging its records.
    void stop(boolean leavesGroup) {
        if (leavesGroup) {
            epoch = ShareHeartbeat.LEAVING;
            heartbeat();
        }
        isStopped = true;
        sessions.values().forEach(SimShareSession::close);
    }
}
