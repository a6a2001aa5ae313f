package io.moldau.metadata;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/// Evaluates `cordoned.log.dirs` (KIP-1066): the log directories that receive no new replicas.
///
/// Each node reports its directories and its static value among its configs, so that every node can
/// determine which nodes have no directory left for a new replica.
public final class CordonedLogDirs {
    public static final String SETTING = "cordoned.log.dirs";

    /// The value that stands for all directories.
    public static final String ALL = "*";

    /// The name under which a node reports its directories.
    public static final String DIRECTORIES = "log.dirs";

    private CordonedLogDirs() {}

    /// Returns true if `cordoned`, the items of the setting, include `directory`.
    public static boolean includes(List<String> cordoned, String directory) {
        return cordoned.stream()
                .anyMatch(item -> item.equals(ALL) || canonical(item).equals(canonical(directory)));
    }

    /// Returns the absolute path, or the text itself if it is not a path.
    public static String canonical(String directory) {
        try {
            return directory.equals(ALL)
                    ? ALL
                    : Path.of(directory).toAbsolutePath().normalize().toString();
        } catch (InvalidPathException _) {
            return directory;
        }
    }

    /// Returns true if the node has reported its directories, which is the last of its reports.
    public static boolean areReported(ClusterImage image, int nodeId) {
        return NodeReports.value(nodeId, DIRECTORIES, image) != null;
    }

    /// Returns true if all log directories of the node are cordoned.
    public static boolean coverNode(ClusterImage image, int nodeId) {
        var configs = image.configs(NodeReports.resource(nodeId));
        var reported = configs.getOrDefault(NodeReports.key(SETTING), "");
        var cordoned = items(configs.getOrDefault(SETTING, reported));
        if (cordoned.isEmpty()) {
            return false;
        }
        // A node that has just registered has reported nothing yet.
        var directories = items(configs.getOrDefault(NodeReports.key(DIRECTORIES), ""));
        return !directories.isEmpty()
                && directories.stream().allMatch(directory -> includes(cordoned, directory));
    }

    /// Splits a list value.
    public static List<String> items(String value) {
        return value.isBlank() ? List.of() : List.of(value.strip().split("\\s*,\\s*", -1));
    }
}
