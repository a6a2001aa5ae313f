package io.moldau.broker.app.backup;

import io.moldau.broker.backup.work.BackupOptions.Schedule;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.definition.BackupSettings;
import java.util.function.Supplier;

/// Reads the schedule from the dynamic settings. It compiles the expression only when they change.
/// Thread-safe.
public final class ScheduleReader implements Supplier<Schedule> {
    private volatile Schedule schedule;

    public ScheduleReader(ConfigService settings) {
        settings.onBrokerConfigChanged(this::read);
        synchronized (this) {
            schedule = of(settings.current());
        }
    }

    private synchronized void read(BrokerConfig config) {
        schedule = of(config);
    }

    private static Schedule of(BrokerConfig config) {
        return new Schedule(
                config.getLong(BackupSettings.INTERVAL_MS),
                config.getLong(BackupSettings.RETENTION_MS),
                BackupSetup.scheduledTopics(config),
                config.getLong(BackupSettings.VERIFY_INTERVAL_MS),
                config.getLong(BackupSettings.VERIFY_RATE));
    }

    @Override
    public Schedule get() {
        return schedule;
    }
}
