package io.moldau.broker.audit;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// A named pipe. The first write opens it, which waits for a reader. It then stays open, because
/// closing it ends the reader's input.
final class AuditPipe implements AuditDestination {
    private static final int S_IFMT = 0xf000;
    private static final int S_IFIFO = 0x1000;

    private final Path path;
    private @Nullable OutputStream out;

    AuditPipe(Path path) throws IOException {
        path.getFileSystem().provider().checkAccess(path, AccessMode.WRITE);
        this.path = path;
    }

    static boolean isPipe(Path path) throws IOException {
        return ((int) Files.getAttribute(path, "unix:mode") & S_IFMT) == S_IFIFO;
    }

    @Override
    public void append(ByteBuffer lines) throws IOException {
        if (out == null) {
            out = Files.newOutputStream(path, StandardOpenOption.APPEND);
        }
        try {
            while (lines.hasRemaining()) {
                var line = AuditDestination.peekLine(lines);
                out.write(line);
                lines.position(lines.position() + line.length);
            }
        } catch (IOException failure) {
            close(); // The next reader may create a new pipe.
            throw failure;
        }
    }

    @Override
    public void close() throws IOException {
        var opened = out;
        out = null;
        if (opened != null) {
            opened.close();
        }
    }
}
