package io.moldau.chaos.console;

import static io.moldau.testing.TestClients.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.Main;
import io.moldau.cli.common.AlterConfigOps;
import io.moldau.cli.common.CliSession;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// The topics, records, groups and running clients that the console's walkthrough expects.
final class ConsoleWorkload implements AutoCloseable {
    static final String PASSWORD = "console-test";

    /// The settings of each node.
    static final List<String> SETTINGS =
            List.of(
                    "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT",
                    "sasl.enabled.mechanisms=PLAIN",
                    "listener.name.plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_admin=\"%s\" user_guest=\"%s\";"
                            .formatted(PASSWORD, PASSWORD),
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users=User:admin",
                    "cluster.secret=the-secret-of-the-console-test-cluster",
                    "schema.registry.listen=127.0.0.1:0",
                    "group.initial.rebalance.delay.ms=0",
                    "topic.trash.retention.ms=86400000");

    private static final String MARKUP = "<img src=x onerror=alert(1)><b>bold</b>";
    private static final String UNTRUSTED_NAME = "../" + MARKUP + "\u001b[2J\u202e=SUM(A1)";
    private static final List<String> CITIES =
            List.of("Praha", "서울", "Lisboa", "القاهرة", "Nairobi", "Zürich", "Lima");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int TICK_MS = 250;

    private final String bootstrap;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();
    private int orders;
    private int ticks;

