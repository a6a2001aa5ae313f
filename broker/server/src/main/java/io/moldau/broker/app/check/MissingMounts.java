package io.moldau.broker.app.check;

import io.moldau.env.Mount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Finds the file system that a directory should be on, but that is not mounted. Such a directory
/// looks new, and the mount later hides whatever was written to it.
///
/// An entry with `noauto` counts too, because a script or an operator mounts it.
///
/// @param fstab see fstab(5)
/// @param mountTable see [Mount]
@NullMarked
public record MissingMounts(Path fstab, Path mountTable) {
    public static final MissingMounts SYSTEM =
            new MissingMounts(Path.of("/etc/fstab"), Mount.TABLE);

    /// Ends a cycle of symbolic links or of bind mounts.
    private static final int DEPTH_MAX = 40;

    /// @param source a device, or the directory of a bind mount
    private record Entry(String source, String point, String type, List<String> options) {
        boolean isBind() {
            return options.contains("bind") || options.contains("rbind");
        }

        /// The table has no subvolume ID, so any subvolume matches one.
        boolean namesSubvolumeOf(Mount mount) {
            return mount.type().equals("btrfs")
                    && options.stream()
                            .anyMatch(option ->
                                    option.startsWith("subvolid=")
                                            || (option.startsWith("subvol=")
                                                    && isSamePath(
                                                            option.substring("subvol=".length()),
                                                            mount.source())));
        }

        boolean keepsData() {
            return !DataLocation.IN_MEMORY.contains(type)
                    && !type.equals("swap")
                    && !type.equals("ignore");
        }
    }

