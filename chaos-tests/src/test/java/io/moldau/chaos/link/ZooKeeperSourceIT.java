package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Links from the oldest supported source: Kafka 2.8 with ZooKeeper, whose Fetch requests have no
/// topic IDs.
@Tag(Tier.FULL)
@Timeout(300)
class ZooKeeperSourceIT {
    private final Path home =
            AcceptanceSupport.cleanDirectory(
                    AcceptanceSupport.workDirectory().resolve("link-zookeeper-kafka"));
    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void stopProcesses() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void movesATopicFromKafka28AndBack() throws Exception {
        var kafka = startKafka();
        try (var broker = AcceptanceSupport.startBroker("link-zookeeper");
                var admin = kafka.admin()) {
            // given
            var moldau = new LinkedCluster(broker.bootstrap());
            TestClients.of(kafka.bootstrap()).createTopic("orders", 1);
            TestClients.of(kafka.bootstrap()).createTopic("recreated", 1);
            transact(kafka, "a");
            kafka.commit("billing", "orders", 1);
            kafka.produce("recreated", "old");
            moldau.run("link create old --from " + kafka.bootstrap());
            moldau.run("link status old --wait");
            admin.deleteTopics(List.of("recreated")).all().get();
            eventually()
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> TestClients.of(kafka.bootstrap()).createTopic("recreated", 1));
            kafka.produce("recreated", "x", "y");
            moldau.awaitStatus("recreated: the topic was deleted");

            // when
            moldau.run("link promote old --leave-source-open --topics orders");
            long promotedOffset = moldau.committed("billing", "orders");
            moldau.run("link reverse old");
            transact(moldau, "b");
            moldau.commit("billing", "orders", 3);
            moldau.run("link reverse old --finish");

            // then
            assertThat(promotedOffset).isEqualTo(1);
            assertThat(moldau.values("recreated")).containsExactly("0=old");
            kafka.produce("orders", "c");
            assertThat(kafka.values("orders")).containsExactly("0=a", "2=b", "4=c");
            assertThat(kafka.committed("billing", "orders")).isEqualTo(3);
            assertThat(moldau.run("link verify old --topics orders")).contains("same records");
        }
    }

    private static void transact(LinkedCluster cluster, String value) throws Exception {
        try (var producer = cluster.beginTransaction("app")) {
            producer.send(new ProducerRecord<>("orders", 0, null, value)).get();
            producer.commitTransaction();
        }
    }

    private LinkedCluster startKafka() throws IOException {
        int zooKeeperPort = AcceptanceSupport.freePort();
        start(
                "zookeeper",
                "org.apache.zookeeper.server.ZooKeeperServerMain",
                zooKeeperPort,
                List.of(
                        "dataDir=" + home.resolve("zookeeper"),
                        "clientPortAddress=127.0.0.1",
                        "clientPort=" + zooKeeperPort,
                        "admin.enableServer=false"));
        int port = AcceptanceSupport.freePort();
        start(
                "kafka",
                "kafka.Kafka",
                port,
                List.of(
                        "zookeeper.connect=127.0.0.1:" + zooKeeperPort,
                        "listeners=PLAINTEXT://127.0.0.1:" + port,
                        "log.dirs=" + home.resolve("kafka"),
                        "auto.create.topics.enable=false",
                        "offsets.topic.replication.factor=1",
                        "offsets.topic.num.partitions=1",
                        "transaction.state.log.replication.factor=1",
                        "transaction.state.log.min.isr=1",
                        "transaction.state.log.num.partitions=1",
                        "log.cleaner.enable=false"));
        return new LinkedCluster("127.0.0.1:" + port);
    }

    /// Starts a server and waits until its port is open.
    private void start(String name, String mainClass, int port, List<String> settings)
            throws IOException {
        var file =
                Files.write(Files.createDirectories(home).resolve(name + ".properties"), settings);
        var command = new ArrayList<>(AcceptanceSupport.java("256m"));
        command.addAll(
                List.of(
                        "-cp",
                        AcceptanceSupport.client("kafka-tools-2.8.2") + "/*",
                        mainClass,
                        file.toString()));
        var process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve(name + ".log").toFile())
                        .start();
        processes.add(process);
        eventually()
                .failFast(name + " has exited", () -> !process.isAlive())
                .ignoreExceptions()
                .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }
}
