package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.registry.Programs;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.RestProducer;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Confluent's client of the REST Proxy for Node.js produces to a node with logins and ACLs, and a
/// Java consumer reads the records.
@Tag(Tier.FULL)
class RestClientIT {
    private static final String CLIENT = "chaos-tests/clients/kafka-rest";
    private static final String PASSWORD = "correct-horse";

    @Test
    void itsRecordsArriveAndItsMistakesAreErrors() throws Exception {
        var directory = AcceptanceSupport.checkout().resolve(CLIENT);
        Prerequisites.require(
                Files.isDirectory(directory.resolve("node_modules")),
                "run 'npm ci' in the directory " + CLIENT);
        try (var node = startSecuredNode()) {
            var clients = asRoot(node);
            createUserAndTopics(clients);

            var output =
                    Programs.output(
                            List.of("node", directory.resolve("produce.js").toString()),
                            List.of(RestProducer.urlOf(node), "app:" + PASSWORD));

            assertThat(output)
                    .containsExactly(
                            "stored 1000",
                            "stored 1",
                            "stored 1",
                            "stored 1",
                            "400 400",
                            "403 40301",
                            "413 413");
            var lines = clients.read("app-lines");
            assertThat(lines).hasSize(1_001);
            assertThat(lines)
                    .filteredOn(record -> "key-3".equals(record.key()))
                    .map(ConsumerRecord::value)
                    .isEqualTo(
                            IntStream.range(0, 100)
                                    .mapToObj(i -> "line " + (10 * i + 3) + " é")
                                    .toList());
            assertThat(clients.readValues("app-lines", 2)).endsWith("last");
            // The schema id 1, and the length as a varint.
            assertThat(clients.readValues("app-users", 0))
                    .containsExactly("\0\0\0\0\1\6Ada", "\0\0\0\0\1\nGrace");
            assertThat(clients.read("other")).isEmpty();
        }
    }

    private static BrokerProcess startSecuredNode() {
        var plain = AcceptanceSupport.launch("rest-client");
        var environment = Map.of("MOLDAU_ADMIN_PASSWORD", PASSWORD);
        return BrokerProcess.start(
                BrokerProcess.Launch.bare(
                                plain.executable(), plain.home(), plain.port(), environment)
                        .withOverrides(
                                RestProducer.SETTING,
                                "schema.registry.listen=127.0.0.1:0",
                                "listeners=SASL_PLAINTEXT://127.0.0.1:" + plain.port(),
                                "sasl.enabled.mechanisms=SCRAM-SHA-512",
                                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                        .withArguments("--data", plain.home().resolve("data").toString())
                        .withArguments("--admin-user", "root")
                        .withLogCheck());
    }

    private static TestClients asRoot(BrokerProcess node) {
        return TestClients.of(node.bootstrap())
                .with("security.protocol", "SASL_PLAINTEXT")
                .with("sasl.mechanism", "SCRAM-SHA-512")
                .with(
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=root password=\"%s\";"
                                .formatted(PASSWORD));
    }

    private static void createUserAndTopics(TestClients clients) {
        try (var admin = clients.admin()) {
            var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            var user = new UserScramCredentialUpsertion("app", credential, PASSWORD);
            TestClients.get(admin.alterUserScramCredentials(List.of(user)).all());
            var acl =
                    new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "app-", PatternType.PREFIXED),
                            new AccessControlEntry(
                                    "User:app", "*", AclOperation.WRITE, AclPermissionType.ALLOW));
            TestClients.get(admin.createAcls(List.of(acl)).all());
        }
        clients.createTopic("app-lines", 3);
        clients.createTopic("app-users", 1);
        clients.createTopic("other", 1);
    }
}
