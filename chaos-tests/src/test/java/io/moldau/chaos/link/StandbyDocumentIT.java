package io.moldau.chaos.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the drill of docs/operate/standby-cluster.md as written, with other addresses, on clusters
/// with TLS, SCRAM and ACLs.
@Tag(Tier.FULL)
class StandbyDocumentIT {
    private static final String ADMIN_PASSWORD = "admins-own";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir Path directory;
    private TestCertificateAuthority authority;
    private String page;
    private final Map<BrokerProcess, String> addresses = new HashMap<>();

    @Test
    void drillFailsOverAndReturnsWithFiveCommands() throws Exception {
        authority = new TestCertificateAuthority(directory);
        try (var primary = start("drill-primary");
                var standby = start("drill-standby")) {
            page =
                    Files.readString(
                                    AcceptanceSupport.checkout()
                                            .resolve("docs/operate/standby-cluster.md"))
                            .replace("primary:9092", addresses.get(primary))
                            .replace("standby:9092", addresses.get(standby));
            Files.copy(authority.trusted(), directory.resolve("trusted.pem"));
            Files.writeString(
                    directory.resolve("link.properties"), blocks("properties").getFirst());
            var next = blocks("sh").iterator();
            run(
                    """
                    export MOLDAU_BOOTSTRAP=%s
                    moldau topics create orders -p 1
                    moldau users add shop
                    moldau acls allow --principal shop --operation All --topic orders
                    moldau acls allow --principal shop --operation All --group billing
                    """
                            .formatted(addresses.get(primary)));
            produce(primary, "a", "b");
            shop(primary).commit("billing", ORDERS, 1);

            run(next.next());
            run(next.next());

            // The primary takes a record that the standby never fetches, and fails.
            standby.stop();
            produce(primary, "lost");
            primary.kill();
            standby.start();
            run(next.next());
            assertThat(committed(standby)).isEqualTo(1);
            produce(standby, "c");
            shop(standby).commit("billing", ORDERS, 3);

            primary.start();
            assertRejectsWrites(primary);
            run(next.next());
            run(next.next());
            assertThat(Files.readAllLines(directory.resolve("saved.jsonl")))
                    .singleElement()
                    .asString()
                    .contains("\"lost\"");

            run(next.next());
            assertRejectsWrites(standby);
            produce(primary, "d");

            assertThat(next).isExhausted();
            assertThat(blocks("sh").stream().flatMap(String::lines))
                    .filteredOn(line -> line.startsWith("moldau link "))
                    .hasSize(5);
            run("moldau link verify dr -b " + addresses.get(standby));
            for (var cluster : List.of(primary, standby)) {
                assertThat(shop(cluster).readValues("orders", 0))
                        .containsExactly("a", "b", "c", "d");
                assertThat(committed(cluster)).isEqualTo(3);
            }
        }
    }

    private BrokerProcess start(String name) throws Exception {
        var password = Files.writeString(directory.resolve("password"), ADMIN_PASSWORD);
        var launch = AcceptanceSupport.launch(name);
        var address = "127.0.0.1:" + AcceptanceSupport.freePort();
        // The plaintext listener only tells when the node has started. The authorizer denies it
        // everything.
        var node =
                BrokerProcess.start(
                        launch.withSecondListener("SASL_SSL://" + address)
                                .withArguments(
                                        "--admin-user=admin", "--admin-password-file=" + password)
                                .withOverrides(
                                        "ssl.keystore.type=PEM",
                                        "ssl.keystore.location=" + authority.pem(name),
                                        "sasl.enabled.mechanisms=SCRAM-SHA-512",
                                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"));
        addresses.put(node, address);
        return node;
    }

    private TestClients shop(BrokerProcess cluster) {
        return TestClients.of(addresses.get(cluster))
                .with(authority.scramClientConfig("shop", "secret"));
    }

    private void produce(BrokerProcess cluster, String... values) throws Exception {
        try (var producer = shop(cluster).producer()) {
            for (var value : values) {
                producer.send(new ProducerRecord<>("orders", value)).get();
            }
        }
    }

    private long committed(BrokerProcess cluster) {
        try (var admin = shop(cluster).admin()) {
            var offsets = admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata();
            return TestClients.get(offsets).get(ORDERS).offset();
        }
    }

    /// The commands log in as a super user.
    private void assertRejectsWrites(BrokerProcess cluster) throws Exception {
        var command = "echo rejected |\nmoldau produce orders -b " + addresses.get(cluster);
        assertThat(run(1, command)).contains("primary");
    }

    private List<String> blocks(String language) {
        return Pattern.compile("(?s)```" + language + "\\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private void run(String commands) throws Exception {
        run(0, commands);
    }

    private String run(int expectedStatus, String commands) throws Exception {
        var output = directory.resolve("output.txt");
        var script = commands.replaceAll("(?m)^ *moldau ", "\"\\$MOLDAU\" ");
        var builder = new ProcessBuilder("sh", "-ec", script).directory(directory.toFile());
        builder.environment().put("MOLDAU", AcceptanceSupport.executable().toString());
        builder.environment().put("MOLDAU_TRUST", "trusted.pem");
        builder.environment().put("MOLDAU_USER", "admin");
        builder.environment().put("MOLDAU_USER_PASSWORD", ADMIN_PASSWORD);
        builder.environment().put("MOLDAU_PASSWORD", "secret");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        var process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).as(commands).isTrue();
            var text = Files.readString(output);
            System.out.print(commands + text);
            assertThat(process.exitValue()).as("%s%s", commands, text).isEqualTo(expectedStatus);
            return text;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
