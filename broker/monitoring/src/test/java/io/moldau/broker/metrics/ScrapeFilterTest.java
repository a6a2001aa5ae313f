package io.moldau.broker.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ScrapeFilterTest {
    private static final String OPEN_METRICS = "application/openmetrics-text; version=1.0.0";

    private final ScrapeFilter filter = new ScrapeFilter();

    /// @param series the labels of each series of the family `pushed`
    private String scrape(String accept, Set<String> groups, List<List<String>> series) {
        var source =
                new MetricSource() {
                    @Override
                    protected void collect(MetricSink sink, SeriesLimit limit, long nowNanos) {
                        sink.gauges("pushed", "A {b}", MetricRows.of(series, row -> row), _ -> 1);
                        sink.gauge("plain", "Plain", 2);
                    }
                };
        var all = new NodeMetrics(() -> List.of(source)).scrape(accept);
        var visible = filter.apply(all, _ -> Set.of(), _ -> groups);
        return new String(visible.body(), 0, visible.length(), UTF_8);
    }

    @Test
    void anUndeclaredLabelHidesItsSeriesAndTheNameOfTheFamily() {
        assertThat(scrape("", Set.of(), List.of(List.of("partition", "0", "user", "ann"))))
                .doesNotContain("pushed", "ann")
                .startsWith("# HELP plain Plain\n# TYPE plain gauge\nplain 2.0\n")
                .endsWith("_series gauge\nmoldau_metrics_hidden_series 1.0\n");
    }

    @Test
    void aNameWithTheSyntaxOfTheFormatIsAuthorizedAsItIs() {
        var visible = "a\\\",x=\"}\r\né";
        var series = List.of(List.of("group", visible), List.of("group", "b\"} 1\n# secret"));

        assertThat(scrape("", Set.of(visible), series))
                .contains("# TYPE pushed gauge\npushed{group=\"a\\\\\\\",x=\\\"}\r\\né\"} 1.0\n")
                .doesNotContain("secret");
    }

    @Test
    void aDirectoryKeepsItsAliasBetweenScrapes() {
        scrape("", Set.of(), List.of(List.of("dir", "/a"), List.of("dir", "/b")));

        assertThat(scrape("", Set.of(), List.of(List.of("dir", "/b"), List.of("dir", ""))))
                .contains("pushed{dir=\"hidden-2\"} 1.0\npushed{dir=\"\"} 1.0\n");
    }

    @Test
    void openMetricsKeepsItsLastLine() {
        assertThat(scrape(OPEN_METRICS, Set.of(), List.of(List.of("topic", "orders"))))
                .containsOnlyOnce("# TYPE moldau_metrics_hidden_series gauge\n")
                .endsWith("\nmoldau_metrics_hidden_series 1.0\n# EOF\n");
    }
}
