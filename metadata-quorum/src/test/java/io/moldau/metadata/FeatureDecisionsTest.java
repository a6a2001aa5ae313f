package io.moldau.metadata;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.metadata.MetadataCommand.NameCluster;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.proto.metadata.SnapshotHeader;
import io.moldau.proto.metadata.SnapshotRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class FeatureDecisionsTest {
    private static final String CLUSTER = "c";
    private static final RaiseFeatureLevel RAISE = new RaiseFeatureLevel(CLUSTER, 2);

    private static ClusterImage clusterOf(RegisterNode... nodes) {
        var image = after(new NameCluster(CLUSTER), ClusterImage.empty());
        for (var node : nodes) {
            image = after(node, image);
        }
        return image;
    }

    private static RegisterNode knowing(int level, int id, long incarnation) {
        var node = Images.node(id, incarnation, null);
        return new RegisterNode(
                id,
                node.incarnation(),
                node.directoryId(),
                node.endpoints(),
                node.clusterAddress(),
                null,
                level,
                node.knownEpoch(),
                true);
    }

    @Test
    void raisesTheLevelThatAllNodesKnow() {
        var image = clusterOf(knowing(2, 1, 1), knowing(2, 2, 2));

        assertThat(image.featureLevel()).isEqualTo(1);
        assertThat(after(RAISE, image).featureLevel()).isEqualTo(2);
    }

    @Test
    void leavesTheLevelWhereOneNodeDoesNotKnowMore() {
        var refused = refusal(RAISE, clusterOf(knowing(2, 1, 1), knowing(1, 2, 2)));

        assertThat(refused.error()).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(refused.message())
                .isEqualTo(
                        "Node 2 supports feature level 1, not 2: upgrade it, or remove it if it is no longer in use.");
    }

    @Test
    void neverGoesBack() {
        var raised = after(RAISE, clusterOf(knowing(2, 1, 1)));

        assertThat(refusal(new RaiseFeatureLevel(CLUSTER, 1), raised).message())
                .isEqualTo("The cluster has reached feature level 2 and cannot be downgraded to 1.");
    }

    @Test
    void refusesANodeThatDoesNotKnowTheLevel() {
        var raised = after(RAISE, clusterOf(knowing(2, 1, 1)));

        assertThat(refusal(knowing(1, 1, 7), raised).message())
                .isEqualTo(
                        "Node 1 supports feature level 1, but the cluster has reached 2: start it with a newer version of Moldau.");
    }

    /// A node of the first release reads only the cluster ID of this command.
    @Test
    void isTheClustersNameOnceMoreToTheFirstRelease() throws IOException {
        var written = CommandCodec.encode(RAISE).getNameCluster();

        var read = written.toBuilder().clearFeatureLevel().build();

        assertThat(read.getClusterId()).isEqualTo(CLUSTER);
        assertThat(CommandCodec.decode(CommandCodec.encode(RAISE))).isEqualTo(RAISE);
    }

    @Test
    void readsNoSnapshotOfALevelThatItDoesNotKnow() throws IOException {
        var file = new ByteArrayOutputStream();
        SnapshotRecord.newBuilder()
                .setHeader(SnapshotHeader.newBuilder().setVersion(1).setFeatureLevel(99))
                .build()
                .writeDelimitedTo(file);

        assertThatThrownBy(() ->
                        SnapshotCodec.read(
                                new MetadataState(), new ByteArrayInputStream(file.toByteArray())))
                .isInstanceOf(FeatureLevelException.class)
                .hasMessageContaining("but the cluster has reached 99");
    }
}
