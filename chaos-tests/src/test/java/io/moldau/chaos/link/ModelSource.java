package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;

import io.moldau.chaos.differential.KafkaNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

/// The Kafka cluster of the random migrations. Node 1 is the controller and leads all topics. Node
/// 2 can be stopped; it follows the replicated topics and coordinates half of the groups.
final class ModelSource implements AutoCloseable {
    /// The settings that both clusters need.
    static final List<String> SETTINGS =
            List.of(
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users=User:ANONYMOUS",
                    "auto.create.topics.enable=false");

    static final String MIN_ISR = "2";
    static final String RESTRICTED_USER = "link";

    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String BARRIER_SETTING = "max.connections";

    private final Path home =
            AcceptanceSupport.cleanDirectory(
                    AcceptanceSupport.workDirectory().resolve("link-model-kafka"));
    private final List<Integer> saslPorts =
            List.of(AcceptanceSupport.freePort(), AcceptanceSupport.freePort());
    private final KafkaNodes nodes;
    private final Admin admin;
    private final LinkedCluster cluster;
    private int barrier = 1_000_000;

    ModelSource() {
        var settings = new ArrayList<>(SETTINGS);
        settings.addAll(
                List.of(
                        "min.insync.replicas=" + MIN_ISR,
                        "offsets.topic.num.partitions=2",
                        "transaction.state.log.num.partitions=1",
                        "broker.heartbeat.interval.ms=250",
                        "broker.session.timeout.ms=60000",
                        "replica.fetch.backoff.ms=20",
                        "sasl.enabled.mechanisms=PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config=%suser_%s=\"secret\";"
                                .formatted(LOGIN, RESTRICTED_USER)));
        nodes = KafkaNodes.launch(KafkaNodes.JARS, home, 2, 1, settings, saslPorts);
        var first = new LinkedCluster(nodes.bootstrap().split(",", 2)[0]);
        admin = first.admin();
        cluster = first.sharing(admin);
    }

    void awaitReady() throws Exception {
        nodes.awaitServing();
        awaitBrokers(2);
        var compacted = Map.of("cleanup.policy", "compact");
        admin.createTopics(
                        List.of(
                                new NewTopic(
                                                "__consumer_offsets",
                                                Map.of(0, List.of(1), 1, List.of(2)))
                                        .configs(compacted),
                                new NewTopic("__transaction_state", Map.of(0, List.of(1)))
                                        .configs(compacted)))
                .all()
                .get();
    }

    LinkedCluster cluster() {
        return cluster;
    }

    /// Returns the options that connect a link as a super user or as [#RESTRICTED_USER].
    String connection(boolean isRestricted) throws IOException {
        var settings =
                isRestricted
                        ? List.of(
                                "security.protocol=SASL_PLAINTEXT",
                                "sasl.mechanism=PLAIN",
                                "sasl.jaas.config=%susername=\"%s\" password=\"secret\";"
                                        .formatted(LOGIN, RESTRICTED_USER))
                        : List.of("security.protocol=PLAINTEXT");
        return " --from %s --source-config %s"
                .formatted(
                        isRestricted ? "127.0.0.1:" + saslPorts.getFirst() : cluster.bootstrap(),
                        Files.write(home.resolve("source.properties"), settings));
    }

    void createTopic(String name, boolean isReplicated) throws Exception {
        admin.createTopics(
                        List.of(
                                new NewTopic(
                                        name,
                                        Map.of(0, isReplicated ? List.of(1, 2) : List.of(1)))))
                .all()
                .get();
        awaitMetadata();
    }

    /// Waits until both brokers have applied all changes. Only a request for a broker's settings
    /// goes to a broker of the client's choice, so this changes one.
    void awaitMetadata() throws Exception {
        var value = Integer.toString(++barrier);
        var change =
                new AlterConfigOp(
                        new ConfigEntry(BARRIER_SETTING, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(broker(""), List.of(change))).all().get();
        eventually()
                .until(() ->
                        admin
                                .describeConfigs(List.of(broker("1"), broker("2")))
                                .all()
                                .get()
                                .values()
                                .stream()
                                .allMatch(config ->
                                        config.get(BARRIER_SETTING).value().equals(value)));
    }

    private static ConfigResource broker(String id) {
        return new ConfigResource(ConfigResource.Type.BROKER, id);
    }

    void stopBroker() {
        nodes.process(2).destroy();
        nodes.process(2).onExit().join();
        awaitBrokers(1);
    }

    /// Starts the broker, and waits until its replicas are in sync.
    void startBroker() throws Exception {
        nodes.restart(2);
        nodes.awaitServing();
        awaitBrokers(2);
        eventually()
                .until(() ->
                        admin
                                .describeTopics(admin.listTopics().names().get())
                                .allTopicNames()
                                .get()
                                .values()
                                .stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .allMatch(each -> each.isr().size() == each.replicas().size()));
        awaitMetadata();
    }

    private void awaitBrokers(int count) {
        eventually()
                .ignoreExceptions()
                .until(() -> admin.describeCluster().nodes().get().size() == count);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        nodes.close();
    }
}
