package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class SchemaValidationRulesTest {
    private static final Map<String, String> VALIDATED =
            Map.of(ValidationRule.VALUE_VALIDATION, "true");

    private ClusterImage image = ClusterImage.empty();

    private void apply(MetadataCommand command) {
        image = MetadataMachine.decide(command, image).image();
    }

    @Test
    void aNodeOfTheLastReleaseRulesOutTheSettings() {
        apply(RegisterNode.standalone(1, new Uuid(1, 1), new Uuid(2, 1), List.of(), null, -1));
        apply(new RaiseFeatureLevel("", FeatureLevel.MINIMUM));
        assertThat(SchemaValidationRules.rejection(VALIDATED, image)).isEmpty();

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

        assertThat(SchemaValidationRules.rejection(VALIDATED, image))
                .get()
                .asString()
                .contains(ValidationRule.VALUE_VALIDATION, "upgrade finalize");
        assertThat(SchemaValidationRules.rejection(Map.of("retention.ms", "1"), image)).isEmpty();
    }
}