    ConsoleWorkload(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    void start(int nodes) {
        var admin =
                closedLater(Admin.create(settings("admin", Map.of("client.id", UNTRUSTED_NAME))));
        await().atMost(TIMEOUT).until(() -> get(admin.describeCluster().nodes()).size() == nodes);
        createTopics(admin, (short) nodes);
        var producer = producer(Map.of("client.id", "checkout"));
        produce(producer, 600);
        produceSamples(producer);
        consumeAndLeave();
        rejectInvoices(admin, producer);
        // A group may commit any offset, and a double cannot represent this one.
        get(
                admin.alterConsumerGroupOffsets(
                                UNTRUSTED_NAME,
                                Map.of(
                                        new TopicPartition("samples", 0),
                                        new OffsetAndMetadata((1L << 53) + 1)))
                        .all());
        denyGuest(admin);
        var billing = closedLater(consumer("billing", "consumer"));
        var mailer =
                closedLater(
                        TestClients.of(
                                        settings(
                                                "admin",
                                                Map.of(
                                                        "group.id",
                                                        "mailer",
                                                        "client.id",
                                                        "mailer-1")))
                                .bytesShareConsumer());
        billing.subscribe(List.of("orders"));
        mailer.subscribe(List.of("payments"));
        var _ =
                ticker.scheduleWithFixedDelay(
                        () -> {
                            produce(
                                    producer,
                                    12
                                            + (int)
                                                    (5 * Math.sin(ticks / 17.0)
                                                            + 2 * Math.sin(ticks++ / 5.0)));
                            billing.poll(Duration.ZERO);
                            mailer.poll(Duration.ZERO);
                        },
                        0,
                        TICK_MS,
                        TimeUnit.MILLISECONDS);
    }

    /// Creates the link `old` from an empty cluster without an authorizer.
    void link(String source) {
        TestClients.of(source).createTopic("legacy", 1);
        run(0, "link create old --from " + source);
        run(0, "link status old --wait");
    }

    void verifyLink() {
        run(1, "link verify old --wait 0");
    }

    private void run(int expectedStatus, String line) {
        var words = new ArrayList<>(List.of((line + " -b " + bootstrap).split(" ", -1)));
        settings("admin", Map.of())
                .forEach((name, value) -> words.addAll(List.of("-X", name + "=" + value)));
        var session = new CliSession(InputStream.nullInputStream(), System.out, System.out, false);
        assertThat(Main.run(session, words.toArray(String[]::new)))
                .as(line)
                .isEqualTo(expectedStatus);
    }

    /// Starts to move a partition to a node that is down, so that the move does not complete.
    void startMoveToNode(int nodeId) {
        try (var admin = Admin.create(settings("admin", Map.of()))) {
            get(admin.createTopics(List.of(new NewTopic("archive", Map.of(0, List.of(1))))).all());
            get(
                    admin.alterPartitionReassignments(
                                    Map.of(
                                            new TopicPartition("archive", 0),
                                            Optional.of(
                                                    new NewPartitionReassignment(List.of(nodeId)))))
                            .all());
        }
    }

    private static void createTopics(Admin admin, short replicas) {
        var topics = new ArrayList<NewTopic>();
        topics.add(new NewTopic("orders", 6, replicas));
        topics.add(new NewTopic("payments", 3, replicas));
        topics.add(
                new NewTopic("customers", 3, replicas)
                        .configs(Map.of("cleanup.policy", "compact")));
        topics.add(new NewTopic("samples", 1, replicas));
        topics.add(new NewTopic("invoices", 1, replicas));
        topics.add(
                new NewTopic("dlq.invoices", 1, replicas)
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true")));
        IntStream.range(10, 60)
                .forEach(i -> topics.add(new NewTopic("tenant-" + i + ".events", 1, replicas)));
        get(admin.createTopics(topics).all());
    }

    private void produce(KafkaProducer<byte[], byte[]> producer, int count) {
        for (int i = 0; i < count; i++) {
            int id = 100_000 + orders++;
            var city = CITIES.get(id % CITIES.size());
            var order =
                    record(
                            "orders",
                            "order-" + id,
                            "{\"id\":%s,\"city\":\"%s\",\"total\":%s.90,\"paid\":%s,\"items\":[{\"sku\":\"A-%s\",\"count\":2}]}"
                                    .formatted(id, city, id * 37 % 200, id % 3 > 0, id % 89));
            order.headers().add("source", bytes("checkout"));
            var _ = producer.send(order);
            if (id % 3 == 0) {
                var _ =
                        producer.send(
                                record(
                                        "payments",
                                        "payment-" + id,
                                        "{\"order\":%s}".formatted(id)));
                var _ = producer.send(record("customers", "customer-" + id % 50, city));
            }
        }
    }

    private void produceSamples(KafkaProducer<byte[], byte[]> producer) {
        var markup = record("samples", MARKUP, MARKUP);
        markup.headers().add(MARKUP, bytes(MARKUP)).add("=SUM(A1)", null);
        List.of(
                        markup,
                        record("samples", "=SUM(A1)", "=SUM(A1)"),
                        record("samples", "script", "</script><script>alert(1)</script>"),
                        record(
                                "samples",
                                "control",
                                "\u001b[2J bell\u0007 line\nbreak \u202etxt.exe"),
                        record("samples", "주문", "주문이 접수되었습니다"),
                        record("samples", "طلب", "تم استلام الطلب رقم 42!"),
                        record("samples", "large-number", "{\"id\":9007199254740993}"),
                        record("samples", "large-value", "0123456789 ".repeat(2_000) + "the-end"),
                        record("samples", "", ""),
                        new ProducerRecord<byte[], byte[]>(
                                "samples", null, new byte[] {0, 0, 0, 0, 7, 2, -1, 16, 0}))
                .forEach(each -> {
                    var _ = producer.send(each);
                });
        producer.flush();
        var ledger =
                producer(
                        Map.of(
                                "transactional.id",
                                "ledger",
                                "client.id",
                                "ledger",
                                "transaction.timeout.ms",
                                900_000));
        ledger.initTransactions();
        ledger.beginTransaction();
        var _ = ledger.send(record("samples", "transfer-1", "rolled back"));
        ledger.flush();
        ledger.abortTransaction();
        ledger.beginTransaction();
        var _ = ledger.send(record("samples", "transfer-2", "not decided"));
        ledger.flush();
    }

    /// Leaves an empty group with offsets, rebalances and an offset history.
    private void consumeAndLeave() {
        try (var analytics = consumer("analytics", "classic")) {
            analytics.subscribe(List.of("orders"));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        analytics.poll(Duration.ofMillis(100));
                        return analytics.assignment().contains(new TopicPartition("orders", 0))
                                && analytics.position(new TopicPartition("orders", 0)) > 20;
                    });
            analytics.commitSync();
        }
    }

