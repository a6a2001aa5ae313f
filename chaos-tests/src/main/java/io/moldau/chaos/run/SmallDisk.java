package io.moldau.chaos.run;

import io.moldau.env.DiskErrorType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A size-limited tmpfs that is visible only to processes that are started with [#prefix]. An idle
/// process keeps its mount namespace open, so the file system survives broker restarts, disappears
/// when this process exits, and needs no privileges.
public final class SmallDisk implements AutoCloseable {
    private static final String FILLER = "filler";
    private static final int SHRINK_ATTEMPTS = 20;
    private static final int SHRINK_SLACK_KIB = 16;

    private final Process holder;
    private final Path mountPoint;
    private final int megabytes;

    private SmallDisk(Process holder, Path mountPoint, int megabytes) {
        this.holder = holder;
        this.mountPoint = mountPoint;
        this.megabytes = megabytes;
    }

    /// @return empty if the system does not permit the mount; the reason is added to `skipReasons`
    public static Optional<SmallDisk> mount(
            Path mountPoint, int megabytes, List<String> skipReasons) {
        try {
            Files.createDirectories(mountPoint);
            var script =
                    // `cat` exits when this process exits and closes its standard input.
                    "mount -t tmpfs -o size=%sm,mode=0777 tmpfs '%s' && echo mounted && exec cat"
                            .formatted(megabytes, mountPoint);
            var command = new ArrayList<>(Sessions.prefix());
            command.addAll(List.of("unshare", "-rm", "sh", "-c", script));
            var holder = new ProcessBuilder(command).redirectErrorStream(true).start();
            var line = holder.inputReader().readLine();
            if ("mounted".equals(line)) {
                return Optional.of(new SmallDisk(holder, mountPoint, megabytes));
            }
            holder.destroyForcibly();
            skipReasons.add("cannot mount a tmpfs on this machine: " + line);
        } catch (IOException e) {
            skipReasons.add("cannot create a mount namespace on this machine: " + e.getMessage());
        }
        return Optional.empty();
    }

    /// Returns the command prefix that runs a process in the mount namespace.
    public String[] prefix() {
        return new String[] {
            "nsenter",
            "--user",
            "--mount",
            "--preserve-credentials",
            "--target=" + holder.pid(),
            "--"
        };
    }

    /// Returns the path through which this process can access a file on the disk.
    public Path hostPath(String name) {
        return Path.of("/proc/" + holder.pid() + "/root" + mountPoint).resolve(name);
    }

    /// Fills the currently free space with a file, as another program would. Space that the broker
    /// frees in response is not taken.
    public void fillUp() {
        var block = ByteBuffer.allocate(64 * 1024);
        long remaining = freeBytes();
        try (var file =
                FileChannel.open(
                        hostPath(FILLER), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (remaining > 0) {
                remaining -=
                        file.write(
                                block.clear().limit((int) Math.min(remaining, block.capacity())));
            }
        } catch (IOException full) {
            if (DiskErrorType.of(full) != DiskErrorType.FULL) {
                throw new UncheckedIOException(full);
            }
        }
    }

    /// Shrinks the file system to its used size. A tmpfs cannot be smaller than its contents, which
    /// may grow between the measurement and the remount, so each retry leaves more free space, up
    /// to 320 KiB.
    ///
    /// @throws IllegalStateException if all attempts fail
    public void shrink() {
        String error = "";
        for (int attempt = 0; attempt <= SHRINK_ATTEMPTS; attempt++) {
            long used = ((long) megabytes << 20) - freeBytes();
            // A size of 0 would mean no limit.
            long size = Math.max(used >> 10, 4) + (long) attempt * SHRINK_SLACK_KIB;
            error = resize(size + "k");
            if (error.isEmpty()) {
                return;
            }
        }
        throw new IllegalStateException("cannot shrink the small disk: " + error);
    }

    /// Restores the original size.
    public void grow() {
        var error = resize(megabytes + "m");
        if (!error.isEmpty()) {
            throw new IllegalStateException("cannot grow the small disk: " + error);
        }
    }

    /// @return the error message, or an empty string on success
    private String resize(String size) {
        var line = new ArrayList<>(List.of(prefix()));
        line.addAll(List.of("mount", "-o", "remount,size=" + size, mountPoint.toString()));
        try {
            var mount = new ProcessBuilder(line).redirectErrorStream(true).start();
            var output = new String(mount.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return mount.waitFor() == 0
                    ? ""
                    : "mount failed with size=" + size + ": " + output.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while resizing the small disk", e);
        }
    }

    public long freeBytes() {
        try {
            return Files.getFileStore(hostPath("")).getUsableSpace();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<String> names() {
        try (var entries = Files.list(hostPath(""))) {
            return new ArrayList<>(entries.map(path -> path.getFileName().toString()).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        holder.destroyForcibly();
        try {
            if (!holder.waitFor(10, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "the process that holds the mount namespace did not exit");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
