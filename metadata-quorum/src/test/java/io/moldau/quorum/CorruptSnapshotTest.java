package io.moldau.quorum;

import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.quorum.TestCluster.Node;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.ratis.QuorumDirectory.SnapshotFile;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
class CorruptSnapshotTest {
    @TempDir Path temp;

    /// The leader cannot commit until the follower has the snapshot, because the third voter is
    /// down.
    @Test
    void theLeaderReplacesACorruptSnapshotThatAFollowerNeeds() throws IOException {
        try (var cluster = new TestCluster(temp, Optional.empty(), 20).bootstrap(3)) {
            // given
            var behind = cluster.follower();
            submitAndWait(behind, node(1, 1, null));
            behind.kill();
            submitAndWait(cluster.leader(), topic("t", 1, 1, 1));
            cluster.purgeLogs(
                    cluster.running(), () -> submitAndWait(cluster.leader(), node(1, 1, null)));
            var leader = cluster.leader();
            cluster.follower().kill();
            for (var snapshot : snapshotsOf(leader)) {
                byte[] bytes = Files.readAllBytes(snapshot.file());
                bytes[bytes.length / 2] ^= 1;
                Files.write(snapshot.file(), bytes);
            }

            // when
            behind.restart();

            // then
            assertThat(behind.quorum().image().topics()).hasSize(1);
            assertThat(groupOf(behind).resolve("tmp")).isEmptyDirectory();
        }
    }

    private static List<SnapshotFile> snapshotsOf(Node node) throws IOException {
        return QuorumDirectory.snapshotFiles(groupOf(node).resolve("sm"));
    }

    private static Path groupOf(Node node) throws IOException {
        var identity = QuorumIdentity.find(node.dir).orElseThrow();
        return node.dir.resolve(identity.groupId().toString());
    }
}
