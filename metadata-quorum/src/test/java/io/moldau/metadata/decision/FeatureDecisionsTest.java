package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.rejection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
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
        var image = after(new SetClusterId(CLUSTER), ClusterImage.empty());
        for (var node : nodes) {
            image = after(node, image);
        }
        return image;
    }

    private static RegisterNode supporting(int level, int id, long incarnation) {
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
    void raisesToALevelThatAllNodesSupport() {
        var image = clusterOf(supporting(2, 1, 1), supporting(2, 2, 2));

        assertThat(image.featureLevel()).isEqualTo(1);
        assertThat(after(RAISE, image).featureLevel()).isEqualTo(2);
    }

    @Test
    void rejectsALevelThatOneNodeDoesNotSupport() {
        var rejected = rejection(RAISE, clusterOf(supporting(2, 1, 1), supporting(1, 2, 2)));

        assertThat(rejected.error()).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(rejected.message())
                .isEqualTo(
                        "Node 2 supports feature level 1, not 2: upgrade it, or remove it if it is"
                                + " no longer in use.");
    }

    @Test
    void rejectsADowngrade() {
        var raised = after(RAISE, clusterOf(supporting(2, 1, 1)));

        assertThat(rejection(new RaiseFeatureLevel(CLUSTER, 1), raised).message())
                .isEqualTo(
                        "The cluster has reached feature level 2 and cannot be downgraded to 1.");
    }

    @Test
    void rejectsANodeThatDoesNotSupportTheFinalizedLevel() {
        var raised = after(RAISE, clusterOf(supporting(2, 1, 1)));

        assertThat(rejection(supporting(1, 1, 7), raised).message())
                .isEqualTo(
                        "Node 1 supports feature level 1, but the cluster has reached 2: start it"
                                + " with a newer version of Moldau.");
    }

    /// A node of the first release reads only the cluster ID of this command.
    @Test
    void theFirstReleaseDecodesARaiseAsSettingTheSameClusterId() throws IOException {
        var written = CommandCodec.encode(RAISE).getSetClusterId();

        var read = written.toBuilder().clearFeatureLevel().build();

        assertThat(read.getClusterId()).isEqualTo(CLUSTER);
        assertThat(CommandCodec.decode(CommandCodec.encode(RAISE))).isEqualTo(RAISE);
    }

    @Test
    void rejectsASnapshotOfAnUnsupportedLevel() throws IOException {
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
