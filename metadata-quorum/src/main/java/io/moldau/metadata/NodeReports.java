package io.moldau.metadata;

import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What each node reports about its last start, such as its static settings and its directories.
///
/// A report consists of entries in the node's dynamic config, which no client can set or see. Their
/// keys have a prefix with a colon, which no setting's name contains.
@NullMarked
public final class NodeReports {
    private static final String PREFIX = "started-with:";

    private NodeReports() {}

    /// Returns the key of the config entry that reports `name`.
    public static String key(String name) {
        return PREFIX + name;
    }

    /// Returns true if a config entry belongs to a report instead of being a setting.
    public static boolean isReport(String key) {
        return key.startsWith(PREFIX);
    }

    /// Returns the resource with a node's dynamic config and its report.
    public static ConfigResource resource(int nodeId) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(nodeId));
    }

    /// Returns null if the node has not reported `name`.
    public static @Nullable String value(int nodeId, String name, ClusterImage image) {
        return image.configs(resource(nodeId)).get(key(name));
    }

    /// Returns all values that the node has reported, by name.
    public static Map<String, String> of(int nodeId, ClusterImage image) {
        var report = new HashMap<String, String>();
        image.configs(resource(nodeId))
                .forEach((key, value) -> {
                    if (isReport(key)) {
                        report.put(key.substring(PREFIX.length()), value);
                    }
                });
        return report;
    }

    /// Returns the command that reports `values` for `names`, and deletes the names without a
    /// value. Empty if the report is up to date.
    public static Optional<AlterConfigs> update(
            int nodeId, Collection<String> names, Map<String, String> values, ClusterImage image) {
        var changes = new ArrayList<ConfigChange>();
        for (var name : names.stream().sorted().toList()) {
            var value = values.get(name);
            if (!Objects.equals(value, value(nodeId, name, image))) {
                changes.add(
                        value == null
                                ? ConfigChange.delete(key(name))
                                : ConfigChange.set(key(name), value));
            }
        }
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(new AlterConfigs(resource(nodeId), changes, false));
    }

    /// Like [#update(int, Collection, Map, ClusterImage)], for one value.
    public static Optional<AlterConfigs> update(
            int nodeId, String name, String value, ClusterImage image) {
        return update(nodeId, List.of(name), Map.of(name, value), image);
    }
}
