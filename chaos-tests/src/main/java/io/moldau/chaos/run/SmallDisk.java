package io.moldau.chaos.run;

import io.moldau.env.DiskTrouble;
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

    /// @return empty if the system does not permit the mount; the reason is added to `whyNot`
    public static Optional<SmallDisk> mount(Path mountPoint, int megabytes, List<String> whyNot) {
        try {
            Files.createDirectories(mountPoint);
            var script =
                    // `cat` exits when this process exits and closes its standard input.
                    "mount -t tmpfs -o size=%sm,mode=0777 tmpfs '%s' && echo mounted && exec cat"
                            .formatted(megabytes, mountPoint);
            var holder =
                    new ProcessBuilder("unshare", "-rm", "sh", "-c", script)
                            .redirectErrorStream(true)
                            .start();
            var line = holder.inputReader().readLine();
            if ("mounted".equals(line)) {
                return Optional.of(new SmallDisk(holder, mountPoint, megabytes));
            }
            holder.destroyForcibly();
            whyNot.add("cannot mount a tmpfs on this machine: " + line);
        } catch (IOException e) {
            whyNot.add("cannot create a mount namespace on this machine: " + e.getMessage());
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
    public Path outside(String name) {
        return Path.of("/proc/" + holder.pid() + "/root" + mountPoint).resolve(name);
    }

    /// Fills the currently free space with a file, as another program would. Space that the broker
    /// frees in response is not taken.
    public void fillUp() {
        var block = ByteBuffer.allocate(64 * 1024);
        long left = freeBytes();
        try (var file =
                FileChannel.open(
                        outside(FILLER), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (left > 0) {
                left -= file.write(block.clear().limit((int) Math.min(left, block.capacity())));
            }
        } catch (IOException full) {
            if (DiskTrouble.of(full) != DiskTrouble.FULL) {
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
        String refusal = "";
        for (int attempt = 0; attempt <= SHRINK_ATTEMPTS; attempt++) {
            long used = ((long) megabytes << 20) - freeBytes();
            // A size of 0 would mean no limit.
            long size = Math.max(used >> 10, 4) + (long) attempt * SHRINK_SLACK_KIB;
            refusal = resize(size + "k");
            if (refusal.isEmpty()) {
                return;
            }
        }
        throw new IllegalStateException("cannot shrink the small disk: " + refusal);
    }

    /// Restores the original size.
    public void grow() {
        var refusal = resize(megabytes + "m");
        if (!refusal.isEmpty()) {
            throw new IllegalStateException("cannot grow the small disk: " + refusal);
        }
    }

    /// @return the error message, or an empty string on success
    private String resize(String size) {
        var line = new ArrayList<>(List.of(prefix()));
        line.addAll(List.of("mount", "-o", "remount,size=" + size, mountPoint.toString()));
        try {
            var mount = new ProcessBuilder(line).redirectErrorStream(true).start();
            var said = new String(mount.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return mount.waitFor() == 0 ? "" : "mount failed with size=" + size + ": " + said.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while resizing the small disk", e);
        }
    }

    public long freeBytes() {
        try {
            return Files.getFileStore(outside("")).getUsableSpace();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<String> names() {
        try (var entries = Files.list(outside(""))) {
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
                throw new IllegalStateException("the process that holds the mount namespace did not exit");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
