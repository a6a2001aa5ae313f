package io.moldau.testing;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// A small exFAT file system, which preserves but ignores case, as that of macOS does. Needs root.
public record CaseInsensitiveMount(Path root) implements AutoCloseable {
    private static final long SIZE_BYTES = 256L << 20;

    /// @param parent receives the image and the mount point
    public static CaseInsensitiveMount in(Path parent) throws IOException {
        var image = parent.resolve("exfat.img").toString();
        var root = Files.createDirectories(parent.resolve("exfat"));
        try (var file = new RandomAccessFile(image, "rw")) {
            file.setLength(SIZE_BYTES);
        }
        try {
            run("mkfs.exfat", image);
            run("mount", "-t", "exfat-fuse", "-o", "loop", image, root.toString());
        } catch (IOException e) {
            Prerequisites.missing("mounting exFAT needs root, exfatprogs and exfat-fuse: " + e);
        }
        return new CaseInsensitiveMount(root);
    }

    private static void run(String... command) throws IOException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command[0] + " failed: " + output.strip());
        }
    }

    @Override
    public void close() throws IOException {
        run("umount", "--lazy", root.toString());
    }
}
