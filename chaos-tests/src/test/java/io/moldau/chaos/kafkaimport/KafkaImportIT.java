package io.moldau.chaos.kafkaimport;

import static io.moldau.chaos.kafkaimport.ImportWorkload.COMPACTED;
import static io.moldau.chaos.kafkaimport.ImportWorkload.EVENTS;
import static io.moldau.chaos.kafkaimport.ImportWorkload.PLAIN;
import static io.moldau.chaos.kafkaimport.ImportWorkload.TRANSACTIONAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.kafkaimport.SourceCluster.Node;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fills a Kafka cluster, stops and imports it, uses Moldau, and then returns to Kafka.
class KafkaImportIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String FIRST_SEGMENT = "00000000000000000000.log";

    private SourceCluster kafka;
    private ImportWorkload clients;
    private List<String> protocols;
    private final ClusterProcess moldau = new ClusterProcess();

    @AfterEach
    void stopAll() {
        if (clients != null) {
            clients.close();
        }
        moldau.kill();
        if (kafka != null) {
            kafka.close();
        }
    }

    @Test
    void clientsReadTheSameAfterTheImportOfAKilledNode() throws Exception {
        startKafka("kafka-server-4.4.0", 1, List.of());
        clients.addSecurity();
        clients.fillPlainTopics();
        clients.fillTransactionalTopic();
        var expected = content();
        clients.close();
        kafka.kill();
        var node = kafka.nodes().getFirst();

        var result = importNode(node);

        assertThat(result.exitStatus()).as(result.output()).isZero();
        addMoldau(node).start();
        awaitContent(expected);
        var verified = verify(node);
        assertThat(verified.exitStatus()).as(verified.output()).isZero();
    }

    private static CliInvocation verify(Node node) {
        return CliInvocation.run(
                "import",
                "--verify",
                "--from",
                node.logDir().toString(),
                "-b",
                "127.0.0.1:" + node.port());
    }

    @Test
    @Tag(Tier.FULL)
    void importsOneNode() throws Exception {
        fill("kafka-server-4.4.0", 1, List.of("classic", "consumer"));
        var running = importNode(kafka.nodes().getFirst());
        assertThat(running.output()).contains("Kafka is running");
        assertThat(running.exitStatus()).isEqualTo(5);
        var expected = content();

        kafka.stop();

        importAndReturn(expected, "after a clean shutdown");
    }

    @Test
    @Tag(Tier.FULL)
    void importsThreeNodesThatStoppedAtDifferentTimes() throws Exception {
        fill("kafka-server-4.4.0", 3, List.of("classic", "consumer"));
        clients.createTopic("deleted-later");
        clients.send("deleted-later", "a");
        kafka.stop(List.of(1));
        // Node 1 has none of these changes.
        clients.admin().deleteTopics(List.of("deleted-later")).all().get();
        clients.configure(ConfigResource.Type.TOPIC, EVENTS, "retention.bytes", "1000000000");
        clients.send(EVENTS, "late");
        protocols.forEach(clients::consumeTen);
        var expected = content();

        kafka.stop();

        importAndReturn(expected, "after a clean shutdown");
    }

    @Test
    @Tag(Tier.FULL)
    void importsAnOlderKafkaThatWasKilled() throws Exception {
        fill("kafka-tools-3.9.1", 1, List.of("classic"));
        var expected = content();

        kafka.kill();

        importAndReturn(expected, "after an unclean shutdown");
    }

    private void startKafka(String jars, int nodes, List<String> groupProtocols) throws Exception {
        var home = AcceptanceSupport.launch("import-%s-%s".formatted(jars, nodes)).home();
        protocols = groupProtocols;
        kafka = new SourceCluster(home, jars, nodes, nodes > 1);
        kafka.start();
        clients = new ImportWorkload(kafka.bootstrap());
        await().atMost(TIMEOUT)
                .until(() -> clients.admin().describeCluster().nodes().get().size() == nodes);
    }

    private void fill(String jars, int nodes, List<String> groupProtocols) throws Exception {
        startKafka(jars, nodes, groupProtocols);
        clients.addSecurity();
        clients.fillCompactedTopic();
        clients.fillPlainTopics();
        clients.fillTransactionalTopic();
        protocols.forEach(clients::consumeTen);
        if (hasShareGroups()) {
            clients.fillShareGroup();
        }
        clients.writeRounds(4);
    }

    private boolean hasShareGroups() {
        return protocols.contains("consumer");
    }

    private Map<String, Object> content() throws Exception {
        var groups = new ArrayList<>(protocols);
        groups.add(ImportWorkload.TRANSACTIONAL_GROUP);
        return ClusterContent.of(kafka.bootstrap(), groups);
    }

    /// A new leader serves all records only once its followers are in sync.
    private void awaitContent(Map<String, Object> expected) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(content()).containsExactlyEntriesOf(expected));
    }

    private static Path data(Node node) {
        return node.home().resolve("moldau");
    }

    /// Returns the arguments of the guide's commands for a node: a dry run, the import and the
    /// start.
    private static List<String[]> guide(Node node) throws IOException {
        var paths =
                Map.of(
                        "/var/lib/kafka", node.logDir().toString(),
                        "/var/lib/moldau", data(node).toString(),
                        "server.properties", node.settings().toString());
        return Files.readAllLines(AcceptanceSupport.checkout().resolve("docs/operate/migration.md"))
                .stream()
                .dropWhile(line -> !line.startsWith("moldau import "))
                .takeWhile(line -> line.startsWith("moldau "))
                .map(line ->
                        Stream.of(line.split(" ", -1))
                                .skip(1)
                                .map(word -> paths.getOrDefault(word, word))
                                .toArray(String[]::new))
                .toList();
    }

    private static CliInvocation importNode(Node node) throws IOException {
        return CliInvocation.run(guide(node).get(1));
    }

    private BrokerProcess addMoldau(Node node) throws IOException {
        var start = guide(node).get(2);
        var launch =
                BrokerProcess.Launch.bare(
                        AcceptanceSupport.executable(), node.home(), node.port(), Map.of());
        return moldau.add(
                launch.withArguments(Arrays.copyOfRange(start, 1, start.length))
                        .withOverrides(
                                "admin.listen=none",
                                "log.scrub.interval.ms=1000",
                                "cluster.secret=0123456789abcdef"));
    }

    private void importAndReturn(Map<String, Object> expected, String shutdown) throws Exception {
        clients.close();
        var checksums = kafka.checksums();
        var first = kafka.nodes().getFirst();
        assertThat(CliInvocation.run(guide(first).getFirst()).output())
                .contains(PLAIN, "Nothing was written");
        assertThat(data(first)).doesNotExist();
        for (var node : kafka.nodes()) {
            var result = importNode(node);
            assertThat(result.exitStatus()).as(result.output()).isZero();
            assertThat(result.output()).contains(shutdown);
            Files.writeString(node.home().resolve("import.log"), result.output());
            var segment = Path.of(PLAIN + "-0", FIRST_SEGMENT);
            if (shutdown.equals("after a clean shutdown")) {
                assertThat(
                                Files.isSameFile(
                                        node.logDir().resolve(segment),
                                        data(node).resolve(segment)))
                        .isTrue();
            }
            addMoldau(node);
        }
        moldau.start();

        clients = new ImportWorkload(kafka.bootstrap());
        awaitContent(expected);
        awaitFullIsrs();
        var verified = verify(kafka.nodes().getLast());
        assertThat(verified.exitStatus()).as(verified.output()).isZero();
        assertClientsContinue();
        assertUserAuthenticates();
        runRetentionAndCompaction();
        clients.close();
        for (var node : moldau.nodes()) {
            node.kill();
            assertThat(node.logText())
                    .contains("completed the import from Kafka")
                    .doesNotContain("corrupt");
        }

        assertThat(kafka.checksums()).containsExactlyEntriesOf(checksums);
        kafka.start();
        awaitContent(expected);
    }

    private void awaitFullIsrs() {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    var topics =
                            clients.admin()
                                    .describeTopics(
                                            List.of(PLAIN, EVENTS, COMPACTED, TRANSACTIONAL));
                    assertThat(topics.allTopicNames().get().values())
                            .flatMap(topic -> topic.partitions())
                            .allMatch(partition -> partition.isr().size() == kafka.nodes().size());
                });
    }

    private void assertClientsContinue() throws Exception {
        boolean isCluster = kafka.nodes().size() > 1;
        for (var protocol : protocols) {
            assertThat(clients.consumeTen(protocol)).isEqualTo(isCluster ? 20 : 10);
        }
        if (hasShareGroups()) {
            var deliveries = clients.consumeJobs(5, Map.of());
            assertThat(deliveries).containsOnlyKeys(1L, 4L, 5L);
            assertThat(deliveries.get(1L)).isGreaterThan((short) 1);
        }
        // A producer with an ID that Kafka had assigned would be taken for a retry.
        assertThat(clients.send(EVENTS, "new").offset()).isEqualTo(isCluster ? 701 : 700);

        var transactional = clients.transactionalProducer();
        ImportWorkload.begin(transactional, "after the import", 6);
        transactional.commitTransaction();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        ClusterContent.records(
                                                kafka.bootstrap(), TRANSACTIONAL, "read_committed"))
                                .extracting(ClusterContent.Stored::key)
                                .containsExactly(
                                        "transaction-1", "transaction-3", "after the import"));
    }

    private Admin user(String password) {
        return TestClients.of("127.0.0.1:" + kafka.nodes().getFirst().saslPort())
                .with(
                        Map.of(
                                "security.protocol",
                                "SASL_PLAINTEXT",
                                "sasl.mechanism",
                                "SCRAM-SHA-256",
                                "sasl.jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                                        .formatted(ImportWorkload.USER, password)))
                .admin();
    }

    private void assertUserAuthenticates() throws Exception {
        try (var user = user(ImportWorkload.PASSWORD);
                var wrong = user("wrong")) {
            assertThat(user.listTopics().names().get()).containsExactly(EVENTS);
            assertThatThrownBy(() -> wrong.listTopics().names().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    private void runRetentionAndCompaction() throws Exception {
        assertThat(ClusterContent.records(kafka.bootstrap(), COMPACTED, "read_uncommitted"))
                .hasSizeGreaterThan(3 * ImportWorkload.KEYS);
        clients.configure(ConfigResource.Type.TOPIC, PLAIN, "retention.ms", "1");
        clients.configure(ConfigResource.Type.TOPIC, COMPACTED, "min.compaction.lag.ms", "0");

        await().atMost(TIMEOUT)
                .until(() ->
                        ClusterContent.records(kafka.bootstrap(), COMPACTED, "read_uncommitted")
                                        .size()
                                <= 2 * ImportWorkload.KEYS);
        for (var node : kafka.nodes()) {
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> linkedSegments(node).isEmpty());
        }
    }

    /// Returns the segments of the two topics that are still linked, including those being deleted.
    private static List<Path> linkedSegments(Node node) throws IOException {
        var linked = new ArrayList<Path>();
        for (var topic : List.of(PLAIN, COMPACTED)) {
            try (var files = Files.list(data(node).resolve(topic + "-0"))) {
                for (var file :
                        files.filter(path -> path.getFileName().toString().contains(".log"))
                                .toList()) {
                    if ((int) Files.getAttribute(file, "unix:nlink") > 1) {
                        linked.add(file);
                    }
                }
            }
        }
        return linked;
    }
}
