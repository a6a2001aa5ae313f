package io.moldau.chaos.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.NetworkNamespace;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two machines whose own name resolves to 127.0.1.1, as Debian's installer sets it up.
@Tag(Tier.FULL)
class HostNamesIT {
    private static final String AS_MACHINE =
            """
            hostname "$1"; mount --bind "$2" /etc/hosts; shift 2; MOLDAU_AOT=off exec "$@"
            """;

    @TempDir Path directory;
    private Machine node1;
    private Machine node2;

    private record Node(Process process, Path log) {
        Node awaitLog(String text) {
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(log).content().contains(text));
            return this;
        }

        Node awaitServing() {
            return awaitLog(" serving");
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }

    private record Machine(String name, NetworkNamespace network, Path directory) {
        void writeHosts(String others) throws IOException {
            Files.writeString(
                    hosts(), "127.0.0.1 localhost\n127.0.1.1 %s\n%s\n".formatted(name, others));
        }

        Path hosts() {
            return directory.resolve(name + ".hosts");
        }

        Node start(String options) throws IOException {
            return start(options, Map.of());
        }

        Node start(String options, Map<String, String> environment) throws IOException {
            var log = Files.createTempFile(directory, name, ".log");
            var command = moldau("start --data %s %s".formatted(directory.resolve(name), options));
            return new Node(network.start(environment, command, log), log);
        }

        String run(String arguments) throws Exception {
            var result = network.run(Map.of(), moldau(arguments));
            assertThat(result.status()).as(result.output()).isZero();
            return result.output();
        }

        private List<String> moldau(String arguments) {
            var command = new ArrayList<>(List.of("unshare", "-mu", "sh", "-ec", AS_MACHINE, "sh"));
            command.addAll(
                    List.of(name, hosts().toString(), AcceptanceSupport.executable().toString()));
            command.addAll(List.of(arguments.strip().split(" ", -1)));
            return command;
        }
    }

    @BeforeEach
    void connectMachines() throws Exception {
        node1 = new Machine("node1", NetworkNamespace.create(directory), directory);
        node2 = new Machine("node2", node1.network().connect("10.7.0.1", "10.7.0.2"), directory);
        node1.writeHosts("10.7.0.2 node2");
        node2.writeHosts("10.7.0.1 node1");
    }

    @AfterEach
    void close() {
        if (node2 != null) {
            node2.network().close();
            node1.network().close();
        }
    }

    @Test
    void aNodeWithoutSettingsIsUnreachableUntilItIsOpened() throws Exception {
        var first = node1.start("").awaitLog("only this machine can connect");
        var second = node2.start("--join node1").awaitLog("may listen only on loopback");

        first.kill();
        node1.start("--override cluster.listen=10.7.0.1:9094");

        second.awaitServing();
    }

    @Test
    void aNodeJoinsASingleNodeAndClientsReachBoth() throws Exception {
        node1.start("--listen :9092").awaitServing();

        node2.start("--join node1").awaitServing();

        assertThat(node2.run("nodes list")).contains("10.7.0.1").doesNotContain("127.0.1.1");
        node2.run("topics create orders -p 2 -r 2");
    }

    @Test
    void aNodeJoinsByANameWhoseFirstAddressHasNoRoute() throws Exception {
        node2.writeHosts("10.8.0.1 node1\n10.7.0.1 node1");
        node1.start("--listen :9092").awaitServing();

        // The C library would sort the unreachable address last.
        var options = BrokerProcess.jvmEnvironment("-Djdk.net.hosts.file=" + node2.hosts());
        node2.start("--join node1", options).awaitServing();
    }

    @Test
    void aNodeThatAdvertisesLocalhostToItsClientsJoins() throws Exception {
        node1.start("--listen :9092").awaitServing();

        node2.start("--join node1 --override advertised.listeners=PLAINTEXT://localhost:9092")
                .awaitServing();
    }

    @Test
    void aNodeNamesTheLoopbackAddressOfItsClusterAndJoinsAfterTheRemedy() throws Exception {
        var localhost = "--listen :9092 --override advertised.listeners=PLAINTEXT://localhost:9092";
        var first = node1.start(localhost).awaitServing();
        var second = node2.start("--join node1");
        second.awaitLog("the node at node1:9094 tells other nodes to connect to localhost:9094");

        first.kill();
        node1.start(localhost + " --override cluster.listen=10.7.0.1:9094");

        second.awaitServing();
    }

    @Test
    void aNodeThatStoredALoopbackAddressReplacesItAtItsNextStart() throws Exception {
        var first = node1.start("--override cluster.listen=127.0.1.1:9094").awaitServing();
        var local = new Machine("local", node1.network(), directory);
        local.writeHosts("");
        local.start(
                        "--join 127.0.1.1 --listen 10.7.0.1:9192 --override cluster.listen=10.7.0.1:9194")
                .awaitServing();

        first.kill();
        node1.start("--listen :9092").awaitServing();

        node2.start("--join node1").awaitServing();
    }

    @Test
    void aStartWarnsOfAListenerWhoseNameResolvesToLoopback() throws Exception {
        var node = node1.start("--listen node1:9092").awaitServing();

        assertThat(node.log())
                .content()
                .containsPattern(
                        "WARN .* node1 resolves to the loopback address 127.0.1.1 .* listener PLAINTEXT, cluster.listen");
    }
}
