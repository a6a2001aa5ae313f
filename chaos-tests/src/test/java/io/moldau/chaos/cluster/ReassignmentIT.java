package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.BulkTopicData;
import io.moldau.chaos.load.CommittingGroup;
import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.tools.KafkaTools;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Reassigns two topics from three nodes to two others with `kafka-reassign-partitions` and a
/// replication throttle. One topic is large and the other is under load.
///
/// System properties: `moldau.reassign.mb` (default 64), the size of the large topic;
/// `moldau.reassign.throttle.mb` (6), the MB per second that each node may send and receive.
@Tag(Tier.FULL)
class ReassignmentIT {
    private static final long MB = 1024 * 1024;
    private static final long BYTES = Long.getLong("moldau.reassign.mb", 64) * MB;
    private static final long THROTTLE = Long.getLong("moldau.reassign.throttle.mb", 6) * MB;

    /// The allowed shortfall of the rate: 20%, plus the effect on a short reassignment of an
    /// initial one-second burst from each of the three leaders.
    private static final double SHORTFALL_MAX = 0.2 + 3.0 * THROTTLE / BYTES;

    /// A target has one burst. The leaders' throttles alone would allow it 1.5 times the rate.
    private static final double EXCESS_MAX = 0.2 + 1.0 * THROTTLE / BYTES;

    private static final int PARTITIONS = 6;
    private static final String LARGE = "archive";
    private static final String BUSY = "ledger";
    private static final List<Integer> TARGETS = List.of(4, 5);
    private static final Duration REASSIGNMENT_TIMEOUT =
            Duration.ofSeconds(60 + 2 * BYTES / THROTTLE);
    private static final KafkaTools TOOLS = new KafkaTools("4.3.1");

    @Test
    void reassignsUnderLoadAtTheThrottledRate() throws IOException {
        try (var cluster =
                        AcceptanceSupport.startCluster(
                                "reassign", 5, "group.initial.rebalance.delay.ms=0");
                var view = new ClusterView(cluster.bootstrap())) {
            // given
            view.awaitNodes(5);
            view.create(new NewTopic(LARGE, onThreeNodes()));
            view.create(new NewTopic(BUSY, onThreeNodes()));
            var bootstrap = cluster.bootstrap();
            var bulk = new BulkTopicData(LARGE, PARTITIONS);
            var written = bulk.write(bootstrap, BYTES);
            var producers = new IdempotentProducers(bootstrap, BUSY, PARTITIONS);
            var plan =
                    Files.writeString(
                            AcceptanceSupport.workDirectory().resolve("plan.json"), plan());

            // when
            try (producers;
                    var group = new CommittingGroup(bootstrap, "readers", BUSY)) {
                producers.start(2);
                awaitProgress(producers, group);
                var executed = startReassignment(view, bootstrap, plan);
                producers.burst(40_000);
                var rates = measureRatesUntilReassigned(view);
                assertThat(executed.join())
                        .contains("Successfully started partition reassignments");
                var verified = verifyUntilThrottlesAreCleared(bootstrap, plan);
                awaitProgress(producers, group);

                // then
                System.out.printf("reassigned %s MB, bytes/s per node: %s%n", BYTES / MB, rates);
                assertThat(verified)
                        .contains(
                                "Clearing broker-level throttles", "Clearing topic-level throttles")
                        .doesNotContain("still in progress");
                assertThat(rates.values())
                        .allSatisfy(rate ->
                                assertThat(rate / THROTTLE)
                                        .isBetween(1 - SHORTFALL_MAX, 1 + EXCESS_MAX));
            }
            assertThat(view.partitions(LARGE)).allSatisfy(ReassignmentIT::assertOnTargetNodes);
            assertThat(view.partitions(BUSY)).allSatisfy(ReassignmentIT::assertOnTargetNodes);
            assertThat(throttles(view)).isEmpty();
            assertThat(producers.failures()).isEmpty();
            var history = new ArrayList<>(producers.history());
            history.addAll(ProducedRecordReader.readBack(bootstrap, BUSY, PARTITIONS));
            assertThat(DeliveryChecker.check(history)).isEmpty();
            assertThat(bulk.read(bootstrap)).isEqualTo(written);
        }
    }