    /// Leaves the share group `printer` with three dead letters.
    private void rejectInvoices(Admin admin, KafkaProducer<byte[], byte[]> producer) {
        var settings =
                Map.of(
                        "share.auto.offset.reset",
                        "earliest",
                        "errors.deadletterqueue.topic.name",
                        "dlq.invoices");
        var group = new ConfigResource(ConfigResource.Type.GROUP, "printer");
        get(
                admin.incrementalAlterConfigs(Map.of(group, AlterConfigOps.of(settings, List.of())))
                        .all());
        for (int i = 0; i < 3; i++) {
            var _ = producer.send(record("invoices", "invoice-" + i, "unprintable"));
        }
        try (var printer =
                TestClients.of(
                                settings(
                                        "admin",
                                        Map.of(
                                                "group.id",
                                                "printer",
                                                "share.acknowledgement.mode",
                                                "explicit")))
                        .bytesShareConsumer()) {
            printer.subscribe(List.of("invoices"));
            var rejected = new HashSet<Long>();
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        for (var record : printer.poll(Duration.ofMillis(100))) {
                            printer.acknowledge(record, AcknowledgeType.REJECT);
                            rejected.add(record.offset());
                        }
                        return rejected.size() == 3;
                    });
            printer.commitSync();
        }
    }

    private void denyGuest(Admin admin) {
        get(
                admin.createAcls(
                                List.of(
                                        new AclBinding(
                                                new ResourcePattern(
                                                        ResourceType.TOPIC,
                                                        "orders",
                                                        PatternType.PREFIXED),
                                                new AccessControlEntry(
                                                        "User:guest",
                                                        "*",
                                                        AclOperation.READ,
                                                        AclPermissionType.ALLOW))))
                        .all());
        try (var guest = Admin.create(settings("guest", Map.of("client.id", UNTRUSTED_NAME)))) {
            assertThatThrownBy(() -> get(guest.describeTopics(List.of("payments")).allTopicNames()))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, String key, String value) {
        return new ProducerRecord<>(topic, bytes(key), bytes(value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
        return closedLater(TestClients.of(settings("admin", more)).bytesProducer());
    }

    private KafkaConsumer<byte[], byte[]> consumer(String group, String protocol) {
        return TestClients.of(
                        settings(
                                "admin",
                                Map.of(
                                        "group.id",
                                        group,
                                        "group.protocol",
                                        protocol,
                                        "client.id",
                                        group + "-1",
                                        "auto.offset.reset",
                                        "earliest")))
                .bytesConsumer();
    }

    private Map<String, Object> settings(String user, Map<String, Object> more) {
        var all = new HashMap<>(more);
        all.put("bootstrap.servers", bootstrap);
        all.putAll(login(user));
        return all;
    }

    /// Writes the admin's credentials as a file for `--command-config`.
    static Path writeAdminSettings(Path directory) throws IOException {
        return Files.write(
                directory.resolve("admin.properties"),
                login("admin").entrySet().stream().map(Object::toString).toList());
    }

    private static Map<String, String> login(String user) {
        var all = new HashMap<String, String>();
        all.put("security.protocol", "SASL_PLAINTEXT");
        all.put("sasl.mechanism", "PLAIN");
        all.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, PASSWORD));
        return all;
    }

    private <T extends AutoCloseable> T closedLater(T client) {
        clients.add(client);
        return client;
    }

    @Override
    @SuppressWarnings("CatchingUnchecked") // AutoCloseable declares Exception.
    public void close() {
        ticker.close();
        for (var client : clients) {
            try {
                client.close();
            } catch (Exception e) {
                throw new IllegalStateException("cannot close a client", e);
            }
        }
    }
}
