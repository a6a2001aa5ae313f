package io.moldau.quorum;

import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.quorum.TestDisk.Image;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumStartException;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A voter starts with what a crash can leave, but not with less than it has acknowledged.
class LostStateTest {
    private static int nodeId;

    /// A voter without a snapshot.
    private static Image withLog;

    /// The same voter after it has received a snapshot and later entries.
    private static Image withSnapshot;

    @TempDir Path dir;
    private Path group;

    @BeforeAll
    static void runAVoter(@TempDir Path temp) {
        try (var cluster = new TestCluster(temp, Optional.empty(), 20).bootstrap(3)) {
            var voter = cluster.follower();
            nodeId = voter.id;
            submitAndWait(voter, node(1, 1, null));
            voter.kill();
            withLog = voter.disk.image();
            cluster.purgeLogs(
                    cluster.running(), () -> submitAndWait(cluster.leader(), node(1, 1, null)));
            voter.restart();
            submitAndWait(voter, topic("t", 1, 1, 1));
            voter.kill();
            withSnapshot = voter.disk.image();
        }
    }

    @BeforeEach
    void copyTheVoter() throws IOException {
        withLog.writeTo(dir);
        group = CrashFiles.voteOf(dir).getParent().getParent();
    }

    /// Returns the index of the snapshot that the node starts from, or -1.
    private long start() throws IOException {
        try (var directory = QuorumDirectory.open(QuorumConfig.of(dir, nodeId), _ -> {})) {
            var snapshot = directory.restore().snapshot();
            return snapshot == null ? -1 : snapshot.index();
        }
    }

    private void assertDoesNotStart() {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(this::start)
                    .isInstanceOf(QuorumStartException.class)
                    .hasMessageContainingAll("is incomplete", "must not vote", "--join");
        }
    }

    private void deleteSegments() throws IOException {
        for (var segment : QuorumDirectory.segments(group.resolve("current"))) {
            Files.delete(segment.file());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "current"})
    void doesNotStartWithoutADirectoryOfRatis(String name) throws IOException {
        TestDisk.deleteRecursively(group.resolve(name));

        assertDoesNotStart();
    }

    @Test
    void doesNotStartWithoutItsLog() throws IOException {
        deleteSegments();

        assertDoesNotStart();
    }

    @Test
    void doesNotStartWithoutTheEndOfItsLog() throws IOException {
        var log = CrashFiles.file(dir, "log_inprogress");
        Files.write(log, Arrays.copyOf(Files.readAllBytes(log), 20));

        assertDoesNotStart();
    }

    @Test
    void doesNotStartWithoutTheLogAfterItsSnapshot() throws IOException {
        withSnapshot.writeTo(dir);
        deleteSegments();

        assertDoesNotStart();
    }

    @Test
    void doesNotStartWithAnOlderCopyOfItsLog() throws IOException {
        Files.write(
                dir.resolve(QuorumIdentity.FILE),
                withSnapshot.files().get(Path.of(QuorumIdentity.FILE)).array());

        assertDoesNotStart();
    }

    @Test
    void syncsTheEntriesThatAKilledProcessHasWritten() throws IOException {
        var synced = new ArrayList<Path>();

        QuorumDirectory.open(QuorumConfig.of(dir, nodeId), synced::add).close();

        assertThat(synced)
                .contains(CrashFiles.file(dir, "log_inprogress"), group.resolve("current"));
    }

    @Test
    void createsAMissingSnapshotDirectory() throws IOException {
        TestDisk.deleteRecursively(group.resolve("sm"));

        assertThat(start()).isEqualTo(-1);
        assertThat(group.resolve("sm")).isEmptyDirectory();
    }

    /// Adds the files of the later snapshots to `target`.
    ///
    /// @return the index of the latest
    private long addSnapshots(Path target) throws IOException {
        Files.createDirectories(target);
        for (var file : withSnapshot.files().entrySet()) {
            var name = file.getKey().getFileName().toString();
            if (name.startsWith("snapshot.")) {
                Files.write(target.resolve(name), file.getValue().array());
            }
        }
        return QuorumDirectory.snapshotFiles(target).stream()
                .mapToLong(QuorumDirectory.SnapshotFile::index)
                .max()
                .orElseThrow();
    }

    @Test
    void finishesAnInstallationThatStoppedBetweenTwoRenames() throws IOException {
        long index = addSnapshots(group.resolve("tmp/snapshot-1"));
        Files.createDirectories(group.resolve("sm.tmp20260101"));

        assertThat(QuorumDirectory.reaches(group, index)).isTrue();
        assertThat(start()).isEqualTo(index);
        assertThat(group.resolve("tmp")).isEmptyDirectory();
        assertThat(group.resolve("sm.tmp20260101")).doesNotExist();
    }

    /// Ratis would keep the open segment, and compare votes with its last entry.
    @Test
    void deletesTheLogThatAnInstalledSnapshotReplaces() throws IOException {
        long index = addSnapshots(group.resolve("sm"));

        assertThat(start()).isEqualTo(index);
        assertThat(QuorumDirectory.segments(group.resolve("current"))).isEmpty();
    }

    @Test
    void deletesAPartiallyReceivedSnapshot() throws IOException {
        var transfer = group.resolve("tmp/snapshot-1");
        addSnapshots(transfer);
        for (var snapshot : QuorumDirectory.snapshotFiles(transfer)) {
            Files.write(snapshot.file(), new byte[0]);
        }

        assertThat(start()).isEqualTo(-1);
        assertThat(group.resolve("tmp")).isEmptyDirectory();
        assertThat(QuorumDirectory.segments(group.resolve("current"))).isNotEmpty();
    }
}
