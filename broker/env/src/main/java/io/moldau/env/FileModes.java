package io.moldau.env;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Changes the modes of existing files. New files get theirs from the umask that the launcher sets.
///
/// No method fails, because some file systems have no modes or do not let them be changed.
@NullMarked
public final class FileModes {
    private static final int OTHERS = 07;
    private static final int GROUP_WRITE = 020;
    private static final int SPECIAL = 07000;
    private static final int SET_GROUP_ID = 02000;
    private static final int STICKY = 01000;
    private static final int ALL = 07777;
    private static final String MODE = "unix:mode";

    /// Empty on systems other than Linux.
    private static final Optional<Integer> OWN_UID = attribute(Path.of("/proc/self"), "unix:uid");

    private FileModes() {}

    /// Returns true if users other than the owner and the group have any access.
    public static boolean isOpenToOthers(Path path) {
        return (mode(path) & OTHERS) != 0;
    }

    public static boolean isWritableForGroup(Path path) {
        return (mode(path) & GROUP_WRITE) != 0;
    }

    /// Reduces a mode to at most 750. A set-group-ID directory, such as a volume with an `fsGroup`,
    /// stays writable for its group.
    ///
    /// @return true if the mode has changed
    public static boolean restrict(Path path) {
        return remove(path, (mode(path) & SET_GROUP_ID) == 0 ? OTHERS | GROUP_WRITE : OTHERS);
    }

    /// Removes all access of other users, and keeps that of the group.
    public static void closeToOthers(Path path) {
        remove(path, OTHERS);
    }

    /// Leaves what others rely on: a file of another user, a sticky directory such as `/tmp`, and a
    /// file with a second hard link, such as a segment that was imported from Kafka.
    private static boolean remove(Path path, int bits) {
        int mode = mode(path);
        boolean mayChange =
                (mode & bits) != 0
                        && (mode & STICKY) == 0
                        && (OWN_UID.isEmpty() || OWN_UID.equals(attribute(path, "unix:uid")))
                        && (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                                || (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                                        && attribute(path, "unix:nlink").orElse(1) == 1));
        if (mayChange) {
            set(path, mode & ~bits);
        }
        return mayChange && mode(path) != mode;
    }

    /// Sets the nine permission bits, whatever the umask, and keeps the set-group-ID bit.
    public static void setPermissions(Path path, int permissions) {
        set(path, (mode(path) & SPECIAL) | permissions);
    }

    private static void set(Path path, int mode) {
        try {
            Files.setAttribute(path, MODE, mode);
        } catch (IOException | UnsupportedOperationException _) {
            // The mount's options decide the mode.
        }
    }

    private static int mode(Path path) {
        return attribute(path, MODE).orElse(0) & ALL;
    }

    private static Optional<Integer> attribute(Path path, String name) {
        try {
            return Optional.of((Integer) Files.getAttribute(path, name));
        } catch (IOException | UnsupportedOperationException _) {
            return Optional.empty();
        }
    }
}
