package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.TestNodes;
import io.moldau.env.Clock;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A group that has been empty for six and a half days.
class OffsetExpiryNoticeTest {
    private static final long ALMOST_A_WEEK_MS = TimeUnit.HOURS.toMillis(6 * 24 + 12);

    @TempDir Path directory;

    /// Returns the system clock, with the wall time advanced by `aheadMs`.
    private static Clock clock(AtomicLong aheadMs) {
        return new Clock() {
            @Override
            public long wallMs() {
                return Clock.system().wallMs() + aheadMs.get();
            }

            @Override
            public long monotonicNanos() {
                return Clock.system().monotonicNanos();
            }
        };
    }

    @Test
    void isReportedByMetricsAndByGroupsDescribe() throws Exception {
        var aheadMs = new AtomicLong();
        var frequentChecks = Map.of("offsets.retention.check.interval.ms", "50");
        try (var node = TestNodes.monitored(directory, clock(aheadMs), frequentChecks)) {
            node.commands().output("topics", "create", "orders", "-p", "1");
            node.clients().commit("billing", "orders", 0);
            var before = node.commands().output("groups", "describe", "billing");

            aheadMs.set(ALMOST_A_WEEK_MS);

            await().untilAsserted(() ->
                    assertThat(node.metrics())
                            .anyMatch(line ->
                                    line.matches(
                                            "moldau_consumergroup_offsets_expire_seconds\\{consumergroup=\"billing\"}"
                                                    + " 4\\d{4}\\.\\d+")));
            assertThat(before).doesNotContain("expire");
            assertThat(node.commands().output("groups", "describe", "billing"))
                    .contains(
                            "1 of its offsets expires in 11 hours unless a member resumes"
                                    + " consuming.");
            assertThat(node.commands().output("groups", "describe", "billing", "--format", "json"))
                    .containsPattern("\"offsetsExpireInMs\":4\\d{7}\\b");
        }
    }
}