    private static Map<Integer, List<Integer>> onThreeNodes() {
        return IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(i -> i, i -> List.of(i % 3 + 1, (i + 1) % 3 + 1)));
    }

    private static String plan() {
        var moves =
                Stream.of(LARGE, BUSY)
                        .flatMap(topic ->
                                IntStream.range(0, PARTITIONS).mapToObj(i -> move(topic, i)))
                        .collect(Collectors.joining(","));
        return "{\"version\":1,\"partitions\":[%s]}".formatted(moves);
    }

    private static String move(String topic, int partition) {
        return "{\"topic\":\"%s\",\"partition\":%s,\"replicas\":[%s,%s]}"
                .formatted(topic, partition, 4 + partition % 2, 5 - partition % 2);
    }

    /// Does not wait for the tool, whose JVM can take as long to exit as the reassignment takes.
    private static CompletableFuture<String> startReassignment(
            ClusterView view, String bootstrap, Path plan) {
        var output =
                CompletableFuture.supplyAsync(
                        () ->
                                runReassignTool(
                                        bootstrap, plan, "--execute", "--throttle", "" + THROTTLE),
                        Thread::startVirtualThread);
        await("the start of the reassignment")
                .atMost(REASSIGNMENT_TIMEOUT)
                .until(() ->
                        output.isDone()
                                || reassigning(view).contains(new TopicPartition(LARGE, 0)));
        return output;
    }

    private static Set<TopicPartition> reassigning(ClusterView view) {
        return TestClients.get(view.admin().listPartitionReassignments().reassignments()).keySet();
    }

    /// The tool keeps the throttles while any reassignment runs, and the balancer begins its own 30
    /// s after the start. Returns the output of all attempts.
    private static String verifyUntilThrottlesAreCleared(String bootstrap, Path plan) {
        var output = new StringBuilder();
        await("the end of the balancer's moves")
                .atMost(REASSIGNMENT_TIMEOUT)
                .until(() ->
                        output.append(runReassignTool(bootstrap, plan, "--verify"))
                                        .indexOf("Clearing")
                                >= 0);
        return output.toString();
    }

    private static String runReassignTool(String bootstrap, Path plan, String... extraArguments) {
        var arguments =
                new ArrayList<>(
                        List.of(
                                "--bootstrap-server",
                                bootstrap,
                                "--reassignment-json-file",
                                plan.toString()));
        arguments.addAll(List.of(extraArguments));
        var result = TOOLS.run("kafka-reassign-partitions", arguments, "");
        return result.output() + result.errors();
    }

    private static void assertOnTargetNodes(TopicPartitionInfo partition) {
        assertThat(partition.replicas())
                .extracting(Node::id)
                .containsExactlyInAnyOrderElementsOf(TARGETS);
        assertThat(partition.isr()).hasSize(TARGETS.size());
    }

    private static void awaitProgress(IdempotentProducers producers, CommittingGroup group) {
        producers.burst();
        long now = System.nanoTime();
        long commits = group.commitCount();
        await("progress on every partition")
                .atMost(Duration.ofMinutes(1))
                .until(() -> producers.allAcknowledgedSince(now) && group.commitCount() > commits);
    }

    /// Waits for the reassignments to complete and returns the rate at which each target node
    /// replicated the large topic. The rate is measured from 1/4 to 15/16 of the topic, to exclude
    /// the initial one-second burst and the end.
    private static Map<Integer, Double> measureRatesUntilReassigned(ClusterView view) {
        var firstSamples = new HashMap<Integer, Sample>();
        var lastSamples = new HashMap<Integer, Sample>();
        await("end of the reassignment")
                .atMost(REASSIGNMENT_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> {
                    sizes(view)
                            .forEach((node, sample) -> {
                                if (sample.bytes >= BYTES / 4) {
                                    firstSamples.putIfAbsent(node, sample);
                                }
                                if (sample.bytes <= BYTES * 15 / 16) {
                                    lastSamples.put(node, sample);
                                }
                            });
                    return reassigning(view).isEmpty();
                });
        return TARGETS.stream()
                .collect(
                        Collectors.toMap(
                                node -> node,
                                node -> firstSamples.get(node).rate(lastSamples.get(node))));
    }

    private record Sample(long bytes, long nanos) {
        double rate(Sample later) {
            return (later.bytes - bytes)
                    * (double) TimeUnit.SECONDS.toNanos(1)
                    / (later.nanos - nanos);
        }
    }

    private static Map<Integer, Sample> sizes(ClusterView view) {
        var described = TestClients.get(view.admin().describeLogDirs(TARGETS).allDescriptions());
        long now = System.nanoTime();
        var sizes = new HashMap<Integer, Sample>();
        described.forEach((node, directories) -> {
            long bytes =
                    directories.values().stream()
                            .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                            .filter(replica -> replica.getKey().topic().equals(LARGE))
                            .mapToLong(replica -> replica.getValue().size())
                            .sum();
            sizes.put(node, new Sample(bytes, now));
        });
        return sizes;
    }

    /// Returns all dynamic replication throttle settings of the topics and nodes.
    private static List<String> throttles(ClusterView view) {
        var resources =
                Stream.concat(
                                Stream.of(LARGE, BUSY)
                                        .map(name ->
                                                new ConfigResource(
                                                        ConfigResource.Type.TOPIC, name)),
                                IntStream.rangeClosed(1, 5)
                                        .mapToObj(id ->
                                                new ConfigResource(
                                                        ConfigResource.Type.BROKER, "" + id)))
                        .toList();
        return TestClients.get(view.admin().describeConfigs(resources).all()).values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.name().contains("replication.throttled"))
                .filter(entry ->
                        entry.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG
                                || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .map(entry -> entry.name() + "=" + entry.value())
                .toList();
    }
}
