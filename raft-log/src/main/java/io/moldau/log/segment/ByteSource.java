package io.moldau.log.segment;

import java.nio.ByteBuffer;

/// A source of bytes that supports positional reads.
public interface ByteSource {
    /// Reads from `position` until `target` is full or the source ends. Returns the number of bytes
    /// read.
    ///
    /// @throws java.io.UncheckedIOException on a disk error
    int read(ByteBuffer target, long position);
}
