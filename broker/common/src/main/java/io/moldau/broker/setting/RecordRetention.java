package io.moldau.broker.setting;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_DELETE;
import static org.apache.kafka.common.config.TopicConfig.DELETE_RETENTION_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_MS_CONFIG;

import io.moldau.env.UnitFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Which records a topic's settings keep. Comparing two shows whether a change of settings deletes
/// records. The local retention of a tiered topic is no part of it, because it deletes only copies
/// of what the object store has.
///
/// A limit that does not apply is `Long.MAX_VALUE`.
@NullMarked
public record RecordRetention(
        long ageMs,
        long partitionBytes,
        boolean compacts,
        long tombstoneAgeMs,
        long compactionLagMs,
        boolean isTiered,
        boolean mayDropTier) {
    private static final Set<String> SETTINGS =
            Set.of(
                    CLEANUP_POLICY_CONFIG,
                    RETENTION_MS_CONFIG,
                    RETENTION_BYTES_CONFIG,
                    DELETE_RETENTION_MS_CONFIG,
                    MIN_COMPACTION_LAG_MS_CONFIG,
                    REMOTE_LOG_STORAGE_ENABLE_CONFIG,
                    REMOTE_LOG_DELETE_ON_DISABLE_CONFIG);

    /// Records that were kept, and no longer are.
    ///
    /// @param limit in bytes for `SIZE`, and otherwise the age in milliseconds from which a record
    ///   is affected
    public record Loss(Kind kind, long limit) {
        public enum Kind {
            AGE,
            SIZE,
            COMPACTION,
            TOMBSTONES,
            REMOTE
        }

        /// Returns a phrase such as `deletes records older than 7 ms`.
        public String description() {
            return switch (kind) {
                case AGE -> "deletes records older than " + UnitFormat.duration(limit);
                case SIZE ->
                        "deletes records beyond %s per partition".formatted(UnitFormat.size(limit));
                case COMPACTION ->
                        "deletes all but the last record of each key"
                                + (limit == 0 ? "" : " after " + UnitFormat.duration(limit));
                case TOMBSTONES -> "deletes tombstones after " + UnitFormat.duration(limit);
                case REMOTE -> "deletes the records that only the object store has";
            };
        }
    }

    /// @param settings returns the valid value that a topic setting has in effect, or null if the
    ///   broker does not know the setting
    public static RecordRetention of(Function<String, @Nullable String> settings) {
        var policy = List.of(valueOf(settings, CLEANUP_POLICY_CONFIG).split("\\s*,\\s*", -1));
        boolean deletes = policy.contains(CLEANUP_POLICY_DELETE);
        boolean compacts = policy.contains(CLEANUP_POLICY_COMPACT);
        return new RecordRetention(
                limit(deletes, valueOf(settings, RETENTION_MS_CONFIG)),
                limit(deletes, valueOf(settings, RETENTION_BYTES_CONFIG)),
                compacts,
                limit(compacts, valueOf(settings, DELETE_RETENTION_MS_CONFIG)),
                limit(compacts, valueOf(settings, MIN_COMPACTION_LAG_MS_CONFIG)),
                Boolean.parseBoolean(valueOf(settings, REMOTE_LOG_STORAGE_ENABLE_CONFIG)),
                Boolean.parseBoolean(valueOf(settings, REMOTE_LOG_DELETE_ON_DISABLE_CONFIG)));
    }

    private static String valueOf(Function<String, @Nullable String> settings, String name) {
        return Objects.requireNonNullElse(settings.apply(name), "").strip();
    }

    private static long limit(boolean applies, String value) {
        long number = applies && !value.isEmpty() ? Long.parseLong(value) : -1;
        return number < 0 ? Long.MAX_VALUE : number;
    }

    /// Returns true for the topic settings that [#of] reads, for the broker settings that are their
    /// defaults, and for the retention of backups.
    public static boolean isRetentionSetting(String name) {
        return name.equals("backup.retention.ms")
                || SETTINGS.contains(name.replaceFirst("^log\\.(cleaner\\.)?", ""));
    }

    /// Returns what `before` keeps and this does not.
    public List<Loss> lossesSince(RecordRetention before) {
        var losses = new ArrayList<Loss>();
        if (ageMs < before.ageMs) {
            losses.add(new Loss(Loss.Kind.AGE, ageMs));
        }
        if (partitionBytes < before.partitionBytes) {
            losses.add(new Loss(Loss.Kind.SIZE, partitionBytes));
        }
        if (compactionLagMs < before.compactionLagMs) {
            losses.add(new Loss(Loss.Kind.COMPACTION, compactionLagMs));
        }
        if (before.compacts && tombstoneAgeMs < before.tombstoneAgeMs) {
            losses.add(new Loss(Loss.Kind.TOMBSTONES, tombstoneAgeMs));
        }
        if (before.isTiered && !isTiered && mayDropTier) {
            losses.add(new Loss(Loss.Kind.REMOTE, 0));
        }
        return losses;
    }
}
