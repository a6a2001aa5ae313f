package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import io.moldau.env.TestCertificateAuthority;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/// A node in this process with an admin endpoint, and helpers to produce, commit, scrape metrics
/// and run commands.
public final class MonitoredNodeFixture implements AutoCloseable {
    private final BrokerNode node;
    private final int adminPort;

    public MonitoredNodeFixture(Path directory) throws Exception {
        this(directory, Clock.system(), Map.of());
    }

    public MonitoredNodeFixture(Path directory, Clock clock, Map<String, String> overrides)
            throws Exception {
        adminPort = FreePorts.next();
        var certificate =
                new TestCertificateAuthority(directory.resolve("certificates")).pem("node");
        var settings = new HashMap<>(overrides);
        settings.putAll(
                Map.of(
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.location",
                        certificate.toString(),
                        "admin.listen",
                        "127.0.0.1:" + adminPort));
        settings.putIfAbsent("log.dir", directory.resolve("data").toString());
        node = InProcessNodes.startNode(settings, List.of(), clock, InProcessNodes.OPTIONS);
    }

    @Override
    public void close() {
        node.close();
    }

    public String broker() {
        return "127.0.0.1:" + node.listeners().getFirst().port();
    }

    public Admin admin() {
        return Admin.create(client(Map.of()));
    }

    private Properties client(Map<String, String> overrides) {
        var settings = new Properties();
        settings.put("bootstrap.servers", broker());
        settings.putAll(overrides);
        return settings;
    }

    /// Produces ten records to partition 0, with timestamps `ageMs` in the past.
    public void produce(String topic, long ageMs, boolean inTransaction) {
        var overrides = new HashMap<String, String>();
        if (inTransaction) {
            overrides.put("transactional.id", topic);
        }
        try (var producer =
                new KafkaProducer<>(
                        client(overrides), new StringSerializer(), new StringSerializer())) {
            if (inTransaction) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            long timestampMs = System.currentTimeMillis() - ageMs;
            for (int i = 0; i < 10; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, 0, timestampMs, "k", "v"));
            }
            if (inTransaction) {
                producer.commitTransaction();
            }
        }
    }

    /// Commits `offset` for partition 0.
    public void commit(String group, String topic, long offset) throws Exception {
        try (var admin = admin()) {
            admin.alterConsumerGroupOffsets(
                            group,
                            Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
    }

    /// Returns the lines of `/metrics`.
    public List<String> metrics() throws IOException {
        try (var response =
                URI.create("http://127.0.0.1:%s/metrics".formatted(adminPort))
                        .toURL()
                        .openStream()) {
            return new String(response.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    /// Runs a command against the node, asserts that it succeeds, and returns its output.
    public String run(String... line) {
        var words = new ArrayList<>(List.of(line));
        words.addAll(List.of("-b", broker()));
        return outputOf(words.toArray(String[]::new));
    }

    public static String outputOf(String... line) {
        var out = new ByteArrayOutputStream();
        var session =
                new CliSession(
                        new ByteArrayInputStream(new byte[0]),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        System.err,
                        false);
        assertThat(Main.run(session, line)).isEqualTo(ExitStatus.OK);
        return out.toString(StandardCharsets.UTF_8);
    }
}
