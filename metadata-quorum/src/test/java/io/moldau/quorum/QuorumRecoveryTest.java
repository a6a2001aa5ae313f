package io.moldau.quorum;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumStartException;
import io.moldau.quorum.ratis.QuorumIdentity;
import io.moldau.quorum.ratis.RaftLogTail;
import io.moldau.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// After a crash at any point, the quorum must restart with everything that it acknowledged.
class QuorumRecoveryTest {
    private static final int COMMITS = 12;

    /// An entry's CRC may end in zeros, which look like preallocated space.
    private static final int ZEROS_IN_A_CRC = 4;

    @TempDir Path temp;
    private Path dir;

    /// The used length of the log when the n-th commit was acknowledged.
    private final List<Integer> usedBytes = new ArrayList<>();

    @BeforeEach
    void aQuorumIsKilledAfterSomeCommits() throws Exception {
        var running = temp.resolve("running");
        try (var quorum = MetadataQuorum.start(QuorumConfig.of(running, 1))) {
            submitAndWait(quorum, node(1, 1, null));
            submitAndWait(quorum, topic("t", 1, 1, 1));
            for (int offset = 1; offset <= COMMITS; offset++) {
                submitAndWait(quorum, commit(offset));
                usedBytes.add(used(Files.readAllBytes(CrashFiles.file(running, "log_inprogress"))));
            }
            dir = LiveFiles.copy(running, temp.resolve("killed"));
        }
    }

    private static void submitAndWait(MetadataQuorum quorum, MetadataCommand command)
            throws Exception {
        quorum.submit(command).get(30, TimeUnit.SECONDS);
    }

    private static MetadataCommand commit(long offset) {
        return new CommitOffsets(
                "g",
                offset,
                -1,
                List.of(
                        new TopicCommits(
                                id(1), "t", List.of(new PartitionCommit(0, offset, -1, "")))),
                -1);
    }