    /// Returns the cause and the remedy if the file system of `directory` is not mounted. Without
    /// the two files, as on macOS, the result is empty. Blocks if the directory's disk does.
    public Optional<String> find(Path directory) {
        try {
            var entries = readEntries();
            if (entries.isEmpty()) {
                return Optional.empty();
            }
            // An automount starts when a name below its mount point is looked up.
            var _ = Files.exists(directory.resolve("meta.properties"));
            var mounts = Mount.readAll(mountTable);
            if (isCopiedIntoContainer(entries, mounts)) {
                return Optional.empty();
            }
            return find(directory, entries, mounts, 0)
                    .map(entry ->
                            "%s belongs on the file system %s, which is not mounted at %s: mount it, or remove it from %s if it is no longer used"
                                    .formatted(directory, entry.source(), entry.point(), fstab));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private List<Entry> readEntries() throws IOException {
        return new String(Files.readAllBytes(fstab), StandardCharsets.UTF_8)
                .lines()
                .map(line ->
                        Stream.of(line.strip().split("[ \t]+", -1)).map(Mount::unescape).toList())
                .filter(fields ->
                        fields.size() >= 3
                                && !fields.getFirst().startsWith("#")
                                && fields.get(1).startsWith("/"))
                .map(fields ->
                        new Entry(
                                fields.get(0),
                                fields.get(1),
                                fields.get(2),
                                fields.size() > 3
                                        ? List.of(fields.get(3).split(",", -1))
                                        : List.of()))
                .toList();
    }

    /// Returns true if the file names a disk for the root, while the root is a container's.
    private static boolean isCopiedIntoContainer(List<Entry> entries, List<Mount> mounts) {
        var root = DataLocation.mountOf(Path.of("/"), mounts);
        return root != null
                && DataLocation.isOfContainer(root)
                && entries.stream()
                        .anyMatch(entry ->
                                entry.point().equals("/")
                                        && !DataLocation.LAYERED.contains(entry.type()));
    }

    private static Optional<Entry> find(
            Path directory, List<Entry> entries, List<Mount> mounts, int depth) {
        var real = resolve(directory);
        var mount = DataLocation.mountOf(real, mounts);
        if (mount == null || depth > DEPTH_MAX) {
            return Optional.empty(); // In a chroot, the table can lack the root.
        }
        int mountedLength = withoutPlaceholders(mount, entries, mounts).point().length();
        record Expected(Entry entry, Path point) {}
        // An entry for a parent of the mount that the directory is on does not affect it.
        var expected =
                entries.stream()
                        .filter(Entry::keepsData)
                        .flatMap(entry ->
                                pathOf(entry.point(), mounts).stream()
                                        .map(point -> new Expected(entry, point)))
                        .filter(each -> real.startsWith(each.point()))
                        .filter(each -> each.point().toString().length() >= mountedLength)
                        .sorted(Comparator.comparingInt(each -> each.point().getNameCount()))
                        .toList();
        for (var each : expected) {
            var entry = each.entry();
            var source = entry.isBind() ? pathOf(entry.source(), mounts) : Optional.<Path>empty();
            if (source.equals(Optional.of(each.point()))) {
                continue; // It only changes the options of the directory.
            }
            if (each.point().toString().length() > mountedLength) {
                return Optional.of(entry);
            }
            // A bind mount succeeds even if the file system of its source is missing.
            var ofSource = source.flatMap(path -> find(path, entries, mounts, depth + 1));
            if (ofSource.isPresent()) {
                return ofSource;
            }
        }
        return Optional.empty();
    }

    /// Skips the mounts that add no file system: the trigger of an automount that has failed, and a
    /// directory that is mounted on itself, as by systemd's `ReadWritePaths`. A nested btrfs
    /// subvolume looks like the latter, but its entry names it.
    private static Mount withoutPlaceholders(Mount mount, List<Entry> entries, List<Mount> mounts) {
        if (entries.stream()
                .anyMatch(entry ->
                        isSamePath(entry.point(), mount.point())
                                && entry.namesSubvolumeOf(mount))) {
            return mount;
        }
        return mounts.stream()
                .filter(parent -> parent.id().equals(mount.parentId()) && !parent.equals(mount))
                .filter(parent -> mount.type().equals("autofs") || isOnItself(mount, parent))
                .findFirst()
                .map(parent -> withoutPlaceholders(parent, entries, mounts))
                .orElse(mount);
    }

    private static boolean isOnItself(Mount mount, Mount parent) {
        if (!mount.device().equals(parent.device()) || !mount.point().startsWith(parent.point())) {
            return false;
        }
        var covered = parent.source() + "/" + mount.point().substring(parent.point().length());
        return isSamePath(covered, mount.source());
    }

    /// Ignores leading, trailing and repeated slashes.
    private static boolean isSamePath(String one, String other) {
        return ("/" + one + "/")
                .replaceAll("/+", "/")
                .equals(("/" + other + "/").replaceAll("/+", "/"));
    }

    /// Returns empty for a name that the locale cannot encode, which no data directory has. A mount
    /// point is not accessed, because an unrelated file system may hang.
    private static Optional<Path> pathOf(String name, List<Mount> mounts) {
        try {
            var path = Path.of(name);
            boolean isMounted =
                    mounts.stream().anyMatch(each -> each.point().equals(path.toString()));
            return Optional.of(isMounted ? path : resolve(path));
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }

    /// Unlike [Path#toRealPath], this also follows a link whose target does not exist.
    private static Path resolve(Path path) {
        var remaining = new ArrayDeque<Path>();
        path.toAbsolutePath().forEach(remaining::addLast);
        var resolved = Path.of("/");
        for (int links = 0; !remaining.isEmpty() && links < DEPTH_MAX; ) {
            var next = resolved.resolve(remaining.removeFirst()).normalize();
            try {
                var target = resolved.resolve(Files.readSymbolicLink(next));
                for (int i = target.getNameCount() - 1; i >= 0; i--) {
                    remaining.addFirst(target.getName(i));
                }
                resolved = Path.of("/");
                links++;
            } catch (IOException _) {
                resolved = next; // It is not a link.
            }
        }
        return resolved;
    }
}
