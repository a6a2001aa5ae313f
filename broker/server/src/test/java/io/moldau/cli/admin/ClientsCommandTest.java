package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.client.ClusterClient;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.env.BuildInfo;
import io.moldau.env.FreePorts;
import io.moldau.testing.TestClients;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau clients`.
class ClientsCommandTest {
    @TempDir Path directory;
    private BrokerNode node;

    @BeforeEach
    void start() throws IOException {
        var settings =
                Map.of(
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0",
                        "admin.listen",
                        "127.0.0.1:" + FreePorts.next(),
                        "log.dir",
                        directory.toString());
        node = InProcessNodes.startNode(settings);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private String run(String line) {
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        var session = new CliSession(InputStream.nullInputStream(), stream, stream, false);
        Main.run(session, (line + " -b " + broker()).split(" ", -1));
        return out.toString(StandardCharsets.UTF_8);
    }

    private String broker() {
        return "127.0.0.1:" + node.listeners().getFirst().port();
    }

    @Test
    void listsConnectedClientsWithTheirLibrary() throws Exception {
        try (var producer = TestClients.of(broker()).with("client.id", "billing").producer()) {
            producer.send(new ProducerRecord<>("orders", "one")).get();

            var table = run("clients --seconds 0.1");

            assertThat(table.lines().filter(line -> line.contains("billing")))
                    .isNotEmpty()
                    .allMatch(line ->
                            line.matches(
                                    " *1  127.0.0.1:\\d+ +User:ANONYMOUS +billing"
                                            + " +apache-kafka-java +\\S+ +PLAINTEXT .*/s"));
            assertThat(run("clients --seconds 0.1 --format json"))
                    .contains("\"clientId\":\"billing\"", "\"requestsPerSecond\":0");
        }
    }

    @Test
    void showsTheVersionOfMoldausOwnClient() throws Exception {
        try (var client =
                new ClusterClient(Map.of("bootstrap.servers", broker(), "client.id", "own"))) {
            var _ = client.anyBroker();

            assertThat(run("clients --seconds 0.01"))
                    .containsPattern(" own +moldau +" + BuildInfo.version() + " ");
        }
    }
}
