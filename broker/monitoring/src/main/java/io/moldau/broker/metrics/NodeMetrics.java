package io.moldau.broker.metrics;

import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a node's [MetricSource]s on demand and renders them for Prometheus. Not thread-safe.
public final class NodeMetrics {
    private static final ExpositionFormatWriter TEXT = PrometheusTextFormatWriter.create();
    private static final ExpositionFormatWriter OPEN_METRICS = OpenMetricsTextFormatWriter.create();
    private static final int INITIAL_BUFFER_BYTES = 64 * 1024;

    private final Supplier<List<MetricSource>> sourceFactory;
    private final SeriesLimit seriesLimit = new SeriesLimit();
    private int lastBytes = INITIAL_BUFFER_BYTES;

    /// Created at the first scrape, so that a node that is never scraped does not need them.
    private @Nullable List<MetricSource> sources;

    /// @param sourceFactory creates new sources; called at the first scrape
    public NodeMetrics(Supplier<List<MetricSource>> sourceFactory) {
        this.sourceFactory = sourceFactory;
    }

    /// The response to one scrape.
    ///
    /// @param body valid up to `length`; must not be modified
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record ScrapeResponse(String contentType, byte[] body, int length) {}

    /// @param acceptHeader the `Accept` header, which selects OpenMetrics or, by default, the
    ///   Prometheus text format
    public ScrapeResponse scrape(@Nullable String acceptHeader) {
        boolean openMetrics = OPEN_METRICS.accepts(acceptHeader);
        var writer = openMetrics ? OPEN_METRICS : TEXT;
        var buffer = new ScrapeBuffer(lastBytes + lastBytes / 8);
        var sink = new PrometheusMetricSink(buffer, openMetrics);
        read(sink);
        try {
            writer.write(buffer, new MetricSnapshots(sink.snapshots()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        lastBytes = buffer.length();
        return new ScrapeResponse(writer.getContentType(), buffer.bytes(), buffer.length());
    }

    void read(MetricSink sink) {
        if (sources == null) {
            sources = sourceFactory.get();
        }
        long nowNanos = System.nanoTime();
        for (var source : sources) {
            source.collect(sink, seriesLimit, nowNanos);
        }
        seriesLimit.report(sink);
        sink.gauge(
                ScrapeFilter.HIDDEN_SERIES,
                "Series omitted from this scrape because its client has no login or may not describe what they name",
                0);
    }
}
