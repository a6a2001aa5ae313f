package io.moldau.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.packages.ContainerEngine.Container;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Builds the image with buildah, and runs it.
@Tag(Tier.FULL)
class ContainerImageIT {
    private static final String IMAGE = "moldau";
    private static final String SETTINGS = "/mnt/shared/config/server.properties";
    private static final String STATUS = "curl -s -o /dev/null -w '%{http_code}' \"$@\" || true";
    private static final String TOPICS = "http://localhost:9644/api/v1/topics";

    private static ContainerEngine engine;

    @TempDir Path directory;
    private Container node;

    @BeforeAll
    static void buildImage() throws Exception {
        assertThat(Packages.directory()).isNotEmptyDirectory();
        engine = new ContainerEngine("container-image");
        engine.shellIn("host").requireProgram("kcat");
        engine.shellIn("host").requireProgram("curl");
        engine.build(AcceptanceSupport.checkout(), IMAGE);
    }

    @AfterAll
    static void destroyEngine() throws Exception {
        if (engine != null) {
            engine.destroy();
        }
    }

    @AfterEach
    void stopNode() throws Exception {
        if (node != null) {
            node.stop();
        }
    }

    @Test
    void runsAHealthyNodeAndKafkasTools() throws Exception {
        node = engine.start(IMAGE);
        node.awaitHealthy();

        var output =
                node.shell()
                        .run(
                                """
                                server='--bootstrap-server localhost:9092'
                                /opt/kafka/bin/kafka-topics.sh $server --create --topic orders
                                echo tea | kafka-console-producer $server --topic orders
                                /opt/bitnami/kafka/bin/kafka-console-consumer.sh $server --topic orders \\
                                    --from-beginning --max-messages 1
                                test -d /tmp/kafka-logs/orders-0
                                jcmd $(cat /tmp/node.pid) VM.version
                                """);

        assertThat(output).contains("Created topic orders.", "tea", "OpenJDK");
        assertThat(node.shell().run("id -u; id -g")).isEqualTo("1001\n1001");
        assertThat(node.shell().run("cat /proc/$(cat /tmp/node.pid)/maps"))
                .contains("/lib/moldau.aot");
    }

    @Test
    void theHostAndOtherContainersProduceWithoutAVariable() throws Exception {
        node = engine.start(IMAGE);

        produce("host", "localhost", "tea");
        produce("neighbour", ContainerEngine.NODE_ADDRESS, "milk");

        assertThat(records()).isEqualTo("tea\nmilk");
        assertThat(engine.shellIn("host").run(STATUS, TOPICS)).as("no response").isEqualTo("000");
    }

    @Test
    void thePublishedAdminPortRejectsTheHostByDefault() throws Exception {
        node = engine.start(IMAGE, "--env=MOLDAU_ADMIN_LISTEN=:9644");

        assertThat(engine.shellIn("host").run("curl -s \"$1\"", TOPICS))
                .contains("LOCAL_ONLY", "admin.remote.insecure");
    }

    @Test
    void oneOptionOpensTheConsoleToTheHost() throws Exception {
        node = engine.start(IMAGE, "--env=MOLDAU_ADMIN_REMOTE_INSECURE=true");
        node.awaitHealthy();
        var host = engine.shellIn("host");

        assertThat(host.run(STATUS, "http://localhost:9644/")).isEqualTo("200");
        assertThat(host.run(STATUS, TOPICS)).isEqualTo("200");
        assertThat(host.run(STATUS, "-H", "Host: example.org", TOPICS)).isEqualTo("403");
        assertThat(host.run(STATUS, "-H", "Origin: http://example.org", TOPICS)).isEqualTo("403");
        assertThat(node.log()).content().contains("admin.remote.insecure");
    }

    @Test
    void theConsoleOpensWithALoginAsTheManualShows() throws Exception {
        var secrets = engine.createVolume(IMAGE, "/none");
        Shell.in(secrets).run(Packages.blockWith("docs/operate/installation.md", "openssl req"));
        var settings =
                Files.writeString(
                        secrets.resolve("server.properties"),
                        Packages.blockWith("docs/operate/installation.md", "admin.tls=true"));
        node =
                engine.start(
                        IMAGE, "--volume=%s:/mnt/shared/config:ro".formatted(settings.getParent()));
        var host = engine.shellIn("host");
        var url = TOPICS.replace("http:", "https:");
        var trust = secrets.resolve("cert.pem");

        assertThat(host.run(STATUS, "--cacert", trust, url)).isEqualTo("401");
        assertThat(host.run(STATUS, "--cacert", trust, "-u", "admin:wrong", url)).isEqualTo("401");
        assertThat(host.run(STATUS, "--cacert", trust, "-u", "admin:PASSWORD", url))
                .isEqualTo("200");
    }

    @Test
    void theNextContainerHasTheRecordsInTheDirectoryOfAMountedFile() throws Exception {
        var volume = engine.createVolume(IMAGE, "/tmp/kafka-logs");
        String[] options = {mountedSettings("log.dirs=/data"), "--volume=" + volume + ":/data"};
        node = engine.start(IMAGE, options);
        produce("node", "127.0.0.1", "tea");
        node.stop();

        node = engine.start(IMAGE, options);

        assertThat(volume.resolve("orders-0")).isDirectory();
        assertThat(records()).isEqualTo("tea");
    }

    @ParameterizedTest
    @CsvSource({
        "1000680000:0, /tmp/kafka-logs, orders-0",
        "1001, /var/lib/kafka/data, orders-0",
        "1000680000:0, /bitnami/kafka, data/orders-0"
    })
    void usesTheVolumeOfAComposeFileForKafka(String user, String path, String partition)
            throws Exception {
        var volume = engine.createVolume(IMAGE, path);
        node = engine.start(IMAGE, "--user=" + user, "--volume=%s:%s".formatted(volume, path));

        produce("node", "127.0.0.1", "tea");

        assertThat(volume.resolve(partition)).isDirectory();
    }

    @Test
    void anUpgradeKeepsTheRecordsOfANodeThatIgnoredItsFile() throws Exception {
        var packaged = engine.createVolume(IMAGE, "/tmp/kafka-logs");
        var unused = engine.createVolume(IMAGE, "/tmp/kafka-logs");
        String[] options = {
            "--volume=" + packaged + ":/tmp/kafka-logs",
            "--volume=" + unused + ":/data",
            mountedSettings("log.dirs=/data")
        };
        var earlier = Packages.earlierCheckout();
        if (earlier.isPresent()) {
            engine.build(earlier.get(), "earlier");
            node = engine.start("earlier", options);
        } else {
            node = engine.start(IMAGE, options[0]);
        }
        produce("node", "127.0.0.1", "tea");
        node.stop();

        assertThat(packaged.resolve("orders-0")).isDirectory();
        node = engine.start(IMAGE, options);

        assertThat(records()).isEqualTo("tea");
        assertThat(unused).isEmptyDirectory();
        assertThat(node.log()).content().contains("log.dirs=/data", "stays in use");
    }

    private String mountedSettings(String text) throws Exception {
        var file = Files.writeString(directory.resolve("server.properties"), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        return "--volume=%s:%s:ro".formatted(file, SETTINGS);
    }

    private static void produce(String network, String host, String value) throws Exception {
        engine.shellIn(network)
                .run(
                        "echo \"$2\" | kcat -P -b \"$1:9092\" -t orders -X message.timeout.ms=60000",
                        host,
                        value);
    }

    private static String records() throws Exception {
        return engine.shellIn("node").run("kcat -C -b 127.0.0.1:9092 -t orders -e -q");
    }
}
