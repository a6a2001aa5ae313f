package io.moldau.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AnnotatedClustersTest {
    @Test
    void theVariablesOfConfigProvidersAreLeftToTheBroker() {
        String[] settings = {
            "config.providers=env, file", "a=${file:/x.properties:pw}", "b=${app.b:1}"
        };

        assertThat(AnnotatedClusters.resolveSettings(settings, text -> text.replace("${", "<")))
                .containsExactly(settings[0], settings[1], "b=<app.b:1}");
    }
}
