package io.moldau.broker.kafkaimport;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ImportEntry;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigImporterTest {
    @ParameterizedTest
    @CsvSource({"BROKER, '', 1, 0", "BROKER, '', 2, 1", "TOPIC, orders, 1, 1"})
    void importsAMinIsrUnlessItIsKafkasDefault(
            ConfigResource.Type type, String name, String value, int imported) {
        var findings = new ImportFindings();
        var configs = Map.of(new ConfigResource(type, name), Map.of("min.insync.replicas", value));

        var entries = new ConfigImporter(Set.of(), findings).entries(configs);

        assertThat(entries).hasSize(imported);
        assertThat(findings.omissions()).hasSize(1 - imported);
    }

    @Test
    void aTopicWithSchemaValidationOnlyReportsBecauseTheRegistryIsEmpty() {
        var findings = new ImportFindings();
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        var configs = Map.of(topic, Map.of("confluent.value.schema.validation", "true"));

        var entries = new ConfigImporter(Set.of(), findings).entries(configs);

        assertThat(entries)
                .containsExactly(
                        new ImportEntry.Configs(
                                topic,
                                Map.of(
                                        "confluent.value.schema.validation",
                                        "true",
                                        "schema.validation.mode",
                                        "report")));
        assertThat(findings.omissions())
                .singleElement()
                .asString()
                .contains("moldau schemas import");
    }
}
