package io.moldau.broker.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

/// A file channel of a [FaultyDisk].
final class FaultyChannel extends FileChannel {
    private final FaultyDisk disk;
    private final Path path;
    private final FileChannel delegate;
    private boolean hasLostWrite;

    FaultyChannel(FaultyDisk disk, Path path, FileChannel delegate) {
        this.disk = disk;
        this.path = path;
        this.delegate = delegate;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return delegate.read(into);
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        return delegate.read(into, offset, length);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        disk.recordCall("read", path);
        return delegate.read(into, position);
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        disk.check(path, true);
        return delegate.write(from);
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        disk.check(path, true);
        return delegate.write(from, offset, length);
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
        disk.recordCall("write", path);
        disk.check(path, true);
        if (disk.failsOnClose()) {
            hasLostWrite = true;
            int bytes = from.remaining();
            from.position(from.limit());
            return bytes;
        }
        return delegate.write(from, position);
    }

    @Override
    public long position() throws IOException {
        return delegate.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        delegate.position(position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return delegate.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        disk.recordCall("truncate", path);
        disk.check(path, false);
        delegate.truncate(size);
        return this;
    }

    @Override
    public void force(boolean metaData) throws IOException {
        disk.recordCall("force", path);
        disk.check(path, false);
        delegate.force(metaData);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
            throws IOException {
        return delegate.transferTo(position, count, target);
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count)
            throws IOException {
        disk.check(path, true);
        return delegate.transferFrom(source, position, count);
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) throws IOException {
        return delegate.map(mode, position, size);
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
        return delegate.lock(position, size, shared);
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) throws IOException {
        return delegate.tryLock(position, size, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        delegate.close();
        if (hasLostWrite) {
            throw new IOException(FaultyDisk.FULL);
        }
    }
}
