package io.moldau.env.sim;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

/// An open file of a [SimDisk]. Supports only positional reads and writes, and is closed by a
/// crash.
final class SimChannel extends FileChannel {
    private final SimDisk disk;
    private final Path path;
    private final SimFile file;
    private final int generation;

    SimChannel(SimDisk disk, Path path, SimFile file) {
        this.disk = disk;
        this.path = path;
        this.file = file;
        this.generation = disk.generation();
    }

    private SimFile openFile() throws ClosedChannelException {
        if (!isOpen() || generation != disk.generation()) {
            throw new ClosedChannelException();
        }
        return file;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return openFile().read(target, position, disk.transferSize(target.remaining()));
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        var target = openFile();
        int wanted = disk.transferSize(source.remaining());
        long growthBytes = Math.max(0, position + wanted - target.size());
        int count = disk.allocate(wanted, growthBytes);
        target.write(source, position, count, disk.persistedPosition(path, position));
        return count;
    }

    @Override
    public long size() throws IOException {
        return openFile().size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        disk.truncate(path, openFile(), size);
        return this;
    }

    @Override
    public void force(boolean metaData) throws IOException {
        disk.force(path, openFile());
    }

    @Override
    protected void implCloseChannel() {
        // There are no resources to release.
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("only positional reads and writes are supported");
    }

    @Override
    public int read(ByteBuffer target) {
        throw unsupported();
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw unsupported();
    }

    @Override
    public int write(ByteBuffer source) {
        throw unsupported();
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw unsupported();
    }

    @Override
    public long position() {
        throw unsupported();
    }

    @Override
    public FileChannel position(long newPosition) {
        throw unsupported();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
        throw unsupported();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
        throw unsupported();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw unsupported();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
        throw unsupported();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
        throw unsupported();
    }
}
