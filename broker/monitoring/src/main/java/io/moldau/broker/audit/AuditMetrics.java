package io.moldau.broker.audit;

import io.moldau.broker.metrics.MetricSink;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.SeriesLimit;

/// The metrics of the audit log.
public final class AuditMetrics extends MetricSource {
    private final AuditWriter writer;

    public AuditMetrics(AuditLog log) {
        this.writer = log.writer();
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        sink.gauge(
                "moldau_audit_log_queued_lines",
                "Lines that are not yet written to audit.log.file, if it is set",
                (double) writer.queuedLines());
        sink.gauge(
                "moldau_audit_log_failing",
                "1 if the last write to audit.log.file failed or has taken 10 seconds so far",
                writer.isFailing() ? 1.0 : 0.0);
        sink.counter(
                "moldau_audit_log_dropped_lines",
                "Lines that were lost because audit.log.file could not be written in time",
                writer.droppedLines());
    }
}
