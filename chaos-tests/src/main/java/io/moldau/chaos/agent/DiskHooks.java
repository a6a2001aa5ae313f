package io.moldau.chaos.agent;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The methods that the JDK's file operations call in a process with the [DiskAgent]. The class is
/// loaded by the bootstrap class loader, so it may use only the JDK.
///
/// @param marker the impairment lasts as long as this file exists
/// @param directory the affected directory, as a real path
/// @param writeDelayMs the delay of a write, and of a change of a directory
/// @param syncDelayMs the delay of a sync
/// @param usableBytesMax the most free space that the directory reports
public record DiskHooks(
        File marker, String directory, long writeDelayMs, long syncDelayMs, long usableBytesMax) {
    private static final int O_CREAT = 0x40;
    private static final long POLL_INTERVAL_MS = 20;

    private static volatile @Nullable DiskHooks active;

    /// Replaces the current impairment.
    ///
    /// @param arguments the components of the record, one per line
    static void activate(String arguments) {
        var lines = arguments.lines().toList();
        active =
                new DiskHooks(
                        new File(lines.get(0)),
                        lines.get(1),
                        Long.parseLong(lines.get(2)),
                        Long.parseLong(lines.get(3)),
                        Long.parseLong(lines.get(4)));
    }

    public static void beforeWrite(int descriptor) {
        var hooks = current();
        if (hooks != null && hooks.affects(pathOf(descriptor))) {
            hooks.delay(hooks.writeDelayMs);
        }
    }

    public static void beforeSync(int descriptor) {
        var hooks = current();
        if (hooks != null && hooks.affects(pathOf(descriptor))) {
            hooks.delay(hooks.syncDelayMs);
        }
    }

    public static void beforeOpen(Path path, int flags) {
        if ((flags & O_CREAT) != 0) {
            beforeChange(path);
        }
    }

    public static void beforeChange(Path path) {
        var hooks = current();
        if (hooks != null && hooks.affects(path.toString())) {
            hooks.delay(hooks.writeDelayMs);
        }
    }

    public static long usableBytes(long actualBytes, Path path) {
        var hooks = current();
        return hooks != null && hooks.affects(path.toString())
                ? Math.min(actualBytes, hooks.usableBytesMax)
                : actualBytes;
    }

    private static @Nullable DiskHooks current() {
        var hooks = active;
        return hooks != null && hooks.marker.exists() ? hooks : null;
    }

    private boolean affects(String path) {
        return path.startsWith(directory)
                && (path.length() == directory.length() || path.charAt(directory.length()) == '/');
    }

    private static String pathOf(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd", Integer.toString(descriptor)))
                    .toString();
        } catch (IOException closed) {
            return "";
        }
    }

    /// Like a system call that waits for a disk, the delay cannot be interrupted.
    private void delay(long delayMs) {
        long startNanos = System.nanoTime();
        boolean interrupted = false;
        long remainingMs = delayMs;
        while (remainingMs > 0 && marker.exists()) {
            try {
                Thread.sleep(Math.min(remainingMs, POLL_INTERVAL_MS));
            } catch (InterruptedException e) {
                interrupted = true;
            }
            remainingMs = delayMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
