package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Frees the pages and blocks of the workloads' deleted topics at once. A broker does that in the
/// background, and Moldau so slowly that it would take longer than a round.
@NullMarked
final class DeletedTopics {
    /// Both systems give the directory of a deleted partition this suffix.
    private static final String DELETED = "-delete";

    private DeletedTopics() {}

    /// Empties the segments of the deleted partitions. The node still removes the files, so it
    /// misses none.
    ///
    /// @param keptTopics the workloads' topics that have not been deleted
    /// @return false if the node has yet to delete a partition of another topic of a workload
    static boolean empty(Path dataDirectory, Set<String> keptTopics) throws IOException {
        boolean areDeleted = true;
        try (var partitions = Files.newDirectoryStream(dataDirectory, Clients.TOPIC_PREFIX + "*")) {
            for (var partition : partitions) {
                var name = partition.getFileName().toString();
                if (name.endsWith(DELETED)) {
                    emptySegments(partition);
                } else {
                    areDeleted &= keptTopics.contains(name.replaceFirst("-[0-9]+$", ""));
                }
            }
        }
        return areDeleted;
    }

    private static void emptySegments(Path partition) throws IOException {
        try (var segments = Files.newDirectoryStream(partition, "*.log")) {
            for (var segment : segments) {
                try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                    file.truncate(0);
                }
            }
        } catch (NoSuchFileException _) {
            // The node is removing the directory.
        }
    }
}
