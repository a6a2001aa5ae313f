package io.moldau.chaos.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.packages.Shell;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ApiVersionsProbe;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs nodes without what macOS lacks: `/proc`, `/sys` and epoll.
@Tag(Tier.FULL)
class WithoutLinuxIT {
    private static final int DESCRIPTORS = 4_000;

    /// The JDK for Linux needs the list of mounts, and finds its libraries only through `/proc`.
    private static final String HIDE =
            """
            mounts=$(cat /proc/mounts)
            mount -t tmpfs none /sys
            mount -t tmpfs none /proc
            printf '%%s\\n' "$mounts" >/proc/mounts
            ulimit -n %s
            LD_LIBRARY_PATH=$JAVA_HOME/lib exec "$@"
            """
                    .formatted(DESCRIPTORS);

    @BeforeAll
    static void requireNamespaces() throws Exception {
        Prerequisites.require(
                Shell.in(Path.of(".")).run("unshare -rm true 2>&1 || echo failed").isEmpty(),
                "unshare must be able to create a mount namespace");
    }

    private static BrokerProcess.Launch withoutLinux(BrokerProcess.Launch launch) {
        return launch.withPrefix("unshare", "-rm", "sh", "-ec", HIDE, "sh")
                .withEnvironment(Map.of("MOLDAU_AOT", "off"))
                .withEnvironment(
                        BrokerProcess.jvmEnvironment(
                                "-Dio.netty.transport.noNative=true",
                                "-Dorg.apache.ratis.thirdparty.io.netty.transport.noNative=true"));
    }

    @Test
    void theDescriptorLimitOfTheProcessBoundsTheConnections() throws Exception {
        var admin = "127.0.0.1:" + AcceptanceSupport.freePort();
        var launch = AcceptanceSupport.launch("no-proc").withOverrides("admin.listen=" + admin);
        var sockets = new ArrayList<Socket>();
        try (var node = BrokerProcess.start(withoutLinux(launch))) {
            while (sockets.size() < 700) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), node.port()));
                if (sockets.size() % 20 == 0) {
                    var probe = new ApiVersionsProbe("127.0.0.1", node.port());
                    await("a response beside %s connections".formatted(sockets.size()))
                            .atMost(Duration.ofSeconds(30))
                            .pollDelay(Duration.ZERO)
                            .until(probe::responds);
                }
            }

            assertThat(get(admin, "/metrics"))
                    .containsPattern("process_max_fds\\S* " + DESCRIPTORS);
            assertThat(get(admin, "/readyz")).isNotEmpty();
            assertThat(node.logText()).doesNotContain(" ERROR ");
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void aClusterKeepsItsRecordsWhenOneNodeAndThenAllAreKilled() throws Exception {
        try (var cluster =
                AcceptanceSupport.cluster("no-proc-cluster", 3, (_, node) -> withoutLinux(node))) {
            cluster.start();
            var clients = new PatientClients(Map.of("bootstrap.servers", cluster.bootstrap()));
            TestClients.of(cluster.bootstrap()).createTopic(new NewTopic("orders", 1, (short) 3));
            var nodes = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
            write(clients, "first");
            for (var node : nodes) {
                assertThat(Files.readString(Path.of("/proc/" + node.pid() + "/maps")))
                        .doesNotContain("epoll");
            }

            nodes.getFirst().kill();
            write(clients, "second");
            nodes.forEach(BrokerProcess::kill);
            nodes.forEach(BrokerProcess::launch);
            nodes.forEach(BrokerProcess::awaitServing);
            write(clients, "third");

            assertThat(clients.readAll("orders")).containsExactly("first", "second", "third");
        }
    }

    private static void write(PatientClients clients, String value) throws Exception {
        try (var producer = clients.producer("lz4")) {
            producer.send(new ProducerRecord<>("orders", value)).get();
        }
    }

    private static String get(String address, String path) throws Exception {
        try (var page = URI.create("http://" + address + path).toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }
}
