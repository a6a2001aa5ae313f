package io.moldau.log.segment;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/// A reference-counted range of a segment file. It stays readable until it is released, even if the
/// segment is deleted.
///
/// A new slice has one reference, which the receiver owns. Thread-safe.
public interface FileSlice {
    /// Returns the open file. Use only positional reads and `transferTo`, because the channel is
    /// shared.
    FileChannel channel();

    /// Returns the file position at which the slice starts.
    long position();

    /// Returns the length in bytes.
    int length();

    /// Copies bytes from the start of the slice until `into` is full or the slice ends.
    ///
    /// @throws java.io.UncheckedIOException on a disk error, or if the file was truncated
    void readFully(ByteBuffer into);

    void retain();

    /// Releases one reference. Releasing the last reference to the file closes it.
    void release();
}
