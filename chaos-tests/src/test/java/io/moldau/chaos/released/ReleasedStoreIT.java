package io.moldau.chaos.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.cli.CommandResult;
import io.moldau.metadata.FeatureLevel;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Reads, continues and restores the store that version 0.3.0 wrote; see [ReleasedData].
@Timeout(600)
class ReleasedStoreIT {
    private static final String CLUSTER_ID = "kXxP2bDDQo20FpJxVbrutA";
    private static final String ARCHIVE_ID = "uBAq3nxiTXOc0NyYQy63Iw";
    private static final String FIRST_BACKUP = "20261230T233529Z-1";
    private static final String SECOND_BACKUP = "20261230T233533Z-2";
    private static final TopicPartition ARCHIVE = new TopicPartition("archive", 0);

    private BrokerProcess.Launch launch;
    private Path store;
    private Path key;

    @BeforeEach
    void unpack() throws IOException {
        launch = ReleasedDataIT.launchOn("0.3.0");
        store = launch.home().resolve("store");
        ReleasedData.unpack("0.3.0-store", store);
        key = Files.writeString(launch.home().resolve("key"), ReleasedData.LEVEL_10_KEY);
        launch =
                launch.withOverrides(
                        "remote.storage.url=" + store.toUri(),
                        "backup.key.file=" + key,
                        "cluster.upgrade.finalize.after.ms=-1",
                        "log.retention.check.interval.ms=100",
                        "remote.log.manager.task.interval.ms=20",
                        "remote.storage.sweep.interval.ms=200",
                        "remote.storage.deletion.recheck.ms=0");
    }

    @Test
    void continuesTheStoreBeforeAndAfterFinalizationAndRestoresTheCluster() throws Exception {
        try (var broker = ReleasedData.start(launch);
                var admin = admin(broker)) {
            assertRecords(broker, "archive", 7, 20);
            assertRecords(broker, "copy", 7, 15);

            // Before finalization. Only the first backup has the records before offset 5.
            upload(broker, 20, 25);
            run(broker, "backup create");
            run(broker, "backup restore --topic archive --as first --backup " + FIRST_BACKUP);
            assertRecords(broker, "first", 0, 10);
            until(() -> !run(broker, "backup list").contains("cop"));
            run(broker, "backup delete " + FIRST_BACKUP);
            until(() -> !hasObjectAt(0));
            assertThat(level(admin)).isEqualTo(FeatureLevel.MINIMUM);

            // After it. Only backups have the records that retention deletes.
            run(broker, "cluster upgrade finalize");
            until(() -> level(admin) == FeatureLevel.NEWEST);
            upload(broker, 25, 30);
            assertRecords(broker, "archive", 7, 30);
            run(broker, "configs set topic archive retention.bytes=1 --yes");
            until(() -> offset(admin, OffsetSpec.earliest()) >= 25);
            run(broker, "configs set topic archive retention.bytes=-1");
            upload(broker, 30, 35);
            run(broker, "topics trim archive --before 30 --execute");
            until(() -> !hasObjectAt(25));
            run(broker, "backup create");
            run(broker, "cluster health");
        }

        assertThat(verify(SECOND_BACKUP)).contains("is intact");
        try (var restored = restore()) {
            assertRecords(restored, "archive", 30, 35);
            assertRecords(restored, "first", 0, 10);
            assertRecords(restored, "copy", 7, 15);
            assertOrders(restored);
        }
    }

    @Test
    @Tag(Tier.FULL)
    void restoresAClusterFromAReleasedBackup() throws Exception {
        try (var restored = restore()) {
            assertRecords(restored, "archive", 7, 15);
            assertOrders(restored);
        }
    }

    @Test
    @Tag(Tier.FULL)
    void theLastReleaseContinuesTheStoreAfterARollback() throws Exception {
        // given
        var versions = ReleasedVersion.install("released-store");
        versions.select(Version.RELEASED);
        try (var broker = ReleasedData.start(launch)) {
            upload(broker, 20, 25);
            run(broker, "backup create");
            assertThat(broker.stop()).isZero();

            // when
            broker.replaceExecutable(versions.executable());
            broker.start();

            // then
            upload(broker, 25, 30);
            run(broker, "backup restore --topic archive --as third");
            assertRecords(broker, "archive", 7, 30);
            assertRecords(broker, "third", 7, 25);
        }
    }

    /// Returns a new cluster that was restored from the latest backup, and has no store.
    private BrokerProcess restore() {
        var broker =
                BrokerProcess.of(
                        AcceptanceSupport.launch("released-store-restored")
                                .withOverrides(
                                        "log.retention.ms=-1",
                                        "offsets.retention.minutes=" + Integer.MAX_VALUE));
        broker.launchRestore(
                List.of("--from", store.toUri().toString(), "--key-file", key.toString()),
                Map.of());
        try {
            broker.awaitServing();
            return broker;
        } catch (IllegalStateException e) {
            broker.close();
            throw e;
        }
    }

    private String verify(String backup) {
        return CommandResult.of(
                        "backup verify %s --from %s --key-file %s"
                                .formatted(backup, store.toUri(), key))
                .assertSuccess();
    }

    /// Produces to `archive`, and waits until the records are only in the store.
    private static void upload(BrokerProcess broker, int from, int to) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap());
        var serializer = new StringSerializer();
        try (var producer = new KafkaProducer<>(settings, serializer, serializer);
                var admin = admin(broker)) {
            for (int i = from; i < to; i++) {
                producer.send(new ProducerRecord<>("archive", Integer.toString(i))).get();
            }
            until(() -> offset(admin, OffsetSpec.earliestLocal()) == to);
        }
    }

    private boolean hasObjectAt(long offset) throws IOException {
        try (var files = Files.list(store.resolve(CLUSTER_ID + "/topics/" + ARCHIVE_ID + "/1/0"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".segment"))
                    .anyMatch(name -> Long.parseLong(name.split("-", 2)[0]) == offset);
        }
    }

    private static void assertRecords(BrokerProcess broker, String topic, int from, int to) {
        assertThat(ReleasedDataIT.read(broker, new TopicPartition(topic, 0)))
                .as(topic)
                .extracting(record -> record.offset() + "=" + record.value())
                .isEqualTo(IntStream.range(from, to).mapToObj(i -> i + "=" + i).toList());
    }

    private static void assertOrders(BrokerProcess broker) throws Exception {
        assertRecords(broker, "orders", 0, 10);
        try (var admin = admin(broker)) {
            var offsets =
                    admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get();
            assertThat(offsets.get(new TopicPartition("orders", 0)).offset()).isEqualTo(3);
        }
    }

    private static String run(BrokerProcess broker, String line) {
        return CommandResult.of(line + " -b " + broker.bootstrap()).assertSuccess();
    }

    private static Admin admin(BrokerProcess broker) {
        return TestClients.of(broker.bootstrap()).admin();
    }

    private static long offset(Admin admin, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(ARCHIVE, spec)).partitionResult(ARCHIVE).get().offset();
    }

    private static int level(Admin admin) throws Exception {
        var features = admin.describeFeatures().featureMetadata().get().finalizedFeatures();
        return features.get(FeatureLevel.FEATURE_NAME).maxVersionLevel();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .atMost(Duration.ofSeconds(90))
                .ignoreException(UncheckedIOException.class)
                .until(condition);
    }
}
