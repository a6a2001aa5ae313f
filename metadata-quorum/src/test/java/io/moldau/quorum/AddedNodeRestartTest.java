package io.moldau.quorum;

import static io.moldau.metadata.Images.node;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.quorum.common.QuorumConfig.Group;
import io.moldau.quorum.common.QuorumMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class AddedNodeRestartTest {
    private static final String MEMBERSHIP = "raft-meta.conf";

    @TempDir Path temp;

    /// Ratis stores each membership that it applies, also when it replays the log after a restart.
    @Test
    void startsAfterACrashWhileItAppliedTheEntriesFromBeforeItsAddition() throws IOException {
        try (var cluster = new TestCluster(temp).bootstrap(1)) {
            // given
            var voter = cluster.node(1);
            byte[] earlier = Files.readAllBytes(CrashFiles.file(voter.dir, MEMBERSHIP));
            var added = cluster.addNode(2);
            var member = added.member();
            var joining = new Group.Joining(TestCluster.CLUSTER, List.of(voter.member()));
            var started = CompletableFuture.runAsync(() -> added.start(joining));
            voter.quorum().membership().add(member, false).join();
            started.join();
            added.kill();
            Files.write(CrashFiles.file(added.dir, MEMBERSHIP), earlier);

            // when
            added.restart();

            // then
            submitAndWait(added, node(1, 1, null));
            assertThat(added.quorum().membership().observers())
                    .extracting(QuorumMember::nodeId)
                    .containsExactly(2);
        }
    }
}
