package io.moldau.chaos.cluster;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.run.SmallDisk;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that the balancer and the choice of voters keep a cluster available after a failure.
@Tag(Tier.FULL)
class AutomationSafetyIT {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 24;
    private static final int DISK_MB = 128;
    private static final int RECORD_BYTES = 64 << 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ClusterProcess cluster = new ClusterProcess();
    private final List<SmallDisk> disks = new ArrayList<>();
    private final int firstClusterPort = AcceptanceSupport.freePort();
    private ClusterView view;

    @AfterEach
    void stop() {
        if (view != null) {
            view.close();
        }
        cluster.kill();
        disks.forEach(SmallDisk::close);
    }

    private Launch nextLaunch(String name) {
        int id = cluster.nodes().size() + 1;
        int clusterPort = id == 1 ? firstClusterPort : AcceptanceSupport.freePort();
        var launch =
                AcceptanceSupport.launch(name + "-" + id)
                        .withOverrides(
                                "node.id=" + id,
                                "cluster.listen=127.0.0.1:" + clusterPort,
                                "admin.listen=none",
                                "balancer.interval.ms=1000");
        return id == 1 ? launch : launch.withArguments("--join", "127.0.0.1:" + firstClusterPort);
    }

    private void launch(Launch launch) {
        var node = cluster.add(launch);
        node.expectFaults();
        node.launch();
    }

    private void connect(List<BrokerProcess> live) {
        live.forEach(BrokerProcess::awaitServing);
        if (view != null) {
            view.close();
        }
        view = new ClusterView(bootstrap());
    }

    private String bootstrap() {
        return cluster.nodes().stream()
                .filter(BrokerProcess::isAlive)
                .map(BrokerProcess::bootstrap)
                .collect(Collectors.joining(","));
    }

    private void createTopic() {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> voters().size() == 3);
        view.awaitNodes(cluster.nodes().size());
        view.create(
                new NewTopic(TOPIC, PARTITIONS, (short) 3)
                        .configs(Map.of("min.insync.replicas", "2")));
    }

    private List<Integer> voters() {
        return get(view.admin().describeMetadataQuorum().quorumInfo()).voters().stream()
                .map(voter -> voter.replicaId())
                .toList();
    }

    /// Writes to every partition with `acks=all`.
    private void produce(int recordsPerPartition) throws Exception {
        var config =
                Map.<String, Object>of(
                        "bootstrap.servers", bootstrap(), "delivery.timeout.ms", 45_000);
        var producer = TestClients.of(config).bytesProducer();
        try {
            var sends = new ArrayList<Future<?>>();
            var value = new byte[RECORD_BYTES];
            for (int i = 0; i < recordsPerPartition * PARTITIONS; i++) {
                sends.add(producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, value)));
            }
            for (var send : sends) {
                send.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        } finally {
            // Without a producer id, records do not expire, and `close()` would wait forever.
            producer.close(Duration.ZERO);
        }
    }

    private void commit(long offset) {
        var offsets = Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(offset));
        get(view.admin().alterConsumerGroupOffsets("readers", offsets).all());
    }

    private String run(String line) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        var session = new CliSession(InputStream.nullInputStream(), out, out, false);
        var _ = Main.run(session, (line + " -b " + bootstrap()).split(" ", -1));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static long usedPercent(SmallDisk disk) {
        return 100 - 100 * disk.freeBytes() / ((long) DISK_MB << 20);
    }

    @Test
    void aRestoreStopsAtTheDiskLimitAndTheClusterAcceptsWrites() throws Exception {
        // given
        for (int id = 1; id <= 4; id++) {
            var launch = nextLaunch("nearly-full");
            var reasons = new ArrayList<String>();
            var disk = SmallDisk.mount(launch.home().resolve("data"), DISK_MB, reasons);
            Prerequisites.require(disk.isPresent(), String.join("; ", reasons));
            disks.add(disk.orElseThrow());
            launch(
                    launch.withPrefix(disks.getLast().prefix())
                            .withOverrides("balancer.restore.after.ms=5000"));
        }
        connect(cluster.nodes());
        createTopic();
        long missingBytes = (73 - usedPercent(disks.getFirst())) * ((long) DISK_MB << 20) / 100;
        produce((int) (missingBytes / (PARTITIONS * 3 / 4) / RECORD_BYTES));
        view.awaitFullIsr(TOPIC);

        // when
        cluster.nodes().getLast().kill();
        var survivors = disks.subList(0, 3);
        await().atMost(TIMEOUT)
                .until(() ->
                        survivors.stream().anyMatch(disk -> usedPercent(disk) > 90)
                                || run("balance status --format json")
                                        .matches(
                                                "(?s).*\"state\":\"waiting\".*\"blockedMoves\":[1-9].*"));

        // then
        assertThat(survivors.stream().map(AutomationSafetyIT::usedPercent))
                .allMatch(percent -> percent > 73 && percent <= 85);
        produce(1);
        assertThat(run("balance status")).contains("raise balancer.disk.limit.percent");
        assertThat(run("cluster health"))
                .contains("degraded", "blocked-restores", "raise balancer.disk.limit.percent");
    }

    @Test
    void aClusterToleratesTheFailureOfARackOnceItHasThree() throws Exception {
        // given
        Stream.of("a", "a", "b")
                .forEach(rack -> launch(nextLaunch("racks").withOverrides("broker.rack=" + rack)));
        connect(cluster.nodes());
        createTopic();
        produce(1);
        commit(0);
        launch(nextLaunch("racks").withOverrides("broker.rack=c"));
        connect(cluster.nodes());
        for (var topic : List.of(TOPIC, Topic.GROUP_METADATA_TOPIC_NAME)) {
            await("replicas of " + topic + " in all racks")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            view.partitions(topic).stream()
                                    .allMatch(p ->
                                            p.replicas().size() == 3
                                                    && p.isr().stream()
                                                            .map(Node::id)
                                                            .toList()
                                                            .containsAll(List.of(3, 4))));
        }
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(voters()).hasSize(3).contains(3, 4));

        // when
        cluster.node(1).kill();
        cluster.node(2).kill();
        connect(cluster.nodes().subList(2, 4));

        // then
        produce(1);
        commit(1);
        view.create(new NewTopic("after", 1, (short) 2));
    }
}
