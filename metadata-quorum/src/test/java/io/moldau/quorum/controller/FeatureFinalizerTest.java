package io.moldau.quorum.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RequireFeatureLevel;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.quorum.controller.ControllerEvent.Elected;
import io.moldau.quorum.controller.ControllerEvent.Member;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureFinalizerTest extends ControllerFixture {
    private static ClusterImage named(ClusterImage image) {
        return Images.after(new SetClusterId("c"), image);
    }

    /// A cluster whose nodes have all restarted at least once.
    private static ClusterImage restarted(int nodes) {
        var image = named(Images.cluster(nodes));
        for (int id = 1; id <= nodes; id++) {
            image = Images.after(Images.node(id, 100 + id, null), image);
        }
        return image;
    }

    @Test
    void finalizesTheLatestLevelImmediatelyInANewCluster() {
        elected(named(Images.cluster(3)));

        advance(100);

        assertThat(image.featureLevel()).isEqualTo(FeatureLevel.NEWEST);
    }

    @Test
    void aRestartBeforeTheFirstRaiseDoesNotDelayIt() {
        elected(restarted(3));

        advance(100);

        assertThat(image.featureLevel()).isEqualTo(FeatureLevel.NEWEST);
    }

    @Test
    void requiresTheFinalizedLevelOnce() {
        elected(named(Images.cluster(3)));

        advance(1_000);

        assertThat(committed).containsOnlyOnce(new RequireFeatureLevel(FeatureLevel.NEWEST));
    }

    @Test
    void delaysFinalizationAfterAnUpgrade() {
        elected(Images.after(new RaiseFeatureLevel("c", FeatureLevel.MINIMUM), restarted(1)));

        advance(1_000);
        assertThat(committed).doesNotHaveAnyElementsOfTypes(RaiseFeatureLevel.class);

        nowMs += SETTINGS.finalizeAfterMs();
        advance(100);
        assertThat(image.featureLevel()).isEqualTo(FeatureLevel.NEWEST);
    }

    /// A cluster at level 14, of which only node 1 has restarted with this version.
    private static ClusterImage partlyUpgraded() {
        var image = named(ClusterImage.empty());
        image = Images.after(Images.nodeAtLevel(1, 1, 14), image);
        image = Images.after(Images.nodeAtLevel(2, 2, 14), image);
        image = Images.after(new RaiseFeatureLevel("c", 14), image);
        return Images.after(Images.node(1, 101, null), image);
    }

    @Test
    void raisesOldDataOnlyToTheMinimumWhenTheLastNodeHasRestarted() {
        elected(partlyUpgraded());
        advance(1_000);
        assertThat(image.featureLevel()).isEqualTo(14);

        apply(Images.node(2, 102, null));
        advance(1_000);

        assertThat(image.featureLevel()).isEqualTo(FeatureLevel.MINIMUM);
    }

    @Test
    void raisesOldDataWhenTheLostNodeIsRemoved() {
        elected(partlyUpgraded());

        apply(new UnregisterNode(2));
        advance(100);

        assertThat(image.featureLevel()).isEqualTo(FeatureLevel.MINIMUM);
    }

    @Test
    void aNewClusterWithANodeOfTheLastReleaseGetsItsLevel() {
        elected(Images.after(Images.nodeAtLevel(3, 3, 19), named(Images.cluster(2))));

        advance(100);

        assertThat(image.featureLevel()).isEqualTo(19);
    }

    @Test
    void aNewClusterWaitsForAMemberThatHasNotRegisteredAndThenGetsTheLatestLevel() {
        image = named(Images.cluster(2));
        var members =
                List.of(
                        new Member(1, Images.id(1001)),
                        new Member(2, Images.id(1002)),
                        new Member(3, Images.id(1003)));
        step(new Elected(image, new Membership(members, List.of())));

        advance(1_000);
        assertThat(committed).doesNotHaveAnyElementsOfTypes(RaiseFeatureLevel.class);
        advance(FeatureFinalizer.INITIAL_MEMBERS_TIMEOUT_MS);

        assertThat(image.featureLevel()).isEqualTo(FeatureLevel.NEWEST);
    }
}
