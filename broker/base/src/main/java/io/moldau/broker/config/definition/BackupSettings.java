package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.optionalString;

import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/// Defines the key and the schedule of backups.
public final class BackupSettings {
    private static final long INTERVAL_MS_MIN = 1_000;
    private static final long INTERVAL_MS_MAX = 31_536_000_000L;

    public static final Setting KEY_FILE =
            optionalString(
                    "backup.key.file",
                    "A file with the keys that encrypt the metadata in backups, one on each line. Backups require it. The first encrypts, and any decrypts. Changes of its content take effect without a restart.");
    public static final Setting INTERVAL_MS =
            ofLong(
                            "backup.interval.ms",
                            -1,
                            "The time between the beginnings of scheduled backups; -1 means none.")
                    .withValidator(
                            LambdaValidator.with(
                                    BackupSettings::validateInterval,
                                    () ->
                                            "-1 or [%s,...,%s]"
                                                    .formatted(INTERVAL_MS_MIN, INTERVAL_MS_MAX)))
                    .clusterWide();
    public static final Setting RETENTION_MS =
            ofLong(
                            "backup.retention.ms",
                            604_800_000,
                            "How long a scheduled backup is kept; -1 means no limit. The newest one never expires, nor does the newest complete one, or one from moldau backup create.")
                    .withValidator(Range.atLeast(-1))
                    .clusterWide();
    public static final Setting TOPICS =
            optionalString(
                            "backup.topics",
                            "A regular expression that matches the whole names of the topics in scheduled backups. If it is not set, they have all topics.")
                    .withValidator(
                            LambdaValidator.with(
                                    BackupSettings::validatePattern, () -> "a regular expression"))
                    .clusterWide();
    public static final Setting UPLOAD_RATE =
            ofLong(
                            "backup.max.bytes.per.second",
                            100 << 20,
                            "The limit on the bytes per second that each node uploads for a backup, or copies after the restore of a tiered topic.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();

    public static final Setting VERIFY_INTERVAL_MS =
            ofLong(
                            "backup.verify.interval.ms",
                            604_800_000,
                            "How often one broker reads all objects of the retained backups and compares them with their checksums; -1 means never.")
                    .withValidator(
                            LambdaValidator.with(
                                    BackupSettings::validateInterval,
                                    () ->
                                            "-1 or [%s,...,%s]"
                                                    .formatted(INTERVAL_MS_MIN, INTERVAL_MS_MAX)))
                    .clusterWide();

    public static final Setting VERIFY_RATE =
            ofLong(
                            "backup.verify.max.bytes.per.second",
                            10 << 20,
                            "The limit on the average bytes per second that the verification of backups reads.")
                    .withValidator(Range.atLeast(1))
                    .clusterWide();

    public static final List<Setting> ALL =
            List.of(
                    KEY_FILE,
                    INTERVAL_MS,
                    RETENTION_MS,
                    TOPICS,
                    UPLOAD_RATE,
                    VERIFY_INTERVAL_MS,
                    VERIFY_RATE);

    private BackupSettings() {}

    private static void validateInterval(String name, @Nullable Object value) {
        if (value instanceof Long ms
                && ms != -1
                && (ms < INTERVAL_MS_MIN || ms > INTERVAL_MS_MAX)) {
            throw new ConfigException(
                    name, value, "Value must be -1, or between a second and a year");
        }
    }

    private static void validatePattern(String name, @Nullable Object value) {
        try {
            Pattern.compile(String.valueOf(value));
        } catch (PatternSyntaxException invalid) {
            throw new ConfigException(
                    name, value, "Not a regular expression: " + invalid.getDescription());
        }
    }
}
