package io.moldau.broker.audit;

import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Receives the lines of the audit log from one thread.
public interface AuditDestination {
    /// Checks that the path can be written. Does not wait for the reader of a pipe.
    static AuditDestination at(Path path) throws IOException {
        var stream = standardStream(path);
        if (stream != null) {
            return new AuditStandardStream(stream);
        }
        return Files.exists(path) && AuditPipe.isPipe(path)
                ? new AuditPipe(path)
                : AuditFile.at(path);
    }

    /// Predicts a failure of [#at] without creating or opening the file.
    static void check(Path path) throws IOException {
        if (standardStream(path) != null) {
            return;
        }
        if (Files.isDirectory(path)) {
            throw new FileSystemException(path.toString(), null, "Is a directory");
        }
        var provider = path.getFileSystem().provider();
        try {
            provider.checkAccess(path, AccessMode.WRITE);
        } catch (NoSuchFileException _) {
            if (Files.isSymbolicLink(path)) {
                check(path.resolveSibling(Files.readSymbolicLink(path)));
            } else {
                provider.checkAccess(path.toAbsolutePath().getParent(), AccessMode.WRITE);
            }
        }
    }

    private static @Nullable FileDescriptor standardStream(Path path) {
        return switch (path.toString()) {
            case "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1" -> FileDescriptor.out;
            case "/dev/stderr", "/dev/fd/2", "/proc/self/fd/2" -> FileDescriptor.err;
            default -> null;
        };
    }

    /// Writes all lines. After a failure, the position is that of the first unwritten byte, or the
    /// limit if the bytes could not be synced.
    void append(ByteBuffer lines) throws IOException;

    default void close() throws IOException {}

    /// Returns a copy of the line at the position. A pipe may mix a write of more than `PIPE_BUF`
    /// bytes with those of other writers, so it receives one line at a time.
    static byte[] peekLine(ByteBuffer lines) {
        int last = lines.position();
        while (last < lines.limit() - 1 && lines.get(last) != '\n') {
            last++;
        }
        var line = new byte[last + 1 - lines.position()];
        lines.get(lines.position(), line);
        return line;
    }
}
