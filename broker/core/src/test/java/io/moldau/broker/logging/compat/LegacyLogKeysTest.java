package io.moldau.broker.logging.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

class LegacyLogKeysTest {
    private static List<String> keys(String logger, String message, String key) {
        return LegacyLogKeys.addTo(logger, message, List.of(new KeyValuePair(key, 1))).stream()
                .map(pair -> pair.key)
                .toList();
    }

    @Test
    void addsTheLegacyKeyOnlyToEventsThatHadIt() {
        var exporter = "io.moldau.broker.metrics.OtlpExporter";

        assertThat(keys(exporter, "OTLP export failed", "reason")).containsExactly("reason", "why");
        assertThat(keys(exporter, "another event", "reason")).containsExactly("reason");
        assertThat(keys("io.moldau.Other", "OTLP export failed", "reason"))
                .containsExactly("reason");
    }

    /// Fails if a class, a key or a message is renamed without its alias.
    @Test
    void everyAliasMatchesALogStatement() throws IOException {
        var sources = mainSources();

        for (var alias : LegacyLogKeys.ALIASES) {
            var name =
                    alias.logger().equals(LegacyLogKeys.ANY) ? "RepetitionLimiter" : alias.logger();
            assertThat(sources).containsKey(name + ".java");
            assertThat(Files.readString(sources.get(name + ".java")))
                    .as("%s", alias)
                    .containsPattern("addKeyValue\\(\\s*\"" + alias.key() + "\"")
                    .contains("\"" + alias.messagePrefix());
        }
    }

    private static Map<String, Path> mainSources() throws IOException {
        var sources = new HashMap<String, Path>();
        for (var module : List.of("raft-log", "metadata-quorum", "broker")) {
            Checkout.sources(Checkout.path(module), "main")
                    .forEach(file -> sources.put(file.getFileName().toString(), file));
        }
        return sources;
    }
}
