package io.moldau.quorum.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.DurableFiles;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.common.QuorumConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftStorageSyncTest {
    @TempDir Path root;
    private final List<Path> synced = new ArrayList<>();
    private Path current;
    private RaftStorageSync sync;
    private boolean failing;

    @BeforeEach
    void syncOnce() throws IOException {
        current = Files.createDirectories(root.resolve("group/current"));
        Files.writeString(current.resolve("raft-meta"), "term=1");
        Files.createFile(current.resolve("log_inprogress_0"));
        sync =
                new RaftStorageSync(
                        current,
                        path -> {
                            if (failing) {
                                throw new IOException("the disk failed");
                            }
                            synced.add(path);
                        });
        sync.syncIfChanged();
    }

    @AfterEach
    void close() throws IOException {
        sync.close();
    }

    private List<Path> syncedNow() throws IOException {
        synced.clear();
        sync.syncIfChanged();
        return synced;
    }

    @Test
    void syncsTheNewDirectoriesOnce() throws IOException {
        assertThat(synced).containsExactly(current, current.getParent(), root);

        Files.writeString(current.resolve("log_inprogress_0"), "an entry");

        assertThat(syncedNow()).isEmpty();
    }

    @Test
    void syncsAfterTwoVotesThatCouldReuseAnInode() throws IOException {
        DurableFiles.write(current.resolve("raft-meta"), "term=2");
        DurableFiles.write(current.resolve("raft-meta"), "term=3");

        assertThat(syncedNow()).containsExactly(current);
    }

    @Test
    void syncsTheClosedSegmentAndTheDirectoryAfterARoll() throws IOException {
        Files.move(current.resolve("log_inprogress_0"), current.resolve("log_0-4"));
        Files.createFile(current.resolve("log_inprogress_5"));

        assertThat(syncedNow()).containsExactly(current.resolve("log_0-4"), current);
    }

    @Test
    void syncsASegmentThatATruncationCreatedAgain() throws IOException {
        Files.delete(current.resolve("log_inprogress_0"));
        Files.createFile(current.resolve("log_inprogress_0"));

        assertThat(syncedNow()).containsExactly(current);
    }

    @Test
    void repeatsAFailedSync() throws IOException {
        DurableFiles.write(current.resolve("raft-meta"), "term=2");
        failing = true;
        assertThatThrownBy(sync::syncIfChanged).isInstanceOf(IOException.class);
        failing = false;

        assertThat(syncedNow()).containsExactly(current);
    }

    @Test
    void ratisHasSyncedItsDirectoryWhenTheFirstCommandIsAcknowledged() throws Exception {
        var dump = root.resolve("syncs.jfr");
        try (var recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            try (var _ = MetadataQuorum.start(QuorumConfig.of(root.resolve("quorum"), 1))) {
                recording.stop();
            }
            recording.dump(dump);
        }

        assertThat(RecordingFile.readAllEvents(dump))
                .extracting(event -> event.getString("path"))
                .contains(root.toString())
                .anyMatch(path -> path != null && path.endsWith("/current"));
    }
}
