package io.moldau.chaos.fault;

import io.moldau.chaos.run.ClusterControl;
import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.run.ManagedCluster;
import io.moldau.chaos.store.S3Server;
import io.moldau.chaos.timeline.ClusterSample;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.chaos.workload.RequestGate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The state that all faults of a run share: the cluster, the nodes that active faults have
/// reserved, and the stop signal. Thread-safe.
public final class FaultContext {
    private final ClusterControl nodes;
    private final Optional<ManagedCluster> managedCluster;
    private final ClusterMonitor monitor;
    private final RunClock clock;
    private final Clients clients;
    private final RequestGate requests;
    private final LivenessCheck liveness;
    private final Optional<S3Server> store;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Set<Integer> reserved = new HashSet<>();
    private final MemberChangeCounts memberChanges = new MemberChangeCounts();

    /// The faults that can be injected into clients.
    @FunctionalInterface
    public interface Clients {
        /// Crashes one client without a clean shutdown.
        ///
        /// @return the name of the client, or an empty string if there is none
        String crashOne(long seed);
    }

    public FaultContext(
            ClusterControl nodes,
            ClusterMonitor monitor,
            RunClock clock,
            Clients clients,
            RequestGate requests,
            LivenessCheck liveness,
            Optional<S3Server> store) {
        this.nodes = nodes;
        this.managedCluster =
                nodes instanceof ManagedCluster managed ? Optional.of(managed) : Optional.empty();
        this.monitor = monitor;
        this.clock = clock;
        this.clients = clients;
        this.requests = requests;
        this.liveness = liveness;
        this.store = store;
    }

    ClusterControl nodes() {
        return nodes;
    }

    /// Returns the cluster if the harness started it.
    ///
    /// @throws Skipped if the cluster is external
    ManagedCluster managedCluster() {
        return managedCluster.orElseThrow(
                () -> new FaultSkippedException("not supported on an external cluster"));
    }

    /// @throws FaultSkippedException if the run is not tiered
    S3Server store() {
        return store.orElseThrow(() -> new FaultSkippedException("the run has no S3 server"));
    }

    ClusterMonitor monitor() {
        return monitor;
    }

    RunClock clock() {
        return clock;
    }

    Clients clients() {
        return clients;
    }

    RequestGate requests() {
        return requests;
    }

    LivenessCheck liveness() {
        return liveness;
    }

    public MemberChangeCounts memberChanges() {
        return memberChanges;
    }

    /// Signals the end of the run. Active faults are reverted immediately.
    public void stop() {
        stopped.countDown();
    }

    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /// Waits for `ms` milliseconds or until the run ends.
    public void sleep(long ms) throws InterruptedException {
        var _ = stopped.await(ms, TimeUnit.MILLISECONDS);
    }

    /// Resolves a target to the ids of at least one node, in ascending order.
    Set<Integer> resolveTarget(FaultTarget target, Random random) {
        var ids = new ArrayList<>(nodes.ids());
        Collections.shuffle(ids, random);
        return switch (target) {
            case ONE -> first(ids, 1);
            case MINORITY -> first(ids, (ids.size() - 1) / 2);
            case MAJORITY -> first(ids, ids.size() / 2 + 1);
            case ALL -> first(ids, ids.size());
            case LEADER -> randomLeader(random).map(Set::of).orElseGet(() -> first(ids, 1));
            case FOLLOWER -> {
                ids.remove(Integer.valueOf(monitor.controller().orElse(-1)));
                yield first(ids, 1);
            }
            case CONTROLLER -> {
                int controller = monitor.controller().orElse(-1);
                yield ids.contains(controller) ? Set.of(controller) : first(ids, 1);
            }
        };
    }

    private static Set<Integer> first(List<Integer> ids, int count) {
        return new TreeSet<>(ids.subList(0, Math.max(1, count)));
    }

    private Optional<Integer> randomLeader(Random random) {
        var leaderIds =
                monitor.latest().partitions().stream()
                        .map(ClusterSample.PartitionSample::leaderId)
                        .filter(id -> nodes.ids().contains(id))
                        .toList();
        return leaderIds.isEmpty()
                ? Optional.empty()
                : Optional.of(leaderIds.get(random.nextInt(leaderIds.size())));
    }

    /// Reserves and returns the nodes in `wanted` that no other fault has reserved. The caller must
    /// pass them to [#release].
    ///
    /// @throws FaultSkippedException if there is no such node
    Set<Integer> reserve(Collection<Integer> wanted) {
        synchronized (reserved) {
            var free = new TreeSet<>(wanted);
            free.removeAll(reserved);
            if (free.isEmpty()) {
                throw new FaultSkippedException("the node is in use by another fault");
            }
            reserved.addAll(free);
            return free;
        }
    }

    void release(Collection<Integer> ids) {
        synchronized (reserved) {
            reserved.removeAll(ids);
        }
    }
}
