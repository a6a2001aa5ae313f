package io.moldau.chaos.fault;

import io.moldau.chaos.proxy.Impairment;
import io.moldau.chaos.proxy.ProxyLink.ImpairmentHandle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Set;

/// Injects faults into the network between nodes. Clients can always reach every node.
final class NetworkFaultInjector {
    private static final int DELAY_MS_MAX = 400;
    private static final int JITTER_MS_MAX = 200;
    private static final int SLOWEST_BYTES_PER_S = 4 << 10;
    private static final int FASTEST_BYTES_PER_S = 256 << 10;
    private static final int RESET_INTERVAL_MS = 400;

    private NetworkFaultInjector() {}

    private static void holdAndRevert(ActiveFault fault, ImpairmentHandle handle)
            throws InterruptedException {
        try (handle) {
            fault.awaitDuration();
        }
    }

    /// Returns a target node and one other node, in random order.
    private static int[] pair(ActiveFault fault) {
        var context = fault.context();
        int one = context.resolveTarget(fault.planned().target(), fault.random()).iterator().next();
        var others = new ArrayList<>(context.nodes().ids());
        others.remove(Integer.valueOf(one));
        Collections.shuffle(others, fault.random());
        return fault.random().nextBoolean()
                ? new int[] {one, others.getFirst()}
                : new int[] {others.getFirst(), one};
    }

    static void partitionOneWay(ActiveFault fault) throws InterruptedException {
        var network = fault.context().managedCluster().network();
        var pair = pair(fault);
        fault.start("%s -> %s".formatted(pair[0], pair[1]));
        holdAndRevert(fault, network.partitionOneWay(pair[0], pair[1]));
    }

    static void partition(ActiveFault fault) throws InterruptedException {
        var network = fault.context().managedCluster().network();
        var pair = pair(fault);
        fault.start("%s <-> %s".formatted(pair[0], pair[1]));
        holdAndRevert(fault, network.between(pair[0], pair[1], Impairment.PARTITION));
    }

    private static void impairTargets(ActiveFault fault, Impairment impairment)
            throws InterruptedException {
        var network = fault.context().managedCluster().network();
        holdAndRevert(fault, network.impairAround(startAroundTargets(fault), impairment));
    }

    private static Set<Integer> startAroundTargets(ActiveFault fault) {
        var group = fault.context().resolveTarget(fault.planned().target(), fault.random());
        fault.start(ActiveFault.describeNodes(group) + " <-> others", group);
        return group;
    }

    private static void separateTargets(ActiveFault fault, Impairment impairment)
            throws InterruptedException {
        var network = fault.context().managedCluster().network();
        try (var _ = network.impairAround(startAroundTargets(fault), impairment)) {
            fault.awaitDurationAndLiveness();
        }
    }

    static void isolate(ActiveFault fault) throws InterruptedException {
        separateTargets(fault, Impairment.PARTITION);
    }

    static void blackhole(ActiveFault fault) throws InterruptedException {
        separateTargets(fault, Impairment.BLACKHOLE);
    }

    static void delay(ActiveFault fault) throws InterruptedException {
        int delayMs = 1 + fault.random().nextInt(DELAY_MS_MAX);
        int jitterMs = fault.random().nextInt(JITTER_MS_MAX);
        fault.addDetail("%s to %s ms".formatted(delayMs, delayMs + jitterMs));
        impairTargets(fault, Impairment.delay(delayMs, jitterMs));
    }

    static void throttle(ActiveFault fault) throws InterruptedException {
        int rate =
                SLOWEST_BYTES_PER_S
                        + fault.random().nextInt(FASTEST_BYTES_PER_S - SLOWEST_BYTES_PER_S);
        fault.addDetail("%s KiB/s".formatted(rate >> 10));
        impairTargets(fault, Impairment.throttle(rate));
    }

    static void reset(ActiveFault fault) throws InterruptedException {
        var context = fault.context();
        var network = context.managedCluster().network();
        var group = startAroundTargets(fault);
        int resetCount = 0;
        for (long ms = 0;
                ms <= fault.planned().durationMs() && !context.isStopped();
                ms += RESET_INTERVAL_MS) {
            resetCount += group.stream().mapToInt(network::reset).sum();
            context.sleep(RESET_INTERVAL_MS);
        }
        fault.addDetail("%s connections reset".formatted(resetCount));
    }
}