    private static int used(byte[] log) {
        int end = log.length;
        while (end > 0 && log[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private long offsetAfterStart(Path directory) {
        try (var quorum = MetadataQuorum.start(QuorumConfig.of(directory, 1))) {
            var committed = quorum.offsets().get("g", "t", 0);
            return committed == null ? 0 : committed.offset();
        }
    }

    private enum Tear {
        CUT,
        ZEROS,
        GARBAGE;

        byte[] applyTo(byte[] log, int position) {
            byte[] torn = log.clone();
            return switch (this) {
                case CUT -> Arrays.copyOf(log, position);
                case ZEROS -> {
                    Arrays.fill(torn, position, torn.length, (byte) 0);
                    yield torn;
                }
                case GARBAGE -> {
                    byte[] noise = new byte[torn.length - position];
                    new Random(position).nextBytes(noise);
                    System.arraycopy(noise, 0, torn, position, noise.length);
                    yield torn;
                }
            };
        }
    }

    @Test
    void startsAfterAKill() {
        assertThat(offsetAfterStart(dir)).isEqualTo(COMMITS);
    }

    @Test
    void keepsAcknowledgedEntriesOfALogTornAtAnyByte() throws IOException {
        var log = CrashFiles.file(dir, "log_inprogress");
        byte[] all = Files.readAllBytes(log);
        byte[] intact = Arrays.copyOf(all, used(all) + 40);

        for (int position = 0; position < intact.length; position++) {
            for (var tear : Tear.values()) {
                byte[] torn = tear.applyTo(intact, position);
                byte[] repaired = Arrays.copyOf(torn, RaftLogTail.validLength(log, torn, 0));

                int kept = Math.min(used(repaired), position);
                assertThat(Arrays.mismatch(repaired, 0, kept, intact, 0, kept)).isEqualTo(-1);
                for (int used : usedBytes) {
                    if (used + ZEROS_IN_A_CRC <= position) {
                        assertThat(repaired.length).isGreaterThanOrEqualTo(used);
                    }
                }
                // Repair is idempotent.
                assertThat(RaftLogTail.validLength(log, repaired, 0)).isEqualTo(repaired.length);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void losesNothingAcknowledgedToATornLog(long seed) throws IOException {
        var log = CrashFiles.file(dir, "log_inprogress");
        byte[] intact = Files.readAllBytes(log);
        var random = new Random(seed);

        for (var tear : Tear.values()) {
            for (int i = 0; i < 2; i++) {
                int position = random.nextInt(used(intact) + 20);
                Files.write(log, tear.applyTo(intact, position));
                var copy = LiveFiles.copy(dir, temp.resolve(tear + "-" + i));

                long offset = offsetAfterStart(copy);

                long acknowledged =
                        usedBytes.stream()
                                .filter(used -> used + ZEROS_IN_A_CRC <= position)
                                .count();
                assertThat(offset).as("%s at %s", tear, position).isBetween(acknowledged, 12L);
                assertThat(offsetAfterStart(copy)).isEqualTo(offset);
            }
        }
    }

    @Test
    void rejectsALogWithACorruptAcknowledgedEntry() throws IOException {
        var log = CrashFiles.file(dir, "log_inprogress");
        byte[] bytes = Files.readAllBytes(log);
        bytes[usedBytes.getFirst() + 10] ^= 0x40;
        Files.write(log, bytes);

        assertThatThrownBy(() -> offsetAfterStart(dir))
                .isInstanceOf(QuorumStartException.class)
                .hasMessageContaining("corrupt at byte")
                .hasMessageContaining("restore");
        assertThat(Files.readAllBytes(log)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "term=", "term=x\nvotedFor=1", "term=3"})
    void startsWhenItsVoteIsLost(String content) throws IOException {
        Files.writeString(CrashFiles.voteOf(dir), content);

        assertThat(offsetAfterStart(dir)).isEqualTo(COMMITS);
    }

    @Test
    void startsWithoutItsRaftMetaFiles() throws IOException {
        for (var file : LiveFiles.list(dir)) {
            if (file.getFileName().toString().startsWith("raft-meta")) {
                Files.delete(file);
            }
        }

        assertThat(offsetAfterStart(dir)).isEqualTo(COMMITS);
    }

    @Test
    void deletesPartiallyWrittenFiles() throws IOException {
        var current = CrashFiles.file(dir, "log_inprogress").getParent();
        var snapshots = current.resolveSibling("sm");
        Files.createDirectories(snapshots);
        Files.writeString(snapshots.resolve("snapshot.1_9.tmp"), "half");
        Files.writeString(snapshots.resolve("snapshot.1_9.md5"), "orphan");
        Files.writeString(current.resolve("raft-meta.tmp"), "ter");
        Files.writeString(current.resolve("raft-meta.conf"), "");

        assertThat(offsetAfterStart(dir)).isEqualTo(COMMITS);
        assertThat(snapshots.resolve("snapshot.1_9.tmp")).doesNotExist();
    }

    @Test
    void startsAfterAKillAtAnyMomentOfTheFirstStart() throws IOException {
        var group = CrashFiles.file(dir, "log_inprogress").getParent().getParent();
        var identity = Files.readString(dir.resolve(QuorumIdentity.FILE));
        for (var step :
                List.of("nothing", "empty identity", "identity", "group", "current", "meta.tmp")) {
            var first = temp.resolve(step);
            Files.createDirectories(first);
            if (!step.equals("nothing")) {
                Files.writeString(
                        first.resolve(QuorumIdentity.FILE),
                        step.equals("empty identity") ? "" : identity);
            }
            var current = first.resolve(group.getFileName()).resolve("current");
            switch (step) {
                case "group" -> Files.createDirectories(current.getParent());
                case "current" -> Files.createDirectories(current);
                case "meta.tmp" -> {
                    Files.createDirectories(current);
                    Files.writeString(current.resolve("raft-meta.tmp"), "te");
                }
                default -> {}
            }

            assertThat(offsetAfterStart(first)).as(step).isZero();
            assertThat(offsetAfterStart(first)).as(step).isZero();
        }
    }

    @Test
    void rejectsACorruptIdentityFile() throws IOException {
        Files.writeString(dir.resolve(QuorumIdentity.FILE), "cluster.id=x\n");

        assertThatThrownBy(() -> offsetAfterStart(dir))
                .isInstanceOf(QuorumStartException.class)
                .hasMessageContaining("node.id is missing");
    }
}
