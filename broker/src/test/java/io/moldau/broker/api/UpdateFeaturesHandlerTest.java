package io.moldau.broker.api;

import static io.moldau.broker.api.AdminRig.call;
import static io.moldau.broker.api.AdminRig.error;
import static io.moldau.broker.api.ClusterFeatures.MOLDAU_VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class UpdateFeaturesHandlerTest {
    private final AdminRig rig = new AdminRig();
    private final UpdateFeaturesHandler handler = new UpdateFeaturesHandler(rig.metadata);

    private static UpdateFeaturesRequestData update(String feature, int level) {
        var request = new UpdateFeaturesRequestData();
        request.featureUpdates()
                .add(new FeatureUpdateKey().setFeature(feature).setMaxVersionLevel((short) level));
        return request;
    }

    @Test
    void putsTheNewestLevelToUseAtEveryVersion() {
        for (int version = 0; version <= 2; version++) {
            var answer = call(handler, version, update(MOLDAU_VERSION, ClusterImage.FEATURE_LEVEL));
            assertThat(error(answer.errorCode())).isEqualTo(Errors.NONE);
        }
        assertThat(ClusterFeatures.of(rig.image()).finalized())
                .containsEntry(MOLDAU_VERSION, (short) ClusterImage.FEATURE_LEVEL);
    }

    @Test
    void changesNothingWhereItIsOnlyToValidate() {
        var answer =
                call(
                        handler,
                        1,
                        update(MOLDAU_VERSION, ClusterImage.FEATURE_LEVEL).setValidateOnly(true));

        assertThat(error(answer.errorCode())).isEqualTo(Errors.NONE);
        assertThat(rig.image().featureLevel()).isEqualTo(1);
    }

    /// Raising the level is irreversible, and the operator did not request it.
    @Test
    void neverRaisesTheLevelByADowngrade() {
        for (int version = 0; version <= 2; version++) {
            var downgrade = update(MOLDAU_VERSION, ClusterImage.FEATURE_LEVEL);
            var feature = downgrade.featureUpdates().find(MOLDAU_VERSION);
            if (version == 0) {
                feature.setAllowDowngrade(true);
            } else {
                feature.setUpgradeType(UpgradeType.UNSAFE_DOWNGRADE.code());
            }
            var answer = call(handler, version, downgrade);

            assertThat(error(answer.errorCode())).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        }
        assertThat(rig.image().featureLevel()).isEqualTo(1);
    }

    @Test
    void refusesWhatTheNodesDoNotKnow() {
        var answer = call(handler, 2, update(MOLDAU_VERSION, 99));

        assertThat(error(answer.errorCode())).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(answer.errorMessage()).contains("not 99");
    }

    /// Admin UIs and `kafka-features.sh upgrade --metadata 4.3` request these levels.
    @Test
    void kafkasLevelsAreThereAndStay() {
        var features = ClusterFeatures.of(rig.image());
        var same = call(handler, 2, update("metadata.version", 30));
        var other = call(handler, 2, update("metadata.version", 7));

        assertThat(features.finalized()).containsEntry("metadata.version", (short) 30);
        assertThat(features.supported()).doesNotContainKeys("transaction.version", "group.version");
        assertThat(error(same.errorCode())).isEqualTo(Errors.NONE);
        assertThat(error(other.errorCode())).isEqualTo(Errors.INVALID_UPDATE_VERSION);
    }

    @Test
    void refusesAFeatureThatIsNotThere() {
        var answer = call(handler, 2, update("teleport.version", 1));

        assertThat(answer.errorMessage()).isEqualTo("The feature teleport.version is not supported.");
    }
}
