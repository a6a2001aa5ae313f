package io.moldau.broker.admin.resource;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.api.security.SaltedPasswords;
import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.common.AlterConfigOps;
import io.moldau.env.FreePorts;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.metadata.UserImage;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Nodes in this process with an admin endpoint. Their wall clock can be advanced.
public final class ApiNodes implements AutoCloseable {
    /// The password of the users `root`, an admin, and `guest`.
    public static final String PASSWORD = "correct horse";

    /// SCRAM and ACLs, without TLS.
    public static final Map<String, String> SECURED =
            Map.of(
                    "listeners", "SASL_PLAINTEXT://127.0.0.1:0",
                    "sasl.enabled.mechanisms", "SCRAM-SHA-512",
                    "cluster.secret", "0123456789abcdef0123456789abcdef",
                    "authorizer.class.name",
                            "org.apache.kafka.metadata.authorizer.StandardAuthorizer");

    private final InProcessNodes nodes =
            new InProcessNodes(user("root", true), user("guest", false));
    private final Locale locale = Locale.getDefault();

    public ApiNodes(Path directory, int count, Map<String, String> overrides) throws IOException {
        Locale.setDefault(
                Locale.ROOT); // As in Main: Kafka's SCRAM client uses the locale's digits.
        nodes.startAll(
                count,
                id -> {
                    var settings = new HashMap<String, String>();
                    settings.put("node.id", Integer.toString(id));
                    settings.put("log.dir", directory.resolve("node" + (id - 1)).toString());
                    settings.put("admin.listen", "127.0.0.1:0");
                    settings.put("group.initial.rebalance.delay.ms", "0");
                    if (count > 1) {
                        settings.putAll(nodes.joinSettings(id, count));
                    }
                    settings.putAll(overrides);
                    return settings;
                });
    }

    public static List<String> freeAddresses(int count) throws IOException {
        return Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(count).toList();
    }

    private static UserImage user(String name, boolean isAdmin) {
        var mechanism = ScramMechanism.SCRAM_SHA_512;
        return new UserImage(
                name,
                Map.of(
                        mechanism,
                        SaltedPasswords.credential(mechanism, 4096, PASSWORD.getBytes(UTF_8))),
                isAdmin);
    }

    public BrokerNode node(int id) {
        return nodes.node(id);
    }

    /// Returns a client without credentials.
    public ApiTestClient client(int nodeId) {
        return new ApiTestClient(
                URI.create(node(nodeId).adminUrl().orElseThrow()).getPort(),
                Map.of(),
                SocketFactory.getDefault());
    }

    public String bootstrap() {
        return "127.0.0.1:" + node(1).listeners().getFirst().port();
    }

    /// Returns the settings of a Kafka client for strings, which authenticates as `root` if needed.
    public Map<String, Object> kafka(Map<String, ?> overrides) {
        var settings =
                new HashMap<String, Object>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap(),
                                "key.serializer",
                                StringSerializer.class,
                                "value.serializer",
                                StringSerializer.class,
                                "key.deserializer",
                                StringDeserializer.class,
                                "value.deserializer",
                                StringDeserializer.class));
        if (node(1).listeners().getFirst().name().equals("SASL_PLAINTEXT")) {
            settings.putAll(
                    Map.of(
                            "security.protocol",
                            "SASL_PLAINTEXT",
                            "sasl.mechanism",
                            "SCRAM-SHA-512",
                            "sasl.jaas.config",
                            "org.apache.kafka.common.security.scram.ScramLoginModule required username=root password=\""
                                    + PASSWORD
                                    + "\";"));
        }
        settings.putAll(overrides);
        return settings;
    }

    public void commit(String group, TopicPartition partition, long offset) throws Exception {
        try (var admin = Admin.create(kafka(Map.of()))) {
            admin.alterConsumerGroupOffsets(
                            group,
                            Map.of(
                                    partition,
                                    new org.apache.kafka.clients.consumer.OffsetAndMetadata(
                                            offset)))
                    .all()
                    .get();
        }
    }

    public void configureGroup(String group, Map<String, String> settings) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        try (var admin = Admin.create(kafka(Map.of()))) {
            admin.incrementalAlterConfigs(Map.of(resource, AlterConfigOps.of(settings, List.of())))
                    .all()
                    .get();
        }
    }

    public void advanceClock(Duration duration) {
        nodes.clockOffsetMs().addAndGet(duration.toMillis());
    }

    public void kill(int id) {
        nodes.kill(id);
    }

    @Override
    public void close() {
        Locale.setDefault(locale);
        nodes.close();
    }

    /// Returns settings with a second listener, whose certificate expires within two days.
    public static Map<String, String> expiringCertificate(Path home) throws Exception {
        var keys = new TestCertificateAuthority(home.resolve("ca")).pem("node");
        return new HashMap<>(
                Map.of(
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.location",
                        keys.toString()));
    }
}
