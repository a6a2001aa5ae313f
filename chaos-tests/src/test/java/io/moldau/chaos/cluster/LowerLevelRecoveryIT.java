package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.released.StoredCluster;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.cli.CommandResult;
import io.moldau.testing.Tier;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A recovery works below the minimum feature level, which is raised once the lost nodes have been
/// replaced or removed.
@Tag(Tier.FULL)
class LowerLevelRecoveryIT {
    @Test
    void anEmptyNodeJoinsARecoveredClusterAndItsFormerNodeIsRejected() throws Exception {
        try (var cluster = StoredCluster.unpack("recovery-lower-level", 4);
                var view = new ClusterView(cluster.node(1).bootstrap())) {
            // given
            AcceptanceSupport.cleanDirectory(cluster.node(2).data());

            // when
            CommandResult.of("recover --yes --data " + cluster.node(1).data()).assertSuccess();
            cluster.node(1).start();
            cluster.node(2).start();
            cluster.node(3).launch();

            // then
            await().atMost(Duration.ofMinutes(2)).until(() -> !cluster.node(3).isAlive());
            assertThat(cluster.node(3).logText()).contains("an empty data directory");
            view.awaitNodes(2);
            assertThat(view.featureLevel()).isEqualTo(4);
            cluster.run("nodes remove 3 --force").assertSuccess();
            cluster.awaitServing(1, 2);
            view.awaitIsr("orders", 2);
            cluster.assertIsWhole();
        }
    }
}
