package io.moldau.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScrapedMetricsTest {
    @Test
    void parsesLabelValuesWithQuotesBracesAndNewlines() {
        var metrics =
                ScrapedMetrics.parse(
                        List.of(
                                "# TYPE kafka_consumergroup_members gauge",
                                "kafka_consumergroup_members{consumergroup=\"a\\\"},\\\\n\\nb\"} 2.0",
                                "process_cpu_seconds_total 1.5E2",
                                "unknown{x=\"y\"} 1"));

        assertThat(metrics.series("kafka_consumergroup_members"))
                .isEqualTo(Map.of(Map.of("consumergroup", "a\"},\\n\nb"), 2.0));
        assertThat(metrics.value("process_cpu_seconds_total")).isEqualTo(150);
        assertThat(metrics.series("unknown")).isEmpty();
    }
}
