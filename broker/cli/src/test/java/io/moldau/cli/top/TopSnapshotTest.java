package io.moldau.cli.top;

import static io.moldau.cli.top.ScrapeFixture.row;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TopSnapshotTest {
    private static final String BYTES =
            "kafka_server_brokertopicmetrics_bytesin_total{topic='orders'} %s\n"
                    + "kafka_topic_partitions{topic='orders'} 3";
    private static final String COMMITTED =
            "kafka_consumergroup_current_offset{consumergroup='billing',partition='0',topic='orders'}"
                    + " %s\n"
                    + "kafka_consumergroup_lag{consumergroup='billing',partition='0',topic='orders'} 0";

    @Test
    void sumsTheTrafficOfATopicOverAllNodes() {
        var snapshot =
                new ScrapeFixture()
                        .node(1, BYTES.formatted(1000), BYTES.formatted(1200))
                        .node(2, BYTES.formatted(5000), BYTES.formatted(5400))
                        .snapshot();

        assertThat(row(snapshot, TopSection.TOPICS, "orders"))
                .containsEntry("receivedBytesPerSecond", 300L)
                .containsEntry("partitions", 3L);
    }

    @Test
    void aSumThatLacksANodeIsUnknown() {
        var snapshot =
                new ScrapeFixture()
                        .node(1, BYTES.formatted(1000) + "\n" + COMMITTED.formatted(100))
                        .unreachableNode(2, "No metrics.")
                        .snapshot();

        assertThat(row(snapshot, TopSection.TOPICS, "orders"))
                .containsEntry("receivedBytesPerSecond", null)
                .containsEntry("sizeBytes", null)
                .containsEntry("partitions", 3L);
        assertThat(row(snapshot, TopSection.GROUPS, "billing"))
                .containsEntry("lag", null)
                .containsEntry("members", null);
    }

    @Test
    void dataWhoseRefreshIsOverdueIsNotFreeOfProblems() {
        var snapshot = new ScrapeFixture().node(1, BYTES.formatted(1000)).snapshot();

        assertThat(TopScreen.text(snapshot.staleIfOverdue(4_000)))
                .contains("No problems detected.");
        assertThat(TopScreen.text(snapshot.staleIfOverdue(4_001)))
                .contains("! The data is stale: the refresh is overdue.")
                .doesNotContain("No problems detected.");
    }

    @Test
    void handlesACounterResetAfterARestart() {
        var snapshot =
                new ScrapeFixture()
                        .node(1, BYTES.formatted(1_000_000), BYTES.formatted(600))
                        .snapshot();

        assertThat(row(snapshot, TopSection.TOPICS, "orders"))
                .containsEntry("receivedBytesPerSecond", 300L);
    }

    @Test
    void computesTheConsumptionRateAcrossALeaderChange() {
        var snapshot =
                new ScrapeFixture()
                        .node(1, COMMITTED.formatted(100), "")
                        .node(2, "", COMMITTED.formatted(180))
                        .snapshot();

        assertThat(row(snapshot, TopSection.GROUPS, "billing"))
                .containsEntry("recordsPerSecond", 40.0);
    }

    @Test
    void computesLatencyFromTheRequestsBetweenTheScrapes() {
        var buckets =
                """
                moldau_request_seconds_bucket{request='Produce',le='0.001'} %s
                moldau_request_seconds_bucket{request='Produce',le='0.01'} %s
                moldau_request_seconds_bucket{request='Produce',le='+Inf'} %s
                """;
        var snapshot =
                new ScrapeFixture()
                        .node(1, buckets.formatted(0, 0, 5000), buckets.formatted(0, 100, 5100))
                        .snapshot();

        assertThat(row(snapshot, TopSection.REQUESTS, "Produce"))
                .containsEntry("perSecond", 50.0)
                .containsEntry("medianMs", 5.5)
                .containsEntry("p99Ms", 9.9);
    }
}
