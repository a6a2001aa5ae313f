package io.moldau.broker.config;

import io.moldau.broker.config.MergedSettings.SourcedValue;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.text.CommaList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Selects the data directories of a node whose package has a default. The first rule applies:
///
/// 1. `log.dirs` from a variable or the command line.
/// 2. The package's directory, if it holds a node. The packages of earlier releases set it with a
///    variable, so they ignored the sources below, and their nodes must keep their data.
/// 3. `log.dirs` from the file, or `log.dir`.
/// 4. A volume that is mounted where another image keeps its data.
/// 5. The package's directory.
record PackageDataDirectory(Path packaged, MergedSettings merged) {
    private static final String LOG_DIRS = "log.dirs";

    void select(Supplier<ContainerVolumes> volumes) {
        if (isExplicit()) {
            return;
        }
        var name = configuredName();
        if (name.isEmpty()) {
            selectVolume(volumes.get());
            return;
        }
        var configured = merged.find(name.get()).orElseThrow();
        if (wouldAbandonNode(directories(configured))) {
            keepPackaged(
                    "%s=%s in %s".formatted(name.get(), configured.text(), configured.source()),
                    directories(configured));
        }
    }

    private boolean isExplicit() {
        return merged.find(LOG_DIRS)
                .filter(value -> !value.source().equals(ClassifiedSetting.FILE))
                .filter(value -> !value.source().equals(ClassifiedSetting.PACKAGE))
                .filter(value -> !directories(value).isEmpty())
                .isPresent();
    }

    private Optional<String> configuredName() {
        return List.of(LOG_DIRS, "log.dir").stream()
                .filter(name -> !CommaList.items(merged.text(name)).isEmpty())
                .findFirst();
    }

    private static List<Path> directories(SourcedValue value) {
        return CommaList.items(value.text()).stream().map(Path::of).toList();
    }

    private void selectVolume(ContainerVolumes volumes) {
        var mounted = volumes.dataDirectories();
        if (mounted.isEmpty()) {
            use(packaged);
        } else if (holdsNode(packaged)) {
            use(packaged);
            if (wouldAbandonNode(mounted)) {
                keepPackaged("The volume for " + mounted.getFirst(), mounted);
            }
        } else {
            var used = mounted.stream().filter(this::holdsNode).toList();
            var candidates = used.isEmpty() ? mounted : used;
            if (candidates.size() > 1) {
                throw new InvalidSettingException(
                        "Volumes are mounted for the data directories %s, and no setting selects one; set KAFKA_LOG_DIRS."
                                .formatted(candidates));
            }
            use(candidates.getFirst());
        }
    }

    /// The metadata is in the first directory, unless it has a directory of its own.
    private boolean wouldAbandonNode(List<Path> directories) {
        var continuing = hasMetadataDirectory() ? directories : directories.subList(0, 1);
        return holdsNode(packaged) && continuing.stream().noneMatch(this::isPackaged);
    }

    private boolean hasMetadataDirectory() {
        return !merged.text("metadata.log.dir").isEmpty();
    }

    /// A directory that cannot be read may hold one.
    private boolean holdsNode(Path directory) {
        var evidence = hasMetadataDirectory() ? "meta.properties" : NodeDirectories.QUORUM_DIR_NAME;
        return !Files.notExists(directory.resolve(evidence));
    }

    private boolean isPackaged(Path directory) {
        try {
            return Files.isSameFile(directory, packaged);
        } catch (IOException _) {
            return false;
        }
    }

    private void use(Path directory) {
        merged.put(LOG_DIRS, directory.toString(), ClassifiedSetting.PACKAGE);
    }

    private void keepPackaged(String unused, List<Path> others) {
        use(packaged);
        var remedy =
                others.stream()
                        .filter(other -> !isPackaged(other) && holdsNode(other))
                        .findFirst()
                        .map(
                                "%s holds another node; to run that one, name it in KAFKA_LOG_DIRS"
                                        ::formatted)
                        .orElse(
                                "To change that, stop the node and move all of that directory's content");
        merged.report(
                unused,
                ClassifiedSetting.PACKAGE,
                SettingEffect.ignored(
                        "has no effect: %s already holds this node's data and stays in use. %s"
                                .formatted(packaged, remedy)));
    }

    /// The service has a `/tmp` and a `/var/tmp` of its own, and Kafka's sample files name `/tmp`.
    void rejectPrivateTmp() {
        for (var name : List.of(configuredName().orElseThrow(), "metadata.log.dir")) {
            merged.find(name).ifPresent(value -> rejectPrivateTmp(name, value));
        }
    }

    private void rejectPrivateTmp(String name, SourcedValue value) {
        for (var directory : directories(value)) {
            var path = directory.normalize();
            if ((path.startsWith("/tmp") || path.startsWith("/var/tmp"))
                    && !path.equals(packaged)) {
                throw new InvalidSettingException(
                        "%s in %s names %s, which systemd deletes whenever the service stops; remove the setting to use %s, or name another directory."
                                .formatted(name, value.source(), directory, packaged));
            }
        }
    }
}
