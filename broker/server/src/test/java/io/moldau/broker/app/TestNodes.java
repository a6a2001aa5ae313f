package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.security.SaltedPasswords;
import io.moldau.cli.CommandResult;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.metadata.UserImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;

/// Starts [InProcessNodes] with the settings that many tests need.
public final class TestNodes {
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

    private static final Map<String, String> ROOT_CLIENT =
            Map.of(
                    "security.protocol",
                    "SASL_PLAINTEXT",
                    "sasl.mechanism",
                    "SCRAM-SHA-512",
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required username=root password=\""
                            + PASSWORD
                            + "\";");

    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final UserImage[] USERS = {user("root", true), user("guest", false)};

    private TestNodes() {}

    /// Starts one node, which shuts down cleanly when it is closed.
    public static InProcessNodes standalone(Path data) {
        return new InProcessNodes()
                .startStandalone(
                        Map.of(
                                "log.dir",
                                data.toString(),
                                "group.initial.rebalance.delay.ms",
                                "0"));
    }

    /// Starts one node with an admin endpoint and a second listener with TLS.
    public static InProcessNodes monitored(Path directory) throws Exception {
        return monitored(directory, Clock.system(), Map.of());
    }

    public static InProcessNodes monitored(
            Path directory, Clock clock, Map<String, String> overrides) throws Exception {
        var settings = expiringCertificate(directory);
        settings.put("admin.listen", "127.0.0.1:" + FreePorts.next());
        settings.put("log.dir", directory.resolve("data").toString());
        settings.putAll(overrides);
        return new InProcessNodes(clock).startStandalone(settings);
    }

    /// Starts nodes with an admin endpoint and the users `root` and `guest`. If the first listener
    /// needs it, their clients authenticate as `root`.
    public static InProcessNodes withApi(Path directory, int count, Map<String, String> overrides) {
        var nodes = new InProcessNodes(USERS);
        nodes.useRootLocale();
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
        if (count > 1) {
            await().atMost(TIMEOUT).until(() -> nodes.areReady(count));
        }
        if (nodes.node(1).listeners().getFirst().name().equals("SASL_PLAINTEXT")) {
            nodes.authenticateClients(ROOT_CLIENT);
        }
        return nodes;
    }

    /// Starts the nodes 1, 2 and 3, and waits until all are ready.
    ///
    /// @param root receives the nodes' metadata directories
    static InProcessNodes threeWithLogDirs(
            Path root, Map<String, String> settings, IntFunction<List<Path>> logDirs) {
        var nodes = new InProcessNodes();
        nodes.startAll(
                3,
                id -> {
                    var all = new HashMap<>(settings);
                    all.put("node.id", Integer.toString(id));
                    all.put("metadata.log.dir", root.resolve("metadata" + id).toString());
                    all.putAll(nodes.joinSettings(id, 3));
                    return DataFixture.settings(all, logDirs.apply(id).toArray(Path[]::new));
                });
        await().atMost(TIMEOUT).until(() -> nodes.areReady(3));
        return nodes;
    }

    public static List<String> freeAddresses(int count) {
        return Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(count).toList();
    }

    static UserImage user(String name, boolean isAdmin) {
        var mechanism = ScramMechanism.SCRAM_SHA_512;
        return new UserImage(
                name,
                Map.of(
                        mechanism,
                        SaltedPasswords.credential(mechanism, 4096, PASSWORD.getBytes(UTF_8))),
                isAdmin);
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

    /// Runs a command with the login of the nodes' clients, which it stores in `directory`.
    static CommandResult run(InProcessNodes nodes, Path directory, String line) throws IOException {
        var settings = new Properties();
        settings.putAll(nodes.clients().settings());
        var file = directory.resolve("client.properties");
        try (var out = Files.newBufferedWriter(file)) {
            settings.store(out, null);
        }
        return CommandResult.of(
                "%s -b %s --command-config %s".formatted(line, nodes.bootstrap(), file));
    }
}
