package io.moldau.broker.app.directory;

import io.moldau.env.FileModes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes an existing data directory to the other users of the machine.
///
/// The directory itself keeps its mode if it belongs to another user or also holds files that are
/// not the node's. The node's entries in it are closed in either case. Their contents are visited
/// only by the start that closes them, so later starts do not depend on the number of segments.
@NullMarked
final class DirectoryModes {
    private static final Logger LOGGER = LoggerFactory.getLogger(DirectoryModes.class);

    private static final Pattern OWN_NAME =
            Pattern.compile(
                    """
                    (?x) ( quorum (\\.recovering | \\.before-recovery\\..+)? | remote-cache
                    | \\.(lock | probe | reserve | libraries | kafka_cleanshutdown)
                    | (meta | generation | recovery)\\.properties | directory\\.stamp | boot\\.id
                    | restore\\.pending | import-pending | kafka-(import | source)
                    | [a-z-]+-offset-checkpoint | scrub-checkpoint
                    | [0-9]+\\.[0-9a-f]{16}\\.journal | journal\\.incomplete
                    | [\\w-]{22}\\.[0-9]+\\.(trash | offsets)
                    | .+\\.\\w{22,32}-(stray | delete | future) ) (\\.tmp)?
                    """);

    /// A user's directory can have a name like that of a partition, but has none of these files.
    private static final List<String> PARTITION_FILES =
            List.of("partition.metadata", "leader-epoch-checkpoint", "00000000000000000000.log");

    private DirectoryModes() {}

    static void restrict(Path directory) {
        if (!FileModes.isOpenToOthers(directory)) {
            return;
        }
        try {
            var root = directory.toRealPath();
            var entries = list(root).stream().filter(path -> !path.endsWith("lost+found")).toList();
            var own = entries.stream().filter(DirectoryModes::isOwn).toList();
            boolean isRootClosed = own.size() == entries.size() && FileModes.restrict(root);
            for (var entry : own) {
                if ((FileModes.isOpenToOthers(entry) && FileModes.restrict(entry))
                        || isRootClosed) {
                    restrictContents(entry);
                }
            }
            if (!isRootClosed) {
                own.stream()
                        .filter(FileModes::isOpenToOthers)
                        .findFirst()
                        .ifPresent(
                                open -> warn(root, "the mode of " + open + " cannot be changed"));
            }
        } catch (IOException | UncheckedIOException e) {
            warn(directory, e.toString());
        }
    }

    private static boolean isOwn(Path entry) {
        return OWN_NAME.matcher(entry.getFileName().toString()).matches()
                || PARTITION_FILES.stream().map(entry::resolve).anyMatch(Files::exists);
    }

    private static void restrictContents(Path directory) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                && Files.isReadable(directory)) {
            for (var entry : list(directory)) {
                FileModes.restrict(entry);
                restrictContents(entry);
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static void warn(Path directory, String reason) {
        LOGGER.atWarn()
                .addKeyValue("directory", directory)
                .addKeyValue("reason", reason)
                .log(
                        "other local users may read the records in this directory: run chmod o= on it, or mount it with umask=027");
    }
}
