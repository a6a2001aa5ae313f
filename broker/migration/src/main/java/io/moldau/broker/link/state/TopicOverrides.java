package io.moldau.broker.link.state;

import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.proto.link.CopiedState;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.NullMarked;

/// The overrides with which a copy behaves like its original in the other cluster.
///
/// An override that someone has set is copied. A value that the original inherits becomes an
/// override only if the default here differs, and is marked. After a switchover, a marked override
/// counts as inherited again, so the original does not get it.
///
/// @param forDefaults the overrides to mark
/// @param omitsTiering true if the settings for tiered storage do not follow the original
@NullMarked
record TopicOverrides(
        Map<String, String> all, Map<String, String> forDefaults, boolean omitsTiering) {
    /// @param current the overrides that the copy has
    static TopicOverrides of(
            CopiedState.Topic original,
            CopiedState.Brokers there,
            CopiedState.Brokers here,
            Map<String, String> current) {
        var chosen = new TreeMap<>(original.getOverridesMap());
        original.getDefaultOverridesList().forEach(chosen::remove);
        var forDefaults = new TreeMap<>(effectiveValues(original, there));
        if (here.containsTopicDefaults(TopicConfigs.MIN_ISR)) {
            forDefaults.putIfAbsent(TopicConfigs.MIN_ISR, derivedMinIsr(original));
        }
        forDefaults.keySet().removeAll(chosen.keySet());
        forDefaults
                .entrySet()
                .removeIf(each ->
                        each.getValue().equals(here.getTopicDefaultsMap().get(each.getKey())));
        if (original.getDefaultOverridesList().contains(TopicConfigs.MIN_ISR)
                && !here.containsTopicDefaults(TopicConfigs.MIN_ISR)) {
            // It stands for the value that this cluster derives.
            forDefaults.remove(TopicConfigs.MIN_ISR);
        }
        boolean isTiered = isSet(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, chosen);
        boolean wasTiered = isSet(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, current);
        // Records that are only in the store are deleted only if the original's were.
        boolean keepsOwn =
                !here.getHasStore()
                        || !there.getHasStore()
                        || (wasTiered
                                && !isTiered
                                && !isSet(TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG, chosen));
        if (keepsOwn || !isTiered) {
            forDefaults.keySet().removeIf(TopicConfigs::isForTieredStorage);
        }
        var all = new TreeMap<>(chosen);
        if (keepsOwn) {
            all.keySet().removeIf(TopicConfigs::isForTieredStorage);
        }
        all.putAll(forDefaults);
        current.forEach((name, value) -> {
            if (TopicConfigs.namesBrokers(name)
                    || (keepsOwn && TopicConfigs.isForTieredStorage(name))) {
                all.put(name, value);
            }
        });
        return new TopicOverrides(all, forDefaults, keepsOwn && isTiered != wasTiered);
    }

    /// `min.insync.replicas` is absent if it depends on the number of replicas.
    static Map<String, String> effectiveValues(
            CopiedState.Topic topic, CopiedState.Brokers brokers) {
        var values = new HashMap<>(brokers.getTopicDefaultsMap());
        values.putAll(topic.getOverridesMap());
        return values;
    }

    static String derivedMinIsr(CopiedState.Topic topic) {
        return Integer.toString(topic.getDefaultMinIsr());
    }

    static boolean isSet(String name, Map<String, String> overrides) {
        return Boolean.parseBoolean(overrides.getOrDefault(name, "").strip());
    }
}
