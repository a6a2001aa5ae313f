package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Fails when a single node with default settings needs a fifth more classes or threads than the
/// recorded counts. Make a new feature start on its first use before you raise one.
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class StartFootprintIT {
    /// Without the classes of the JDK and generated ones, which depend on the JDK's version.
    private static final int CLASSES = 3_640;

    /// With the JVM's own, for two processors.
    private static final int THREADS = 44;

    private static final double GROWTH_MAX = 1.2;

    /// The packages of features that this node does not use.
    private static final List<String> UNUSED =
            List.of(
                    "com.fasterxml.jackson.",
                    "io.micrometer.",
                    "io.moldau.broker.backup.",
                    "io.moldau.broker.objectstore.",
                    "io.moldau.broker.tiering.",
                    "io.moldau.broker.validation.",
                    "io.opentelemetry.",
                    "org.apache.avro.",
                    "org.apache.kafka.clients.consumer.internals.",
                    "org.apache.kafka.clients.producer.internals.",
                    "software.amazon.");

    @Test
    void anIdleNodeStaysWithinItsClassesAndThreads() throws IOException {
        var options =
                "-XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=2 -Xlog:class+load:file=classes.txt:none";
        var launch =
                AcceptanceSupport.launchWithDefaults("start-footprint")
                        .withEnvironment(Map.of("MOLDAU_AOT", "off", "MOLDAU_JVM_OPTS", options));

        try (var broker = BrokerProcess.start(launch)) {
            // The threads that only the start needs end within seconds.
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(broker.stats().threads())
                                    .as("threads")
                                    .isLessThan(limit(THREADS)));
            var classes = shippedClasses(launch.home().resolve("classes.txt"));

            assertThat(classes.size()).as("classes").isBetween(CLASSES / 2, limit(CLASSES) - 1);
            assertThat(classes).noneMatch(name -> UNUSED.stream().anyMatch(name::startsWith));
        }
    }

    private static int limit(int recorded) {
        return (int) (recorded * GROWTH_MAX);
    }

    private static List<String> shippedClasses(Path log) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.contains(" source: file:"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }
}
