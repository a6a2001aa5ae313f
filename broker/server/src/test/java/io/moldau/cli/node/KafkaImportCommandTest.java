package io.moldau.cli.node;

import static io.moldau.cli.node.KafkaDirectoryFixture.METADATA;
import static io.moldau.cli.node.KafkaDirectoryFixture.moldau;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.kafkaimport.ImportPlan;
import io.moldau.broker.kafkaimport.ImportPlanner;
import io.moldau.broker.kafkaimport.ImportTargets;
import io.moldau.broker.kafkaimport.ImportWriter;
import io.moldau.broker.kafkaimport.KafkaNode;
import io.moldau.cli.node.KafkaDirectoryFixture.Result;
import io.moldau.testing.CaseInsensitiveMount;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.AbortTransactionRecord;
import org.apache.kafka.common.metadata.BeginTransactionRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.ZkMigrationStateRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaImportCommandTest {
    private static final int REJECTED = 5;
    private static final String CLOSED = "orders-0/00000000000000000000.log";
    private static final String ACTIVE = "orders-0/00000000000000000002.log";

    @TempDir Path directory;
    private KafkaDirectoryFixture kafka;
    private Path data;

    @BeforeEach
    void stopKafka() {
        data = directory.resolve("moldau");
        kafka = new KafkaDirectoryFixture(directory.resolve("kafka"), 1);
        kafka.topic("orders", 1);
        kafka.produce("orders-0", "a", "b");
        kafka.roll("orders-0", 0);
        kafka.produce("orders-0", "c");
        kafka.shutDown();
    }

    private void assertRejected(Result result, String... reasons) {
        assertThat(result.output()).contains(reasons);
        assertThat(result.status()).isEqualTo(REJECTED);
        assertThat(data).doesNotExist();
    }

    private static Result check(String directories) {
        return moldau("check", "--data", directories);
    }

    private boolean isLinked(String name) throws IOException {
        return Files.isSameFile(kafka.root().resolve(name), data.resolve(name));
    }

    @Test
    void linksClosedSegmentsAndCopiesTheActiveOne() throws IOException {
        var result = kafka.importTo(data);

        assertThat(result.output())
                .contains(
                        "after a clean shutdown",
                        "moldau start --config server.properties --data ");
        assertThat(isLinked(CLOSED)).isTrue();
        assertThat(isLinked(ACTIVE)).isFalse();
        assertThat(data.resolve(ACTIVE)).hasSameBinaryContentAs(kafka.root().resolve(ACTIVE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                KafkaDirectoryFixture.METADATA,
                KafkaDirectoryFixture.OFFSETS,
                KafkaDirectoryFixture.TRANSACTIONS
            })
    void rejectsARecordThatCannotBeDecodedAlthoughItsChecksumIsValid(String log) {
        var record = new SimpleRecord(new byte[1], new byte[] {1, 2, 0});
        kafka.append(log, MemoryRecords.withRecords(Compression.NONE, record));

        assertRejected(kafka.importTo(data), log, "has an invalid record in the batch at byte");
    }

    @Test
    void rejectsAnIdentityFileInAnUnknownEncoding() throws IOException {
        Files.write(kafka.root().resolve("meta.properties"), new byte[] {(byte) 0xf6, '=', '1'});

        assertRejected(kafka.importTo(data), "meta.properties, line 1");
    }

    @Test
    @Tag(Tier.FULL)
    void importsTopicsThatDifferInCaseToAFileSystemThatIgnoresIt() throws IOException {
        kafka.topic("Orders", 1);
        kafka.produce("Orders-0", "other");
        try (var mount = CaseInsensitiveMount.in(directory)) {
            var target = mount.root().resolve("data");

            var result = kafka.importTo(target);

            assertThat(result.status()).as(result.output()).isZero();
            try (var node = new InProcessNodes()) {
                node.start(1, Map.of("log.dir", target.toString(), "log.retention.hours", "168"));
                assertThat(node.commands().run("consume orders --offset beginning --exit"))
                        .containsExactly("a", "b", "c");
                assertThat(node.commands().run("consume Orders --offset beginning --exit"))
                        .containsExactly("other");
            }
        }
    }

    @Test
    void copiesEverythingOnRequest() throws IOException {
        kafka.importTo(data, "--copy");

        assertThat(isLinked(CLOSED)).isFalse();
    }

    @Test
    void copiesAClosedSegmentThatKafkaWouldRecover() throws IOException {
        Files.delete(kafka.root().resolve(".kafka_cleanshutdown"));
        kafka.write("recovery-point-offset-checkpoint", "0\n1\norders 0 1\n");
        kafka.kill();

        assertThat(kafka.importTo(data).output()).contains("after an unclean shutdown");

        assertThat(isLinked(CLOSED)).isFalse();
    }

    @Test
    void aDryRunListsTheContentAndWritesNothing() {
        kafka.config(ConfigResource.Type.TOPIC, "orders", "message.format.version", "2.8");
        kafka.write("old-0.0123456789abcdef0123456789abcdef-delete/partition.metadata", "");

        var result = kafka.importTo(data, "--dry-run", "--format", "json");

        assertThat(result.status()).isZero();
        assertThat(result.output())
                .contains("\"imported\":false", "\"topic\":\"orders\"", "\"errors\":[]")
                .contains("message.format.version of topic orders", "-delete");
        assertThat(data).doesNotExist();
    }

    @Test
    void ignoresDeletedTopicsAndUnfinishedMetadata() {
        kafka.topic("deleted", 2);
        kafka.metadata(
                new RemoveTopicRecord().setTopicId(KafkaDirectoryFixture.idOf("deleted")),
                new BeginTransactionRecord());
        kafka.topic("aborted", 2);
        kafka.metadata(new AbortTransactionRecord(), new BeginTransactionRecord());
        kafka.topic("unfinished", 2);
        kafka.appendBytes(METADATA, new byte[] {1, 2, 3});

        var result = kafka.importTo(data, "--dry-run");

        assertThat(result.output())
                .contains("orders")
                .doesNotContain("deleted ", "aborted ", "unfinished ");
    }

    @Test
    void rejectsARunningKafka() throws IOException {
        try (var file =
                        FileChannel.open(
                                kafka.root().resolve(".lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                var _ = file.lock()) {
            assertRejected(kafka.importTo(data), "Kafka is running");
        }
    }

    @Test
    void rejectsZooKeeperMode() {
        kafka.write("meta.properties", "version=0\nbroker.id=1\n");

        assertRejected(kafka.importTo(data), "ZooKeeper mode");
    }

    @Test
    void rejectsAnUnfinishedMigrationFromZooKeeper() {
        kafka.metadata(new ZkMigrationStateRecord().setZkMigrationState((byte) 1));

        assertRejected(kafka.importTo(data), "ZooKeeper", "not finalized");
    }

    @Test
    void rejectsOldMessageFormats() {
        kafka.topic("legacy", 1);
        produceOld("legacy-0", 1);

        assertRejected(kafka.importTo(data), "partition legacy-0", "old message format v1");
    }

    private void produceOld(String log, int magic) {
        kafka.append(
                log, MemoryRecords.withRecords((byte) magic, Compression.NONE, kafka.record("a")));
    }

    @Test
    void theRemedyForOldFormatsCoversTheLastSegmentThatHasThem() {
        kafka.topic("legacy", 1);
        for (int segment = 0; segment < 2; segment++) {
            produceOld("legacy-0", 1);
            kafka.produce("legacy-0", "b");
            kafka.roll("legacy-0", 0);
        }
        kafka.produce("legacy-0", "c");

        assertRejected(
                kafka.importTo(data), "all records below offset 4 with kafka-delete-records");
    }

    @ParameterizedTest
    @ValueSource(strings = {"compacted", "__consumer_offsets"})
    void theRemedyForOldFormatsInACompactedTopicIsCompaction(String topic) {
        kafka.topic(topic, 1);
        kafka.config(ConfigResource.Type.TOPIC, "compacted", "cleanup.policy", "compact");
        produceOld(topic + "-0", 1);

        var result = kafka.importTo(data);

        assertRejected(result, "compact the partition");
        assertThat(result.output()).doesNotContain("kafka-delete-records");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void rejectsALaterOldBatchThatRecoveryWouldTruncate(int magic) {
        kafka.write("orders-0/leader-epoch-checkpoint", "0\n1\n1 0\n");
        produceOld("orders-0", magic);
        kafka.produce("orders-0", "d");

        assertRejected(
                kafka.importTo(data),
                "old message format v" + magic,
                "all records of the partition");
    }

    @Test
    void rejectsALaterOldBatchInAFlushedSegmentBeforeTheFirstLeaderEpoch() {
        produceOld("orders-0", 1);
        kafka.roll("orders-0", 0);
        kafka.produce("orders-0", "d");
        kafka.write("orders-0/leader-epoch-checkpoint", "0\n1\n1 4\n");
        kafka.shutDown();

        assertRejected(kafka.importTo(data), "old message format v1", "below offset 4");
    }

    @Test
    void aTornBatchWithoutItsMagicByteIsNotAnOldBatch() {
        kafka.appendBytes("orders-0", ByteBuffer.allocate(100).putLong(3).putInt(88).array());

        assertThat(kafka.importTo(data).status()).isZero();
    }

    /// The positions are in the length field, the magic byte and the records of a batch.
    @ParameterizedTest
    @ValueSource(ints = {9, 16, 65})
    void rejectsCorruptionBeforeTheEndOfTheMetadataLog(int position) throws IOException {
        var segment = kafka.root().resolve(METADATA).resolve("00000000000000000000.log");
        int batch = (int) Files.size(segment);
        kafka.topic("later", 1);
        var bytes = Files.readAllBytes(segment);
        bytes[batch + position] ^= 0x40;
        Files.write(segment, bytes);

        assertRejected(kafka.importTo(data), "is corrupt at byte " + batch);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4096})
    void listsATornTailOfTheMetadataLog(int zeros) throws IOException {
        kafka.config(ConfigResource.Type.TOPIC, "orders", "retention.ms", "1");
        var segment = kafka.root().resolve(METADATA).resolve("00000000000000000000.log");
        var bytes = Files.readAllBytes(segment);
        Files.write(segment, Arrays.copyOf(bytes, bytes.length - 10));
        kafka.appendBytes(METADATA, new byte[zeros]);

        var result = kafka.importTo(data);

        assertThat(result.output()).contains("the end of the metadata log, from offset 3");
        assertThat(result.status()).isZero();
    }

    @Test
    void namesTheElectionForAPartitionWhoseInSyncReplicasAreLost() {
        kafka.topic("behind", 2, 1);
        kafka.metadata(
                new PartitionChangeRecord()
                        .setTopicId(KafkaDirectoryFixture.idOf("behind"))
                        .setPartitionId(0)
                        .setIsr(List.of(2)));

        assertThat(kafka.importTo(data, "--without-node", "2").output())
                .contains("is offline", "--election-type unclean --topic behind --partition 0");
    }

    @Test
    void rejectsTieredTopics() {
        kafka.config(ConfigResource.Type.TOPIC, "orders", "remote.storage.enable", "true");

        assertRejected(kafka.importTo(data), "topic orders", "tiered storage");
    }

    @Test
    void rejectsAnInterruptedSegmentSwap() {
        kafka.write(CLOSED + ".swap", "");

        assertRejected(kafka.importTo(data), "partition orders-0", "replaced segments");
    }

    @Test
    void rejectsAMissingLogDirectory() throws IOException {
        Files.move(kafka.root().resolve("orders-0"), directory.resolve("other-disk"));

        assertRejected(kafka.importTo(data), "orders-0", "name all of Kafka's log.dirs");
    }

    @Test
    void rejectsRecordsOfANewerKafka() {
        kafka.append(
                METADATA,
                MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(new byte[] {1, 120, 0})));

        assertRejected(kafka.importTo(data), "unknown type 120");
    }

    @Test
    void rejectsACorruptCoordinatorLog() {
        kafka.topic("__consumer_offsets", 1);
        kafka.commitOffset("billing", "orders", 1);
        kafka.appendBytes(KafkaDirectoryFixture.OFFSETS, new byte[] {1, 2, 3});

        assertRejected(kafka.importTo(data), "__consumer_offsets-0", "is corrupt");
    }

    @Test
    void aProtectiveSettingIsLeftOutOnlyOnRequest() {
        kafka.config(
                ConfigResource.Type.BROKER, "1", "principal.builder.class", "com.example.Builder");
        assertRejected(
                kafka.importTo(data), "principal.builder.class of broker 1", "--ignore-setting");

        assertThat(kafka.importTo(data, "--ignore-setting", "principal.builder.class").status())
                .isZero();
    }

    @Test
    void rejectsATargetInsideKafkasDirectory() throws IOException {
        var alias = Files.createSymbolicLink(directory.resolve("alias"), kafka.root());

        assertRejected(kafka.importTo(alias.resolve("new")), "overlaps");

        assertThat(kafka.root().resolve("new")).doesNotExist();
    }

    @Test
    void keepsTheContentOfATargetThatIsNotEmpty() throws IOException {
        var file = Files.writeString(Files.createDirectories(data).resolve("notes.txt"), "mine");

        assertThat(kafka.importTo(data).output()).contains("is not empty");

        assertThat(file).hasContent("mine");
    }

    @Test
    void anInterruptedImportCannotBeStartedButCanBeRepeated() throws IOException {
        try (var node = KafkaNode.open(List.of(kafka.root()));
                var targets = ImportTargets.of(node, List.of(data), data)) {
            var writer =
                    new ImportWriter(
                            ImportPlanner.plan(node, ImportPlan.Options.DEFAULT, 0),
                            targets,
                            false);
            assertThatThrownBy(() ->
                            writer.write(_ -> {
                                throw new IllegalStateException("interrupted");
                            }))
                    .hasMessage("interrupted");
        }
        assertThat(check(data.toString()).output())
                .contains("did not complete", "repeat moldau import");

        assertThat(kafka.importTo(data).status()).isZero();

        assertThat(check(data.toString()).status()).isZero();
        assertThat(data.resolve(ACTIVE)).hasSameBinaryContentAs(kafka.root().resolve(ACTIVE));
    }

    @Test
    void aNodeStartsOnlyWithAllImportedDirectories() throws IOException {
        var second = Files.createDirectories(directory.resolve("kafka2"));
        Files.copy(kafka.root().resolve("meta.properties"), second.resolve("meta.properties"));
        Files.move(kafka.root().resolve("orders-0"), second.resolve("orders-0"));
        kafka.kill();
        var both = data + "," + directory.resolve("moldau2");

        moldau("import", "--from", kafka.root() + "," + second, "--data", both);

        assertThat(directory.resolve("moldau2").resolve(ACTIVE)).exists();
        assertThat(check(data.toString()).output()).contains("wrote 2 directories");
        assertThat(check(both).status()).isZero();
    }

    @Test
    void aNodeOfSeveralDoesNotStartAlone() {
        kafka.topic("elsewhere", 2);
        kafka.importTo(data);

        assertThat(check(data.toString()).output()).contains("nodes [1, 2]", "--join");
    }

    @Test
    void aLostNodeIsNotRequired() {
        kafka.topic("elsewhere", 2);

        var result = kafka.importTo(data, "--without-node", "2");

        assertThat(result.output()).contains("the latest records of partition elsewhere-0");
        assertThat(check(data.toString()).status()).isZero();
    }

    @Test
    void startGivesTheImportCommandForKafkasDirectory() {
        assertThat(check(kafka.root().toString()).output())
                .contains("moldau import --from " + kafka.root() + " --data DIR");
    }

    private void writeZooKeeperIdentity() {
        kafka.write(
                "meta.properties", "version=0\nbroker.id=1\ncluster.id=" + KraftNodes.CLUSTER_ID);
    }

    @Test
    void importsABrokerThatWasMigratedFromZooKeeper() {
        writeZooKeeperIdentity();
        kafka.metadata(
                new ZkMigrationStateRecord().setZkMigrationState((byte) 1),
                new ZkMigrationStateRecord().setZkMigrationState((byte) 3));

        assertThat(kafka.importTo(data).output()).contains("Node 1 of", "Hard-linked");

        assertThat(check(data.toString()).status()).isZero();
    }

    @Test
    void rejectsABrokerInZooKeeperModeThatKnowsItsClusterId() throws IOException {
        writeZooKeeperIdentity();
        Files.move(kafka.root().resolve(METADATA), directory.resolve("elsewhere"));

        assertRejected(kafka.importTo(data), "ZooKeeper mode", "metadata.log.dir");
    }

    @ParameterizedTest
    @CsvSource({"min.insync.replicas,2", "unclean.leader.election.enable,false"})
    void ignoringTheElectionSettingOfABrokerKeepsThatOfATopic(String name, String value) {
        kafka.config(ConfigResource.Type.BROKER, "1", name, value);
        kafka.config(ConfigResource.Type.TOPIC, "orders", name, value);
        assertRejected(kafka.importTo(data), "--ignore-setting " + name);

        var result = kafka.importTo(data, "--ignore-setting", name, "--format", "json");

        assertThat(result.output()).contains(name + " of broker 1", "\"configs\":1");
    }

    @Test
    void aNodeDoesNotStartIfKafkaHasRunSinceTheImport() {
        kafka.importTo(data);

        kafka.metadata(new RegisterBrokerRecord().setBrokerId(1).setBrokerEpoch(9));

        var result = check(data.toString());
        assertThat(result.output()).contains("Kafka has run on", "repeat moldau import");
        assertThat(result.status()).isNotZero();
        kafka.importTo(data);
        assertThat(check(data.toString()).status()).isZero();
    }

    @Test
    void anUnknownLostNodeIsReported() {
        assertThat(kafka.importTo(data, "--without-node", "7").output())
                .contains("node 7", "check the id");
    }

    @Test
    void aNodeStartsWithoutKafkasDirectory() throws IOException {
        kafka.importTo(data);

        Files.move(kafka.root(), directory.resolve("elsewhere"));

        assertThat(check(data.toString()).status()).isZero();
    }

    @Test
    void listsTheLossOfAMajorityOfTheControllers() {
        kafka.voters(1, 2, 3);

        assertThat(kafka.importTo(data, "--without-node", "3").output()).doesNotContain("majority");
        assertThat(kafka.importTo(data, "--without-node", "2,3").output())
                .contains("a majority of the controllers [1, 2, 3]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copiesOnlyTheRecordsOfAPreallocatedSegment(boolean isTorn) throws IOException {
        Files.delete(kafka.root().resolve(".kafka_cleanshutdown"));
        kafka.kill();
        var records = Files.readAllBytes(kafka.root().resolve(ACTIVE));
        kafka.appendBytes("orders-0", Arrays.copyOf(records, isTorn ? 30 : 0));
        try (var file = new RandomAccessFile(kafka.root().resolve(ACTIVE).toFile(), "rw")) {
            file.setLength(16 << 20);
        }
        assertThat(kafka.importTo(data, "--dry-run", "--format", "json").output())
                .contains("\"copiedBytes\":%s,".formatted(records.length));

        var result = kafka.importTo(data);

        assertThat(data.resolve(ACTIVE)).hasBinaryContent(records);
        assertThat(result.output().contains("the end of partition orders-0")).isEqualTo(isTorn);
    }

    @Test
    void copiesAllOfASegmentWithACorruptFlushedBatch() throws IOException {
        var bytes = Files.readAllBytes(kafka.root().resolve(ACTIVE));
        bytes[65] ^= 1;
        Files.write(kafka.root().resolve(ACTIVE), bytes);

        kafka.importTo(data);

        assertThat(data.resolve(ACTIVE)).hasBinaryContent(bytes);
    }
}
