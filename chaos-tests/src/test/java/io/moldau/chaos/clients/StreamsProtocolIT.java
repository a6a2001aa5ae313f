package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Runs [StreamsProtocolApp] on three nodes while instances and nodes are killed and instances are
/// added. The output must equal that of a run without faults.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tier.FULL)
class StreamsProtocolIT {

    private ClusterProcess cluster;

    @BeforeAll
    void startCluster() {
        cluster =
                AcceptanceSupport.startCluster(
                        "streams-protocol",
                        3,
                        "group.streams.session.timeout.ms=6000",
                        "group.streams.heartbeat.interval.ms=500",
                        "group.streams.acceptable.recovery.lag=100",
                        "offsets.topic.num.partitions=3");
    }

    @AfterAll
    void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void countsEachRecordOnceAndMovesTasksOnlyAfterTheirWarmup() throws Exception {
        try (var app = new CountingApplication(cluster, "4.4.0")) {
            var first = app.startInstance();
            var second = app.startInstance();
            app.awaitStable(2);
            app.send(10_000);
            app.awaitOutput(1);
            second.process().destroyForcibly();
            app.restartCoordinator();
            app.send(10_000);
            app.awaitStable(1);
            app.awaitOutput(20_000);

            var added = app.startInstance();
            app.awaitStable(2);
            app.send(1_000);
            app.awaitOutput(21_000);
            assertWarmedUp(Files.readString(added.log()));

            app.send(5_000);
            first.process().destroyForcibly();
            app.restartCoordinator();
            app.send(4_000);
            app.assertCountedOnce();
            assertThat(app.describe().topologyDescription()).isPresent();
        }
    }

    /// Kafka Streams 4.2 reports no task offsets, so its tasks move without a warm-up.
    @Test
    void olderClientCountsEachRecordOnceWhileAnInstanceIsAdded() throws Exception {
        try (var app = new CountingApplication(cluster, "4.2.1")) {
            app.startInstance();
            app.send(2_000);
            app.awaitOutput(1);

            app.startInstance();
            app.awaitStable(2);
            app.send(2_000);

            app.assertCountedOnce();
        }
    }

    /// The added instance has half of the stateful tasks. Each must have been a replica first, and
    /// must have had most of its changelog when it became active.
    private static void assertWarmedUp(String log) {
        log.lines()
                .filter(line -> line.matches("(replica|active) .*"))
                .forEach(System.out::println);
        var promotions =
                Pattern.compile("replica (\\d+) PROMOTED at (\\d+)")
                        .matcher(log)
                        .results()
                        .toList();
        assertThat(promotions)
                .as(log)
                .hasSize(CountingApplication.PARTITIONS / 2)
                .allSatisfy(promotion ->
                        assertThat(Long.parseLong(promotion.group(2))).isGreaterThan(1_000));
        var restorations =
                Pattern.compile("active \\d+ restores from (\\d+) to (\\d+)")
                        .matcher(log)
                        .results()
                        .toList();
        assertThat(restorations)
                .as(log)
                .allSatisfy(range ->
                        assertThat(Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)))
                                .isLessThanOrEqualTo(100));
    }
}
