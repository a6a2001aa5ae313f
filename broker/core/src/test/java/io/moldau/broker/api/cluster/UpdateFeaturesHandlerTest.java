package io.moldau.broker.api.cluster;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static io.moldau.broker.api.cluster.ClusterFeatures.MOLDAU_VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.metadata.FeatureLevel;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class UpdateFeaturesHandlerTest {
    private final HandlerFixture fixture = new HandlerFixture();
    private final UpdateFeaturesHandler handler = new UpdateFeaturesHandler(fixture.metadata);

    private static UpdateFeaturesRequestData update(String feature, int level) {
        var request = new UpdateFeaturesRequestData();
        request.featureUpdates()
                .add(new FeatureUpdateKey().setFeature(feature).setMaxVersionLevel((short) level));
        return request;
    }

    @Test
    void finalizesTheLatestLevelAtEveryVersion() {
        for (int version = 0; version <= 2; version++) {
            var response = call(handler, version, update(MOLDAU_VERSION, FeatureLevel.NEWEST));
            assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
        }
        assertThat(ClusterFeatures.of(fixture.image()).finalized())
                .containsEntry(MOLDAU_VERSION, (short) FeatureLevel.NEWEST);
    }

    @Test
    void validateOnlyChangesNothing() {
        var response =
                call(handler, 1, update(MOLDAU_VERSION, FeatureLevel.NEWEST).setValidateOnly(true));

        assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
        assertThat(fixture.image().featureLevel()).isEqualTo(1);
    }

    /// Raising the level is irreversible, and the operator did not request it.
    @Test
    void neverRaisesTheLevelByADowngrade() {
        for (int version = 0; version <= 2; version++) {
            var downgrade = update(MOLDAU_VERSION, FeatureLevel.NEWEST);
            var feature = downgrade.featureUpdates().find(MOLDAU_VERSION);
            if (version == 0) {
                feature.setAllowDowngrade(true);
            } else {
                feature.setUpgradeType(UpgradeType.UNSAFE_DOWNGRADE.code());
            }
            var response = call(handler, version, downgrade);

            assertThat(error(response.errorCode())).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        }
        assertThat(fixture.image().featureLevel()).isEqualTo(1);
    }

    @Test
    void rejectsALevelThatTheNodesDoNotSupport() {
        var response = call(handler, 2, update(MOLDAU_VERSION, 99));

        assertThat(error(response.errorCode())).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(response.errorMessage()).contains("not 99");
    }

    /// Admin UIs and `kafka-features.sh upgrade --metadata 4.3` request these levels.
    @Test
    void kafkaFeatureLevelsAreFixed() {
        var features = ClusterFeatures.of(fixture.image());
        var same = call(handler, 2, update("metadata.version", 30));
        var other = call(handler, 2, update("metadata.version", 7));

        assertThat(features.finalized()).containsEntry("metadata.version", (short) 30);
        assertThat(features.finalized()).containsEntry("transaction.version", (short) 2);
        assertThat(error(same.errorCode())).isEqualTo(Errors.NONE);
        assertThat(error(other.errorCode())).isEqualTo(Errors.INVALID_UPDATE_VERSION);
    }

    @Test
    void rejectsAnUnknownFeature() {
        var response = call(handler, 2, update("teleport.version", 1));

        assertThat(response.errorMessage())
                .isEqualTo("The feature teleport.version is not supported.");
    }
}
