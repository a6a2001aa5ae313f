package io.moldau.env;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A disk whose operations fail unless a path still leads to the directory that it led to at first.
/// Nothing is then created in an empty mount point, and nothing is read from another directory.
///
/// A modification is checked before it is made, and a query after it has returned. Open files are
/// not checked, because they stay in the original directory. The caller must keep a file in the
/// directory open, such as a lock, so that the system does not reuse its inode number.
public final class PinnedDisk implements Disk {
    private final Disk disk;
    private final Path root;
    private final @Nullable Object rootKey;
    private volatile @Nullable String revocation;

    /// @param root an existing directory
    public PinnedDisk(Disk disk, Path root) {
        this.disk = disk;
        this.root = root;
        this.rootKey = disk.fileKey(root);
    }

    public Path root() {
        return root;
    }

    /// @throws UncheckedIOException if the path leads to another directory or to none, or after
    ///   [#revoke]
    public void verify() {
        var reason = revocation;
        if (reason == null && !Objects.equals(rootKey, disk.fileKey(root))) {
            reason =
                    "%s was unmounted, moved or replaced while the node was running; put it back, or restart the node to use what is there now"
                            .formatted(root);
        }
        if (reason != null) {
            throw new UncheckedIOException(reason, new IOException(reason));
        }
    }

    /// Makes all further operations fail, because the directory's content was replaced.
    public void revoke(String reason) {
        revocation = reason;
    }

    /// An error from the wrong directory, such as a missing file, is replaced too.
    private <T> T query(Supplier<T> operation) {
        try {
            return operation.get();
        } finally {
            verify();
        }
    }

    private FileChannel openVerified(Supplier<FileChannel> opener) {
        verify();
        var channel = opener.get();
        try {
            verify();
            return channel;
        } catch (UncheckedIOException replaced) {
            try {
                channel.close();
            } catch (IOException e) {
                replaced.addSuppressed(e);
            }
            throw replaced;
        }
    }

    @Override
    public FileChannel create(Path file) {
        return openVerified(() -> disk.create(file));
    }

    @Override
    public FileChannel open(Path file) {
        return openVerified(() -> disk.open(file));
    }

    @Override
    public FileChannel openUncached(Path file) {
        return openVerified(() -> disk.openUncached(file));
    }

    @Override
    public boolean isInMemory(Path directory) {
        return disk.isInMemory(directory);
    }

    @Override
    public void prefetch(FileChannel file, long position, long bytes) {
        disk.prefetch(file, position, bytes);
    }

    @Override
    public void writeBack(Path path, FileChannel file) {
        disk.writeBack(path, file);
    }

    @Override
    public boolean tryWriteBehind(Path file, long position, long bytes) {
        return disk.tryWriteBehind(file, position, bytes);
    }

    @Override
    public List<String> list(Path directory) {
        return query(() -> disk.list(directory));
    }

    @Override
    public boolean exists(Path path) {
        return query(() -> disk.exists(path));
    }

    @Override
    public boolean isDirectory(Path path) {
        return query(() -> disk.isDirectory(path));
    }

    @Override
    public @Nullable Object fileKey(Path path) {
        return query(() -> disk.fileKey(path));
    }

    @Override
    public long size(Path file) {
        return query(() -> disk.size(file));
    }

    @Override
    public long lastModifiedMs(Path file) {
        return query(() -> disk.lastModifiedMs(file));
    }

    @Override
    public void setLastModifiedMs(Path file, long timeMs) {
        verify();
        disk.setLastModifiedMs(file, timeMs);
    }

    @Override
    public boolean hasOtherLinks(Path file) {
        return query(() -> disk.hasOtherLinks(file));
    }

    @Override
    public boolean tryLink(Path link, Path existing) {
        verify();
        return disk.tryLink(link, existing);
    }

    @Override
    public void createDirectories(Path directory) {
        verify();
        disk.createDirectories(directory);
    }

    @Override
    public void rename(Path source, Path target) {
        verify();
        disk.rename(source, target);
    }

    @Override
    public void delete(Path path) {
        verify();
        disk.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) {
        verify();
        disk.syncDirectory(directory);
        verify();
    }

    @Override
    public boolean syncFileSystem(Path directory, List<Path> subdirectories) {
        return query(() -> disk.syncFileSystem(directory, subdirectories));
    }

    @Override
    public @Nullable Lock tryLock(Path file) {
        verify();
        return disk.tryLock(file);
    }

    @Override
    public long usableBytes(Path path) {
        return query(() -> disk.usableBytes(path));
    }

    @Override
    public long reservedBytes(Path path) {
        return query(() -> disk.reservedBytes(path));
    }

    @Override
    public long totalBytes(Path path) {
        return query(() -> disk.totalBytes(path));
    }
}
