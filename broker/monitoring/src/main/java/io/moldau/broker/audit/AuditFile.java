package io.moldau.broker.audit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// The file of the audit log. It is opened for each write, so that it can be renamed, deleted or
/// truncated at any time.
final class AuditFile implements AuditDestination {
    private final Path path;

    private AuditFile(Path path) {
        this.path = path;
    }

    /// Creates the file if it does not exist, and checks that it can be opened.
    static AuditFile at(Path path) throws IOException {
        var file = new AuditFile(path);
        file.open().close();
        return file;
    }

    @Override
    public void append(ByteBuffer lines) throws IOException {
        try (var channel = open()) {
            // A file that was renamed after it was opened must still be synced.
            boolean isRegular = Files.isRegularFile(path) || Files.notExists(path);
            if (isRegular && Files.isReadable(path) && endsWithinLine()) {
                channel.write(ByteBuffer.wrap(new byte[] {'\n'}));
            }
            while (lines.hasRemaining()) {
                channel.write(lines);
            }
            if (isRegular) {
                channel.force(false);
            }
        }
    }

    private FileChannel open() throws IOException {
        return FileChannel.open(
                path,
                Set.of(CREATE, APPEND),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
    }

    /// A crash or a full disk can leave the beginning of a line.
    private boolean endsWithinLine() throws IOException {
        try (var channel = FileChannel.open(path)) {
            long size = channel.size();
            var last = ByteBuffer.allocate(1);
            return size > 0 && channel.read(last, size - 1) == 1 && last.get(0) != '\n';
        }
    }
}
