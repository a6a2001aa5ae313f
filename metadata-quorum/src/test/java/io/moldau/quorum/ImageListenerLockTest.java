package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.TIMEOUT;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.Images;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An image listener that submits a command may wait for Ratis's lock. If Ratis waited for the
/// listener with that lock, they would deadlock.
class ImageListenerLockTest {
    @Test
    void aNodeFollowsANewLeaderWhileAnImageListenerRuns(@TempDir Path temp) {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var follower = cluster.follower().quorum();
            var entered = new CompletableFuture<Void>();
            var release = new CompletableFuture<Void>();
            follower.onPublished((_, after) -> {
                if (!after.nodes().isEmpty()) {
                    entered.complete(null);
                    release.join();
                }
            });
            try {
                var former = cluster.leader();
                var successor =
                        cluster.running().stream()
                                .filter(node -> node != former && !node.quorum().equals(follower))
                                .findFirst()
                                .orElseThrow();
                submitAndWait(successor, Images.node(1, 1, null));
                assertThat(entered).succeedsWithin(TIMEOUT);

                await().atMost(TIMEOUT)
                        .until(() -> {
                            var _ = successor.quorum().forceElection(former.id);
                            return successor.quorum().isLeader();
                        });

                submitAndWait(successor, TestCluster.commit("g", 0, 1));
                long index = successor.quorum().appliedIndex();
                await().atMost(TIMEOUT).until(() -> follower.committedIndex() >= index);
                release.complete(null);
                await().atMost(TIMEOUT)
                        .until(() -> follower.image().controllerId() == cluster.leader().id);
            } finally {
                release.complete(null);
            }
        }
    }
}
