package io.moldau.chaos.cluster;

import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A small file system in a sparse file, which can be frozen like a disk that hangs, or lose its
/// page cache as in a power cut. Needs root.
public final class LoopDisk implements AutoCloseable {
    private static final long SIZE_BYTES = 256L << 20;

    private final Path mountPoint;
    private final Path file;
    private boolean frozen;

    enum FileSystem {
        /// With a journal.
        EXT4("mkfs.ext4", "-q", "-j", "-m", "0"),
        /// Needs at least 300 MB.
        XFS("mkfs.xfs", "-q");

        @SuppressWarnings("ImmutableEnumChecker")
        private final List<String> mkfs;

        FileSystem(String... mkfs) {
            this.mkfs = List.of(mkfs);
        }
    }

    private LoopDisk(Path mountPoint) {
        this.mountPoint = mountPoint;
        this.file = mountPoint.resolveSibling(mountPoint.getFileName() + ".img");
    }

    public static LoopDisk mount(Path mountPoint) throws IOException {
        return mount(mountPoint, FileSystem.EXT4, SIZE_BYTES);
    }

    static LoopDisk mount(Path mountPoint, FileSystem type, long sizeBytes) throws IOException {
        var disk = new LoopDisk(mountPoint);
        Files.createDirectories(mountPoint);
        try (var image = new RandomAccessFile(disk.file.toFile(), "rw")) {
            image.setLength(sizeBytes);
        }
        var error =
                run(
                        Stream.concat(type.mkfs.stream(), Stream.of(disk.file.toString()))
                                .toArray(String[]::new));
        if (error.isEmpty()) {
            error = run("mount", "-o", "loop", disk.file.toString(), mountPoint.toString());
        }
        Prerequisites.require(error.isEmpty(), "cannot mount a loop device: " + error);
        Files.deleteIfExists(mountPoint.resolve("lost+found"));
        return disk;
    }

    /// Blocks all writes until [#thaw()].
    void freeze() {
        requireMounted();
        require("fsfreeze", "--freeze", mountPoint.toString());
        frozen = true;
    }

    void thaw() {
        if (frozen) {
            require("fsfreeze", "--unfreeze", mountPoint.toString());
            frozen = false;
        }
    }

    /// Shuts the file system down without writing its journal or its page cache, so that the file
    /// keeps only what has reached the device. All access fails until [#remount()].
    void cutPower() {
        requireMounted();
        require("xfs_io", "-x", "-c", "shutdown", mountPoint.toString());
    }

    /// Discards the page cache and replays the file system's journal. No file may be open.
    void remount() throws IOException {
        require("umount", mountPoint.toString());
        // This also ends the copies of the mount in namespaces that other tests have created.
        Files.delete(mountPoint);
        Files.createDirectory(mountPoint);
        require("mount", "-o", "loop", file.toString(), mountPoint.toString());
    }

    /// On a directory that is not a mount point, a command would affect the machine's own disk.
    private void requireMounted() {
        require("mountpoint", "-q", mountPoint.toString());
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
