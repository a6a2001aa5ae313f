package io.moldau.chaos.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Stops one of three nodes, corrupts or deletes some of its log files, and restarts it. The node
/// must replicate the missing records before it becomes the leader again.
@Tag(Tier.FULL)
class LogCorruptionIT {
    private static final String TOPIC = "archive";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int TARGET_NODE = 2;
    private static final int RECORDS_PER_ROUND = 400;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private ClusterProcess cluster;
    private Admin admin;

    private interface Corruption {
        /// @param segments the log segment files, from the oldest to the active one
        void apply(List<Path> segments) throws IOException;
    }

    @Test
    void lostRecordsAreReplicatedFromOtherNodes() throws Exception {
        try (var started =
                        AcceptanceSupport.startCluster(
                                "damaged-disk",
                                3,
                                "auto.leader.rebalance.enable=false",
                                "log.segment.bytes=" + (1 << 20),
                                "log.scrub.interval.ms=1000",
                                "log.scrub.bytes.per.second=" + (64 << 20));
                var client = TestClients.of(started.bootstrap()).admin()) {
            cluster = started;
            cluster.nodes().forEach(BrokerProcess::expectFaults);
            admin = client;
            admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(TARGET_NODE, 1, 3)))))
                    .all()
                    .get();
            try (var producer = new LargeRecordProducer(cluster.bootstrap(), TOPIC, 100)) {
                corruptAndVerify(
                        "the last segment is truncated",
                        producer,
                        false,
                        LogCorruptionIT::truncateLastSegment);
                corruptAndVerify(
                        "a bit in a middle segment is flipped",
                        producer,
                        true,
                        LogCorruptionIT::flipBit);
                corruptAndVerify(
                        "a bit in the last segment is flipped",
                        producer,
                        true,
                        LogCorruptionIT::flipBitInLastSegment);
                corruptAndVerify(
                        "a middle segment is truncated",
                        producer,
                        true,
                        LogCorruptionIT::truncateMiddleSegment);
                corruptAndVerify(
                        "all indexes are deleted", producer, false, LogCorruptionIT::deleteIndexes);
            }
        }
    }

    private void corruptAndVerify(
            String description,
            LargeRecordProducer producer,
            boolean needsRepair,
            Corruption corruption)
            throws Exception {
        long targetCount = producer.acknowledgedCount() + RECORDS_PER_ROUND;
        await("records").atMost(TIMEOUT).until(() -> producer.acknowledgedCount() >= targetCount);
        awaitIsr(Set.of(1, 2, 3));
        assertThat(cluster.node(TARGET_NODE).stop()).isZero();
        corruption.apply(segments());
        cluster.node(TARGET_NODE).start();
        if (needsRepair) {
            await("the corrupt log is repaired")
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> metric("moldau_log_repairs_total") >= 1);
        }
        assertThat(partition().leader().id()).isNotEqualTo(TARGET_NODE);
        awaitIsr(Set.of(1, 2, 3));
        admin.electLeaders(ElectionType.PREFERRED, Set.of(PARTITION)).all().get();
        await("the restarted node is the leader")
                .atMost(TIMEOUT)
                .until(() -> partition().leader().id() == TARGET_NODE);
        assertThat(producer.missingOffsets(0)).as(description).isEmpty();
        assertThat(producer.failures()).as(description).isEmpty();
        System.out.printf(
                "%-45s none of %s records lost; corruptions detected %.0f, repairs %.0f%n",
                description,
                producer.acknowledgedCount(),
                metric("moldau_log_damages_total"),
                metric("moldau_log_repairs_total"));
    }

    private TopicPartitionInfo partition() throws Exception {
        return admin.describeTopics(List.of(TOPIC))
                .allTopicNames()
                .get()
                .get(TOPIC)
                .partitions()
                .getFirst();
    }

    private void awaitIsr(Set<Integer> ids) {
        await("ISR " + ids)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(() ->
                        partition().isr().size() == ids.size()
                                && partition().isr().stream()
                                        .allMatch(node -> ids.contains(node.id())));
    }

    private double metric(String name) throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            var uri = cluster.adminUri(TARGET_NODE).resolve("/metrics");
            var body = http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
            Optional<String> line =
                    body.body().lines().filter(text -> text.startsWith(name + " ")).findFirst();
            return line.map(text -> Double.parseDouble(text.substring(name.length() + 1)))
                    .orElse(0.0);
        } catch (ConnectException starting) {
            return -1;
        }
    }

    private List<Path> segments() throws IOException {
        try (var files = Files.list(partitionDirectory())) {
            return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
        }
    }

    private Path partitionDirectory() {
        return cluster.node(TARGET_NODE).data().resolve(TOPIC + "-0");
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static void truncateLastSegment(List<Path> segments) throws IOException {
        try (var file = open(segments.getLast())) {
            file.truncate(file.size() / 2);
        }
    }

    private static void flipBit(List<Path> segments) throws IOException {
        flipBit(segments.get(segments.size() / 2));
    }

    /// After a clean shutdown, the node does not read the last segment at startup.
    private static void flipBitInLastSegment(List<Path> segments) throws IOException {
        flipBit(segments.getLast());
    }

    private static void flipBit(Path segment) throws IOException {
        try (var file = open(segment)) {
            long position = file.size() / 2;
            var oneByte = ByteBuffer.allocate(1);
            file.read(oneByte, position);
            oneByte.put(0, (byte) (oneByte.get(0) ^ 8));
            file.write(oneByte.flip(), position);
        }
    }

    private static void truncateMiddleSegment(List<Path> segments) throws IOException {
        try (var file = open(segments.get(segments.size() / 2))) {
            file.truncate(file.size() / 2);
        }
    }

    private static void deleteIndexes(List<Path> segments) throws IOException {
        for (var segment : segments) {
            var name = segment.getFileName().toString().replace(".log", "");
            Files.deleteIfExists(segment.resolveSibling(name + ".index"));
            Files.deleteIfExists(segment.resolveSibling(name + ".timeindex"));
        }
    }
}
