package io.moldau.benchmarks.features;

import static io.moldau.benchmarks.features.FilledTopic.DISK;
import static io.moldau.benchmarks.features.FilledTopic.caseOf;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Clients;
import io.moldau.benchmarks.compare.Cluster;
import io.moldau.benchmarks.compare.Measurement;
import io.moldau.benchmarks.compare.TieredBenchmark;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;

/// Backups and tiered storage on one node, with a directory as the store.
@NullMarked
final class StoreCases {
    private static final long SEGMENT_MS = 600_000;

    private StoreCases() {}

    static List<Case> cases() {
        return List.of(
                caseOf("backup create", trial -> backUp(trial, trial::time), DISK),
                caseOf("backup verify", StoreCases::verify, Floors.emptyJvm()),
                caseOf("backup restore", StoreCases::restore, DISK),
                caseOf(
                        "tiering: upload",
                        trial -> upload(trial, BrokerType.MOLDAU, trial::time),
                        Peer.tool("Kafka", trial -> upload(trial, BrokerType.KAFKA, trial::time))),
                caseOf(
                        "tiering: first read",
                        trial -> read(trial, BrokerType.MOLDAU),
                        Peer.tool("Kafka", trial -> read(trial, BrokerType.KAFKA))),
                caseOf("remote download", StoreCases::download, DISK));
    }

    /// Runs the step that one case times and later ones need as their set-up.
    private interface Timer {
        void run(Cluster cluster, Trial.Operation operation) throws Exception;
    }

    private static final Timer UNTIMED = (_, operation) -> operation.run();

    private static String storeUrl(Fixture fixture) {
        return fixture.file("store-" + BrokerType.MOLDAU).toUri().toString();
    }

    private static Cluster cluster(Fixture fixture, BrokerType type) throws Exception {
        var store = Files.createDirectories(fixture.file("store-" + type));
        var settings = new HashMap<String, String>();
        if (type == BrokerType.KAFKA) {
            settings.putAll(TieredBenchmark.kafkaSettings(store));
        } else {
            var key = Files.writeString(fixture.file("backup.key"), "0123456789abcdef".repeat(2));
            settings.put("remote.storage.url", storeUrl(fixture));
            settings.put("backup.key.file", key.toString());
        }
        settings.put("remote.log.manager.task.interval.ms", "200");
        settings.put("log.retention.check.interval.ms", "500");
        return fixture.cluster(type, 1, settings);
    }

    private static FilledTopic backUp(Trial trial, Timer timer) throws Exception {
        var fixture = trial.fixture();
        var cluster = cluster(fixture, BrokerType.MOLDAU);
        var topic = FilledTopic.shared(trial, cluster);
        return fixture.shared(
                List.of("backup", topic),
                FilledTopic.class,
                () -> {
                    var create =
                            fixture.command(cluster, "backup", "create", "--topic", topic.name());
                    timer.run(cluster, () -> trial.run(create));
                    return topic;
                });
    }

    private static void verify(Trial trial) throws Exception {
        var fixture = trial.fixture();
        backUp(trial, UNTIMED);
        var key = fixture.file("backup.key").toString();
        trial.time(
                fixture.command(
                        "backup", "verify", "--from", storeUrl(fixture), "--key-file", key));
    }

    private static void restore(Trial trial) throws Exception {
        var fixture = trial.fixture();
        var cluster = cluster(fixture, BrokerType.MOLDAU);
        var topic = backUp(trial, UNTIMED);
        var copy = topic.name() + "-restored";
        var restore =
                fixture.command(
                        cluster, "backup", "restore", "--topic", topic.name(), "--as", copy);
        trial.time(cluster, () -> trial.run(restore));
        topic.expectCopy(fixture.clients(cluster), copy);
    }

    /// Returns a topic that is in the store, except for one more record in each partition.
    private static FilledTopic upload(Trial trial, BrokerType type, Timer timer) throws Exception {
        var fixture = trial.fixture();
        var cluster = cluster(fixture, type);
        var clients = fixture.clients(cluster);
        return fixture.shared(
                List.of("tiered", type, trial.size()),
                FilledTopic.class,
                () -> {
                    var configs = Map.of("segment.ms", Long.toString(SEGMENT_MS));
                    var topic = FilledTopic.create(trial, cluster, configs);
                    rollSegments(clients, topic);
                    timer.run(
                            cluster,
                            () -> {
                                clients.alterTopic(
                                        topic.name(), "remote.storage.enable", "true", OpType.SET);
                                awaitAll(clients, topic, OffsetSpec.latestTiered(), 1);
                            });
                    return topic;
                });
    }

    /// Both brokers roll a segment by the timestamps of its records.
    private static void rollSegments(Clients clients, FilledTopic topic) throws Exception {
        var producer = clients.producer(Map.of());
        long laterMs = System.currentTimeMillis() + 2 * SEGMENT_MS;
        for (int i = 0; i < FilledTopic.PARTITIONS; i++) {
            producer.send(new ProducerRecord<>(topic.name(), i, laterMs, null, new byte[1])).get();
        }
    }

    /// Waits until an offset of each partition is at the end of its closed segments.
    ///
    /// @param distance from that offset to the first offset of the active segment
    private static void awaitAll(Clients clients, FilledTopic topic, OffsetSpec spec, int distance)
            throws Exception {
        var specs = topic.partitions().stream().collect(Collectors.toMap(each -> each, _ -> spec));
        Clients.await(
                "the tiering of " + topic.name(),
                () ->
                        clients.admin().listOffsets(specs).all().get().values().stream()
                                        .mapToLong(found -> found.offset() + distance)
                                        .sum()
                                >= topic.records());
    }

    private static void read(Trial trial, BrokerType type) throws Exception {
        var cluster = cluster(trial.fixture(), type);
        var clients = trial.fixture().clients(cluster);
        var topic = upload(trial, type, UNTIMED);
        clients.alterTopic(topic.name(), "local.retention.bytes", "1", OpType.SET);
        awaitAll(clients, topic, OffsetSpec.earliestLocal(), 0);
        var consumer = clients.consumer(topic.partitions(), Map.of());
        int records = topic.records() + FilledTopic.PARTITIONS;
        trial.time(
                cluster,
                () -> Measurement.expect("records", records, Clients.readToEnd(consumer, _ -> {})));
    }

    private static void download(Trial trial) throws Exception {
        var fixture = trial.fixture();
        var name = upload(trial, BrokerType.MOLDAU, UNTIMED).name();
        var target = fixture.file(name).toString();
        trial.time(fixture.command("remote", "download", name, target, "--url", storeUrl(fixture)));
        FilledTopic.expectFiles(trial, Path.of(target));
    }
}
