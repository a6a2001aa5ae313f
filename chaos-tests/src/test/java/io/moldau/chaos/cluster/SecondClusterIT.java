package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Node 1 is the only entry of every node's controller list, and loses its disk.
@Tag(Tier.FULL)
class SecondClusterIT {
    private static final String TOPIC = "orders";
    private static final String MESSAGE = "has bootstrapped a second cluster";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ClusterProcess cluster = new ClusterProcess();
    private final List<String> peers = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        cluster.kill();
    }

    @Test
    void aControllerStopsAndThenJoinsTheOtherVoters() throws Exception {
        var first = start("broker,controller", Map.of());
        var second = start("broker,controller", Map.of());
        var third = start("broker,controller", Map.of());
        try (var view = new ClusterView(second.bootstrap())) {
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> voterCount(view) == 3);
            view.create(new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3))));
        }

        loseDisk(first);
        first.launch();

        assertStops(first);
        var join = Pattern.compile("start it with --join (\\S+)\\. ").matcher(first.logText());
        assertThat(join.find()).isTrue();
        first.launch();
        assertStops(first);
        assertThat(first.exitStatus()).isEqualTo(6);
        assertThat(List.of(second, third)).allMatch(BrokerProcess::isAlive);

        Utils.delete(first.data().toFile());
        first.addArguments("--join", join.group(1));
        first.start();
        try (var view = new ClusterView(first.bootstrap())) {
            view.awaitNodes(3);
            view.awaitFullIsr(TOPIC);
        }
    }

    @Test
    void theOnlyControllerStopsWhenItsBrokerStartsAndTheClusterIsRecovered() throws Exception {
        var sameId = Map.of("CLUSTER_ID", "MkU3OEVBNTcwNTJENDM2Qg");
        var controller = start("broker,controller", sameId);
        var broker = start("broker", sameId);
        try (var view = new ClusterView(broker.bootstrap())) {
            view.awaitNodes(2);
            view.create(new NewTopic(TOPIC, Map.of(0, List.of(2))));
        }
        broker.stop();

        loseDisk(controller);
        controller.start();
        broker.launch();

        await().atMost(TIMEOUT).until(() -> !controller.isAlive() || !broker.isAlive());
        assertThat(broker.isAlive()).as(broker.logText()).isTrue();
        assertThat(controller.logText()).contains(MESSAGE, "run moldau recover");

        broker.stop();
        var executable = AcceptanceSupport.executable().toString();
        broker.launch(
                List.of(executable, "recover", "--data", broker.data().toString(), "--yes"),
                Map.of());
        assertThat(broker.process().waitFor()).as(broker.logText()).isZero();
        broker.start();
        Utils.delete(controller.data().toFile());
        controller.addArguments("--join", peers.getLast());
        controller.start();
        try (var view = new ClusterView(controller.bootstrap())) {
            view.awaitNodes(2);
            view.awaitLeader(TOPIC, 0, 2);
        }
    }

    private BrokerProcess start(String roles, Map<String, String> environment) {
        int id = cluster.nodes().size() + 1;
        peers.add("127.0.0.1:" + AcceptanceSupport.freePort());
        var launch =
                AcceptanceSupport.launch("second-cluster-" + id)
                        .withEnvironment(environment)
                        .withOverrides(
                                "node.id=" + id,
                                "process.roles=" + roles,
                                "controller.quorum.bootstrap.servers=" + peers.getFirst(),
                                "cluster.listen=" + peers.getLast(),
                                "admin.listen=127.0.0.1:" + AcceptanceSupport.freePort());
        var node = cluster.add(launch);
        node.start();
        return node;
    }

    private static int voterCount(ClusterView view) {
        return TestClients.get(view.admin().describeMetadataQuorum().quorumInfo()).voters().size();
    }

    private static void loseDisk(BrokerProcess node) throws IOException {
        node.kill();
        Utils.delete(node.data().toFile());
    }

    private static void assertStops(BrokerProcess node) {
        await("the second cluster stops").atMost(TIMEOUT).until(() -> !node.isAlive());
        assertThat(node.logText()).contains(MESSAGE);
    }
}
