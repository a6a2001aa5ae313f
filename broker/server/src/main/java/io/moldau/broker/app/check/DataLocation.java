package io.moldau.broker.app.check;

import static io.moldau.broker.admin.model.Finding.Check.STORAGE;

import io.moldau.broker.admin.model.Finding;
import io.moldau.env.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether a data directory outlives its machine's restart and its container.
public final class DataLocation {
    private static final Logger LOGGER = LoggerFactory.getLogger(DataLocation.class);
    private static final Pattern ANONYMOUS_VOLUME = Pattern.compile("/volumes/[0-9a-f]{64}/_data");
    static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs", "devtmpfs", "rootfs");
    static final Set<String> LAYERED = Set.of("overlay", "aufs", "fuse.fuse-overlayfs");
    private static final Pattern NOT_LOCAL =
            Pattern.compile("nfs4?|cifs|smb3|smbfs|9p|virtiofs|fakeowner|fuse.*|v?fat|exfat|msdos");
    private static final String USE_A_VOLUME =
            "Stop the node, and move the directory to a persistent disk or volume that log.dirs or --data names.";

    enum Risk {
        NONE,
        UNKNOWN,
        POSSIBLE_LOSS,
        LOSS
    }

    /// Separate from [Finding], so that a starting node does not load the admin API's classes.
    record Assessment(Risk risk, String message, String remedy) {}

    private DataLocation() {}

    /// Logs a warning if the directory may lose its data. Blocks if its disk does.
    public static void logRisk(Path directory) {
        var found = assess(directory);
        if (found.risk() == Risk.LOSS || found.risk() == Risk.POSSIBLE_LOSS) {
            LOGGER.atWarn().log(found.message() + " " + found.remedy());
        }
    }

    /// Blocks if the directory's disk does.
    public static Finding check(Path directory) {
        return toFinding(assess(directory));
    }

    static Finding toFinding(Assessment found) {
        return switch (found.risk()) {
            case NONE -> STORAGE.ok(found.message());
            case UNKNOWN -> STORAGE.unchecked(found.message(), found.remedy());
            case POSSIBLE_LOSS -> STORAGE.warning(found.message(), found.remedy());
            case LOSS -> STORAGE.failed(found.message(), found.remedy());
        };
    }

    private static Assessment assess(Path directory) {
        try {
            var real = directory.toRealPath();
            var mount =
                    Files.isReadable(Mount.TABLE)
                            ? mountOf(real, Mount.readAll(Mount.TABLE))
                            : null;
            return assess(
                    real,
                    mount != null
                            ? mount
                            : new Mount(
                                    "", "", "", "/", "/", true, Files.getFileStore(real).type()));
        } catch (IOException e) {
            return new Assessment(
                    Risk.UNKNOWN,
                    "The file system of %s cannot be determined (%s).".formatted(directory, e),
                    "Check that the directory exists and that its disk works.");
        }
    }

    /// Follows the mounts on the path from the root, as the kernel does: one on `/a` hides an
    /// earlier one on `/a/b`. Returns null if there is none.
    static @Nullable Mount mountOf(Path directory, List<Mount> mounts) {
        var onPath =
                mounts.stream()
                        .filter(mount -> contains(mount.point(), directory))
                        .sorted(Comparator.comparingInt(mount -> mount.point().length()))
                        .toList();
        if (onPath.isEmpty()) {
            return null;
        }
        var found = onPath.getFirst();
        for (var mount : onPath) {
            if (mount.parentId().equals(found.id())) {
                found = mount;
            }
        }
        return found;
    }

    private static boolean contains(String point, Path directory) {
        return point.equals("/") || (directory + "/").startsWith(point + "/");
    }

    static Assessment assess(Path directory, Mount mount) {
        if (IN_MEMORY.contains(mount.type())) {
            return lost(
                    directory,
                    "in memory (%s)".formatted(mount.type()),
                    "the machine or the container stops");
        }
        if (isOfContainer(mount)) {
            return lost(
                    directory, "in the container's own file system", "the container is replaced");
        }
        if (mount.source().contains("/kubernetes.io~empty-dir/")) {
            return lost(directory, "in an emptyDir volume", "the pod is replaced");
        }
        if (isTemporary(directory, mount)) {
            return lost(directory, "in a temporary directory", "the system cleans that up");
        }
        if (ANONYMOUS_VOLUME.matcher(mount.source()).find()) {
            return new Assessment(
                    Risk.POSSIBLE_LOSS,
                    "%s is in an anonymous volume, which a new container may not get."
                            .formatted(directory),
                    "Give the volume a name, as in -v moldau-data:%s.".formatted(mount.point()));
        }
        if (NOT_LOCAL.matcher(mount.type()).matches()) {
            return new Assessment(
                    Risk.POSSIBLE_LOSS,
                    "%s is on a file system (%s) that may not honor locks and syncs."
                            .formatted(directory, mount.type()),
                    "Use a local disk or a block volume with ext4 or XFS.");
        }
        return new Assessment(Risk.NONE, "%s is on %s.".formatted(directory, mount.type()), "");
    }

    static boolean isOfContainer(Mount mount) {
        return LAYERED.contains(mount.type()) || mount.source().contains("/btrfs/subvolumes/");
    }

    /// A volume that is mounted below a temporary directory, such as `/tmp/kafka-logs`, is not one.
    private static boolean isTemporary(Path directory, Mount mount) {
        return Stream.of(
                        "/tmp",
                        "/var/tmp",
                        "/private/tmp",
                        "/private/var/tmp",
                        "/private/var/folders")
                .map(Path::of)
                .anyMatch(temporary ->
                        directory.startsWith(temporary) && temporary.startsWith(mount.point()));
    }

    private static Assessment lost(Path directory, String place, String event) {
        return new Assessment(
                Risk.LOSS,
                "%s is %s, so its data is lost when %s.".formatted(directory, place, event),
                USE_A_VOLUME);
    }
}
