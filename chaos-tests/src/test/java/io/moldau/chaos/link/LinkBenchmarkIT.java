package io.moldau.chaos.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.differential.KafkaNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Copies the same topic from one Kafka node to a new Moldau node, once with a link and once with
/// MirrorMaker 2. Each is measured from its first copied record to its last, so the start of
/// MirrorMaker is left out. `moldau.link.records` sets the number of 1,000-byte records.
@Tag(Tier.NIGHT)
class LinkBenchmarkIT {
    private static final int RECORDS = Integer.getInteger("moldau.link.records", 2_000_000);
    private static final int RECORD_BYTES = 1_000;
    private static final int PARTITIONS = 6;
    private static final String TOPIC = "bulk";

    /// @param cpuSeconds of the source, the target and MirrorMaker, if it runs
    private record Result(double megabytesPerSecond, double seconds, List<Double> cpuSeconds) {
        @Override
        public String toString() {
            var cpu =
                    cpuSeconds.stream()
                            .map(each -> String.format(Locale.ROOT, "%.1f", each))
                            .toList();
            return String.format(
                    Locale.ROOT,
                    "%.0f MB/s, %.1f s, CPU seconds %s",
                    megabytesPerSecond,
                    seconds,
                    cpu);
        }
    }

    private final Path home =
            AcceptanceSupport.cleanDirectory(
                    AcceptanceSupport.workDirectory().resolve("link-benchmark"));

    @Test
    void linkCopiesAtLeastAsFastAsMirrorMaker() throws Exception {
        var settings =
                List.of("offsets.topic.replication.factor=1", "offsets.topic.num.partitions=1");
        try (var kafka = KafkaNodes.launch(KafkaNodes.JARS, home, 1, settings, List.of())) {
            // given
            kafka.awaitServing();
            fill(kafka.bootstrap());
            syncSegments(home.resolve("node-1/data"));

            // when
            var link = copyWithLink(kafka);
            var mirrorMaker = copyWithMirrorMaker(kafka);

            // then
            var report = "link: %s%nMirrorMaker 2: %s%n".formatted(link, mirrorMaker);
            System.out.print(report);
            Files.writeString(AcceptanceSupport.report("link-benchmark.txt"), report);
            assertThat(link.megabytesPerSecond())
                    .isGreaterThanOrEqualTo(mirrorMaker.megabytesPerSecond());
        } finally {
            AcceptanceSupport.cleanDirectory(home.resolve("node-1/data"));
        }
    }

