package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.security.TestUsers;
import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.chaos.tools.KafkaTools;
import io.moldau.chaos.tools.KafkaTools.Result;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Reproduces a common tutorial setup: a SCRAM-SHA-512 user with two prefixed ACLs, created with
/// Kafka's own tools and used by the tutorial's clients.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag(Tier.FULL)
class PrefixedAclsIT {
    private static final String MODULE =
            "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private static final String TOPIC = "edu-topic01";

    /// One command line for each of Kafka's tools, as given in Kafka's documentation. They run
    /// concurrently, and `kafka-e2e-latency` fails if it receives the record of another tool.
    private static final String TOOLS =
            """
            kafka-acls --bootstrap-server ADDRESS --command-config FILE --list
            kafka-broker-api-versions --bootstrap-server ADDRESS --command-config FILE
            kafka-client-metrics --bootstrap-server ADDRESS --command-config FILE --list
            kafka-cluster cluster-id --bootstrap-server ADDRESS --command-config FILE
            kafka-configs --bootstrap-server ADDRESS --command-config FILE --describe --entity-type users
            kafka-console-producer --bootstrap-server ADDRESS --command-config FILE --topic edu-topic01
            kafka-console-consumer --bootstrap-server ADDRESS --command-config FILE --topic edu-topic01 --from-beginning --max-messages 1
            kafka-consumer-groups --bootstrap-server ADDRESS --command-config FILE --list
            kafka-consumer-perf-test --bootstrap-server ADDRESS --command-config FILE --topic edu-topic01 --num-records 1
            kafka-delegation-tokens --bootstrap-server ADDRESS --command-config FILE --describe
            kafka-delete-records --bootstrap-server ADDRESS --command-config FILE --offset-json-file RECORDS
            kafka-e2e-latency ADDRESS latency 1 all 8 FILE
            kafka-features --bootstrap-server ADDRESS --command-config FILE describe
            kafka-get-offsets --bootstrap-server ADDRESS --command-config FILE --topic edu-topic01
            kafka-groups --bootstrap-server ADDRESS --command-config FILE --list
            kafka-leader-election --bootstrap-server ADDRESS --command-config FILE --election-type preferred --all-topic-partitions
            kafka-log-dirs --bootstrap-server ADDRESS --command-config FILE --describe
            kafka-metadata-quorum --bootstrap-server ADDRESS --command-config FILE describe --status
            kafka-producer-perf-test --bootstrap-server ADDRESS --command-config FILE --topic edu-topic01 --num-records 1 --record-size 8 --throughput -1
            kafka-reassign-partitions --bootstrap-server ADDRESS --command-config FILE --list
            kafka-topics --bootstrap-server ADDRESS --command-config FILE --describe
            kafka-transactions --bootstrap-server ADDRESS --command-config FILE list
            kafka-verifiable-producer --bootstrap-server ADDRESS --command-config FILE --topic edu-topic01 --max-messages 1
            """;

    @TempDir static Path directory;
    private static KafkaTools tools;
    private static BrokerNode node;
    private static String address;

