package io.moldau.broker.partition;

import io.moldau.metadata.election.SyncedTopics;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Stores the [SyncedTopics] of this node in its [RestartFiles]. Without the file, no topic is
/// synced, which also describes the directories of a release that does not know it.
///
/// The file holds only for the same number of log directories. A directory that was removed takes
/// its logs and all evidence of them with it, whereas one that was replaced is found to be empty.
///
/// ```
/// all-except 2              or "only"; the number of log directories
/// 5Qm7w0aXQ1m3cyGqT5a2Gw    topic id
/// ```
@NullMarked
public final class SyncedTopicsFile {
    private static final String NAME = "synced-topics";
    private static final String ALL_EXCEPT = "all-except";
    private static final String ONLY = "only";

    private SyncedTopicsFile() {}

    /// @throws UncheckedIOException if the file cannot be read
    public static SyncedTopics read(RestartFiles files, int logDirectories) {
        var lines = files.read(NAME);
        return lines.isEmpty() || !lines.getFirst().endsWith(" " + logDirectories)
                ? SyncedTopics.NONE
                : new SyncedTopics(
                        lines.getFirst().startsWith(ALL_EXCEPT),
                        lines.stream()
                                .skip(1)
                                .map(Uuid::fromString)
                                .collect(Collectors.toUnmodifiableSet()));
    }

    /// See [RestartFiles#write].
    public static boolean write(RestartFiles files, int logDirectories, SyncedTopics topics) {
        var lines = new ArrayList<String>();
        if (!topics.equals(SyncedTopics.NONE)) {
            lines.add((topics.byDefault() ? ALL_EXCEPT : ONLY) + " " + logDirectories);
            topics.exceptions().stream().sorted().forEach(id -> lines.add(id.toString()));
        }
        return files.write(NAME, lines);
    }
}