    /// The batches have the default size of Kafka's producer.
    private static void fill(String bootstrap) {
        TestClients.of(bootstrap).createTopic(TOPIC, PARTITIONS);
        var value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        try (var producer = TestClients.of(bootstrap).bytesProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, value));
            }
        }
    }

    /// Otherwise the first copy would share the disk with the source's writeback.
    private static void syncSegments(Path data) throws IOException {
        for (int i = 0; i < PARTITIONS; i++) {
            try (var segments = Files.newDirectoryStream(data.resolve(TOPIC + "-" + i), "*.log")) {
                for (var segment : segments) {
                    try (var channel = FileChannel.open(segment)) {
                        channel.force(false);
                    }
                }
            }
        }
    }

    private static BrokerProcess startTarget(String name) {
        return BrokerProcess.start(
                AcceptanceSupport.launch(name)
                        .withOverrides("auto.create.topics.enable=false")
                        .withEnvironment(Map.of("MOLDAU_JVM_OPTS", "")));
    }

    private static Result copyWithLink(KafkaNodes kafka) throws Exception {
        var target = startTarget("link-benchmark-link");
        try (target;
                var admin = new LinkedCluster(target.bootstrap()).admin()) {
            new LinkedCluster(target.bootstrap())
                    .run("link create old --from " + kafka.bootstrap());
            return measure(
                    admin, List.of(kafka.process(1), ProcessHandle.of(target.pid()).orElseThrow()));
        } finally {
            AcceptanceSupport.cleanDirectory(target.data());
        }
    }

    private Result copyWithMirrorMaker(KafkaNodes kafka) throws Exception {
        var target = startTarget("link-benchmark-mirror");
        try (target;
                var admin = new LinkedCluster(target.bootstrap()).admin()) {
            var mirrorMaker = startMirrorMaker(kafka.bootstrap(), target.bootstrap());
            try {
                return measure(
                        admin,
                        List.of(
                                kafka.process(1),
                                ProcessHandle.of(target.pid()).orElseThrow(),
                                mirrorMaker.toHandle()));
            } finally {
                mirrorMaker.destroyForcibly().waitFor();
            }
        } finally {
            AcceptanceSupport.cleanDirectory(target.data());
        }
    }

    /// MirrorMaker gets larger batches and buffers than its defaults, and a task per core.
    private Process startMirrorMaker(String source, String target) throws IOException {
        var settings =
                new ArrayList<>(
                        List.of(
                                "clusters=a,b",
                                "a.bootstrap.servers=" + source,
                                "b.bootstrap.servers=" + target,
                                "a->b.enabled=true",
                                "a->b.topics=" + TOPIC,
                                "replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy",
                                "tasks.max="
                                        + Math.min(
                                                PARTITIONS,
                                                Runtime.getRuntime().availableProcessors()),
                                "emit.heartbeats.enabled=false",
                                "emit.checkpoints.enabled=false",
                                "sync.topic.acls.enabled=false",
                                "replication.factor=1",
                                "b.producer.batch.size=524288",
                                "b.producer.linger.ms=20",
                                "b.producer.send.buffer.bytes=-1",
                                "a.consumer.max.poll.records=2000",
                                "a.consumer.receive.buffer.bytes=-1"));
        for (var topic :
                List.of(
                        "offset-syncs.topic",
                        "checkpoints.topic",
                        "heartbeats.topic",
                        "offset.storage",
                        "status.storage",
                        "config.storage")) {
            settings.add(topic + ".replication.factor=1");
        }
        var file = Files.write(home.resolve("mm2.properties"), settings);
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms1g",
                        "-Xmx1g",
                        "-XX:+UseG1GC",
                        "-cp",
                        AcceptanceSupport.client("kafka-mirror-4.3.1") + "/*",
                        "org.apache.kafka.connect.mirror.MirrorMaker",
                        file.toString(),
                        "--clusters",
                        "b")
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("mm2.log").toFile())
                .start();
    }

    private static Result measure(Admin target, List<ProcessHandle> processes) throws Exception {
        var poll =
                await().atMost(Duration.ofMinutes(3))
                        .pollInterval(Duration.ofMillis(50))
                        .pollInSameThread();
        poll.until(() -> target.listTopics().names().get().contains(TOPIC));
        long first = poll.until(() -> copiedRecords(target), records -> records > 0);
        long startNanos = System.nanoTime();
        var cpuBefore = cpuSeconds(processes);
        poll.until(() -> copiedRecords(target) >= RECORDS);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        var cpuAfter = cpuSeconds(processes);
        return new Result(
                (RECORDS - first) * (double) RECORD_BYTES / 1e6 / seconds,
                seconds,
                IntStream.range(0, processes.size())
                        .mapToObj(i -> cpuAfter.get(i) - cpuBefore.get(i))
                        .toList());
    }

    private static long copiedRecords(Admin target) throws Exception {
        var query =
                IntStream.range(0, PARTITIONS)
                        .boxed()
                        .collect(
                                Collectors.toMap(
                                        i -> new TopicPartition(TOPIC, i),
                                        _ -> OffsetSpec.latest()));
        return target.listOffsets(query).all().get().values().stream()
                .mapToLong(info -> info.offset())
                .sum();
    }

    private static List<Double> cpuSeconds(List<ProcessHandle> processes) {
        return processes.stream()
                .map(process -> process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3)
                .toList();
    }
}
