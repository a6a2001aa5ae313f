package io.moldau.chaos.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.RootLocaleExtension;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Runs [TieredStorageScenario] on Apache Kafka with its `LocalTieredStorage`, and on Moldau with a
/// directory as its store. The responses of both are in `tiered-KIND.txt` in the work directory.
@ExtendWith(RootLocaleExtension.class)
@Tag(Tier.FULL)
class TieredDifferentialIT {
    private static final List<String> SETTINGS =
            List.of(
                    "log.retention.check.interval.ms=200",
                    "remote.log.manager.task.interval.ms=100");

    /// The differences in [IntendedDifferences], as patterns of `request | Kafka | Moldau`.
    private static final List<String> INTENDED =
            List.of(
                    "(only remote|deleted before 7): ListOffsets -3 . NONE offset=13 .* NONE offset=10 epoch=2 time=500",
                    "(enabled|copy disabled): ListOffsets -3 . NONE offset=6 .* NONE offset=4 epoch=0 time=75",
                    "(enabled again|partly expired): ListOffsets -3 . NONE offset=12 .* NONE offset=10 epoch=0 time=500",
                    "deleted before 13: ListOffsets -5 . NONE offset=11 .* NONE offset=-1 epoch=-1 time=-1",
                    "empty: ListOffsets -6 . NONE offset=-1 .* NONE offset=0 epoch=0 time=-1",
                    "(only remote|deleted before 7|enabled again): follower Fetch 7 . NONE .* OFFSET_NOT_AVAILABLE .*",
                    ".*: follower Fetch 7 . OFFSET_OUT_OF_RANGE .* OFFSET_NOT_AVAILABLE .*");

    @Test
    void responsesMatchKafkaInEveryStateOfATieredTopic(@TempDir Path stores) throws Exception {
        Prerequisites.require(
                Files.isDirectory(AcceptanceSupport.client(KafkaNodes.JARS)),
                "Maven could not download Apache Kafka, which the comparison requires");
        var home =
                AcceptanceSupport.cleanDirectory(
                        AcceptanceSupport.workDirectory().resolve("tiered-kafka"));
        Map<String, String> expected;
        Map<String, String> actual;
        try (var kafka =
                        KafkaNodes.launch(
                                KafkaNodes.JARS, home, 2, 1, kafkaSettings(stores), List.of());
                var moldau = MoldauNodes.launch("tiered-moldau", 2, moldauSettings(stores))) {
            var onKafka =
                    new FutureTask<>(
                            () -> save("kafka", TieredStorageScenario.run(kafka.awaitServing())));
            Thread.ofPlatform().daemon().start(onKafka);
            actual = save("moldau", TieredStorageScenario.run(moldau.awaitServing().plaintext()));
            expected = onKafka.get();
        }

        var differences = new ArrayList<String>();
        expected.forEach((request, response) -> {
            if (!response.equals(actual.get(request))) {
                differences.add("%s | %s | %s".formatted(request, response, actual.get(request)));
            }
        });
        differences.removeIf(difference -> INTENDED.stream().anyMatch(difference::matches));
        assertThat(actual.keySet()).isEqualTo(expected.keySet());
        assertThat(differences).as("request | Kafka | Moldau").isEmpty();
    }

    private static Map<String, String> save(String kind, Map<String, String> responses)
            throws IOException {
        Files.write(
                AcceptanceSupport.workDirectory().resolve("tiered-" + kind + ".txt"),
                responses.entrySet().stream()
                        .map(entry -> entry.getKey() + " | " + entry.getValue())
                        .toList());
        return responses;
    }

    private static List<String> kafkaSettings(Path stores) {
        var settings = new ArrayList<>(SETTINGS);
        settings.addAll(
                List.of(
                        "remote.log.storage.system.enable=true",
                        "remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
                        "rsm.config.dir=" + stores.resolve("kafka"),
                        "remote.log.metadata.manager.listener.name=PLAINTEXT",
                        "rlmm.config.remote.log.metadata.topic.num.partitions=1",
                        "rlmm.config.remote.log.metadata.topic.replication.factor=1",
                        "rlmm.config.remote.log.metadata.topic.min.isr=1",
                        "log.initial.task.delay.ms=0"));
        return settings;
    }

    private static List<String> moldauSettings(Path stores) throws IOException {
        var settings = new ArrayList<>(SETTINGS);
        settings.add(
                "remote.storage.url=" + Files.createDirectory(stores.resolve("moldau")).toUri());
        return settings;
    }
}
