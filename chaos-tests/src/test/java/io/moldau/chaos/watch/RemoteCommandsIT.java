package io.moldau.chaos.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.NetworkNamespace;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The diagnostic commands from another network namespace, over TLS. Only the first of two nodes
/// has an admin endpoint that is reachable from there.
@Tag(Tier.FULL)
class RemoteCommandsIT {
    private static final String SERVER = "10.77.0.1";
    private static final String CLIENT = "10.77.0.2";
    private static final String PASSWORD = "correct horse";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String executable = System.getProperty("moldau.executable");

    @TempDir Path directory;

    @Test
    void commandsShowTheWholeClusterToAUserOnAnotherMachine() throws Exception {
        Prerequisites.require(executable != null, "moldau.executable must be set");
        try (var servers = NetworkNamespace.create(directory);
                var laptop = servers.connect(SERVER, CLIENT)) {
            startNodes(servers);
            var produce = "echo hello | \"$0\" produce orders";
            assertThat(laptop.run(login(), List.of("sh", "-c", produce, executable)).status())
                    .isZero();
            assertThat(moldau(laptop, "consume", "orders", "-G", "billing", "-c", "1"))
                    .contains("hello");

            assertThat(moldau(laptop, "groups", "explain", "billing"))
                    .contains("1 member", "joined", "left");
            assertThat(moldau(laptop, "groups", "history", "billing", "--format", "json"))
                    .contains("\"orders\"", "history@");
            assertThat(moldau(laptop, "clients", "--seconds", "0.1", "--format", "json"))
                    .contains("User:root", CLIENT)
                    .doesNotContain("moldau: ");
            assertThat(moldau(laptop, "top", "--once", "--seconds", "0.5"))
                    .contains(SERVER + ":9091", SERVER + ":9092", "orders")
                    .doesNotContain("Cannot read");
        }
    }

    private void startNodes(NetworkNamespace servers) throws Exception {
        var key = directory.resolve("node.pem");
        var certificate =
                servers.run(
                        Map.of(),
                        List.of(
                                "openssl",
                                "req",
                                "-x509",
                                "-newkey",
                                "ec",
                                "-pkeyopt",
                                "ec_paramgen_curve:prime256v1",
                                "-nodes",
                                "-subj",
                                "/CN=node",
                                "-addext",
                                "subjectAltName=IP:" + SERVER,
                                "-keyout",
                                key.toString(),
                                "-out",
                                trusted().toString()));
        assertThat(certificate.status()).as(certificate.output()).isZero();
        Files.writeString(key, Files.readString(trusted()), StandardOpenOption.APPEND);
        for (int id = 1; id <= 2; id++) {
            var settings =
                    Files.write(
                            directory.resolve(id + ".properties"),
                            List.of(
                                    "node.id=" + id,
                                    "listeners=SASL_SSL://%s:909%s".formatted(SERVER, id),
                                    "log.dirs=" + directory.resolve("data" + id),
                                    "cluster.listen=127.0.0.1:910" + id,
                                    "cluster.join=127.0.0.1:9101,127.0.0.1:9102",
                                    "cluster.secret=0123456789abcdef0123456789abcdef",
                                    "admin.listen=" + (id == 1 ? "0.0.0.0:9644" : "127.0.0.1:9645"),
                                    "admin.tls=true",
                                    "ssl.keystore.type=PEM",
                                    "ssl.keystore.location=" + key,
                                    "sasl.enabled.mechanisms=SCRAM-SHA-512",
                                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                    "group.initial.rebalance.delay.ms=0"));
            servers.start(
                    Map.of("MOLDAU_ADMIN_PASSWORD", PASSWORD),
                    List.of(
                            executable,
                            "start",
                            "--config",
                            settings.toString(),
                            "--admin-user",
                            "root"),
                    directory.resolve(id + ".log"));
        }
        for (var log : List.of(directory.resolve("1.log"), directory.resolve("2.log"))) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(Files.readString(log)).contains("serving"));
        }
    }

    private Path trusted() {
        return directory.resolve("trusted.pem");
    }

    private Map<String, String> login() {
        return Map.of(
                "MOLDAU_BOOTSTRAP",
                SERVER + ":9091",
                "MOLDAU_USER",
                "root",
                "MOLDAU_USER_PASSWORD",
                PASSWORD,
                "MOLDAU_TRUST",
                trusted().toString());
    }

    private String moldau(NetworkNamespace namespace, String... arguments) throws Exception {
        var result =
                namespace.run(
                        login(),
                        Stream.concat(Stream.of(executable), Stream.of(arguments)).toList());
        assertThat(result.status()).as("%s: %s", List.of(arguments), result.output()).isZero();
        return result.output();
    }
}
