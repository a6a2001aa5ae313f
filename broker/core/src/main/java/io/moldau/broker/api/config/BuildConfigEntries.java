package io.moldau.broker.api.config;

import io.moldau.broker.config.ConfigEntry;
import io.moldau.env.BuildInfo;
import java.util.List;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// Reports the version and the commit of a node as read-only config entries.
public final class BuildConfigEntries {
    static final List<ConfigEntry> ALL =
            List.of(
                    entry(
                            BuildInfo.COMMIT_ENTRY,
                            BuildInfo.commit(),
                            "The commit that this node was built from."),
                    entry(
                            BuildInfo.VERSION_ENTRY,
                            BuildInfo.version(),
                            "The version of Moldau on this node."));

    private BuildConfigEntries() {}

    private static ConfigEntry entry(String name, String value, String documentation) {
        return ConfigEntry.informational(name, value, ConfigType.STRING, documentation);
    }
}
