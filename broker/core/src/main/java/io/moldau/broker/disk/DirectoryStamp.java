package io.moldau.broker.disk;

import io.moldau.env.AtomicFile;
import io.moldau.env.PinnedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `directory.stamp`: a file that a running node keeps changing. If it differs from what the node
/// wrote last, the directory was emptied or rolled back in place. Thread-safe.
///
/// It is overwritten in place and never synced, so it needs no space on a full disk, and means
/// nothing after a reboot.
///
/// ```
/// 00000000000000a7    the number of writes by this process
/// LABEL
/// ```
public final class DirectoryStamp {
    public static final String FILE = "directory.stamp";

    private static final Logger LOGGER = LoggerFactory.getLogger(DirectoryStamp.class);

    private final PinnedDisk disk;
    private final Path file;
    private final String label;
    private long writes;

    /// Null until a write has succeeded, and after one has failed.
    private @Nullable ByteBuffer expected;

    /// @param label one line that the next process can read with [#labelIn]
    public DirectoryStamp(PinnedDisk disk, String label) {
        this.disk = disk;
        this.file = disk.root().resolve(FILE);
        this.label = label;
    }

    /// Returns the label in the content of a stamp file.
    public static String labelIn(String content) {
        return content.substring(content.indexOf('\n') + 1).strip();
    }

    /// @throws UncheckedIOException if the directory is not the one that was stamped, or on a disk
    ///   error. If its content was replaced, the disk rejects all further operations.
    public synchronized void verify() {
        // Unlike a read of the file, a query of its size tells an error from a missing file.
        if (expected != null
                && (disk.size(file) == 0 || !expected.equals(AtomicFile.read(disk, file)))) {
            disk.revoke(
                    "the content of %s was deleted or rolled back while the node was running; restart the node to use what is there now"
                            .formatted(disk.root()));
        }
        disk.verify();
    }

    /// Changes the stamp, so that all copies taken so far differ from the directory. A failure is
    /// ignored, because a node must run on a full disk.
    public synchronized void renew() {
        var content =
                StandardCharsets.UTF_8.encode(
                        String.format(Locale.ROOT, "%016x\n%s\n", ++writes, label));
        try (var channel = disk.create(file)) {
            expected = null;
            var remaining = content.duplicate();
            while (remaining.hasRemaining()) {
                channel.write(remaining, remaining.position());
            }
            if (channel.size() > content.limit()) {
                channel.truncate(content.limit());
            }
        } catch (IOException | UncheckedIOException e) {
            LOGGER.atDebug()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("failed to write the directory stamp");
            return;
        }
        expected = content; // Only now, because NFS reports a failed write when the file is closed.
    }
}
