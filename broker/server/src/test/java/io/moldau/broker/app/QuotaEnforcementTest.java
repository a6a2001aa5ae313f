package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Measures the rates of Kafka's Java clients under quotas. Each client may burst for one window of
/// one second and is then throttled. Only the upper bound is asserted, because the lower bound
/// depends on the machine; `RateLimitTest` covers it with a fake clock.
class QuotaEnforcementTest {
    private static final double BURST_S = 1;
    private static final double RATE_RATIO_MAX = 1.1;
    private static final int RECORD_BYTES = 100_000;
    private static final int RECORDS = 25;
    private static final double BYTES_PER_S = 1_000_000;

    @TempDir static Path data;
    private static BrokerNode node;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        var settings = new HashMap<String, String>();
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,SLOW://127.0.0.1:0");
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SLOW:PLAINTEXT");
        settings.put("admin.listen", "");
        settings.put("log.dirs", data.toString());
        settings.put("num.network.threads", "1");
        settings.put("quota.window.num", "2");
        settings.put("controller.quota.window.num", "1");
        node = InProcessNodes.startNode(settings);
        admin = Admin.create(client("admin"));
        var topics = List.of("records", "shared");
        admin.createTopics(topics.stream().map(name -> new NewTopic(name, 1, (short) 1)).toList())
                .all()
                .get();
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    private static Properties client(String id) {
        var properties = new Properties();
        properties.put("bootstrap.servers", "127.0.0.1:" + node.listeners().getFirst().port());
        properties.put("client.id", id);
        return properties;
    }

