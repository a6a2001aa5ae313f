package io.moldau.log.segment;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/// A reference-counted open file, which is closed when the last reference is released. The pool
/// holds one reference.
public final class OpenFile implements ByteSource {
    private final PooledFile owner;
    private final Path path;
    private final FileChannel channel;
    private final int generation;
    private final AtomicInteger references = new AtomicInteger(1);

    /// When the pool last found this file in its cache.
    volatile long lookedUpNanos;

    OpenFile(PooledFile owner, Path path, FileChannel channel, int generation) {
        this.generation = generation;
        this.owner = owner;
        this.path = path;
        this.channel = channel;
    }

    public FileChannel channel() {
        return channel;
    }

    /// Returns the [generation][PooledFile#generation()] of the owner before this file was opened.
    int generation() {
        return generation;
    }

    /// Adds a reference. Returns false if the file is already closed and must not be used.
    boolean tryRetain() {
        for (int current = references.get(); current > 0; current = references.get()) {
            if (references.compareAndSet(current, current + 1)) {
                return true;
            }
        }
        return false;
    }

    void retain() {
        if (!tryRetain()) {
            throw new IllegalStateException("retained after the last release: " + path);
        }
    }

    public void release() {
        if (references.decrementAndGet() > 0) {
            return;
        }
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close " + path, e);
        } finally {
            owner.onClosed();
        }
    }

    void write(ByteBuffer source, long position) {
        long at = position;
        try {
            while (source.hasRemaining()) {
                at += channel.write(source, at);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + path, e);
        }
    }

    @Override
    public int read(ByteBuffer target, long position) {
        int total = 0;
        try {
            while (target.hasRemaining()) {
                int count = channel.read(target, position + total);
                if (count < 0) {
                    break;
                }
                total += count;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
        return total;
    }

    /// Returns a range of this file, which holds a new reference.
    FileSlice slice(long position, int length) {
        retain();
        return new Slice(this, position, length);
    }

    private record Slice(OpenFile file, long position, int length) implements FileSlice {
        @Override
        public FileChannel channel() {
            return file.channel;
        }

        @Override
        public void readFully(ByteBuffer into) {
            int wanted = Math.min(into.remaining(), length);
            int limit = into.limit();
            into.limit(into.position() + wanted);
            int bytesRead = file.read(into, position);
            into.limit(limit);
            if (bytesRead < wanted) {
                throw new UncheckedIOException(
                        new EOFException("unexpected end of file in %s".formatted(file.path)));
            }
        }

        @Override
        public void retain() {
            file.retain();
        }

        @Override
        public void release() {
            file.release();
        }
    }
}