    @BeforeAll
    static void startNodeAndCreateAcls() throws Exception {
        tools = new KafkaTools("4.3.1");
        var settings = new HashMap<String, String>();
        settings.put("listeners", "SASL_PLAINTEXT://127.0.0.1:0");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:admin");
        settings.put("delegation.token.secret.key", "delegation token test secret");
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("log.dir", directory.resolve("data").toString());
        node = InProcessNodes.startNode(settings, List.of(TestUsers.scram("admin", "admins-own")));
        address = "127.0.0.1:" + node.listeners().getFirst().port();
        writeClientConfig("admin", "admins-own");
        writeClientConfig("edu", "edus-own");
        Files.writeString(
                directory.resolve("records.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"%s\",\"partition\":0,\"offset\":0}]}"
                        .formatted(TOPIC));

        assertSucceeds(
                "admin",
                "kafka-configs --bootstrap-server ADDRESS --command-config FILE --alter"
                        + " --entity-type users --entity-name edu"
                        + " --add-config SCRAM-SHA-512=[password=edus-own]");
        for (var resource : List.of("topic", "group")) {
            assertSucceeds(
                    "admin",
                    "kafka-acls --bootstrap-server ADDRESS --command-config FILE --add"
                            + " --allow-principal User:edu --operation All"
                            + " --resource-pattern-type prefixed --%s edu-".formatted(resource));
        }
        assertSucceeds(
                "edu",
                "kafka-topics --bootstrap-server ADDRESS --command-config FILE --create"
                        + " --partitions 3 --topic "
                        + TOPIC);
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    private static void writeClientConfig(String user, String password) throws IOException {
        Files.writeString(
                directory.resolve(user),
                """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=%s username="%s" password="%s";
                """
                        .formatted(MODULE, user, password));
    }

    /// Runs a tool's command line with the credentials of `user`.
    private static Result run(String user, String line) {
        var words =
                line.replace("ADDRESS", address)
                        .replace("FILE", directory.resolve(user).toString())
                        .replace("RECORDS", directory.resolve("records.json").toString())
                        .split(" ", -1);
        return tools.run(words[0], List.of(words).subList(1, words.length), "typed\n");
    }

    private static void assertSucceeds(String user, String line) {
        var result = run(user, line);
        assertThat(result.exitStatus()).as("%s: %s", line, result).isZero();
    }

    /// Runs last, because it creates a second topic within the prefix.
    @Order(3)
    @Test
    void springAndPythonConsumeEachOthersRecords() {
        // given
        var python =
                ClientLibrary.kafkaPython(
                        List.of(
                                "security_protocol=SASL_PLAINTEXT",
                                "sasl_mechanism=SCRAM-SHA-512",
                                "sasl_plain_username=edu",
                                "sasl_plain_password=edus-own"));
        python.unavailableReason().ifPresent(Prerequisites::missing);
        var spring =
                new ClientLibrary.Spring(
                        List.of(
                                "security.protocol=SASL_PLAINTEXT",
                                "sasl.mechanism=SCRAM-SHA-512",
                                "sasl.jaas.config=%s username=\"edu\" password=\"edus-own\";"
                                        .formatted(MODULE)));
        try (var springClient = spring.start("lab spring", address);
                var pythonClient = python.start("lab python", address)) {
            // when
            var sent =
                    List.of(
                            springClient.produce("edu-orders", "none", 0, 100),
                            pythonClient.produce("edu-orders", "none", 100, 100));
            springClient.join("edu-spring", List.of("edu-orders"));
            pythonClient.join("edu-python", List.of("edu-orders"));

            // then
            assertThat(sent).containsOnly(new ClientProcess.Outcome.Done());
            await().atMost(Duration.ofSeconds(30))
                    .until(() ->
                            springClient.history().receivedCount() >= 200
                                    && pythonClient.history().receivedCount() >= 200);
        }
    }

    @Order(1)
    @Test
    void everyToolAuthenticatesWithCommandConfig() {
        var failed = new TreeMap<String, Result>();

        TOOLS.lines()
                .parallel()
                .forEach(line -> {
                    var result = run("admin", line);
                    if (result.exitStatus() != 0) {
                        synchronized (failed) {
                            failed.put(line, result);
                        }
                    }
                });

        assertThat(failed).isEqualTo(Map.of());
    }

    @Order(2)
    @Test
    void userCannotListOrCreateTopicsOutsideThePrefix() {
        assertSucceeds(
                "admin",
                "kafka-topics --bootstrap-server ADDRESS --command-config FILE --create"
                        + " --topic payroll");

        var listResult =
                run("edu", "kafka-topics --bootstrap-server ADDRESS --command-config FILE --list");
        var createResult =
                run(
                        "edu",
                        "kafka-topics --bootstrap-server ADDRESS --command-config FILE --create"
                                + " --topic payroll-2");

        assertThat(listResult.output()).isEqualTo(TOPIC + "\n");
        assertThat(createResult.output() + createResult.errors()).contains("authorization failed");
    }
}
