package io.moldau.cli.admin;

import io.moldau.env.UnitFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A planned change of a topic's setting.
///
/// @param before the effective value; null if it is unknown
/// @param policy the topic's `cleanup.policy` after all changes
@NullMarked
record SettingChange(
        String topic, String name, @Nullable String before, String after, Set<String> policy) {
    private static final String DELETE = TopicConfig.CLEANUP_POLICY_DELETE;
    private static final String COMPACT = TopicConfig.CLEANUP_POLICY_COMPACT;

    static List<SettingChange> of(String topic, Config current, Map<String, String> changed) {
        var name = TopicConfig.CLEANUP_POLICY_CONFIG;
        var policy =
                itemsOf(changed.containsKey(name) ? changed.get(name) : valueOf(current, name));
        return changed.entrySet().stream()
                .map(each ->
                        new SettingChange(
                                topic,
                                each.getKey(),
                                valueOf(current, each.getKey()),
                                each.getValue(),
                                policy))
                .toList();
    }

    private static @Nullable String valueOf(Config config, String name) {
        var entry = config.get(name);
        return entry == null ? null : entry.value();
    }

    private static Set<String> itemsOf(@Nullable String list) {
        return list == null ? Set.of() : Set.copyOf(List.of(list.strip().split("\\s*,\\s*", -1)));
    }

    boolean removesRecords() {
        return removal() != null;
    }

    String describe() {
        var removal = removal();
        return "Would set %s of %s to %s%s%s."
                .formatted(
                        name,
                        topic,
                        after,
                        before == null || before.equals(after) ? "" : " (now %s)".formatted(before),
                        removal == null ? "" : ", which " + removal);
    }

    /// Returns what the topic would lose that it keeps now.
    private @Nullable String removal() {
        return switch (name) {
            case TopicConfig.RETENTION_MS_CONFIG ->
                    policy.contains(DELETE) && isLower()
                            ? "deletes records older than " + UnitFormat.duration(limit(after))
                            : null;
            case TopicConfig.RETENTION_BYTES_CONFIG ->
                    policy.contains(DELETE) && isLower()
                            ? "deletes records beyond %s per partition"
                                    .formatted(UnitFormat.size(limit(after)))
                            : null;
            case TopicConfig.DELETE_RETENTION_MS_CONFIG ->
                    policy.contains(COMPACT) && isLower() ? "deletes tombstones earlier" : null;
            case TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG ->
                    policy.contains(COMPACT) && isLower()
                            ? "deletes a key's older records earlier"
                            : null;
            case TopicConfig.CLEANUP_POLICY_CONFIG -> removalByPolicy();
            case TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG ->
                    Boolean.parseBoolean(before) && !Boolean.parseBoolean(after.strip())
                            ? "deletes the records that only the object store has"
                            : null;
            default -> null;
        };
    }

    private @Nullable String removalByPolicy() {
        var effects = new ArrayList<String>();
        if (policy.contains(DELETE) && !itemsOf(before).contains(DELETE)) {
            effects.add("deletes records beyond the retention");
        }
        if (policy.contains(COMPACT) && !itemsOf(before).contains(COMPACT)) {
            effects.add("deletes all but the last record of each key");
        }
        return effects.isEmpty() ? null : String.join(" and ", effects);
    }

    private boolean isLower() {
        return before != null && limit(after) < limit(before);
    }

    /// The broker has validated the number. A negative one means no limit.
    private static long limit(String value) {
        long number = Long.parseLong(value.strip());
        return number < 0 ? Long.MAX_VALUE : number;
    }
}
