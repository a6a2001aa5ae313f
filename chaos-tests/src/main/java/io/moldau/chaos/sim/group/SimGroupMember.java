package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.SimRandom;
import java.util.Optional;

/// A process that is a group member, in either protocol. It polls periodically, may pause, and ends
/// by leaving the group or by crashing. A new instance then replaces it.
abstract class SimGroupMember implements CoordinatorConnector.Client {
    final SimCluster cluster;
    final SimRandom random;
    final CoordinatorConnector connector;
    private final Optional<String> instanceId;
    private final String processName;
    private final long pollIntervalMs;
    private long pausedUntilMs;
    private boolean stopped;

    SimGroupMember(GroupMemberContext context) {
        this.cluster = context.cluster();
        this.instanceId = context.instanceId();
        this.processName = context.processName();
        this.random = context.random();
        this.pollIntervalMs = context.timeouts().heartbeatMs();
        connector = new CoordinatorConnector(context.group(), this, cluster, random);
        cluster.schedule(random.between(0, 100), this::tick);
    }

    /// Runs one iteration of the poll loop. Called only while connected to a coordinator.
    abstract void poll();

    /// Sends a leave request without waiting for the response.
    abstract void sendLeave();

    /// Returns the member ID, or an empty string if none has been assigned yet.
    abstract String memberId();

    /// Returns the member's generation or member epoch.
    abstract int generation();

    /// Returns whether the member's protocol has member epochs instead of generations.
    boolean usesMemberEpochs() {
        return false;
    }

    Optional<String> instanceId() {
        return instanceId;
    }

    String processName() {
        return processName;
    }

    boolean isStopped() {
        return stopped;
    }

    private void tick() {
        if (!stopped) {
            runWhenResumed(() -> {
                if (connector.ensureConnected()) {
                    poll();
                }
            });
            cluster.schedule(pollIntervalMs + random.below(10), this::tick);
        }
    }

    void pause(long ms) {
        pausedUntilMs = Math.max(pausedUntilMs, cluster.scheduler().nowMs() + ms);
    }

    void resume() {
        pausedUntilMs = 0;
    }

    @Override
    public void runWhenResumed(Runnable action) {
        long waitMs = pausedUntilMs - cluster.scheduler().nowMs();
        if (stopped) {
            return;
        }
        if (waitMs > 0) {
            cluster.schedule(waitMs, () -> runWhenResumed(action));
        } else {
            action.run();
        }
    }

    /// Stops the process without leaving the group.
    void crash() {
        trace("crashes", 0);
        stopped = true;
        connector.close();
    }

    void leave() {
        if (!memberId().isEmpty() && !stopped) {
            trace("leaves", 0);
            sendLeave();
        }
        stopped = true;
    }

    void trace(String event, long value) {
        cluster.scheduler()
                .recordEvent(
                        21,
                        processName.hashCode(),
                        event.hashCode(),
                        value,
                        () -> "member %s %s %s".formatted(processName, event, value));
    }
}
