package io.moldau.chaos.dropin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.SettingSources;
import io.moldau.chaos.run.AcceptanceSupport;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Checks that `kafka-broker-settings.txt` lists exactly the broker settings that Kafka's jars
/// define. `KafkaAgreementTest` compares Moldau's settings with that list.
class KafkaDefinitionsIT {
    @Test
    void theListHasEverySettingThatKafkaDefines() throws Exception {
        List<String> listed;
        try (var in = SettingSources.class.getResourceAsStream("kafka-broker-settings.txt")) {
            listed =
                    new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> !line.startsWith("#"))
                            .map(line -> line.substring(0, line.indexOf(' ')))
                            .toList();
        }

        assertThat(listed).containsExactlyInAnyOrderElementsOf(definedByKafka());
    }

    private static List<String> definedByKafka() throws Exception {
        List<URL> jars = new ArrayList<>();
        try (var files = Files.list(AcceptanceSupport.client("kafka-server-4.4.0"))) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (var kafka =
                new URLClassLoader(
                        jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            thread.setContextClassLoader(kafka);
            Object definitions =
                    kafka.loadClass("kafka.server.KafkaConfig").getMethod("configDef").invoke(null);
            var names = (Set<?>) definitions.getClass().getMethod("names").invoke(definitions);
            return names.stream().map(String.class::cast).toList();
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
