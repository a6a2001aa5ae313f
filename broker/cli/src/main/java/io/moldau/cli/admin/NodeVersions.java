package io.moldau.cli.admin;

import io.moldau.env.BuildInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.jspecify.annotations.Nullable;

/// The versions and commits that the nodes report. Kafka reports none.
///
/// @param configs the settings of each node, by node id
record NodeVersions(Map<Integer, Config> configs) {
    /// Returns the distinct versions, separated by commas; null if no node reports one.
    @Nullable String versions() {
        return distinct(BuildInfo.VERSION_ENTRY);
    }

    /// Returns the distinct commits, separated by commas; null if no node reports one.
    @Nullable String commits() {
        return distinct(BuildInfo.COMMIT_ENTRY);
    }

    private @Nullable String distinct(String name) {
        var values =
                configs.values().stream()
                        .map(config -> valueOf(config, name))
                        .filter(Objects::nonNull)
                        .distinct()
                        .collect(Collectors.joining(","));
        return values.isEmpty() ? null : values;
    }

    private static @Nullable String valueOf(Config config, String name) {
        var entry = config.get(name);
        return entry == null ? null : entry.value();
    }

    /// Lists the nodes of each build, if there are several.
    Optional<String> notice() {
        var nodesByBuild = new LinkedHashMap<String, List<String>>();
        configs.forEach((id, config) ->
                nodesByBuild
                        .computeIfAbsent(buildOf(config), _ -> new ArrayList<>())
                        .add(id.toString()));
        if (nodesByBuild.size() < 2) {
            return Optional.empty();
        }
        var text = new StringJoiner("; ", "The nodes run different builds: ", ".");
        nodesByBuild.forEach(
                (build, ids) -> text.add(build + " on node " + String.join(", ", ids)));
        return Optional.of(text.toString());
    }

    private static String buildOf(Config config) {
        var version = valueOf(config, BuildInfo.VERSION_ENTRY);
        return "%s (%s)".formatted(version, valueOf(config, BuildInfo.COMMIT_ENTRY));
    }
}
