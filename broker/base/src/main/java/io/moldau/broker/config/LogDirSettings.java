package io.moldau.broker.config;

import io.moldau.broker.config.definition.DiskSettings;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CordonedLogDirs;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.NodeReports;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/// Validates `cordoned.log.dirs` against this node's directories, and reports both to the cluster;
/// see [CordonedLogDirs].
public final class LogDirSettings {
    private LogDirSettings() {}

    /// Returns the reason why the value is invalid for this node, if it is.
    public static Optional<String> validationError(SettingValues config) {
        var cordoned = config.getList(DiskSettings.CORDONED_LOG_DIRS);
        var directories = directoriesOf(config);
        var unknown =
                cordoned.stream()
                        .filter(item -> !directories.contains(CordonedLogDirs.canonical(item)))
                        .toList();
        return unknown.isEmpty() || cordoned.equals(List.of(CordonedLogDirs.ALL))
                ? Optional.empty()
                : Optional.of(
                        "%s names %s, which is not in log.dirs: use some of %s, or only *."
                                .formatted(
                                        CordonedLogDirs.SETTING,
                                        String.join(", ", unknown),
                                        String.join(",", directories)));
    }

    private static List<String> directoriesOf(SettingValues config) {
        return NodeDirectories.logDirs(config).stream()
                .map(path -> CordonedLogDirs.canonical(path.toString()))
                .toList();
    }

    /// Returns the command that updates the node's report, unless that is up to date.
    static Optional<AlterConfigs> reportCommand(
            int nodeId, SettingValues staticConfig, ClusterImage image) {
        var cordoned =
                staticConfig.getList(DiskSettings.CORDONED_LOG_DIRS).stream()
                        .map(CordonedLogDirs::canonical)
                        .toList();
        var report = new HashMap<String, String>();
        report.put(CordonedLogDirs.SETTING, String.join(",", cordoned));
        report.put(CordonedLogDirs.DIRECTORIES, String.join(",", directoriesOf(staticConfig)));
        var names = List.copyOf(report.keySet());
        report.values().removeIf(String::isEmpty);
        return NodeReports.update(nodeId, names, report, image);
    }
}
