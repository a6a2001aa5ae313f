package io.moldau.broker.app.directory;

import static io.moldau.broker.app.DataFixture.config;
import static io.moldau.broker.app.DataFixture.consume;
import static io.moldau.broker.app.DataFixture.contents;
import static io.moldau.broker.app.DataFixture.copy;
import static io.moldau.broker.app.DataFixture.createAndFill;
import static io.moldau.broker.app.DataFixture.delete;
import static io.moldau.broker.app.DataFixture.produce;
import static io.moldau.broker.app.DataFixture.records;
import static io.moldau.broker.app.DataFixture.remove;
import static io.moldau.broker.app.DataFixture.start;
import static io.moldau.broker.app.DataFixture.strays;
import static io.moldau.broker.app.DataFixture.value;
import static io.moldau.broker.app.DataFixture.write;
import static io.moldau.broker.app.DataFixture.writeKafkaDirectory;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.DataFixture;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.env.Clock;
import io.moldau.log.directory.LogDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts a real node on directories that are foreign, replaced or outdated.
class DataDirectoriesTest {
    @TempDir Path root;
    private Path a;
    private Path b;

    @BeforeEach
    void resolveDirectories() {
        a = root.resolve("a");
        b = root.resolve("b");
    }

    private void assertRejected(
            ExitReason reason, String message, Map<String, String> settings, Path... logDirs)
            throws IOException {
        var before = contents(root);
        assertThatThrownBy(() -> start(settings, logDirs).close())
                .isInstanceOfSatisfying(
                        StartupException.class, e -> assertThat(e.reason()).isEqualTo(reason))
                .hasMessageContaining(message);
        assertThat(contents(root).equals(before)).as("nothing is written").isTrue();
    }

    private void assertRejected(String message, Path... logDirs) throws IOException {
        assertRejected(ExitReason.DATA_DIRECTORY, message, Map.of(), logDirs);
    }

    /// Each directory gets one of the two partitions.
    private void runWith(String topic) throws Exception {
        try (var node = start(a, b)) {
            createAndFill(node, topic, "own");
        }
    }

    private static int partitionIn(Path directory, String topic) {
        return Files.exists(directory.resolve(topic + "-0")) ? 0 : 1;
    }

    @Test
    void rejectsAKafkaDirectoryInAnyPosition() throws IOException {
        writeKafkaDirectory(b);

        assertRejected("__cluster_metadata-0", b);
        assertRejected(b + " is a directory of Apache Kafka", a, b);
        assertRejected(
                ExitReason.DATA_DIRECTORY,
                "set metadata.log.dir",
                Map.of("metadata.log.dir", b.toString()),
                a);
    }

    @Test
    void rejectsADirectoryThatKafkaHasOnlyFormatted() throws IOException {
        write(a.resolve("meta.properties"), DataFixture.KRAFT_META_PROPERTIES);

        assertRejected("a meta.properties written by Kafka", a);
    }

    @Test
    void rejectsADirectoryOfAZooKeeperBroker() throws IOException {
        write(a.resolve("meta.properties"), "version=0\nbroker.id=3\n");

        assertRejected("ZooKeeper mode", a);
    }

    @Test
    void opensKafkaDirectoriesThatAnEarlierReleaseTookOver() throws Exception {
        try (var node = start(Map.of("moldau.cluster.id", DataFixture.KAFKA_CLUSTER), a, b)) {
            createAndFill(node, "orders", "own");
        }
        for (var directory : List.of(a, b)) {
            write(directory.resolve("meta.properties"), DataFixture.KRAFT_META_PROPERTIES);
            write(directory.resolve("bootstrap.checkpoint"), "bootstrap");
            Files.delete(directory.resolve("generation.properties"));
        }
        Files.delete(a.resolve("quorum/generation.properties"));
        Files.delete(a.resolve("quorum/assigned-replicas"));

        start(a, b).close();

        try (var node = start(a, b)) {
            assertThat(consume(node, "orders", 0)).containsExactly(value("own", "orders", 0));
            assertThat(consume(node, "orders", 1)).containsExactly(value("own", "orders", 1));
        }
    }

    @Test
    void rejectsAUsedDirectoryWhoseMetadataIsMissing() throws Exception {
        runWith("orders");

        assertRejected("check whether the disks are swapped", b, a);
        var elsewhere = Map.of("metadata.log.dir", root.resolve("c").toString());
        assertRejected(ExitReason.DATA_DIRECTORY, "is in " + a, elsewhere, a, b);
        remove(a.resolve("quorum"));
        assertRejected("is missing", a, b);
        remove(a);
        assertRejected("is missing", a, b);
    }

    @Test
    void movesPartitionsToStrayWhenTheOperatorDiscardsTheMetadata() throws Exception {
        runWith("orders");
        int partition = partitionIn(b, "orders");
        remove(a);
        Files.delete(b.resolve("meta.properties"));

        start(a, b).close();

        assertThat(strays(b)).containsExactly("orders-" + partition);
        assertThat(records(b)).contains(value("own", "orders", partition));
    }

    @Test
    void rejectsTheDiskOfAnotherClusterOrNode() throws Exception {
        runWith("orders");
        var own = MetaProperties.read(b).orElseThrow();

        new MetaProperties("another", own.nodeId(), own.directoryId()).write(b);
        assertRejected(ExitReason.OTHER_CLUSTER, "belongs to cluster another", Map.of(), a, b);
        new MetaProperties(own.clusterId(), 7, own.directoryId()).write(b);
        assertRejected(ExitReason.OTHER_CLUSTER, "holds the data of node 7", Map.of(), a, b);
    }

