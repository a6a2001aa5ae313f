package io.moldau.chaos.dropin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.dropin.DropInLaunch.Broker;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that settings in the style of the common container images form one cluster, and give an
/// anonymous client and a node without credentials the same access as on Kafka.
///
/// `-Dmoldau.dropin.broker=kafka` runs Apache Kafka on the same settings with the same assertions.
@Tag(Tier.FULL)
class DropInIT {
    private static final Broker BROKER =
            Broker.valueOf(
                    System.getProperty("moldau.dropin.broker", "moldau").toUpperCase(Locale.ROOT));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String TOPIC = "orders";

    private final ClusterProcess cluster = new ClusterProcess();

    enum Access {
        FULL,
        NOT_AUTHENTICATED,
        NOT_AUTHORIZED
    }

    record Style(String name, int subnet, Access anonymous, boolean admitsUnauthenticatedNodes) {}

    static Stream<Style> styles() {
        return Stream.of(
                        new Style("apache-combined", 31, Access.FULL, true),
                        new Style("apache-isolated", 32, Access.FULL, true),
                        new Style("apache-ssl", 33, Access.NOT_AUTHENTICATED, false),
                        new Style("apache-sasl", 34, Access.NOT_AUTHENTICATED, false),
                        new Style("cp-kafka", 35, Access.NOT_AUTHORIZED, false),
                        new Style("bitnami", 36, Access.NOT_AUTHENTICATED, false),
                        new Style("testcontainers", 37, Access.FULL, true),
                        new Style("strimzi", 38, Access.NOT_AUTHENTICATED, false))
                .filter(style -> style.name().matches(System.getProperty("moldau.dropin", ".*")))
                .filter(style -> BROKER == Broker.MOLDAU || !style.name().equals("bitnami"));
    }

    @AfterEach
    void stopNodes() {
        cluster.kill();
    }

    @ParameterizedTest
    @MethodSource("styles")
    void formsOneClusterWithKafkasAccess(Style style) throws Exception {
        // given
        var directory =
                AcceptanceSupport.cleanDirectory(
                        AcceptanceSupport.workDirectory().resolve("drop-in-" + style.name()));
        var deployment = new DropInDeployment(style.name(), directory, style.subnet());

        // when
        for (int id : deployment.nodes()) {
            cluster.add(DropInLaunch.of(BROKER, deployment.home(id), deployment.node(id))).launch();
        }

        // then
        assertOneCluster(deployment);
        assertThat(accessOf(deployment.anonymousClient(deployment.brokers())))
                .isEqualTo(style.anonymous());
        assertThat(admitsUnauthenticatedNode(deployment))
                .isEqualTo(style.admitsUnauthenticatedNodes());
    }

    private void assertOneCluster(DropInDeployment deployment) throws Exception {
        var brokers = deployment.brokers();
        for (int id : brokers) {
            await("broker " + id + " lists all brokers")
                    .atMost(TIMEOUT)
                    .failFast(this::assertAllRunning)
                    .ignoreExceptionsInstanceOf(ExecutionException.class)
                    .until(() -> brokersOf(deployment, id).equals(brokers));
        }
        try (var admin = Admin.create(deployment.authenticatedClient(brokers))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) brokers.size()))).all().get();
        }
        // Each record goes through another bootstrap broker.
        for (int id : brokers) {
            var client = deployment.authenticatedClient(List.of(id));
            try (var producer = TestClients.of(client).producer()) {
                producer.send(new ProducerRecord<>(TOPIC, "through " + id)).get();
            }
        }
        try (var admin = Admin.create(deployment.authenticatedClient(brokers))) {
            var partition = new TopicPartition(TOPIC, 0);
            var end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()));
            assertThat(end.partitionResult(partition).get().offset()).isEqualTo(brokers.size());
        }
    }

    private void assertAllRunning() throws Exception {
        for (var node : cluster.nodes()) {
            assertThat(node.process().isAlive()).as(node.logText()).isTrue();
        }
    }

    private static List<Integer> brokersOf(DropInDeployment deployment, int bootstrap)
            throws Exception {
        try (var admin = Admin.create(deployment.authenticatedClient(List.of(bootstrap)))) {
            var cluster = admin.describeCluster(new DescribeClusterOptions().timeoutMs(3000));
            return cluster.nodes().get().stream().map(Node::id).sorted().toList();
        }
    }

    private static Access accessOf(Map<String, Object> client) throws Exception {
        try (var admin = Admin.create(client)) {
            var options = new DescribeTopicsOptions().timeoutMs(4000);
            admin.describeTopics(List.of(TOPIC), options).allTopicNames().get();
            return Access.FULL;
        } catch (ExecutionException failed) {
            return switch (failed.getCause()) {
                case AuthorizationException _ -> Access.NOT_AUTHORIZED;
                // A SASL listener closes the connection of a client that skips the handshake.
                case AuthenticationException _, TimeoutException _ -> Access.NOT_AUTHENTICATED;
                case null, default -> throw failed;
            };
        }
    }

    private boolean admitsUnauthenticatedNode(DropInDeployment deployment) throws Exception {
        var unauthenticatedNode =
                cluster.add(
                        DropInLaunch.of(
                                BROKER,
                                deployment.home(DropInDeployment.UNAUTHENTICATED_NODE_ID),
                                deployment.unauthenticatedNode()));
        unauthenticatedNode.launch();
        int broker = deployment.brokers().getFirst();
        await("the node without credentials is listed or rejected")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(ExecutionException.class)
                .until(() ->
                        wasRejected(unauthenticatedNode)
                                || brokersOf(deployment, broker)
                                        .contains(DropInDeployment.UNAUTHENTICATED_NODE_ID));
        return brokersOf(deployment, broker).contains(DropInDeployment.UNAUTHENTICATED_NODE_ID);
    }

    /// Kafka's broker exits when it cannot register in time. Moldau's keeps retrying, and the node
    /// that it connects to logs the rejection.
    private boolean wasRejected(BrokerProcess unauthenticatedNode) throws Exception {
        return BROKER == Broker.KAFKA
                ? !unauthenticatedNode.process().isAlive()
                : cluster.node(1)
                        .logText()
                        .contains("rejected a connection: the client did not authenticate");
    }
}
