package io.moldau.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.Images;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.ratis.QuorumIdentity;
import io.moldau.quorum.ratis.StoredMetadata;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredMetadataTest {
    private static final int TOPICS = 12;

    @TempDir Path temp;

    private Path write(int snapshotThreshold) throws Exception {
        var directory = temp.resolve("quorum");
        try (var quorum =
                MetadataQuorum.start(
                        QuorumConfigs.withSnapshotsEvery(snapshotThreshold, directory, 1))) {
            quorum.submit(Images.node(1, 1, null)).get();
            for (int i = 1; i <= TOPICS; i++) {
                quorum.submit(Images.topic("topic-" + i, i, 1, 1)).get();
            }
            await().until(() -> snapshotThreshold > TOPICS || hasSnapshot(directory));
        }
        return directory;
    }

    private static StoredMetadata read(Path directory) throws IOException {
        return StoredMetadata.read(directory, QuorumIdentity.find(directory).orElseThrow());
    }

    @Test
    void aNewQuorumStartsWithTheSnapshotAndTheEntriesAfterIt() throws Exception {
        var stored = read(write(5));
        var recovered = temp.resolve("recovered");

        stored.writeNewQuorum(
                recovered, new QuorumMember(1, Uuid.randomUuid(), null), stored.image());

        assertThat(stored.isTruncated()).isFalse();
        try (var quorum = MetadataQuorum.start(QuorumConfig.of(recovered, 1))) {
            assertThat(quorum.image().topics()).hasSize(TOPICS);
            assertThat(quorum.term()).isGreaterThan(stored.lastTerm());
            quorum.submit(Images.topic("later", 99, 1, 1)).get();
        }
        assertThat(read(recovered).image().topics()).hasSize(TOPICS + 1);
    }

    @Test
    void aCorruptLogIsReadUpToTheCorruption() throws Exception {
        var directory = write(1_000);
        var file = CrashFiles.file(directory, "log_inprogress");
        byte[] bytes = Files.readAllBytes(file);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("topic-5")] ^= 1;
        Files.write(file, bytes);

        var stored = read(directory);

        assertThat(stored.isTruncated()).isTrue();
        assertThat(stored.image().topics()).hasSize(4);
    }

    private static boolean hasSnapshot(Path directory) throws IOException {
        return !snapshotsIn(directory).isEmpty();
    }

    private static List<Path> snapshotsIn(Path directory) throws IOException {
        var group = QuorumIdentity.find(directory).orElseThrow().groupId().toString();
        return QuorumDirectory.snapshotFiles(directory.resolve(group).resolve("sm")).stream()
                .map(snapshot -> snapshot.file())
                .toList();
    }

    private static void corruptSnapshots(Path directory) throws IOException {
        var snapshots = snapshotsIn(directory);
        assertThat(snapshots).isNotEmpty();
        for (var file : snapshots) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
        }
    }

    @Test
    void theLogReplacesACorruptSnapshot() throws Exception {
        var directory = write(5);
        corruptSnapshots(directory);

        var stored = read(directory);

        assertThat(stored.image().topics()).hasSize(TOPICS);
        assertThat(stored.isTruncated()).isFalse();
    }

    /// A node that has just received a snapshot has no log before it.
    @Test
    void aCorruptSnapshotThatTheLogDoesNotReplaceIsReported() throws Exception {
        var stored = read(write(5));
        var onlySnapshot = temp.resolve("recovered");
        stored.writeNewQuorum(
                onlySnapshot, new QuorumMember(1, Uuid.randomUuid(), null), stored.image());
        corruptSnapshots(onlySnapshot);

        assertThat(read(onlySnapshot).isTruncated()).isTrue();
    }
}
