package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteCachingRulesTest {
    private ClusterImage image = ClusterImage.empty();

    private void apply(MetadataCommand command) {
        image = MetadataMachine.decide(command, image).image();
    }

    @BeforeEach
    void raiseToTheLevelOfTheLastRelease() {
        apply(RegisterNode.standalone(1, new Uuid(1, 1), new Uuid(2, 1), List.of(), null, -1));
        apply(new RaiseFeatureLevel("", FeatureLevel.MINIMUM));
        assertThat(image.featureLevel()).isEqualTo(FeatureLevel.MINIMUM);
    }

    @Test
    void aNewClusterThatOnlyWaitsForAMemberSyncs() {
        assertThat(WriteCachingRules.staticDefaults(image)).isEmpty();
    }

    @Test
    void aClusterWithANodeOfTheLastReleaseCaches() {
        apply(
                new RegisterNode(
                        2,
                        new Uuid(1, 2),
                        new Uuid(2, 2),
                        List.of(),
                        null,
                        null,
                        image.featureLevel(),
                        -1,
                        true));

        assertThat(WriteCachingRules.staticDefaults(image))
                .containsEntry("log.write.caching", "true");
    }
}
