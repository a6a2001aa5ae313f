package io.moldau.broker.app.directory;

import io.moldau.broker.disk.DirectoryStamp;
import io.moldau.env.Mount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Distinguishes the directory that a killed process has left from a copy of it, which lacks the
/// records that were acknowledged after it was taken.
///
/// | Operation | What differs |
/// |---|---|
/// | A copy of the files, also over the original ones | The inode or the change time of the lock file |
/// | A copy of the changed files only, as by `rsync` | The stamp's change time and its modification time |
/// | A snapshot of the block device, or a detached disk | The file system's entry in `/sys/fs`, which each mount of a device creates anew |
///
/// None of these changes when a container restarts with the same volume.
final class DirectoryFingerprint {
    private static final Logger LOGGER = LoggerFactory.getLogger(DirectoryFingerprint.class);

    private static final String UNKNOWN = "unknown";

    /// Other file systems may be rolled back without a trace.
    private static final Set<String> TRUSTED = Set.of("ext4", "xfs", "tmpfs", "overlay");

    /// Local file systems on which a copy of the files is found, but a rollback may not be: ZFS
    /// stays mounted, and the files of Btrfs do not name their block device.
    private static final Set<String> WITH_SNAPSHOTS = Set.of("btrfs", "zfs");

    /// Ends the label on those file systems.
    static final String HIDES_ROLLBACKS = " rollbacks=hidden";

    /// How a directory relates to the one that the previous process stamped.
    enum Match {
        SAME,
        /// Nothing differs, but a rollback might have left no trace, as after a reboot.
        UNCONFIRMED,
        /// Something differs, or nothing can be compared.
        MAY_BE_COPY
    }

    private DirectoryFingerprint() {}

    /// Returns the label for the directory's stamp.
    ///
    /// @param lock a file in the directory that is never written
    static String of(Path lock) {
        return of(lock, Mount.TABLE);
    }

    /// @param mounts a file in the format of `/proc/self/mountinfo`
    static String of(Path lock, Path mounts) {
        try {
            var file = Files.readAttributes(lock, "unix:dev,ino,ctime");
            var device = deviceName((long) file.get("dev"));
            var type = typeOf(lock, device, mounts);
            if (!TRUSTED.contains(type) && !WITH_SNAPSHOTS.contains(type)) {
                return UNKNOWN;
            }
            return "device=%s inode=%s changed=%s mount=%s%s"
                    .formatted(
                            file.get("dev"),
                            file.get("ino"),
                            file.get("ctime"),
                            mountOf(type, device),
                            TRUSTED.contains(type) ? "" : HIDES_ROLLBACKS);
        } catch (IOException | UnsupportedOperationException e) {
            LOGGER.atDebug().addKeyValue("file", lock).setCause(e).log("failed to identify file");
            return UNKNOWN;
        }
    }

    /// The JDK reports the first mount on a path, which is `autofs` for an automounted disk. It is
    /// asked only if no mount has the file's device, as in an overlay or a Btrfs subvolume.
    private static String typeOf(Path file, String device, Path mounts) throws IOException {
        for (var mount : Mount.readAll(mounts)) {
            if (mount.device().equals(device)) {
                return mount.type();
            }
        }
        return Files.getFileStore(file).type();
    }

    /// Returns `major:minor`; see makedev(3).
    static String deviceName(long device) {
        long major = ((device >>> 8) & 0xfff) | ((device >>> 32) & 0xfffff000L);
        long minor = (device & 0xff) | ((device >>> 12) & 0xffffff00L);
        return major + ":" + minor;
    }

    /// Returns 0 for a file system without an entry in `/sys/fs`; ext4 and XFS have one.
    private static Object mountOf(String type, String device) throws IOException {
        try {
            var name = Path.of("/sys/dev/block", device).toRealPath().getFileName();
            return Files.getAttribute(Path.of("/sys/fs", type).resolve(name), "unix:ino");
        } catch (NoSuchFileException _) {
            return 0;
        }
    }

    /// A directory without a stamp, as earlier releases leave it, does not count as a copy.
    static Match compare(Path directory, Path lock) {
        var stamp = directory.resolve(DirectoryStamp.FILE);
        try {
            var label =
                    DirectoryStamp.labelIn(Files.readString(stamp, StandardCharsets.ISO_8859_1));
            if (label.isEmpty()) {
                return Match.SAME; // The disk was full.
            }
            var times = Files.readAttributes(stamp, "unix:ctime,lastModifiedTime");
            if (label.equals(UNKNOWN)
                    || !identityIn(label).equals(identityIn(of(lock)))
                    || !times.get("ctime").equals(times.get("lastModifiedTime"))) {
                return Match.MAY_BE_COPY;
            }
            return label.endsWith(HIDES_ROLLBACKS) ? Match.UNCONFIRMED : Match.SAME;
        } catch (NoSuchFileException _) {
            return Match.SAME;
        } catch (IOException | UnsupportedOperationException e) {
            LOGGER.atDebug().addKeyValue("file", stamp).setCause(e).log("failed to read the stamp");
            return Match.MAY_BE_COPY;
        }
    }

    private static String identityIn(String label) {
        return label.replace(HIDES_ROLLBACKS, "");
    }
}
