package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.released.StoredCluster;
import io.moldau.cli.admin.ClusterState;
import io.moldau.metadata.FeatureLevel;
import io.moldau.testing.Tier;
import java.time.Duration;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A lost node must be removable without the balancer, because it keeps the cluster below the
/// minimum feature level.
@Tag(Tier.FULL)
class LowerLevelRemovalIT {
    @Test
    void aForcedRemovalSucceedsIfAnOfflineNodeHasTheOnlyReplica() throws Exception {
        try (var cluster = StoredCluster.unpack("removal-lower-level", 4);
                var view = new ClusterView(cluster.node(1).bootstrap())) {
            // given
            cluster.startWithoutNode3();
            assertThat(view.featureLevel()).isEqualTo(4);

            // when
            cluster.run("nodes remove 3 --force").assertSuccess();

            // then
            cluster.awaitServing(1, 2);
            assertThat(view.featureLevel()).isEqualTo(FeatureLevel.MINIMUM);
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(ClusterState.describe(view.admin()).nodes())
                                    .extracting(Node::id)
                                    .containsExactly(1, 2));
            view.awaitLeader("single", 0, -1);
        }
    }
}
