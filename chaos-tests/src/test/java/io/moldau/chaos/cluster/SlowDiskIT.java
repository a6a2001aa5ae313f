package io.moldau.chaos.cluster;

import static io.moldau.chaos.cluster.ReplicatedTopicCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.agent.DiskImpairer;
import io.moldau.chaos.agent.DiskImpairment;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.cli.CommandResult;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Adds 100 ms to each sync of one of three nodes, including those of its metadata, while clients
/// produce with `acks=all` and commit offsets. The nodes have the default thresholds. Prints the
/// producer's latency in each phase.
@Tag(Tier.FULL)
class SlowDiskIT {
    private static final int PARTITIONS = 6;
    private static final long ADDED_MS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// Longer than `broker.recovery.time.ms`, after which a wrongly recovered node would return.
    private static final Duration OBSERVED = Duration.ofSeconds(12);

    enum Role {
        FOLLOWER,
        CONTROLLER
    }

    private ReplicatedTopicCluster cluster;
    private TimedProducer producer;
    private SteadyCommitter committer;
    private int slow;

    @ParameterizedTest
    @EnumSource
    void producersStopWaitingForASlowDiskUntilItIsFastAgain(Role role) throws IOException {
        start(role);
        producer.measure(1_000); // Warms up the JVMs.
        var healthy = producer.measure(1_000);

        try (var _ = slowDown(cluster.node(slow))) {
            long startNanos = System.nanoTime();
            producer.reset();
            await("node %s is demoted".formatted(slow)).atMost(TIMEOUT).until(this::isDemoted);
            var finding = Duration.ofNanos(System.nanoTime() - startNanos);
            var before = producer.latencies();
            await("another controller")
                    .atMost(TIMEOUT)
                    .until(() -> cluster.view().controller() != slow);
            producer.measure(200); // The records that waited for the former leader.
            producer.reset();
            long commits = committer.count();
            await("node %s stays demoted".formatted(slow))
                    .during(OBSERVED)
                    .atMost(OBSERVED.plusSeconds(5))
                    .until(this::isDemoted);
            var after = producer.latencies();
            System.out.printf(
                    "slow disk of the %s: healthy %s; slow %s; found after %s ms; then %s and %s commits%n",
                    role, healthy, before, finding.toMillis(), after, committer.count() - commits);

            assertThat(before.p50Ms()).isGreaterThanOrEqualTo(ADDED_MS);
            assertThat(after.p50Ms()).isLessThan(ADDED_MS / 2.0);
            assertThat(CommandResult.of("cluster check -b " + cluster.bootstrap()).text())
                    .containsPattern(
                            "failed +health .* of node %s syncs much more slowly".formatted(slow))
                    .containsPattern(
                            "warning +syncs +- +A sync takes [0-9]{3}[.][0-9]+ ms on node " + slow);
        }

        cluster.awaitFullIsr();
        producer.measure(200);
    }

    private void start(Role role) {
        DiskImpairer.unsupportedReason().ifPresent(Prerequisites::missing);
        var environment = BrokerProcess.jvmEnvironment(DiskImpairer.JVM_OPTION);
        cluster =
                ReplicatedTopicCluster.start(
                        AcceptanceSupport.cluster(
                                "slow-disk-" + role,
                                3,
                                (_, launch) ->
                                        launch.withEnvironment(environment)
                                                .withOverrides("offsets.topic.num.partitions=6")),
                        PARTITIONS);
        cluster.awaitFullIsr();
        int controller = cluster.view().controller();
        slow = role == Role.CONTROLLER ? controller : controller % 3 + 1;
        producer = new TimedProducer(cluster.bootstrap(), TOPIC, PARTITIONS);
        committer = new SteadyCommitter(cluster.bootstrap(), "group", new TopicPartition(TOPIC, 0));
    }

    private static Closeable slowDown(BrokerProcess node) throws IOException {
        var data = node.data().toRealPath();
        return new DiskImpairer(data.getParent())
                .impair(node.pid(), data, DiskImpairment.slow(0, ADDED_MS));
    }

    private boolean isDemoted() {
        return cluster.view().partitions(TOPIC).stream()
                .map(TopicPartitionInfo::isr)
                .allMatch(isr ->
                        isr.size() == 2 && isr.stream().noneMatch(node -> node.id() == slow));
    }

    @AfterEach
    void stop() {
        try (var _ = cluster;
                var _ = producer;
                var _ = committer) {
            // Closes them in reverse order.
        }
    }
}
