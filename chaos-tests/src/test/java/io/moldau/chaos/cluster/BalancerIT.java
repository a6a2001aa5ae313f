package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.SmallDisk;
import io.moldau.cli.CommandResult;
import io.moldau.env.FreePorts;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the balancer and its commands on nodes in this process.
@Tag(Tier.FULL)
class BalancerIT {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 12;
    private static final int SMALL_DISK_MB = 1024;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();
    private final int clientPort = FreePorts.next();
    private final int clusterPort = FreePorts.next();
    private String bootstrap = "127.0.0.1:" + clientPort;
    private ClusterView view;

    private void startCluster(int count, String restoreAfterMs) {
        for (int id = 1; id <= count; id++) {
            start(id, Map.of("balancer.restore.after.ms", restoreAfterMs));
        }
        view = new ClusterView(bootstrap);
        view.awaitNodes(count);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        TestClients.get(view.admin().describeMetadataQuorum().quorumInfo())
                                        .voters()
                                        .size()
                                >= 3);
        view.create(
                new NewTopic(TOPIC, PARTITIONS, (short) 3)
                        .configs(Map.of("min.insync.replicas", "2")));
    }

    private void start(int id, Map<String, String> overrides) {
        var settings = new HashMap<>(overrides);
        settings.put("node.id", Integer.toString(id));
        settings.put(
                "listeners", "PLAINTEXT://127.0.0.1:" + (id == 1 ? clientPort : FreePorts.next()));
        settings.put("cluster.listen", "127.0.0.1:" + (id == 1 ? clusterPort : FreePorts.next()));
        settings.put("balancer.interval.ms", "1000");
        if (id > 1) {
            settings.put("cluster.join", "127.0.0.1:" + clusterPort);
        }
        settings.put("log.dir", directory.resolve("node" + id).toString());
        nodes.start(id, settings);
    }

    @AfterEach
    void stop() {
        if (view != null) {
            view.close();
        }
        nodes.close();
    }

    private CommandResult run(String line) {
        return CommandResult.of(line + " -b " + bootstrap);
    }

    private String succeed(String line) {
        return run(line).assertSuccess();
    }

    private List<List<Integer>> replicas(String topic) {
        return view.partitions(topic).stream()
                .map(partition -> partition.replicas().stream().map(Node::id).toList())
                .toList();
    }

    private long replicasOn(int nodeId) {
        var topics =
                TestClients.get(
                        view.admin()
                                .listTopics(new ListTopicsOptions().listInternal(true))
                                .names());
        return topics.stream()
                .flatMap(topic -> replicas(topic).stream())
                .filter(ids -> ids.contains(nodeId))
                .count();
    }

    /// Runs `action` under load, and checks that no send fails and no record is lost.
    private void underLoad(Runnable action) {
        var producers = new IdempotentProducers(bootstrap, TOPIC, PARTITIONS);
        try (producers) {
            producers.start(1);
            producers.burst(40_000);
            await().atMost(TIMEOUT).until(() -> producers.acknowledgedCount() > 200);
            action.run();
        }
        assertThat(producers.failures()).isEmpty();
        view.awaitFullIsr(TOPIC);
        assertThat((long) ProducedRecordReader.readBack(bootstrap, TOPIC, PARTITIONS).size())
                .isGreaterThanOrEqualTo(producers.acknowledgedCount());
    }

    @Test
    void aNewNodeGetsItsShareAndTheReplicasOfAFailedNodeAreRestored() {
        startCluster(3, "3000");
        underLoad(() -> {
            succeed("balance pause");
            start(4, Map.of());
            view.awaitNodes(4);
            assertThat(succeed("balance plan"))
                    .contains("The balancer is paused.", "uneven replicas", "0 -> 9");
            assertThat(replicasOn(4)).isZero();

            succeed("balance resume");
            assertThat(succeed("balance status --wait"))
                    .contains("All nodes are within the tolerance.");
            assertThat(replicasOn(4)).isEqualTo(9);

            nodes.kill(2);
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> replicasOn(2) == 0);
        });

        assertThat(replicas(TOPIC))
                .allSatisfy(ids -> assertThat(ids).containsExactlyInAnyOrder(1, 3, 4));
        assertThat(succeed("balance status --format json")).contains("\"state\":\"offline\"");
    }

    @Test
    void aNodeIsDrainedAndRemovedWhileTopicsAreCreated() {
        // given
        startCluster(4, "900000");
        var stopped = new AtomicBoolean();
        var creator =
                CompletableFuture.supplyAsync(
                        () -> {
                            int count = 0;
                            while (!stopped.get()) {
                                view.create(new NewTopic("t" + count++, 2, (short) 3));
                            }
                            return count;
                        },
                        Thread::startVirtualThread);

        // when
        underLoad(() -> {
            succeed("nodes drain 3");
            nodes.stop(3);
            view.awaitNodes(3);
            succeed("nodes remove 3");
        });
        stopped.set(true);

        // then
        assertThat(creator.join()).isGreaterThan(3);
        assertThat(replicasOn(3)).isZero();
        assertThat(succeed("nodes list").lines()).hasSize(4);
    }

    @Test
    void statusNeedsDescribeAndChangesNeedAlter() {
        start(
                1,
                Map.of(
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found",
                        "true"));
        view = new ClusterView(bootstrap);
        var cluster =
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
        var describe =
                new AccessControlEntry(
                        "User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW);
        TestClients.get(view.admin().createAcls(List.of(new AclBinding(cluster, describe))).all());

        assertThat(succeed("balance status --wait")).contains("The cluster has one broker.");
        assertThat(run("balance pause").text()).contains("needs the operation Alter");
    }

    /// New replicas are spread by count, not by capacity.
    @Test
    void aNodeMovesReplicasToItsLargerDisk() throws Exception {
        // given
        var launch = AcceptanceSupport.launch("balancer-disks");
        var small = launch.home().resolve("small");
        var reasons = new ArrayList<String>();
        var mounted = SmallDisk.mount(small, SMALL_DISK_MB, reasons);
        Prerequisites.require(mounted.isPresent(), String.join("; ", reasons));
        try (var disk = mounted.orElseThrow();
                var node =
                        BrokerProcess.start(
                                launch.withPrefix(disk.prefix())
                                        .withArguments(
                                                "--data",
                                                launch.home().resolve("data") + "," + small)
                                        .withOverrides(
                                                "balancer.interval.ms=1000",
                                                "balancer.tolerance.bytes=0"))) {
            bootstrap = node.bootstrap();
            view = new ClusterView(bootstrap);
            succeed("balance pause");
            view.create(new NewTopic(TOPIC, PARTITIONS, (short) 1));
            underLoad(() -> {
                long before = replicasIn(small);

                // when
                succeed("balance resume");

                // then
                await().atMost(TIMEOUT).until(() -> replicasIn(small) < before - 1);
            });
        }
    }

    private long replicasIn(Path logDir) {
        var described = TestClients.get(view.admin().describeLogDirs(List.of(1)).allDescriptions());
        return described.get(1).get(logDir.toString()).replicaInfos().size();
    }

    @Test
    void aForcedRemovalSucceedsIfAnOfflineNodeHasTheOnlyReplica() {
        startCluster(4, "900000");
        succeed("configs set brokers balancer.enable=false");
        view.create(new NewTopic("single", Map.of(0, List.of(4))));
        nodes.kill(4);
        view.awaitNodes(3);

        assertThat(succeed("nodes remove 4 --force"))
                .contains("single-0: its only replica is on node 4", "Node 4 was removed.");
        assertThat(replicas("single")).containsExactly(List.of(4));
        assertThat(replicas(TOPIC))
                .allSatisfy(ids -> assertThat(ids).containsExactlyInAnyOrder(1, 2, 3));
    }

    @Test
    void manualChangesWaitForTheirMovesAndNameWhatCannotMove() {
        startCluster(4, "900000");
        succeed("configs set brokers balancer.enable=false");
        view.create(new NewTopic("single", Map.of(0, List.of(2))));

        assertThat(succeed("partitions move single 0 --to 4"))
                .contains("Moved single-0 to the nodes [4].");
        assertThat(run("partitions move single 0 --to 1,2").text())
                .contains("would change from 1 to 2");
        succeed("topics alter orders --replication-factor 4");
        assertThat(replicas(TOPIC)).allMatch(ids -> ids.size() == 4);
        assertThat(run("nodes drain 4").text())
                .contains("only 3 would remain for the topic orders");
        succeed("topics alter orders -r 3");

        var order = replicas(TOPIC).getFirst().reversed();
        succeed(
                "partitions move orders 0 --to "
                        + String.join(",", order.stream().map(Object::toString).toList()));
        succeed("partitions elect orders");
        view.awaitLeader(TOPIC, 0, order.getFirst());

        nodes.kill(4);
        view.awaitNodes(3);
        var blocked = run("nodes replace 4 3");
        assertThat(blocked.status()).isOne();
        assertThat(blocked.text())
                .contains(
                        "single-0: its only replica is on node 4, which is offline.",
                        "--accept-data-loss");
        assertThat(succeed("balance status")).contains("draining", "single-0");
        succeed("nodes drain 4 --undo");
        succeed("nodes remove 4 --force --accept-data-loss");
        assertThat(replicasOn(4)).isZero();
        view.awaitFullIsr("single");

        assertThat(succeed("nodes remove 3 --force"))
                .contains("The replication factor of orders is now lower");
        assertThat(replicas(TOPIC))
                .allSatisfy(ids -> assertThat(ids).containsExactlyInAnyOrder(1, 2));
    }
}
