package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class RemovedLeaderTest {
    @TempDir Path temp;

    /// A leader stops one election timeout after its removal. A node that is shut down in that time
    /// transfers its leadership.
    @Test
    void aRequestDoesNotDeadlockWithTheStopOfARemovedLeader() {
        try (var cluster = new TestCluster(temp).bootstrap(2)) {
            var leader = cluster.leader();
            var quorum = leader.quorum();
            var failure = new CompletableFuture<String>();
            quorum.onFailure(failure::complete);

            var transferred =
                    quorum.membership()
                            .remove(leader.member())
                            .thenComposeAsync(
                                    _ -> quorum.transferLeadership(),
                                    task -> Thread.ofPlatform().daemon().start(task));

            assertThat(transferred).succeedsWithin(TIMEOUT);
            assertThat(failure).succeedsWithin(TIMEOUT).asString().contains("removed");
        }
    }
}
