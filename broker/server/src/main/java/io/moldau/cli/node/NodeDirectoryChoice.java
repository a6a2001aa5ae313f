package io.moldau.cli.node;

import io.moldau.broker.app.directory.MetaProperties;
import io.moldau.broker.config.NodeDirectories;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Selects the directory of a node whose settings name none.
///
/// A new node never uses Kafka's default, because operating systems clear `/tmp`. But Kafka keeps
/// the data of a settings file without `log.dirs` there, and so did earlier versions of Moldau.
///
/// @param own the user's data directory
/// @param kafka Kafka's default of `log.dir`
@NullMarked
record NodeDirectoryChoice(DefaultDataDirectory own, Path kafka) {
    /// @throws CliException if the settings file may belong to the node in either directory
    DefaultDataDirectory select(boolean hasSettingsFile) {
        // Without a file, nothing refers to the data that Kafka or another user has in /tmp.
        boolean kafkaHoldsNode = hasSettingsFile ? holdsNode(kafka) : holdsNodeOfThisUser(kafka);
        if (!kafkaHoldsNode || DefaultDataDirectory.isSame(kafka, own.path())) {
            return own;
        }
        if (!holdsNode(own.path())) {
            return withNotice(
                    kafka,
                    "The data directory is %s, Kafka's default, because it holds a node. To use %s, move the data there while no node runs."
                            .formatted(kafka, own.path()));
        }
        if (hasSettingsFile) {
            throw new CliException(
                    ExitStatus.BAD_SETTING,
                    "The settings name no data directory, and both %s and %s hold a node. Name the one to use with log.dirs or --data."
                            .formatted(own.path(), kafka));
        }
        return withNotice(
                own.path(),
                "The data directory is %s. %s holds another node; to run that one, name it with --data."
                        .formatted(own.path(), kafka));
    }

    private static DefaultDataDirectory withNotice(Path path, String notice) {
        return new DefaultDataDirectory(path, Optional.of(notice));
    }

    /// A directory that cannot be read may hold one. The start rejects it, as it does Kafka's data.
    private static boolean holdsNode(Path directory) {
        return Files.isDirectory(directory)
                && !(Files.notExists(directory.resolve(MetaProperties.FILE))
                        && Files.notExists(directory.resolve(NodeDirectories.QUORUM_DIR_NAME)));
    }

    private static boolean holdsNodeOfThisUser(Path directory) {
        try {
            return Files.isDirectory(directory.resolve(NodeDirectories.QUORUM_DIR_NAME))
                    && Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS)
                            .getName()
                            .equals(System.getProperty("user.name"));
        } catch (IOException _) {
            return false;
        }
    }
}
