package io.moldau.chaos.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.client.ClusterClient;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleasedDataIT {
    private static final String CLUSTER_ID = "FJjBPgyYQHO_KjgneBLnPw";
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final TopicPartition ORDERS_1 = new TopicPartition("orders", 1);
    private static final TopicPartition ACCOUNTS = new TopicPartition("accounts", 0);
    private static final TopicPartition CUT = new TopicPartition("cut", 0);
    private static final TopicPartition PAYMENTS_0 = new TopicPartition("payments", 0);
    private static final TopicPartition PAYMENTS_1 = new TopicPartition("payments", 1);

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void opensAFormat1DirectoryWithoutLoss(String fixture) throws Exception {
        // given
        var launch = launchOn(fixture);

        // when
        try (var broker = ReleasedData.start(launch);
                var admin = TestClients.of(broker.bootstrap()).admin()) {
            // then
            assertThat(admin.describeCluster().clusterId().get()).isEqualTo(CLUSTER_ID);
            assertThat(read(broker, ORDERS_0, ORDERS_1))
                    .extracting(ReleasedDataIT::keyAndValue)
                    .containsExactlyInAnyOrderElementsOf(ordersOfEveryCodec());
            assertThat(read(broker, ACCOUNTS))
                    .extracting(record -> record.offset() + " " + keyAndValue(record))
                    .containsExactly(
                            "3 kim= 2",
                            "4 lee= 2",
                            "5 park= 2",
                            "6 kim= 3",
                            "7 lee= 3",
                            "8 park= 3");
            assertThat(setting(admin, "orders", "max.message.bytes")).isEqualTo("2000000");
            assertThat(setting(admin, "accounts", "cleanup.policy")).isEqualTo("compact");
            assertThat(offsets(admin, "billing"))
                    .containsEntry(ORDERS_0, new OffsetAndMetadata(3))
                    .containsEntry(ORDERS_1, new OffsetAndMetadata(3));
            if (fixture.equals("stopped")) {
                assertThat(read(broker, CUT))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("5", "6", "7", "8", "9", "10");
                assertThat(offsets(admin, "audit"))
                        .containsEntry(ORDERS_1, new OffsetAndMetadata(9, "nine"));
            }
            assertThat(offsetOfTheNextRecord(broker, ORDERS_1)).isEqualTo(14);
            assertThat(broker.stop()).isZero();
        }
    }

    @Test
    void keepsTransactionOutcomesOfAnEarlierReleaseAndAbortsAnOpenOne() throws Exception {
        // given
        var launch = launchOn("transactions");

        // when
        try (var broker = ReleasedData.start(launch);
                var admin = TestClients.of(broker.bootstrap()).admin()) {
            commitOnePayment(broker);

            // then
            assertThat(readCommitted(broker, "paid 4"))
                    .containsExactlyInAnyOrder("paid 1", "paid 2", "paid 3", "paid 4");
            assertThat(offsets(admin, "ledger"))
                    .containsExactly(Map.entry(PAYMENTS_0, new OffsetAndMetadata(1, "one")));
        }
    }

    @Test
    void aTransactionThatLevel4StartedWithoutACommandTimesOut() throws Exception {
        // given
        var launch = launchOn("level-4");

        // when
        try (var broker = ReleasedData.start(launch);
                var admin = TestClients.of(broker.bootstrap()).admin()) {

            // then
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> stateOf("cashier", admin) == TransactionState.COMPLETE_ABORT);
            commitOnePayment(broker);
            assertThat(readCommitted(broker, "paid 4"))
                    .containsExactlyInAnyOrder("paid 1", "paid 4");
            assertThat(offsets(admin, "pending")).isEmpty();
            // Replay applies each command with the semantics of its feature level.
            assertThat(offsets(admin, "ledger"))
                    .containsExactly(Map.entry(PAYMENTS_0, new OffsetAndMetadata(10)));
        }
    }

    @Test
    void opensALevel5DirectoryWithoutLoss() throws Exception {
        // given
        var launch =
                launchOn("level-5")
                        .withOverrides(
                                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "allow.everyone.if.no.acl.found=true");

        // when
        try (var broker = ReleasedData.start(launch);
                var admin = TestClients.of(broker.bootstrap()).admin()) {
            // then
            assertLevel5Groups(admin);
            assertLevel5User(admin);
            assertThat(offsets(admin, "ledger"))
                    .containsOnly(
                            Map.entry(PAYMENTS_0, new OffsetAndMetadata(20)),
                            Map.entry(PAYMENTS_1, new OffsetAndMetadata(11)));
            assertThat(stateOf("clerk", admin))
                    .isIn(TransactionState.PREPARE_COMMIT, TransactionState.COMPLETE_COMMIT);
            commitOnePayment(broker);
            assertThat(readCommitted(broker, "paid 4"))
                    .containsExactlyInAnyOrder("paid 1", "paid 2", "paid 4");
            assertThat(offsets(admin, "pending")).isEmpty();
        }
    }

    @Test
    void opensALevel6DirectoryWithoutLoss() throws Exception {
        // given
        var launch = launchOn("level-6");
        var linked = new TopicPartition("linked", 0);

        // when
        try (var broker = ReleasedData.start(launch);
                var admin = TestClients.of(broker.bootstrap()).admin()) {
            // then
            assertThat(read(broker, new TopicPartition("imported", 0)))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("a", "b", "c");
            assertThat(read(broker, linked))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("x", "y");
            assertThatThrownBy(() -> offsetOfTheNextRecord(broker, linked))
                    .hasCauseInstanceOf(PolicyViolationException.class);
            var counter =
                    admin.describeStreamsGroups(List.of("counter")).all().get().get("counter");
            assertThat(counter.subtopologies()).hasSize(2);
            assertThat(counter.members())
                    .singleElement()
                    .satisfies(member -> assertThat(member.assignment().activeTasks()).hasSize(2));
            assertThat(firstShareDeliveries(broker))
                    .containsExactly("2: delivery 4", "5: delivery 4");
        }
    }

    @Test
    void opensALevel7DirectoryWithoutLoss() throws Exception {
        // given
        var launch = launchOn("level-7");
        var first = new TopicPartition("first", 0);

        // when
        try (var broker = ReleasedData.start(launch);
                var admin = TestClients.of(broker.bootstrap()).admin()) {
            CliInvocation.run("topics", "undelete", "first", "-b", broker.bootstrap());
            CliInvocation.run("topics", "undelete", "second", "-b", broker.bootstrap());

            // then
            assertThat(read(broker, first, new TopicPartition("second", 0)))
                    .extracting(ConsumerRecord::value)
                    .containsExactlyInAnyOrder("a", "b");
            assertThat(setting(admin, "first", "max.message.bytes")).isEqualTo("2000000");
            await().untilAsserted(() ->
                    assertThat(offsets(admin, "readers"))
                            .hasEntrySatisfying(
                                    first,
                                    committed -> assertThat(committed.offset()).isEqualTo(1)));
            assertThat(
                            CliInvocation.run(
                                            "balance",
                                            "status",
                                            "--format",
                                            "json",
                                            "-b",
                                            broker.bootstrap())
                                    .output())
                    .contains("\"state\":\"paused\"");
        }
    }

    @Test
    void opensALevel8DirectoryWithoutLoss() throws Exception {
        // given
        var launch = launchOn("level-8");

        // when
        try (var broker = ReleasedData.start(launch)) {
            // then
            assertThat(read(broker, ORDERS_0, ORDERS_1, new TopicPartition("last", 0)))
                    .extracting(ConsumerRecord::value)
                    .containsExactlyInAnyOrder("kept/orders-0;", "kept/orders-1;", "kept/last-0;");
            assertThat(CliInvocation.run("cluster", "health", "-b", broker.bootstrap()).output())
                    .contains("healthy");
        }
    }

    @Test
    void opensALevel9DirectoryAndItsObjectStoreWithoutLoss() throws Exception {
        // given
        var launch = launchOn("level-9");
        var store = launch.home().resolve("store");
        ReleasedData.unpack("level-9-store", store);
        var committed =
                IntStream.range(7, 42)
                        .filter(i -> i / 3 % 3 != 1)
                        .mapToObj(i -> i / 3 + "." + i % 3)
                        .toList();

        // when
        try (var broker =
                ReleasedData.start(launch.withOverrides("remote.storage.url=" + store.toUri()))) {
            // then
            assertThat(read(broker, "read_committed", new TopicPartition("archive", 0)))
                    .extracting(ConsumerRecord::key)
                    .isEqualTo(committed);
        }
    }

    @Test
    void opensALevel10DirectoryAndRestoresATopicFromItsFirstBackup() throws Exception {
        // given
        var launch = launchOn("level-10");
        var store = launch.home().resolve("store");
        ReleasedData.unpack("level-10-store", store);
        var key = Files.writeString(launch.home().resolve("key"), ReleasedData.LEVEL_10_KEY);

        // when
        try (var broker =
                ReleasedData.start(
                        launch.withOverrides(
                                "remote.storage.url=" + store.toUri(), "backup.key.file=" + key))) {
            var backups =
                    CommandResult.of("backup list -b " + broker.bootstrap())
                            .assertSuccess()
                            .lines()
                            .skip(1)
                            .map(line -> line.split(" ", 2)[0])
                            .toList();
            CommandResult.of(
                            "backup restore --topic orders --as first --backup %s -b %s"
                                    .formatted(backups.getFirst(), broker.bootstrap()))
                    .assertSuccess();

            // then
            assertThat(backups).hasSize(2);
            assertThat(read(broker, new TopicPartition("first", 0)))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("a", "b");
            assertThat(read(broker, new TopicPartition("copy", 0)))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("a", "b", "c");
        }
    }

    @Test
    void restoresAClusterFromALevel10Backup() throws Exception {
        // given
        var launch = AcceptanceSupport.launch("released-backup");
        var store = launch.home().resolve("store");
        ReleasedData.unpack("level-10-store", store);
        var key = Files.writeString(launch.home().resolve("key"), ReleasedData.LEVEL_10_KEY);

        // when
        try (var broker = BrokerProcess.of(launch)) {
            broker.launchRestore(
                    List.of("--from", store.toUri().toString(), "--key-file", key.toString()),
                    Map.of());
            broker.awaitServing();

            // then
            assertThat(read(broker, ORDERS_0, new TopicPartition("archive", 0)))
                    .extracting(ConsumerRecord::value)
                    .containsExactlyInAnyOrder("a", "b", "c", "x", "y");
            try (var admin = TestClients.of(broker.bootstrap()).admin()) {
                assertThat(admin.describeUserScramCredentials().users().get())
                        .containsExactly("kim");
                assertThat(offsets(admin, "billing").get(ORDERS_0).offset()).isEqualTo(2);
            }
        }
    }

    @Test
    void opensALevel11DirectoryAndDeletesWhatItsSnapshotHasDeleted() throws Exception {
        // given
        var launch = launchOn("level-11");

        // when
        try (var broker = ReleasedData.start(launch)) {
            // then
            assertThat(read(broker, ORDERS_0))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("a", "b");
            assertThat(broker.data())
                    .isDirectoryNotContaining("glob:**/gone-0")
                    .isDirectoryNotContaining("glob:**-stray");
        }
    }

    @Test
    void opensALevel12DirectoryAndStillOwnsItsStore() throws Exception {
        // given
        var launch = launchOn("level-12");
        var store = launch.home().resolve("store");
        ReleasedData.unpack("level-12-store", store);
        var key = Files.writeString(launch.home().resolve("key"), ReleasedData.LEVEL_10_KEY);

        // when
        try (var broker =
                ReleasedData.start(
                        launch.withOverrides(
                                "remote.storage.url=" + store.toUri(), "backup.key.file=" + key))) {
            CommandResult.of("backup restore --topic archive --as second -b " + broker.bootstrap())
                    .assertSuccess();
            CommandResult.of("backup create -b " + broker.bootstrap()).assertSuccess();

            // then
            Map.of("archive", 20, "copy", 15, "second", 15)
                    .forEach((topic, end) ->
                            assertThat(read(broker, new TopicPartition(topic, 0)))
                                    .extracting(record -> Integer.valueOf(record.value()))
                                    .isEqualTo(IntStream.range(7, end).boxed().toList()));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "level-13",
                "level-14",
                "level-15",
                "level-16",
                "level-17",
                "level-18",
                "level-19"
            })
    @Tag(Tier.FULL)
    void opensADirectoryOfALaterLevel(String name) throws Exception {
        // The node of level-16 has had a peer, and so does not start while its port is in use.
        var launch =
                launchOn(name)
                        .withOverrides("cluster.listen=127.0.0.1:" + AcceptanceSupport.freePort());
        try (var broker = ReleasedData.start(launch)) {
            assertThat(read(broker, ORDERS_0))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("a", "b");
        }
    }

    @Test
    @Tag(Tier.FULL)
    void replaysCommandsThatHaveRoles() throws Exception {
        try (var broker = ReleasedData.start(launchOn("level-15"));
                var admin = TestClients.of(broker.bootstrap()).admin()) {
            assertThat(stateOf("t", admin)).isEqualTo(TransactionState.COMPLETE_COMMIT);
        }
    }

    @Test
    @Tag(Tier.FULL)
    void restoresSharedSubscriptions() throws Exception {
        var launch =
                launchOn("level-17")
                        .withOverrides(
                                "group.consumer.session.timeout.ms=600000",
                                "group.consumer.max.session.timeout.ms=600000");
        try (var broker = ReleasedData.start(launch);
                var client = new ClusterClient(TestClients.of(broker.bootstrap()).settings())) {
            var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of("readers"));

            await().pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(
                                            client.send(
                                                            client.anyBroker(),
                                                            request,
                                                            1,
                                                            ConsumerGroupDescribeResponseData.class)
                                                    .groups()
                                                    .getFirst()
                                                    .members())
                                    .hasSize(3)
                                    .allSatisfy(member ->
                                            assertThat(member.subscribedTopicNames())
                                                    .containsExactly("orders", "returns")));
        }
    }

    @Test
    @Tag(Tier.FULL)
    void restoresSchemasAndAssignsNoIdAgain() throws Exception {
        var launch =
                launchOn("level-18")
                        .withOverrides(
                                "schema.registry.listen=127.0.0.1:" + AcceptanceSupport.freePort());
        try (var broker = ReleasedData.start(launch)) {
            var file = Files.writeString(launch.home().resolve("new.avsc"), "\"double\"");

            assertThat(schemas(broker, "show", "orders-value", "1"))
                    .contains("shop.Customer")
                    .doesNotContain("note");
            assertThat(schemas(broker, "show", "orders-value", "latest")).contains("note");
            assertThat(schemas(broker, "compatibility", "orders-value")).contains("FULL");
            assertThat(schemas(broker, "list"))
                    .contains("events-value", "pages-value")
                    .doesNotContain("gone-value");
            assertThat(
                            schemas(
                                    broker,
                                    "register",
                                    "new-value",
                                    file.toString(),
                                    "--format",
                                    "json"))
                    .containsPattern("\"id\": ?7\\b");
        }
    }

    @Test
    @Tag(Tier.FULL)
    void restoresRebalancesFromTheSnapshotAndTheLog() throws Exception {
        try (var broker = ReleasedData.start(launchOn("level-19"))) {
            var result =
                    CliInvocation.run("groups", "explain", "readers", "-b", broker.bootstrap());

            assertThat(result.output())
                    .containsSubsequence(
                            "client anne",
                            "joined",
                            "client anne",
                            "left",
                            "client bert",
                            "joined");
        }
    }

    private static String schemas(BrokerProcess broker, String... arguments) {
        var line = new ArrayList<>(List.of("schemas"));
        line.addAll(List.of(arguments));
        line.addAll(List.of("-b", broker.bootstrap()));
        var result = CliInvocation.run(line.toArray(String[]::new));
        assertThat(result.exitStatus()).as("%s", result.output()).isZero();
        return result.output();
    }

    private static List<String> firstShareDeliveries(BrokerProcess broker) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", broker.bootstrap(), "group.id", "workers");
        var deserializer = new StringDeserializer();
        var deliveries = new ArrayList<String>();
        try (var consumer = new KafkaShareConsumer<>(settings, deserializer, deserializer)) {
            consumer.subscribe(List.of("jobs"));
            await().pollInSameThread()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> {
                        for (var record : consumer.poll(Duration.ofMillis(100))) {
                            deliveries.add(
                                    "%s: delivery %s"
                                            .formatted(
                                                    record.offset(),
                                                    record.deliveryCount().orElseThrow()));
                        }
                        return deliveries.size() >= 2;
                    });
        }
        return deliveries;
    }

    private static void assertLevel5Groups(Admin admin) throws Exception {
        var readers = admin.describeConsumerGroups(List.of("readers")).all().get().get("readers");
        assertThat(readers.type()).isEqualTo(GroupType.CONSUMER);
        assertThat(readers.members())
                .singleElement()
                .satisfies(member ->
                        assertThat(member.assignment().topicPartitions())
                                .containsOnly(PAYMENTS_0, PAYMENTS_1));
        assertThat(offsets(admin, "readers"))
                .containsExactly(Map.entry(PAYMENTS_0, new OffsetAndMetadata(1, "one")));
        var large = admin.describeClassicGroups(List.of("large")).all().get().get("large");
        assertThat(large.members()).hasSize(1);
    }

    private static void assertLevel5User(Admin admin) throws Exception {
        assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("kim");
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                .extracting(acl -> acl.entry().principal() + " " + acl.pattern().name())
                .containsExactly("User:kim reports");
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
                .containsExactly(
                        Map.entry(
                                new ClientQuotaEntity(Map.of("user", "kim")),
                                Map.of("consumer_byte_rate", 100_000.0)));
    }

    /// Unpacks a data directory. Retention is disabled, because the stored timestamps keep aging.
    static BrokerProcess.Launch launchOn(String fixture) throws IOException {
        var launch =
                AcceptanceSupport.launch("released-" + fixture)
                        .withOverrides(
                                "log.retention.ms=-1",
                                "offsets.retention.minutes=" + Integer.MAX_VALUE);
        ReleasedData.unpack(fixture, launch.home().resolve("data"));
        return launch;
    }

    private static TransactionState stateOf(String id, Admin admin) throws Exception {
        return admin.describeTransactions(List.of(id)).description(id).get().state();
    }

    /// Commits one record as `gone`. Initializing that transactional ID aborts its open
    /// transaction.
    private static void commitOnePayment(BrokerProcess broker) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", broker.bootstrap(), "transactional.id", "gone");
        var serializer = new StringSerializer();
        try (var producer = new KafkaProducer<>(settings, serializer, serializer)) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(PAYMENTS_1.topic(), 1, "lee", "paid 4"));
            producer.commitTransaction();
        }
    }

    private static List<String> readCommitted(BrokerProcess broker, String last) {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        broker.bootstrap(),
                        "isolation.level",
                        "read_committed");
        var deserializer = new StringDeserializer();
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(settings, deserializer, deserializer)) {
            var partitions = List.of(PAYMENTS_0, PAYMENTS_1);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var endOffsets = consumer.endOffsets(partitions);
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (System.nanoTime() < deadline
                    && !(values.contains(last)
                            && consumer.position(PAYMENTS_0) >= endOffsets.get(PAYMENTS_0))) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }

    private static List<String> ordersOfEveryCodec() {
        return Stream.of("none", "gzip", "snappy", "lz4", "zstd")
                .flatMap(codec ->
                        IntStream.rangeClosed(1, 4)
                                .mapToObj(
                                        i -> "%s-%s=value %s in %s".formatted(codec, i, i, codec)))
                .toList();
    }

    private static String keyAndValue(ConsumerRecord<String, String> record) {
        return record.key() + "=" + record.value();
    }

    /// Reads the partitions from the beginning to the end offset.
    static List<ConsumerRecord<String, String>> read(
            BrokerProcess broker, TopicPartition... partitions) {
        return read(broker, "read_uncommitted", partitions);
    }

    private static List<ConsumerRecord<String, String>> read(
            BrokerProcess broker, String isolationLevel, TopicPartition... partitions) {
        return TestClients.of(broker.bootstrap())
                .with("isolation.level", isolationLevel)
                .read(partitions);
    }

    private static long offsetOfTheNextRecord(BrokerProcess broker, TopicPartition partition)
            throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap());
        var serializer = new StringSerializer();
        try (var producer = new KafkaProducer<>(settings, serializer, serializer)) {
            return producer.send(
                            new ProducerRecord<>(
                                    partition.topic(), partition.partition(), "next", "one"))
                    .get()
                    .offset();
        }
    }

    private static String setting(Admin admin, String topic, String name) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(name).value();
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(Admin admin, String group)
            throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
    }
}
