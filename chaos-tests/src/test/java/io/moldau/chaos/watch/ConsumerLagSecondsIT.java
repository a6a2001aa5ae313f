package io.moldau.chaos.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares a group's lag in seconds, as the nodes report it, with the actual age of the next
/// record that the group has to consume.
@Tag(Tier.FULL)
class ConsumerLagSecondsIT {
    private static final String GROUP = "readers";
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final String METRIC =
            "kafka_consumergroup_lag_seconds{consumergroup=\"readers\",partition=\"0\",topic=\"orders\"}"
                    + " ";
    private static final int LEADER = 3;
    private static final double TOLERANCE_SECONDS = 1;

    private final List<Sample> samples = new ArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private ClusterProcess cluster;
    private KafkaConsumer<String, String> consumer;

    /// The lag that was reported between `beginMs` and `endMs`.
    ///
    /// @param nextOffset the next offset that the group has to consume
    /// @param reportedLag the highest lag that any node reported; empty if none did
    private record Sample(
            String phase, long beginMs, long endMs, long nextOffset, OptionalDouble reportedLag) {
        /// Returns the distance in seconds between the reported lag and the range of correct
        /// values.
        double error(Map<Long, VariableRateProducer.RecordTimes> written) {
            var record = written.get(nextOffset);
            boolean definitelyAppended = record != null && record.acknowledgedMs() <= beginMs;
            boolean possiblyAppended = record != null && record.writtenMs() <= endMs;
            double minLag = definitelyAppended ? (beginMs - record.writtenMs()) / 1000.0 : 0;
            double maxLag = possiblyAppended ? (endMs - record.writtenMs()) / 1000.0 : 0;
            double seconds = reportedLag.orElseThrow();
            return Math.max(0, Math.max(minLag - seconds, seconds - maxLag));
        }
    }

    @Test
    void isAccurateToOneSecondAcrossLoadAndLeaderChanges() throws Exception {
        try (var started = AcceptanceSupport.startCluster("lag", 3);
                var view = new ClusterView(started.bootstrap());
                var reader =
                        TestClients.of(started.bootstrap())
                                .with(Map.of("group.id", GROUP, "auto.offset.reset", "earliest"))
                                .consumer()) {
            cluster = started;
            consumer = reader;
            view.awaitNodes(3);
            view.create(new NewTopic(PARTITION.topic(), Map.of(0, List.of(LEADER, 1, 2))));
            consumer.assign(List.of(PARTITION));
            var producer = new VariableRateProducer(cluster.bootstrap(), PARTITION, 100);
            try (producer) {
                while (consumer.position(PARTITION) == 0) {
                    pollAndCommit();
                }
                samplePhase("steady load", 2, true);
                producer.setRate(2_000);
                samplePhase("twentyfold load", 2, true);
                producer.setRate(20);
                samplePhase("low load", 2, true);
                samplePhase("consumer paused", 3, false);
                cluster.node(LEADER).kill();
                view.awaitLeader(PARTITION.topic(), 0, 1);
                samplePhase("after leader failover", 3, false);
                cluster.node(LEADER).start();
                view.awaitFullIsr(PARTITION.topic());
                view.admin().electLeaders(ElectionType.PREFERRED, Set.of(PARTITION)).all().get();
                view.awaitLeader(PARTITION.topic(), 0, LEADER);
                samplePhase("preferred leader restored", 2, false);
                samplePhase("consumer resumed", 2, true);
            }
            assertThat(producer.failures()).isEmpty();
            assertAccurate(producer.written());
        }
    }

    private void pollAndCommit() {
        consumer.poll(Duration.ofMillis(50));
        consumer.commitSync();
    }

    private void samplePhase(String phase, int seconds, boolean consume) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() < end) {
            if (consume) {
                pollAndCommit();
            }
            long beginMs = System.currentTimeMillis();
            long nextOffset = consumer.position(PARTITION);
            var reportedLag = scrapeLag();
            samples.add(
                    new Sample(
                            phase, beginMs, System.currentTimeMillis(), nextOffset, reportedLag));
        }
    }

    private OptionalDouble scrapeLag() throws IOException, InterruptedException {
        var values = new ArrayList<Double>();
        for (int id = 1; id <= 3; id++) {
            if (cluster.node(id).isAlive()) {
                var request =
                        HttpRequest.newBuilder(cluster.adminUri(id).resolve("/metrics")).build();
                http.send(request, BodyHandlers.ofLines())
                        .body()
                        .filter(line -> line.startsWith(METRIC))
                        .map(line -> Double.parseDouble(line.substring(METRIC.length())))
                        .forEach(values::add);
            }
        }
        return values.stream().mapToDouble(Double::doubleValue).max();
    }

    private void assertAccurate(Map<Long, VariableRateProducer.RecordTimes> written) {
        for (var phase : samples.stream().map(Sample::phase).distinct().toList()) {
            var all = samples.stream().filter(sample -> sample.phase.equals(phase)).toList();
            var reported = all.stream().filter(sample -> sample.reportedLag.isPresent()).toList();
            double error = reported.stream().mapToDouble(s -> s.error(written)).max().orElse(-1);
            double lag =
                    reported.stream()
                            .mapToDouble(s -> s.reportedLag.getAsDouble())
                            .max()
                            .orElse(-1);
            System.out.printf(
                    Locale.ROOT,
                    "%-25s %3s of %3s samples reported, max lag %.2f s, max error %.2f s%n",
                    phase,
                    reported.size(),
                    all.size(),
                    lag,
                    error);
        }
        assertThat(samples)
                .allSatisfy(sample -> {
                    assertThat(sample.reportedLag).isPresent();
                    assertThat(sample.error(written)).isLessThan(TOLERANCE_SECONDS);
                });
    }
}
