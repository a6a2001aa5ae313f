package io.moldau.chaos.cluster;

import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// A small ext4 file system in a file, which can be frozen like a disk that hangs. Needs root.
public final class LoopDisk implements AutoCloseable {
    private static final long SIZE_BYTES = 256L << 20;

    private final Path mountPoint;
    private final Path file;
    private boolean frozen;

    private LoopDisk(Path mountPoint) {
        this.mountPoint = mountPoint;
        this.file = mountPoint.resolveSibling(mountPoint.getFileName() + ".img");
    }

    public static LoopDisk mount(Path mountPoint) throws IOException {
        var disk = new LoopDisk(mountPoint);
        Files.createDirectories(mountPoint);
        try (var image = new RandomAccessFile(disk.file.toFile(), "rw")) {
            image.setLength(SIZE_BYTES);
        }
        var error = run("mkfs.ext4", "-q", "-m", "0", disk.file.toString());
        if (error.isEmpty()) {
            error = run("mount", "-o", "loop", disk.file.toString(), mountPoint.toString());
        }
        Prerequisites.require(error.isEmpty(), "cannot mount a loop device: " + error);
        Files.delete(mountPoint.resolve("lost+found"));
        return disk;
    }

    /// Blocks all writes until [#thaw()].
    void freeze() {
        // On a directory that is not a mount point, this would freeze the machine's own disk.
        require("mountpoint", "-q", mountPoint.toString());
        require("fsfreeze", "--freeze", mountPoint.toString());
        frozen = true;
    }

    void thaw() {
        if (frozen) {
            require("fsfreeze", "--unfreeze", mountPoint.toString());
            frozen = false;
        }
    }

    /// Takes all but `freeBytes` of the free space, as another program would.
    void fillUntil(long freeBytes) throws IOException {
        long bytes = Files.getFileStore(mountPoint).getUsableSpace() - freeBytes;
        require("fallocate", "-l", Long.toString(bytes), filler().toString());
    }

    void free() throws IOException {
        Files.delete(filler());
    }

    private Path filler() {
        return mountPoint.resolve("filler");
    }

    private static void require(String... command) {
        var error = run(command);
        if (!error.isEmpty()) {
            throw new IllegalStateException(error);
        }
    }

    /// @return the error message, or an empty string on success
    private static String run(String... command) {
        try {
            var process = new ProcessBuilder(command).redirectErrorStream(true).start();
            var output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.onExit().join().exitValue() == 0
                    ? ""
                    : command[0] + " failed: " + output.strip();
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        thaw();
        require("umount", "--lazy", mountPoint.toString());
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
