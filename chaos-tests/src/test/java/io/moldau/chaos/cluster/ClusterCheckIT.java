package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// `moldau cluster check`. All ports are on the loopback address, so an open one is only a warning.
@Tag(Tier.FULL)
class ClusterCheckIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir Path directory;

    private String connection;

    private record FastClock(long aheadMs) implements Clock {
        @Override
        public long wallMs() {
            return Clock.system().wallMs() + aheadMs;
        }

        @Override
        public long monotonicNanos() {
            return Clock.system().monotonicNanos();
        }
    }

    private CommandResult run(String line) {
        return CommandResult.of(line + " " + connection);
    }

    /// Waits until the output has a row for each pattern, in which a space stands for several.
    private String awaitCheck(String options, int status, String... rows) {
        var patterns = List.of(rows).stream().map(row -> "(?m)^" + row.replace(" ", " +")).toList();
        var text = new StringBuilder();
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    var result = run(("cluster check " + options).strip());
                    patterns.forEach(row -> assertThat(result.text()).containsPattern(row));
                    assertThat(result.status()).as(result.text()).isEqualTo(status);
                    text.append(result.text());
                });
        System.out.println(text);
        return text.toString();
    }

    private static String address(InProcessNodes nodes, int number) {
        return "127.0.0.1:" + nodes.node(number).listeners().getFirst().port();
    }

    @Test
    void findsWhatACarelessClusterLacks(@TempDir(factory = InTmp.class) Path temporary) {
        try (var nodes = new InProcessNodes()) {
            var port = "127.0.0.1:" + FreePorts.next();
            nodes.start(
                    1,
                    Map.of(
                            "log.dirs",
                            temporary.resolve("1").toString(),
                            "cluster.listen",
                            port,
                            "admin.listen",
                            "127.0.0.1:" + FreePorts.next()));
            connection = "-b " + address(nodes, 1);
            run("topics create orders").assertSuccess();
            var second =
                    Map.of("log.dirs", temporary.resolve("2").toString(), "cluster.join", port);
            try (var _ =
                    InProcessNodes.startNode(
                            second, List.of(), new FastClock(300_000), InProcessNodes.OPTIONS)) {
                awaitCheck(
                        "",
                        ExitStatus.NOT_READY,
                        "The cluster is not ready",
                        "failed replicas - The cluster has 2 brokers",
                        "failed replicas - 1 topic has only one replica .*\\(orders\\)",
                        " Remedy: Run 'moldau topics alter orders --replication-factor 3'",
                        "failed voters - The metadata quorum has one voter",
                        "failed storage 1 .*its data is lost",
                        "failed storage 2 .*its data is lost",
                        "failed clocks - The clock of node 2 is at least",
                        "failed backups - There is no complete backup",
                        "warning racks - No node has a rack",
                        "warning machines - Nodes 1, 2 run on one machine",
                        "warning client-ports 1,2 Listener PLAINTEXT accepts any process",
                        "warning cluster-port 1,2 ",
                        "warning admin-port 1 ");
                assertThat(run("cluster check --format json").text())
                        .startsWith(
                                "{\"status\":\"not_ready\",\"findings\":[{\"status\":\"failed\"")
                        .doesNotContainPattern(
                                "\"status\":\"(failed|warning)\"[^}]*\"remedy\":null");
                assertThat(run("cluster check --skip raks").status()).isEqualTo(ExitStatus.USAGE);
            }
        }
    }

    /// Ignores `java.io.tmpdir`, which the build may set.
    static final class InTmp implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            return Files.createTempDirectory(Path.of("/tmp"), "careless");
        }
    }

    @Test
    void passesACarefulClusterAndSaysWhatItCannotCheck() throws IOException {
        try (var _ = LoopDisk.mount(directory.resolve("disk"));
                var nodes = new InProcessNodes()) {
            Files.createDirectory(directory.resolve("store"));
            Files.writeString(directory.resolve("key"), "k".repeat(32));
            nodes.startAll(3, id -> carefulSettings(id, nodes.joinSettings(id, 3)));
            await().atMost(TIMEOUT).until(() -> nodes.areReady(3));
            logIn("admin", nodes);
            run("topics create orders").assertSuccess();

            awaitCheck("", ExitStatus.OK, "The cluster is ready for production", "ok backups");
            awaitCheck("--strict", ExitStatus.NOT_READY, "warning machines");
            awaitCheck(
                    "--strict --skip machines,descriptors", ExitStatus.OK, ".*Skipped: machines");

            checkWithFewerRights(nodes);

            logIn("admin", nodes);
            nodes.kill(3);
            awaitCheck(
                    "",
                    ExitStatus.NOT_READY,
                    "failed health - Node 3 ",
                    "unchecked 9 checks 3 Node 3 .*Not checked: machines, client-ports",
                    "ok client-ports 1,2 ");

            nodes.kill(2);
            awaitCheck("", ExitStatus.NOT_READY, "failed health - There is no active controller");
        }
    }

    private void checkWithFewerRights(InProcessNodes nodes) throws IOException {
        logIn("reader", nodes);
        awaitCheck("", ExitStatus.UNCHECKED, "unchecked 15 checks - .*not authorized for DESCRIBE");

        logIn("admin", nodes);
        run("acls allow --principal reader --operation Describe --cluster").assertSuccess();
        logIn("reader", nodes);
        awaitCheck(
                "", ExitStatus.UNCHECKED, "unchecked 9 checks - .*DESCRIBE_CONFIGS", "ok voters");

        logIn("admin", nodes);
        run("topics create salaries --replication-factor 1").assertSuccess();
        logIn("reader", nodes);
        assertThat(awaitCheck("", ExitStatus.NOT_READY, "failed replicas - 1 topic has only one"))
                .doesNotContain("salaries");

        logIn("admin", nodes);
        run("topics delete salaries").assertSuccess();
    }

    private Map<String, String> carefulSettings(int id, Map<String, String> join) {
        var settings = new HashMap<>(join);
        settings.put("node.id", Integer.toString(id));
        settings.put("broker.rack", "zone-" + id);
        settings.put("log.dirs", directory.resolve("disk/node-" + id).toString());
        settings.put("listeners", "SASL_PLAINTEXT://127.0.0.1:0");
        settings.put("admin.listen", "127.0.0.1:" + FreePorts.next());
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                LOGIN + "user_admin=\"admin-password\" user_reader=\"reader-password\";");
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("default.replication.factor", "3");
        settings.put("min.insync.replicas", "2");
        settings.put("super.users", "User:admin");
        settings.put("cluster.secret", "s".repeat(32));
        settings.put("remote.storage.url", directory.resolve("store").toUri().toString());
        settings.put("backup.key.file", directory.resolve("key").toString());
        settings.put("backup.interval.ms", "86400000");
        return settings;
    }

    private void logIn(String user, InProcessNodes nodes) throws IOException {
        var file =
                Files.writeString(
                        directory.resolve(user + ".properties"),
                        """
                        security.protocol=SASL_PLAINTEXT
                        sasl.mechanism=PLAIN
                        sasl.jaas.config=%1$s username="%2$s" password="%2$s-password";
                        """
                                .formatted(LOGIN, user));
        connection = "-b %s --command-config %s".formatted(address(nodes, 1), file);
    }
}