    @Test
    void rejectsTheDiskOfAnotherClusterWithTheSameIds() throws Exception {
        var settings = Map.of("moldau.cluster.id", DataFixture.KAFKA_CLUSTER);
        start(settings, a).close();
        start(settings, root.resolve("c"), b).close();

        assertRejected("was last used with another metadata directory", a, b);
    }

    @Test
    void rejectsOlderMetadataUntilTheOperatorAcceptsIt() throws Exception {
        runWith("old");
        copy(a.resolve("quorum"), root.resolve("backup"));
        runWith("recent");
        try (var node = start(a, b)) {
            produce(node, "old", 0, "in a later leader epoch");
        }
        copy(root.resolve("backup"), a.resolve("quorum"));

        assertRejected("is older than", a, b);

        Files.delete(a.resolve("meta.properties"));
        Files.delete(b.resolve("meta.properties"));
        try (var node = start(a, b)) {
            assertThat(consume(node, "old", 1)).containsExactly(value("own", "old", 1));
        }
        assertThat(strays(a, b)).containsExactlyInAnyOrder("old-0", "recent-0", "recent-1");
        assertThat(records(root)).contains(value("own", "old", 0), "in a later leader epoch");
    }

    @Test
    void doesNotTreatATruncatedMetadataLogAsADeletion() throws Exception {
        start(a).close();
        Path log;
        try (var entries = Files.list(a.resolve("quorum"))) {
            log = entries.filter(Files::isDirectory).findFirst().orElseThrow();
        }
        copy(log, root.resolve("backup"));
        try (var node = start(a)) {
            createAndFill(node, "orders", "own");
        }
        copy(root.resolve("backup"), log);

        start(a).close();

        assertThat(strays(a)).containsExactly("orders-0", "orders-1");
    }

    @Test
    void doesNotTreatAMetadataLogWithOtherEntriesAsADeletion() throws Exception {
        start(a).close();
        var fork = root.resolve("fork");
        copy(a, fork);
        try (var node = start(fork)) {
            for (var topic : List.of("first", "second", "third")) {
                createAndFill(node, topic, "other");
                delete(node, topic);
            }
        }
        try (var node = start(a)) {
            createAndFill(node, "orders", "own");
        }
        try (var entries = Files.list(a.resolve("quorum"))) {
            var log = entries.filter(Files::isDirectory).findFirst().orElseThrow();
            copy(fork.resolve(a.relativize(log)), log);
        }

        start(a).close();

        assertThat(strays(a)).containsExactly("orders-0", "orders-1");
        assertThat(records(a)).contains(value("own", "orders", 0), value("own", "orders", 1));
    }

    @Test
    void anOlderCopyOfALogDirectoryCountsAsLossUntilTheNodeHasRegistered() throws Exception {
        start(a, b).close();
        copy(b, root.resolve("backup"));
        start(a, b).close();
        assertThat(DataInspection.of(config(Map.of(), a, b)).isOutdated(b)).isFalse();

        copy(root.resolve("backup"), b);

        for (int attempt = 0; attempt < 2; attempt++) {
            var config = config(Map.of(), a, b);
            try (var directories =
                    DataDirectories.open(config, DataInspection.of(config), Clock.system())) {
                assertThat(directories.verdict().isUpToDate()).isFalse();
            }
        }
        start(a, b).close();
        assertThat(DataInspection.of(config(Map.of(), a, b)).isOutdated(b)).isFalse();
    }

    @Test
    void anEmptyDiskReplacesAFailedOneWhosePartitionsBecomeStrayIfItReturns() throws Exception {
        runWith("orders");
        int partition = partitionIn(b, "orders");
        var old = Files.move(b, root.resolve("old"));
        try (var node = start(a, b)) {
            try (var admin = DataFixture.admin(node)) {
                var lost = Set.of(new TopicPartition("orders", partition));
                admin.electLeaders(ElectionType.UNCLEAN, lost).all().get();
            }
            produce(node, "orders", partition, "on the new disk");
        }

        try (var node = start(a, old, b)) {
            assertThat(consume(node, "orders", partition)).containsExactly("on the new disk");
        }

        assertThat(strays(old)).containsExactly("orders-" + partition);
    }

    @Test
    void deletesPartitionsOfATopicDeletedWhileTheirDiskWasOffline() throws Exception {
        runWith("orders");
        var away = Files.move(b, root.resolve("away"));
        write(b, "not a directory");
        try (var node = start(a, b)) {
            delete(node, "orders");
        }
        Files.delete(b);
        Files.move(away, b);

        start(a, b).close();

        assertThat(records(root)).isEmpty();
    }

    @Test
    void leavesOtherDirectoriesAlone() throws Exception {
        var names =
                List.of(
                        "backup-2024/notes.txt",
                        "to-delete/notes.txt",
                        "t-0.0123456789abcdef0123456789abcdef-delete/00000000000000000000.log",
                        "t-1.0123456789abcdef0123456789abcdef-future/00000000000000000000.log",
                        "t-2.0123456789abcdef0123456789abcdef-stray/00000000000000000000.log");
        for (var name : names) {
            write(a.resolve(name), "kept");
        }
        write(a.resolve("orders-0/notes.txt"), "kept");

        try (var directory = LogDirectory.open(a, Clock.system(), 8)) {
            directory.sweepAll();
            assertThat(directory.strayCount()).isEqualTo(3);
        }
        try (var node = start(a)) {
            createAndFill(node, "orders", "own");
        }

        names.forEach(name -> assertThat(a.resolve(name)).hasContent("kept"));
        assertThat(strays(a)).containsExactly("orders-0", "t-0", "t-1", "t-2");
    }
}
