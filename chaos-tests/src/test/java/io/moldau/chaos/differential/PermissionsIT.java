package io.moldau.chaos.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.Acceptance;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Sends every request with each required permission missing in turn. Moldau must return the same
/// errors, and omit the same resources, as Apache Kafka with its StandardAuthorizer.
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems do not configure 127.0.0.2 by default")
class PermissionsIT {
    /// The APIs that need no permission, because clients use them to authenticate.
    private static final Set<ApiKeys> OPEN =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    /// Kafka also returns an error for each user, without the user's name. Clients ignore those
    /// entries.
    private static final String NAMELESS =
            "DescribeUserScramCredentials v0 with nothing: results[]";

    @Test
    void whoeverLacksAPermissionIsAnsweredAsByKafka() {
        Assumptions.assumeTrue(
                Files.isDirectory(Acceptance.client(KafkaNodes.JARS)),
                "Maven could not download Apache Kafka, which the comparison requires");
        var home = Acceptance.emptied(Acceptance.work().resolve("permissions-kafka"));
        var settings = PermissionedCluster.SETTINGS;
        try (var kafkaNode = KafkaNodes.launch(home, 1, settings);
                var moldauNode =
                        Acceptance.startBroker("permissions", settings.toArray(String[]::new));
                var kafka = new PermissionedCluster(kafkaNode.awaitServing().getFirst());
                var moldau = new PermissionedCluster(moldauNode.port())) {
            kafka.prepare();
            moldau.prepare();

            var served = moldau.served();
            var asked = PermissionCase.all().stream().filter(each -> served.contains(each.key()));
            assertThat(asked.map(PermissionCase::key))
                    .containsAll(served.stream().filter(key -> !OPEN.contains(key)).toList());

            var differences = new ArrayList<String>();
            for (var each : PermissionCase.all()) {
                if (!served.contains(each.key())) {
                    continue;
                }
                for (var grants : each.grants()) {
                    differences.addAll(
                            differences(
                                    each.told(grants),
                                    kafka.answer(each, grants),
                                    moldau.answer(each, grants)));
                }
            }
            assertThat(String.join("\n", differences)).isEmpty();
        }
    }

    private static List<String> differences(
            String asked, Map<String, String> expected, Map<String, String> actual) {
        var paths = new TreeSet<>(expected.keySet());
        paths.addAll(actual.keySet());
        return paths.stream()
                .filter(path ->
                        !expected.getOrDefault(path, "nothing")
                                .equals(actual.getOrDefault(path, "nothing")))
                .map(path ->
                        "%s: %s is %s, but Kafka returns %s"
                                .formatted(
                                        asked,
                                        path,
                                        actual.getOrDefault(path, "nothing"),
                                        expected.getOrDefault(path, "nothing")))
                .filter(difference -> !difference.startsWith(NAMELESS))
                .toList();
    }
}
