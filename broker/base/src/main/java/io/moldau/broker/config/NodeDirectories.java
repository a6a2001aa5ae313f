package io.moldau.broker.config;

import io.moldau.broker.config.definition.NodeSettings;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Where the settings place a node's partitions and its metadata.
@NullMarked
public final class NodeDirectories {
    /// The subdirectory of the metadata directory that holds the log and the identity of the
    /// metadata quorum.
    public static final String QUORUM_DIR_NAME = "quorum";

    private NodeDirectories() {}

    static List<Path> logDirs(SettingValues settings) {
        List<String> dirs = settings.getList(NodeSettings.LOG_DIRS);
        return (dirs.isEmpty() ? settings.getList(NodeSettings.LOG_DIR) : dirs)
                .stream().map(Path::of).toList();
    }

    static Path metadataDir(SettingValues settings) {
        return settings.find(NodeSettings.METADATA_LOG_DIR)
                .map(Path::of)
                .orElseGet(() -> logDirs(settings).getFirst());
    }
}
