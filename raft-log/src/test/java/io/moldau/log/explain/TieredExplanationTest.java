package io.moldau.log.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogConfig;
import io.moldau.log.LogSummary;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TieredExplanationTest {
    private static final long NOW = 10_000_000;

    /// Four segments of 1 KB whose records are a minute old. The first is uploaded.
    private static TieredExplanation explanation(
            String setting, long highWatermark, long stableOffset) {
        var pair = setting.split("=", 2);
        var config = LogConfig.of(Map.of("remote.storage.enable", "true", pair[0], pair[1]));
        var segments =
                IntStream.range(0, 4)
                        .mapToObj(i ->
                                new LogSummary.Segment(
                                        10L * i, 10L * i + 10, 1024, NOW - 60_000, NOW - 60_000))
                        .toList();
        return new TieredExplanation(
                new LogSummary(segments, config.segmentMs(), NOW, null, 0, 40),
                config,
                NOW,
                highWatermark,
                stableOffset,
                10);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "local.retention.ms=1000 | 40 | 40 | 0 | DELETED | local.retention.ms is 1",
                "local.retention.bytes=1 | 40 | 40 | 0 | DELETED | local.retention.bytes is 1 B",
                "local.retention.bytes=4096 | 40 | 40 | 0 | DELETED | after another 1 KB is written",
                "local.retention.ms=1000 | 40 | 40 | 1 | UPLOADED | the upload is due",
                "local.retention.ms=1000 | 40 | 40 | 2 | UPLOADED | an older segment is uploaded first",
                "local.retention.ms=1000 | 40 | 40 | 3 | CLOSED | rolls at the next check",
                "local.retention.ms=1000 | 15 | 15 | 1 | UPLOADED | the high watermark is 15",
                "local.retention.ms=1000 | 40 | 15 | 1 | UPLOADED | a transaction is open since offset 15",
                "remote.copy.lag.ms=70000 | 40 | 40 | 1 | UPLOADED | delayed by remote.copy.lag.ms=70000",
                "remote.log.copy.disable=true | 40 | 40 | 1 | DELETED | not uploaded"
            })
    void explainsALocalSegment(
            String setting,
            long highWatermark,
            long stableOffset,
            int index,
            SegmentReport.NextAction next,
            String reason) {
        var report = explanation(setting, highWatermark, stableOffset).local(1_000).get(index);

        assertThat(report.next()).isEqualTo(next);
        assertThat(report.reason()).contains(reason);
    }

    @Test
    void sizeLimitOfRemoteSegmentsCountsBothTiers() {
        var explanation = explanation("retention.bytes=4096", 40, 40);

        var report = explanation.remote(explanation.log().segments().getFirst(), 1, NOW, 3072);

        assertThat(report.reason())
                .contains("after another 1 KB is written (retention.bytes is 4 KB)");
    }
}
