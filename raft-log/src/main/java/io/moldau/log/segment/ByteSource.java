package io.moldau.log.segment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/// A source of bytes that supports positional reads.
public interface ByteSource {
    /// Reads from `position` until `target` is full or the source ends. Returns the number of bytes
    /// read.
    ///
    /// @throws java.io.UncheckedIOException on a disk error
    int read(ByteBuffer target, long position);

    /// Returns the content of an open file.
    static ByteSource of(FileChannel channel) {
        return (target, position) -> {
            int start = target.position();
            try {
                while (target.hasRemaining()
                        && channel.read(target, position + target.position() - start) >= 0) {
                    // Read until the buffer is full or the file ends.
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return target.position() - start;
        };
    }
}
