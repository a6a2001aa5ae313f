package io.moldau.quorum;

import static io.moldau.metadata.Images.fence;
import static io.moldau.metadata.Images.node;
import static io.moldau.quorum.TestCluster.TIMEOUT;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormerControllerTest {
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.MINIMUM, FeatureLevel.NEWEST})
    void itsCommandIsNotAppliedByTheNextLeader(int level, @TempDir Path temp) {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var former = cluster.leader();
            var quorum = former.quorum();
            submitAndWait(former, node(1, 1, null));
            submitAndWait(former, new RaiseFeatureLevel(TestCluster.CLUSTER, level));
            var role = quorum.controllerRole().orElseThrow();
            assertThat(quorum.submit(role, Images.unfence(1, quorum.image())).join())
                    .isInstanceOf(Outcome.Accepted.class);
            await().atMost(TIMEOUT)
                    .until(() -> {
                        quorum.transferLeadership().join();
                        return cluster.leader() != former;
                    });

            var outcome = quorum.submit(role, fence(1, quorum.image())).join();

            assertThat(((Outcome.Rejected) outcome).error()).isEqualTo(Errors.NOT_CONTROLLER);
            assertThat(quorum.controllerRole()).isEmpty();
            for (var node : cluster.running()) {
                node.quorum().readBarrier().join();
                assertThat(node.quorum().image().node(1).fenced()).isFalse();
            }
        }
    }
}
