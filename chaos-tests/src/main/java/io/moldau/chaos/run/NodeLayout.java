package io.moldau.chaos.run;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The directories of a node of a [ManagedCluster].
///
/// @param root the parent of all directories
/// @param metadata the metadata directory, which may be a log directory
public record NodeLayout(Path root, List<Path> logs, Path metadata) {
    /// Even nodes have two log directories and a separate metadata directory. Odd nodes have one
    /// directory for everything, which is the default of `moldau start`.
    static NodeLayout of(int id, Path root) {
        return id % 2 == 0
                ? new NodeLayout(
                        root,
                        List.of(root.resolve("logs-1"), root.resolve("logs-2")),
                        root.resolve("metadata"))
                : new NodeLayout(root, List.of(root.resolve("logs")), root.resolve("logs"));
    }

    public boolean hasSeparateMetadata() {
        return !logs.contains(metadata);
    }

    /// Returns the log directories and the metadata directory.
    public List<Path> all() {
        return Stream.concat(logs.stream(), Stream.of(metadata)).distinct().toList();
    }
}
