package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.Sources;
import io.moldau.broker.security.TestAuthority;
import io.moldau.env.Clock;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ServerSocket;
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
final class MeasuredNode implements AutoCloseable {
    private final BrokerNode node;
    private final int adminPort;

    MeasuredNode(Path folder) throws Exception {
        this(folder, Clock.system(), Map.of());
    }

    MeasuredNode(Path folder, Clock clock, Map<String, String> more) throws Exception {
        try (var free = new ServerSocket(0)) {
            adminPort = free.getLocalPort();
        }
        var certificate = new TestAuthority(folder.resolve("certificates")).pem("node");
        var settings = new HashMap<>(more);
        settings.putAll(
                Map.of(
                        "listeners", "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.location", certificate.toString(),
                        "cluster.listen", "127.0.0.1:0",
                        "admin.listen", "127.0.0.1:" + adminPort));
        node =
                BrokerNode.start(
                        BrokerConfig.load(
                                new Sources(
                                        Map.of("log.dir", folder.resolve("data").toString()),
                                        Map.of(),
                                        settings)),
                        clock);
    }

    @Override
    public void close() {
        node.close();
    }

    String broker() {
        return "127.0.0.1:" + node.listeners().getFirst().port();
    }

    Admin admin() {
        return Admin.create(client(Map.of()));
    }

    private Properties client(Map<String, String> more) {
        var settings = new Properties();
        settings.put("bootstrap.servers", broker());
        settings.putAll(more);
        return settings;
    }

    /// Produces ten records to partition 0, with timestamps `ageMs` in the past.
    void produce(String topic, long ageMs, boolean inTransaction) {
        var more = new HashMap<String, String>();
        if (inTransaction) {
            more.put("transactional.id", topic);
        }
        try (var producer =
                new KafkaProducer<>(client(more), new StringSerializer(), new StringSerializer())) {
            if (inTransaction) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            long thenMs = System.currentTimeMillis() - ageMs;
            for (int i = 0; i < 10; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, 0, thenMs, "k", "v"));
            }
            if (inTransaction) {
                producer.commitTransaction();
            }
        }
    }

    /// Commits `offset` for partition 0.
    void commit(String group, String topic, long offset) throws Exception {
        try (var admin = admin()) {
            admin.alterConsumerGroupOffsets(
                            group,
                            Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
    }

    /// Returns the lines of `/metrics`.
    List<String> metrics() throws IOException {
        try (var page =
                URI.create("http://127.0.0.1:%s/metrics".formatted(adminPort))
                        .toURL()
                        .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    /// Runs a command against the node, asserts that it succeeds, and returns its output.
    String run(String... line) {
        var words = new ArrayList<>(List.of(line));
        words.addAll(List.of("-b", broker()));
        return printed(words.toArray(String[]::new));
    }

    static String printed(String... line) {
        var out = new ByteArrayOutputStream();
        var session =
                new Session(
                        new ByteArrayInputStream(new byte[0]),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        System.err,
                        false);
        assertThat(Main.run(session, line)).isEqualTo(ExitStatus.OK);
        return out.toString(StandardCharsets.UTF_8);
    }
}