    private static void quota(String type, String name, String key, double rate) throws Exception {
        var entity = new ClientQuotaEntity(Map.of(type, name));
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(entity, List.of(new Op(key, rate)))))
                .all()
                .get();
    }

    private static void assertWithinQuota(
            String description, double used, double rate, long startNanos) {
        double seconds = (System.nanoTime() - startNanos) / 1e9 + BURST_S;
        assertThat(used / seconds / rate).as(description).isLessThan(RATE_RATIO_MAX);
    }

    @Test
    void producersAndConsumersAreThrottledToTheirQuotas() throws Exception {
        quota("client-id", "writer", "producer_byte_rate", BYTES_PER_S);
        quota("client-id", "reader", "consumer_byte_rate", BYTES_PER_S);
        var properties = client("writer");
        properties.put("batch.size", 0);
        // Requests that are already in flight get their responses before the connection is
        // throttled.
        properties.put("max.in.flight.requests.per.connection", 1);
        long startNanos;
        try (var producer = TestClients.of(properties).bytesProducer()) {
            producer.partitionsFor("records");
            startNanos = System.nanoTime();
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>("records", new byte[RECORD_BYTES]));
            }
            producer.flush();
            assertWithinQuota("produced", (double) RECORDS * RECORD_BYTES, BYTES_PER_S, startNanos);
        }

        properties = client("reader");
        properties.put("max.partition.fetch.bytes", 1); // One batch is still returned.
        try (var consumer = TestClients.of(properties).bytesConsumer()) {
            var partition = new TopicPartition("records", 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            consumer.partitionsFor("records");
            startNanos = System.nanoTime();
            int read = 0;
            while (read < RECORDS) {
                read += consumer.poll(Duration.ofSeconds(1)).count();
            }
            assertWithinQuota("consumed", (double) RECORDS * RECORD_BYTES, BYTES_PER_S, startNanos);
        }
    }

    @Test
    void aBacklogIsNotFetchedFasterByReconnecting() throws Exception {
        admin.createTopics(List.of(new NewTopic("backlog", 8, (short) 1))).all().get();
        var bytes = new ByteArraySerializer();
        try (var producer = new KafkaProducer<>(client("filler"), bytes, bytes)) {
            for (int i = 0; i < 800; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>("backlog", i % 8, null, new byte[10_000]));
            }
        }
        quota("client-id", "reconnecting", "consumer_byte_rate", 100_000);
        var partitions =
                IntStream.range(0, 8).mapToObj(i -> new TopicPartition("backlog", i)).toList();

        long startNanos = System.nanoTime();
        long consumed = 0;
        while (consumed == 0 || System.nanoTime() - startNanos < 2_000_000_000L) {
            var consumer = TestClients.of(client("reconnecting")).bytesConsumer();
            consumer.assign(partitions);
            partitions.forEach(partition -> consumer.seek(partition, 0));
            consumed += 10_000L * consumer.poll(Duration.ofMillis(500)).count();
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }

        // One window is granted in advance.
        assertWithinQuota("consumed", consumed - 100_000.0, 100_000, startNanos);
    }

    @Test
    void oneRequestCannotCreateTopicsBeyondTheMutationQuota() throws Exception {
        quota("client-id", "burst", "controller_mutation_rate", 2);
        var topics =
                IntStream.range(0, 30)
                        .mapToObj(i -> new NewTopic("burst" + i, 1, (short) 1))
                        .toList();

        try (var burst = Admin.create(client("burst"))) {
            var results =
                    burst.createTopics(
                            topics, new CreateTopicsOptions().retryOnQuotaViolation(false));
            assertThatThrownBy(results.all()::get)
                    .hasCauseInstanceOf(ThrottlingQuotaExceededException.class);
        }

        assertThat(admin.listTopics().names().get())
                .filteredOn(name -> name.startsWith("burst"))
                .hasSizeBetween(2, 15);
    }

    /// Both producers use the only network thread and the same partition.
    @Test
    void aThrottledClientDoesNotDelayOtherClients() throws Exception {
        quota("client-id", "greedy", "producer_byte_rate", 1000);
        var bytes = new ByteArraySerializer();
        try (var unthrottled = new KafkaProducer<>(client("modest"), bytes, bytes)) {
            var throttled = new KafkaProducer<>(client("greedy"), bytes, bytes);
            throttled.send(new ProducerRecord<>("shared", new byte[RECORD_BYTES])).get();

            var waiting = throttled.send(new ProducerRecord<>("shared", new byte[1]));
            for (int i = 0; i < RECORDS; i++) {
                unthrottled.send(new ProducerRecord<>("shared", new byte[RECORD_BYTES])).get();
            }

            assertThat(waiting).isNotDone();
            throttled.close(Duration.ZERO);
        }
    }

    @Test
    void topicCreationIsThrottledToTheMutationQuota() throws Exception {
        quota("client-id", "maker", "controller_mutation_rate", 20);
        int topics = 50;
        try (var creator = Admin.create(client("maker"))) {
            long startNanos = System.nanoTime();
            for (int i = 0; i < topics; i++) {
                creator.createTopics(List.of(new NewTopic("made" + i, 1, (short) 1))).all().get();
            }
            assertWithinQuota("created", topics, 20, startNanos);
        }
    }

    @Test
    void connectionCreationIsThrottledPerIp() throws Exception {
        Prerequisites.requireLoopback("127.0.0.9");
        quota("ip", "127.0.0.9", "connection_creation_rate", 50);
        assertThat(connectionsPerSecond(0, "127.0.0.9") / 50).isLessThan(RATE_RATIO_MAX);
    }

    @Test
    void connectionCreationIsThrottledPerListener() throws Exception {
        limitSlowListener(50);
        assertThat(connectionsPerSecond(1, "127.0.0.1") / 50).isLessThan(RATE_RATIO_MAX);

        // At this rate, the connections to the other listener would take a minute.
        limitSlowListener(1);
        long startNanos = System.nanoTime();
        for (int i = 0; i < 60; i++) {
            try (var socket = connect(0, "127.0.0.1")) {
                assertThat(isServed(socket)).isTrue();
            }
        }
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isLessThan(Duration.ofSeconds(30));
    }

    private static void limitSlowListener(int connectionsPerSecond) throws Exception {
        var nodes = new ConfigResource(ConfigResource.Type.BROKER, "");
        var rate =
                new ConfigEntry(
                        "listener.name.slow.max.connection.creation.rate",
                        Integer.toString(connectionsPerSecond));
        admin.incrementalAlterConfigs(
                        Map.of(nodes, List.of(new AlterConfigOp(rate, AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static double connectionsPerSecond(int listener, String from) throws IOException {
        int served = 0;
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < 1_500_000_000L) {
            try (var socket = connect(listener, from)) {
                served += isServed(socket) ? 1 : 0;
            }
        }
        return served / ((System.nanoTime() - startNanos) / 1e9 + BURST_S);
    }

    /// Connects and sends an ApiVersions v0 request.
    private static Socket connect(int listener, String from) throws IOException {
        var socket =
                new Socket(
                        InetAddress.ofLiteral("127.0.0.1"),
                        node.listeners().get(listener).port(),
                        InetAddress.ofLiteral(from),
                        0);
        var request = ByteBuffer.allocate(14).putInt(10).putShort((short) 18).putShort((short) 0);
        socket.getOutputStream().write(request.putInt(1).putShort((short) -1).array());
        return socket;
    }

    /// Returns false for a rejected connection, which the node closes after a short delay.
    private static boolean isServed(Socket socket) {
        try {
            return socket.getInputStream().read() >= 0;
        } catch (IOException reset) {
            return false;
        }
    }
}
