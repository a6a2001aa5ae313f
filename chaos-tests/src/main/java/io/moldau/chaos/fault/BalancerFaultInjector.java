package io.moldau.chaos.fault;

import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.cli.balance.BalancerClient;
import io.moldau.cli.common.CliException;
import io.moldau.metadata.BalancerCommand.SetReplicationFactor;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.TopicDescription;

/// Makes the balancer move replicas during other faults, by lowering the replication factor of a
/// topic and raising it again. Unlike a drain, this is possible without a spare node.
final class BalancerFaultInjector {
    private static final int REPLICAS = 3;
    private static final Duration RESTORE_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private BalancerFaultInjector() {}

    static void changeReplicationFactor(ActiveFault fault) throws InterruptedException {
        var monitor = fault.context().monitor();
        var name = monitor.topics().get(fault.random().nextInt(monitor.topics().size()));
        var topic =
                monitor.describe(name)
                        .orElseThrow(() ->
                                new FaultSkippedException("no partition metadata is available"));
        try (var balancer = new BalancerClient(monitor.clientSettings())) {
            checkAvailable(balancer);
            fault.start(name);
            try {
                if (!request(balancer, topic, REPLICAS - 1)) {
                    fault.addDetail("the request for a lower replication factor failed");
                }
                fault.awaitDuration();
                fault.addDetail(
                        "%s partitions lost a replica".formatted(reduced(monitor, topic).size()));
            } finally {
                restore(balancer, monitor, topic);
            }
        }
    }

    private static void checkAvailable(BalancerClient balancer) throws InterruptedException {
        try {
            if (balancer.findStatus().isEmpty()) {
                throw new FaultSkippedException("the cluster's feature level has no balancer");
            }
        } catch (CliException _) {
            throw new FaultSkippedException("the controller did not respond");
        }
    }

    private static boolean request(BalancerClient balancer, TopicDescription topic, int factor)
            throws InterruptedException {
        try {
            balancer.submit(new SetReplicationFactor(topic.topicId(), factor));
            return true;
        } catch (CliException _) {
            return false;
        }
    }

    /// Repeats the request until all partitions have their replicas. One request is not enough,
    /// because an earlier one that timed out may still be applied after it.
    private static void restore(
            BalancerClient balancer, ClusterMonitor monitor, TopicDescription topic)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + RESTORE_TIMEOUT.toNanos();
        while (!request(balancer, topic, REPLICAS) || !isRestored(monitor, topic)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException(
                        "the balancer did not restore the partitions %s of %s"
                                .formatted(reduced(monitor, topic), topic.name()));
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static boolean isRestored(ClusterMonitor monitor, TopicDescription topic) {
        return monitor.describe(topic.name()).filter(now -> reduced(now).isEmpty()).isPresent();
    }

    private static List<Integer> reduced(ClusterMonitor monitor, TopicDescription topic) {
        return monitor.describe(topic.name()).map(BalancerFaultInjector::reduced).orElse(List.of());
    }

    private static List<Integer> reduced(TopicDescription topic) {
        return topic.partitions().stream()
                .filter(partition -> partition.replicas().size() < REPLICAS)
                .map(partition -> partition.partition())
                .toList();
    }
}
