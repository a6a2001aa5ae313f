package io.moldau.cli.node;

import static io.moldau.cli.node.KafkaDirectoryFixture.OFFSETS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.kafkaimport.PendingImport;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts nodes on imported directories.
class ImportedClusterTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int EMPTY = 0;
    private static final int ONGOING = 1;
    private static final int PREPARE_COMMIT = 2;
    private static final int PREPARE_ABORT = 3;
    private static final int COMPLETE_COMMIT = 4;
    private static final int COMPLETE_ABORT = 5;

    @TempDir Path directory;
    private KraftNodes nodes;

    @BeforeEach
    void createNodes() {
        nodes = new KraftNodes(directory);
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    private KafkaDirectoryFixture kafka(int nodeId) {
        return new KafkaDirectoryFixture(directory.resolve("kafka" + nodeId), nodeId);
    }

    private void importNode(KafkaDirectoryFixture kafka, int nodeId, String... options) {
        var result = kafka.importTo(directory.resolve("node" + nodeId), options);
        assertThat(result.status()).as(result.output()).isZero();
    }

    /// Reads the committed records below `endOffset`, as `offset=value`.
    private List<String> read(int nodeId, TopicPartition partition, long endOffset) {
        var values = new ArrayList<String>();
        try (var consumer =
                TestClients.of(nodes.clientAddress(nodeId))
                        .with(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 10))
                        .consumer()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            await().atMost(Duration.ofSeconds(60))
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(20))
                                .forEach(record ->
                                        values.add(record.offset() + "=" + record.value()));
                        return consumer.position(partition) >= endOffset;
                    });
        }
        return values;
    }

    private long committed(int nodeId, String group) throws Exception {
        try (var admin = TestClients.of(nodes.clientAddress(nodeId)).admin()) {
            return admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(ORDERS)
                    .offset();
        }
    }

    /// Leaves a transaction in epoch 4 without markers, with one record and the offset 2 of the
    /// group of the same name. The group has committed the offset 1 before.
    private static void leaveTransaction(
            KafkaDirectoryFixture kafka, String name, long producerId, int status, int version) {
        kafka.marker("orders-0", producerId, 4, ControlRecordType.COMMIT, 9);
        kafka.produceInTransaction("orders-0", producerId, 4, kafka.record(name));
        kafka.commitOffset(name, "orders", 1);
        kafka.produceInTransaction(OFFSETS, producerId, 4, kafka.offsetCommit(name, "orders", 2));
        var orders =
                new TransactionLogValue.PartitionsSchema()
                        .setTopic("orders")
                        .setPartitionIds(List.of(0));
        var offsets = orders.duplicate().setTopic("__consumer_offsets");
        kafka.transactionState(
                name,
                new TransactionLogValue()
                        .setProducerId(producerId)
                        .setProducerEpoch((short) (version == 2 && status != ONGOING ? 5 : 4))
                        .setClientTransactionVersion((short) version)
                        .setTransactionStatus((byte) status)
                        .setTransactionTimeoutMs(900_000)
                        .setTransactionPartitions(List.of(orders, offsets)));
    }

    @Test
    void afterACrashTransactionsEndAsKafkasLogSaysAndTornRecordsAreDropped() throws Exception {
        var kafka = kafka(1);
        List.of("orders", "compacted", "__consumer_offsets", "__transaction_state")
                .forEach(topic -> kafka.topic(topic, 1));
        kafka.config(ConfigResource.Type.TOPIC, "compacted", "cleanup.policy", "compact");
        kafka.flush();
        leaveTransaction(kafka, "committed-v1", 1, PREPARE_COMMIT, 0);
        leaveTransaction(kafka, "committed-v2", 2, PREPARE_COMMIT, 2);
        leaveTransaction(kafka, "aborted", 3, PREPARE_ABORT, 2);
        leaveTransaction(kafka, "open", 4, ONGOING, 2);
        leaveTransaction(kafka, "overwritten", 5, PREPARE_COMMIT, 2);
        kafka.commitOffset("overwritten", "orders", 3);
        kafka.produce("compacted-0", "a");
        kafka.roll("compacted-0", 5);
        kafka.produce("compacted-0", "b");
        List.of("orders-0", OFFSETS).forEach(log -> kafka.appendBytes(log, new byte[] {1, 2, 3}));
        kafka.kill();
        importNode(kafka, 1);

        nodes.configure(1, "broker,controller", nodes.voters(1));
        nodes.start(1);

        assertThat(read(1, ORDERS, 15))
                .containsExactly("1=committed-v1", "3=committed-v2", "9=overwritten");
        assertThat(read(1, new TopicPartition("compacted", 0), 7)).containsExactly("0=a", "6=b");
        var offsets = new ArrayList<Long>();
        for (var group :
                List.of("committed-v1", "committed-v2", "aborted", "open", "overwritten")) {
            offsets.add(committed(1, group));
        }
        assertThat(offsets).containsExactly(2L, 2L, 1L, 1L, 3L);
        assertThat(kafka.importTo(directory.resolve("node1")).output()).contains("is not empty");
    }

    @Test
    void brokersAndADedicatedControllerUseTheLatestCopyOfEachPart() throws Exception {
        var first = kafka(1);
        var second = kafka(2);
        var controller = kafka(3);
        for (var kafka : List.of(first, second, controller)) {
            kafka.voters(3);
            kafka.topic("orders", 2, 1);
            kafka.topic("__consumer_offsets", 2, 1);
        }
        controller.config(ConfigResource.Type.TOPIC, "orders", "retention.ms", "-1");
        first.produce("orders-0", "a");
        first.commitOffset("billing", "orders", 1);
        second.produce("orders-0", "a", "not replicated yet");
        second.commitOffset("billing", "orders", 1);
        second.commitOffset("billing", "orders", 2);
        first.shutDown();
        second.shutDown();
        controller.kill();
        importNode(first, 1);
        importNode(second, 2);
        importNode(controller, 3);

        nodes.configure(
                1, "broker", nodes.voters(3), "cluster.listen=" + nodes.controllerAddress(1));
        nodes.configure(
                2, "broker", nodes.voters(3), "cluster.listen=" + nodes.controllerAddress(2));
        nodes.configure(3, "controller", nodes.voters(3));
        nodes.start(1, 2, 3);

        assertThat(read(1, ORDERS, 2)).containsExactly("0=a", "1=not replicated yet");
        assertThat(committed(1, "billing")).isEqualTo(2);
        try (var admin = TestClients.of(nodes.clientAddress(1)).admin()) {
            var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
            assertThat(
                            admin.describeConfigs(List.of(orders))
                                    .all()
                                    .get()
                                    .get(orders)
                                    .get("retention.ms")
                                    .value())
                    .isEqualTo("-1");
        }
    }

    @Test
    void aNewReplicaHasTheImportedProducersAndLogStartOffset() throws Exception {
        for (int id = 1; id <= 2; id++) {
            var kafka = kafka(id);
            kafka.voters(1);
            kafka.topic("orders", 1);
            if (id == 1) {
                kafka.produce("orders-0", "deleted");
                kafka.append(
                        "orders-0",
                        MemoryRecords.withIdempotentRecords(
                                Compression.NONE, 7, (short) 0, 0, kafka.record("a")));
                kafka.write("log-start-offset-checkpoint", "0\n1\norders 0 1\n");
            }
            kafka.shutDown();
            importNode(kafka, id);
        }
        nodes.configure(1, "broker,controller", nodes.voters(1));
        nodes.configure(
                2, "broker", nodes.voters(1), "cluster.listen=" + nodes.controllerAddress(2));
        nodes.start(1, 2);

        try (var admin = TestClients.of(nodes.clientAddress(2)).admin()) {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> admin.describeCluster().nodes().get().size() == 2);
            var move = Optional.of(new NewPartitionReassignment(List.of(2)));
            admin.alterPartitionReassignments(Map.of(ORDERS, move)).all().get();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> nodes.node(2).image().partition("orders", 0).leader() == 2);

            var producers = admin.describeProducers(List.of(ORDERS)).partitionResult(ORDERS).get();
            var start = admin.listOffsets(Map.of(ORDERS, OffsetSpec.earliest()));
            assertThat(producers.activeProducers())
                    .extracting(ProducerState::producerId)
                    .containsExactly(7L);
            assertThat(start.partitionResult(ORDERS).get().offset()).isEqualTo(1);
        }
    }

    @Test
    void firstStartNeedsTheLoginAndTheAuthorizerThatKafkaHad() {
        var kafka = kafka(1);
        var broker = new RegisterBrokerRecord().setBrokerId(1);
        broker.endPoints()
                .add(
                        new RegisterBrokerRecord.BrokerEndpoint()
                                .setName("CLIENT")
                                .setSecurityProtocol(SecurityProtocol.SASL_PLAINTEXT.id));
        kafka.metadata(broker);
        kafka.metadata(
                new AccessControlEntryRecord()
                        .setId(Uuid.randomUuid())
                        .setResourceType(ResourceType.TOPIC.code())
                        .setResourceName("orders")
                        .setPatternType(PatternType.LITERAL.code())
                        .setPrincipal("User:kim")
                        .setHost("*")
                        .setOperation(AclOperation.READ.code())
                        .setPermissionType(AclPermissionType.ALLOW.code()));
        kafka.shutDown();
        importNode(kafka, 1);
        var removal = "client.protection.remove=authentication,authorizer";

        nodes.configure(1, "broker,controller", nodes.voters(1));
        assertThatThrownBy(() -> nodes.start(1)).hasMessageContaining(removal);

        nodes.configure(1, "broker,controller", nodes.voters(1), removal);
        nodes.start(1);
    }

    @Test
    void theClusterWaitsUntilANodeWithAStaleImportIsImportedAgain() {
        var stale = kafka(1);
        var current = kafka(2);
        for (var kafka : List.of(stale, current)) {
            kafka.metadata(new RegisterBrokerRecord().setBrokerId(1).setBrokerEpoch(5));
            kafka.topic("orders", 1, 2);
            kafka.shutDown();
        }
        current.metadata(new RegisterBrokerRecord().setBrokerId(1).setBrokerEpoch(9));
        importNode(stale, 1);
        importNode(current, 2);
        nodes.configure(
                1, "broker", nodes.voters(2), "cluster.listen=" + nodes.controllerAddress(1));
        nodes.configure(2, "broker,controller", nodes.voters(2));

        var controller =
                CompletableFuture.runAsync(() -> nodes.start(2), Thread::startVirtualThread);
        assertThatThrownBy(() -> nodes.start(1))
                .hasMessageContaining("Kafka ran on node 1 after this node was imported");

        stale.metadata(new RegisterBrokerRecord().setBrokerId(1).setBrokerEpoch(9));
        stale.produce("orders-0", "written after the first import");
        stale.shutDown();
        importNode(stale, 1);
        assertThat(controller).isNotDone();
        nodes.start(1);
        controller.join();

        assertThat(read(1, ORDERS, 1)).containsExactly("0=written after the first import");
    }

    @Test
    void twoOfThreeControllersStartWithoutTheLostOneWhichJoinsLater() {
        for (int id = 1; id <= 2; id++) {
            var kafka = kafka(id);
            kafka.voters(1, 2, 3);
            kafka.topic("orders", 3, 1, 2);
            kafka.produce("orders-0", "a");
            kafka.shutDown();
            importNode(kafka, id, "--without-node", "3");
        }
        List.of(1, 2, 3)
                .forEach(id -> nodes.configure(id, "broker,controller", nodes.voters(1, 2, 3)));

        nodes.start(1, 2);

        assertThat(read(1, ORDERS, 1)).containsExactly("0=a");
        nodes.start(3);
        assertThat(read(3, ORDERS, 1)).containsExactly("0=a");
    }

    /// Writes the records of one transactional ID, which is also the name of its group.
    private record Writer(KafkaDirectoryFixture kafka, String name, long id, int version) {
        Writer state(int status, int epoch, String... topics) {
            var partitions =
                    Stream.of(topics)
                            .map(topic ->
                                    new TransactionLogValue.PartitionsSchema()
                                            .setTopic(topic)
                                            .setPartitionIds(List.of(0)));
            kafka.transactionState(
                    name,
                    new TransactionLogValue()
                            .setProducerId(id)
                            .setProducerEpoch((short) epoch)
                            .setClientTransactionVersion((short) version)
                            .setTransactionStatus((byte) status)
                            .setTransactionTimeoutMs(900_000)
                            .setTransactionPartitions(partitions.toList()));
            return this;
        }

        /// Logs a whole transaction, but writes no marker.
        Writer end(boolean isCommit, int epoch, String... topics) {
            int next = version == 2 ? epoch + 1 : epoch;
            return state(ONGOING, epoch, topics)
                    .state(isCommit ? PREPARE_COMMIT : PREPARE_ABORT, next, topics)
                    .state(isCommit ? COMPLETE_COMMIT : COMPLETE_ABORT, next);
        }

        Writer send(String topic) {
            kafka.produceInTransaction(topic + "-0", id, 0, kafka.record(name));
            return this;
        }

        Writer sendOffset() {
            kafka.commitOffset(name, "orders", 1);
            kafka.produceInTransaction(OFFSETS, id, 0, kafka.offsetCommit(name, "orders", 2));
            return this;
        }

        Writer marker(String topic) {
            kafka.marker(topic + "-0", id, 0, ControlRecordType.COMMIT, 0);
            return this;
        }
    }

    @Test
    void recordsWhoseMarkerKafkaSkippedEndAsTheirOwnTransactionDid() throws Exception {
        var kafka = kafka(1);
        var groups = "__consumer_offsets";
        List.of("orders", "online", groups, "__transaction_state")
                .forEach(topic -> kafka.topic(topic, 1));
        kafka.metadata(
                new PartitionChangeRecord()
                        .setTopicId(KafkaDirectoryFixture.idOf("orders"))
                        .setPartitionId(0)
                        .setLeader(-1));
        kafka.flush();
        new Writer(kafka, "restarted", 1, 2)
                .send("orders")
                .sendOffset()
                .end(true, 0, "orders", groups)
                .state(EMPTY, 2);
        new Writer(kafka, "continued", 2, 2)
                .send("orders")
                .end(true, 0, "orders")
                .end(false, 1, "online");
        new Writer(kafka, "compacted", 3, 2)
                .send("orders")
                .state(COMPLETE_COMMIT, 1)
                .state(EMPTY, 2);
        new Writer(kafka, "aborted", 4, 0)
                .send("orders")
                .end(false, 0, "orders")
                .end(true, 0, "online");
        new Writer(kafka, "blocked", 5, 0)
                .marker("orders")
                .send("orders")
                .end(true, 0, "orders")
                .state(ONGOING, 0, "orders", "online", groups)
                .send("online")
                .sendOffset();
        new Writer(kafka, "open", 6, 0)
                .end(true, 0, "orders")
                .marker("orders")
                .state(ONGOING, 0, "orders")
                .send("orders");
        new Writer(kafka, "clock-skew", 7, 0)
                .marker("online")
                .end(true, 0, "online")
                .state(ONGOING, 0, "online")
                .send("online");
        new Writer(kafka, "compacted-restarted", 9, 2).send("orders").state(EMPTY, 2);
        new Writer(kafka, "compacted-blocked", 10, 0)
                .send("orders")
                .state(COMPLETE_COMMIT, 0)
                .state(ONGOING, 0, "orders");
        new Writer(kafka, "clock-skew-without-leader", 8, 0)
                .marker("orders")
                .end(true, 0, "orders")
                .state(ONGOING, 0, "orders")
                .send("orders");
        kafka.kill();
        importNode(kafka, 1);
        nodes.configure(1, "broker,controller", nodes.voters(1));
        assertThatThrownBy(() -> nodes.start(1))
                .hasMessageContaining(
                        "are orders-0:10:commit,orders-0:3:commit,orders-0:4:abort,orders-0:5:commit,orders-0:6:abort,orders-0:8:commit,orders-0:9:abort;");
        nodes.configure(
                1,
                "broker,controller",
                nodes.voters(1),
                "import.transaction.outcomes=likely,order-0:8:abort");
        assertThatThrownBy(() -> nodes.start(1)).hasMessageContaining("names order-0:8:abort");
        nodes.configure(
                1,
                "broker,controller",
                nodes.voters(1),
                "import.transaction.outcomes=likely,orders-0:1:abort");
        assertThatThrownBy(() -> nodes.start(1))
                .hasMessageContaining("determine the outcome commit");
        nodes.configure(
                1,
                "broker,controller",
                nodes.voters(1),
                "import.transaction.outcomes=likely,orders-0:8:abort,orders-0:9:commit");

        nodes.start(1);

        assertThat(read(1, ORDERS, 21))
                .containsExactly(
                        "0=restarted",
                        "1=continued",
                        "2=compacted",
                        "5=blocked",
                        "8=compacted-restarted",
                        "9=compacted-blocked");
        assertThat(read(1, new TopicPartition("online", 0), 5)).isEmpty();
        assertThat(committed(1, "restarted")).isEqualTo(2);
        assertThat(committed(1, "blocked")).isEqualTo(1);
        try (var producer =
                TestClients.of(nodes.clientAddress(1))
                        .with("transactional.id", "blocked")
                        .producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("online", "new")).get();
            producer.commitTransaction();
        }
        assertThat(read(1, new TopicPartition("online", 0), 7)).containsExactly("5=new");
    }

    @Test
    void theDirectoryOfARehearsalIsRejectedOnceKafkaHasRunAgain() throws Exception {
        var kafka = kafka(1);
        kafka.shutDown();
        importNode(kafka, 1);
        nodes.configure(1, "broker,controller", nodes.voters(1));
        nodes.start(1);
        nodes.stop(1);
        CommandResult.of("recover --yes --data " + directory.resolve("node1")).assertSuccess();
        nodes.start(1);
        nodes.stop(1);
        var source = directory.resolve("node1/quorum/kafka-source");

        kafka.metadata(new RegisterBrokerRecord().setBrokerId(1).setBrokerEpoch(9));

        assertThatThrownBy(() -> nodes.start(1))
                .hasMessageContainingAll("Kafka has run on", "moldau import", "delete " + source);
        Files.delete(source);
        nodes.start(1);
    }

    @Test
    void verifyComparesKafkasFilesWithTheRunningClusterAndChangesNeither() throws Exception {
        // given
        var kafka = kafka(1);
        List.of("orders", "__consumer_offsets").forEach(topic -> kafka.topic(topic, 1));
        kafka.config(ConfigResource.Type.TOPIC, "orders", "retention.ms", "-1");
        kafka.produce("orders-0", "a", "b");
        kafka.commitOffset("billing", "orders", 1);
        kafka.shutDown();
        importNode(kafka, 1);
        nodes.configure(1, "broker,controller", nodes.voters(1));
        nodes.start(1);
        var verify =
                "import --verify --from %s -b %s".formatted(kafka.root(), nodes.clientAddress(1));
        assertThat(CommandResult.of(verify).assertSuccess())
                .containsPattern("(?s)records +equal +1 .*offsets +equal +1 .*settings +equal +1 ");
        assertThat(PendingImport.find(List.of(), directory.resolve("node1"), Map.of())).isEmpty();

        // when: the files have what the cluster lacks
        Files.delete(kafka.root().resolve("orders-0/00000000000000000000.log"));
        var other = kafka(1);
        other.produce("orders-0", "a", "x", "c");
        kafka.commitOffset("billing", "orders", 2);
        kafka.config(ConfigResource.Type.TOPIC, "orders", "retention.ms", "5");
        kafka.topic("later", 1);
        var result = CommandResult.of(verify);

        // then
        assertThat(result.status()).as(result.text()).isEqualTo(1);
        assertThat(result.text())
                .contains(
                        "later does not exist in this cluster",
                        "orders-0 ends at offset 2 here and at 3 in Kafka",
                        "the records are different",
                        "billing has the offset 1 for orders-0 here, and the offset 2 in Kafka",
                        "retention.ms is -1 here and 5 in Kafka");
    }

    @Test
    void afterACrashTheReplicaWithTheLatestLogLeads() {
        var first = kafka(1);
        var second = kafka(2);
        for (var kafka : List.of(first, second)) {
            kafka.topic("orders", 1, 2);
            kafka.flush();
            kafka.produce("orders-0", "a");
            kafka.kill();
        }
        second.produce("orders-0", "lost by the leader");
        importNode(first, 1);
        importNode(second, 2);
        nodes.configure(
                1, "broker", nodes.voters(2), "cluster.listen=" + nodes.controllerAddress(1));
        nodes.configure(2, "broker,controller", nodes.voters(2));

        nodes.start(1, 2);

        assertThat(read(1, ORDERS, 2)).containsExactly("0=a", "1=lost by the leader");
    }
}
