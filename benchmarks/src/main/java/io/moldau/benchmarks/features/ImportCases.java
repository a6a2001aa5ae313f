package io.moldau.benchmarks.features;

import static io.moldau.benchmarks.features.FilledTopic.DISK;
import static io.moldau.benchmarks.features.FilledTopic.caseOf;

import io.moldau.benchmarks.compare.BrokerType;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Imports the directories of a stopped Kafka node, and an export of records.
@NullMarked
final class ImportCases {
    private ImportCases() {}

    static List<Case> cases() {
        return List.of(
                caseOf("import --copy", ImportCases::importDirectories, DISK),
                caseOf("produce --format json", ImportCases::importRecords, DISK));
    }

    private static void importDirectories(Trial trial) throws Exception {
        var fixture = trial.fixture();
        try (var kafka = fixture.newCluster(BrokerType.KAFKA, 1, Map.of())) {
            kafka.startEmpty();
            var topic = FilledTopic.create(trial, kafka, Map.of());
            fixture.clients(kafka).close();
            kafka.stop(1);
            var from = kafka.fileOf(1, "data").toString();
            var target = fixture.file(topic.name()).toString();
            trial.time(fixture.command("import", "--copy", "--from", from, "--data", target));
            FilledTopic.expectFiles(trial, Path.of(target));
        }
    }

    private static void importRecords(Trial trial) throws Exception {
        var fixture = trial.fixture();
        var cluster = fixture.moldau();
        var topic = FilledTopic.shared(trial, cluster);
        var file = fixture.file("export.jsonl").toFile();
        trial.run(
                fixture.command(cluster, "consume", topic.name(), "-e", "--format", "json")
                        .redirectOutput(file));
        var clients = fixture.clients(cluster);
        var copy = clients.createTopic(FilledTopic.PARTITIONS, Map.of());
        trial.time(
                fixture.command(
                        cluster, "produce", copy, "--format", "json", "-i", file.toString()));
        topic.expectCopy(clients, copy);
    }
}
