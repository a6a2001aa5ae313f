package io.moldau.broker.app.backup;

import io.moldau.broker.metrics.MetricSink;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.SeriesLimit;
import io.moldau.proto.backup.Backup;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// The metrics of backups. All except the failing tasks come from the metadata, so every broker
/// reports the same.
public final class BackupMetrics extends MetricSource {
    private final Supplier<ScheduleHealth> source;
    private final IntSupplier failingTasks;
    private final boolean isConfigured;

    public BackupMetrics(Supplier<ScheduleHealth> source, IntSupplier failingTasks) {
        this(source, failingTasks, true);
    }

    /// For a node without the settings of backups, which reports them only if a schedule needs
    /// attention.
    public static BackupMetrics whileOverdue(Supplier<ScheduleHealth> source) {
        return new BackupMetrics(source, () -> 0, false);
    }

    private BackupMetrics(
            Supplier<ScheduleHealth> source, IntSupplier failingTasks, boolean isConfigured) {
        this.isConfigured = isConfigured;
        this.source = source;
        this.failingTasks = failingTasks;
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        var health = source.get();
        if (!isConfigured && health.overdue().isEmpty()) {
            return;
        }
        var complete = health.image().backups().complete();
        var state = health.image().backups().state();
        var last = complete.isEmpty() ? Backup.getDefaultInstance() : complete.getLast();
        sink.gauge("moldau_backup_complete", "Backups that can be restored", complete.size());
        sink.gauge(
                "moldau_backup_last_timestamp_seconds",
                "When the last complete backup began; 0 if there is none",
                last.getBegunMs() / 1000.0);
        sink.gauge(
                "moldau_backup_age_seconds",
                "Time since the last complete backup began, or since 1970 if there is none",
                Math.max(0, health.nowMs() - last.getBegunMs()) / 1000.0);
        sink.gauge(
                "moldau_backup_last_size_bytes",
                "Records in the last complete backup, including tiered ones",
                last.getSizeBytes() + last.getTieredBytes());
        sink.gauge(
                "moldau_backup_last_uploaded_bytes",
                "Records that the last complete backup has uploaded",
                last.getUploadedBytes());
        sink.gauge(
                "moldau_backup_in_progress",
                "1 while a backup is requested or running",
                state.hasRequest() ? 1 : 0);
        sink.gauge(
                "moldau_backup_restore_in_progress",
                "1 while a topic or the cluster is being restored",
                state.hasRestore() ? 1 : 0);
        sink.gauge(
                "moldau_backup_failed_attempts",
                "Failed attempts of the backup in progress",
                state.getRequest().getFailures());
        sink.gauge(
                "moldau_backup_overdue",
                "1 if scheduled backups are overdue, or cannot be made with these settings",
                health.overdue().isPresent() ? 1 : 0);
        sink.gauge(
                "moldau_backup_failing",
                "1 if backups are scheduled and the last one has failed; if the latest backup is incomplete, one is damaged or the brokers' keys differ; or if this node's work for backups and restores keeps failing",
                health.failing().isPresent()
                                || failingTasks.getAsInt() > 0
                                || health.incomplete().isPresent()
                                || health.damagedCount() > 0
                                || !health.keyDifferences().isEmpty()
                        ? 1
                        : 0);
        sink.gauge(
                "moldau_backup_damaged",
                "Backups that need missing or corrupt objects",
                health.damagedCount());
    }
}
