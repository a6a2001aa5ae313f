package io.moldau.benchmarks.features;

import static io.moldau.benchmarks.features.FilledTopic.caseOf;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Clients;
import io.moldau.benchmarks.compare.Cluster;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.jspecify.annotations.NullMarked;

/// Copies a topic from one node to another, with a link and with MirrorMaker 2.
@NullMarked
final class LinkCases {
    /// Larger batches and buffers than the defaults, and no work besides the records.
    private static final String MIRROR_MAKER_SETTINGS =
            """
            clusters=a,b
            a->b.enabled=true
            replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
            emit.heartbeats.enabled=false
            emit.checkpoints.enabled=false
            sync.topic.acls.enabled=false
            replication.factor=1
            offset-syncs.topic.replication.factor=1
            offset.storage.replication.factor=1
            status.storage.replication.factor=1
            config.storage.replication.factor=1
            b.producer.batch.size=524288
            b.producer.linger.ms=20
            b.producer.send.buffer.bytes=-1
            a.consumer.max.poll.records=2000
            a.consumer.receive.buffer.bytes=-1
            """;

    private LinkCases() {}

    static List<Case> cases() {
        return List.of(
                caseOf(
                        "link create, status --wait",
                        LinkCases::copy,
                        Peer.tool("MirrorMaker 2 with its start", LinkCases::mirror)),
                caseOf("link verify", LinkCases::verify, Floors.emptyJvm()));
    }

    private static Cluster target(Trial trial) throws Exception {
        return trial.fixture()
                .shared(LinkCases.class, Cluster.class, () -> emptyCluster(trial.fixture()));
    }

    static Cluster emptyCluster(Fixture fixture) throws Exception {
        var cluster = fixture.newCluster(BrokerType.MOLDAU, 1, Map.of());
        cluster.startEmpty();
        return cluster;
    }

    private static void copy(Trial trial) throws Exception {
        var topic = FilledTopic.shared(trial, trial.fixture().moldau());
        var target = target(trial);
        trial.time(target, () -> link(trial, topic));
        topic.expectCopy(trial.fixture().clients(target), topic.name());
    }

    /// Returns the name of the topic's link, which has caught up.
    private static String link(Trial trial, FilledTopic topic) throws Exception {
        var fixture = trial.fixture();
        var name = topic.name();
        return fixture.shared(
                topic,
                String.class,
                () -> {
                    var from = fixture.moldau().bootstrapServers();
                    var target = target(trial);
                    trial.run(
                            fixture.command(
                                    target,
                                    "link",
                                    "create",
                                    name,
                                    "--from",
                                    from,
                                    "--topics",
                                    name));
                    trial.run(fixture.command(target, "link", "status", name, "--wait"));
                    return name;
                });
    }

    private static void verify(Trial trial) throws Exception {
        var name = link(trial, FilledTopic.shared(trial, trial.fixture().moldau()));
        trial.time(trial.fixture().command(target(trial), "link", "verify", name));
    }

    /// Each run has a new target, which has no state of an earlier MirrorMaker.
    private static void mirror(Trial trial) throws Exception {
        var fixture = trial.fixture();
        var topic = FilledTopic.shared(trial, fixture.moldau());
        try (var target = emptyCluster(fixture);
                var clients = fixture.clients(target)) {
            var settings = new ArrayList<>(MIRROR_MAKER_SETTINGS.lines().toList());
            settings.add("a.bootstrap.servers=" + fixture.moldau().bootstrapServers());
            settings.add("b.bootstrap.servers=" + target.bootstrapServers());
            settings.add("a->b.topics=" + topic.name());
            settings.add("tasks.max=" + Runtime.getRuntime().availableProcessors());
            var command =
                    fixture.java(
                                    "-Xmx1g",
                                    "-XX:+UseG1GC",
                                    "-cp",
                                    fixture.classPathOf("kafka-mirror-4.3.1"),
                                    "org.apache.kafka.connect.mirror.MirrorMaker",
                                    Files.write(fixture.file("mm2.properties"), settings)
                                            .toString(),
                                    "--clusters",
                                    "b")
                            .redirectErrorStream(true)
                            .redirectOutput(fixture.file("mm2.log").toFile());
            var process = command.start();
            try {
                trial.time(() -> awaitCopy(clients, topic));
            } finally {
                process.destroyForcibly().waitFor();
            }
        }
    }

    private static void awaitCopy(Clients clients, FilledTopic topic) throws Exception {
        var latest =
                topic.partitions().stream()
                        .collect(Collectors.toMap(each -> each, _ -> OffsetSpec.latest()));
        var admin = clients.admin();
        Clients.await("the mirror", () -> admin.listTopics().names().get().contains(topic.name()));
        Clients.await(
                "the mirrored records",
                () ->
                        admin.listOffsets(latest).all().get().values().stream()
                                        .mapToLong(end -> end.offset())
                                        .sum()
                                >= topic.records());
    }
}
