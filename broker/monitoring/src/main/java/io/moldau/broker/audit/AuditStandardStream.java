package io.moldau.broker.audit;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Writes to an inherited descriptor. Opening `/dev/stdout` instead would fail for a socket, as
/// under systemd, and for another user's pipe. For a file, it would create a second position, so
/// that the node's other output could overwrite lines.
final class AuditStandardStream implements AuditDestination {
    private final FileOutputStream out;
    private boolean mayEndWithinLine;

    AuditStandardStream(FileDescriptor descriptor) {
        out = new FileOutputStream(descriptor);
    }

    @Override
    public void append(ByteBuffer lines) throws IOException {
        if (mayEndWithinLine) {
            out.write('\n');
        }
        mayEndWithinLine = true;
        while (lines.hasRemaining()) {
            var line = AuditDestination.peekLine(lines);
            out.write(line);
            lines.position(lines.position() + line.length);
        }
        mayEndWithinLine = false;
    }
}
