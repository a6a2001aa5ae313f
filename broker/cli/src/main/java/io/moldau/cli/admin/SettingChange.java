package io.moldau.cli.admin;

import io.moldau.broker.setting.RecordRetention;
import io.moldau.broker.setting.RecordRetention.Loss;
import io.moldau.cli.common.Lookups;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A planned change of a topic's setting.
///
/// @param before the effective value; null if it is unknown
/// @param losses what the topic would keep if only the other changes were made
@NullMarked
record SettingChange(
        String topic, String name, @Nullable String before, String after, List<Loss> losses) {
    /// @param changed values that the broker has validated
    static List<SettingChange> of(String topic, Config current, Map<String, String> changed) {
        var all = retention(current, changed);
        return changed.entrySet().stream()
                .map(each -> {
                    var others = new HashMap<>(changed);
                    others.remove(each.getKey());
                    var entry = current.get(each.getKey());
                    return new SettingChange(
                            topic,
                            each.getKey(),
                            entry == null ? null : entry.value(),
                            each.getValue(),
                            all.lossesSince(retention(current, others)));
                })
                .toList();
    }

    private static RecordRetention retention(Config current, Map<String, String> changed) {
        return RecordRetention.of(
                name -> changed.getOrDefault(name, Lookups.value(current, name, "")));
    }

    boolean removesRecords() {
        return !losses.isEmpty();
    }

    String describe() {
        return "Would set %s of %s to %s%s%s."
                .formatted(
                        name,
                        topic,
                        after,
                        before == null || before.equals(after) ? "" : " (now %s)".formatted(before),
                        losses.isEmpty()
                                ? ""
                                : losses.stream()
                                        .map(Loss::description)
                                        .collect(Collectors.joining(" and ", ", which ", "")));
    }
}
