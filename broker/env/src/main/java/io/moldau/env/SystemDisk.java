package io.moldau.env;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

enum SystemDisk implements Disk {
    INSTANCE;

    private static final int DIRECT_ALIGNMENT_BYTES = 4096;
    private static final long WRITE_BACK_BYTES = 1L << 20;

    /// How far [#writeBack] follows the appends that arrive meanwhile.
    private static final long FOLLOWED_BYTES_MAX = 128L << 20;

    private static final WriteBehind WRITE_BEHIND = new WriteBehind();

    @Override
    public FileChannel create(Path file) {
        return unchecked(() -> FileChannel.open(file, READ, WRITE, CREATE));
    }

    @Override
    public FileChannel open(Path file) {
        return unchecked(() -> FileChannel.open(file, READ, WRITE));
    }

    /// The option is looked up by name, because the compiler warns about any use of its class.
    @Override
    public FileChannel openUncached(Path file) {
        try {
            if (DIRECT_ALIGNMENT_BYTES % Files.getFileStore(file).getBlockSize() != 0) {
                return open(file);
            }
            var direct = Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT");
            return FileChannel.open(file, READ, WRITE, (OpenOption) direct.get(null));
        } catch (IOException | ReflectiveOperationException | UnsupportedOperationException _) {
            return open(file);
        }
    }

    @Override
    public boolean isInMemory(Path directory) {
        try {
            return Files.getFileStore(directory).type().equals("tmpfs");
        } catch (IOException _) {
            return false;
        }
    }

    /// Transfers the range to the null device, which reads its pages without copying them.
    @Override
    public void prefetch(FileChannel file, long position, long bytes) {
        try (var sink = FileChannel.open(Path.of("/dev/null"), WRITE)) {
            long at = position;
            long count = 1;
            while (at < position + bytes && count > 0) {
                count = file.transferTo(at, position + bytes - at, sink);
                at += count;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot prefetch from a file", e);
        }
    }

    /// To allocate blocks, ext4 may read a bitmap while it holds a lock that appends to the file
    /// need. Behind the writes of a large sync, that read blocks a shard for 100 ms and more.
    @Override
    public void writeBack(Path path, FileChannel file) {
        long endMax = unchecked(file::size) + FOLLOWED_BYTES_MAX;
        LinuxCalls.writeBack(
                path,
                WRITE_BACK_BYTES,
                at -> at < endMax && at + WRITE_BACK_BYTES <= unchecked(file::size));
    }

    @Override
    public boolean tryWriteBehind(Path file, long position, long bytes) {
        return WRITE_BEHIND.offer(() -> LinuxCalls.startWriteBack(file, position, bytes));
    }

    @Override
    public List<String> list(Path directory) {
        try (var entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        } catch (NoSuchFileException | NotDirectoryException _) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public @Nullable Object fileKey(Path path) {
        return orIfMissing(
                () -> Files.readAttributes(path, BasicFileAttributes.class).fileKey(), null);
    }

    @Override
    public long size(Path file) {
        return orIfMissing(() -> Files.size(file), 0L);
    }

    @Override
    public long lastModifiedMs(Path file) {
        return unchecked(() -> Files.getLastModifiedTime(file).toMillis());
    }

    @Override
    public void setLastModifiedMs(Path file, long timeMs) {
        unchecked(() -> Files.setLastModifiedTime(file, FileTime.fromMillis(timeMs)));
    }

    @Override
    public boolean hasOtherLinks(Path file) {
        return orIfMissing(() -> (int) Files.getAttribute(file, "unix:nlink") > 1, false);
    }

    @Override
    public boolean tryLink(Path link, Path existing) {
        try {
            Files.createLink(link, existing);
            return true;
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    @Override
    public void createDirectories(Path directory) {
        unchecked(() -> Files.createDirectories(directory));
    }

    @Override
    public void rename(Path source, Path target) {
        unchecked(() ->
                Files.move(
                        source,
                        target,
                        StandardCopyOption.ATOMIC_MOVE,
                        StandardCopyOption.REPLACE_EXISTING));
    }

    @Override
    public void delete(Path path) {
        unchecked(() -> Files.deleteIfExists(path));
    }

    @Override
    public void syncDirectory(Path directory) {
        unchecked(() -> {
            try (var channel = FileChannel.open(directory, READ)) {
                channel.force(true);
            }
            return directory;
        });
    }

    /// Other file systems, such as those of FUSE, may report success without syncing anything.
    @Override
    public boolean syncFileSystem(Path directory, List<Path> subdirectories) {
        try {
            var type = Files.getFileStore(directory).type();
            return (type.equals("ext4") || type.equals("xfs"))
                    && areOnDeviceOf(directory, subdirectories)
                    && LinuxCalls.syncFileSystem(directory);
        } catch (IOException _) {
            return false;
        }
    }

    /// A subdirectory may be a mount point or a symbolic link.
    private static boolean areOnDeviceOf(Path directory, List<Path> subdirectories)
            throws IOException {
        var device = Files.getAttribute(directory, "unix:dev");
        for (var subdirectory : subdirectories) {
            if (!device.equals(Files.getAttribute(subdirectory, "unix:dev"))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public @Nullable Lock tryLock(Path file) {
        var channel = create(file);
        try {
            var held = channel.tryLock();
            if (held == null) {
                channel.close();
                return null;
            }
            return () ->
                    unchecked(() -> {
                        channel.close(); // Closing releases the lock.
                        return channel;
                    });
        } catch (OverlappingFileLockException _) { // This process already holds the lock.
            closeQuietly(channel);
            return null;
        } catch (IOException e) {
            closeQuietly(channel);
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public long usableBytes(Path path) {
        // Finding the file store reads the mount table, but only the store tells an error from 0.
        long bytes = path.toFile().getUsableSpace();
        return bytes > 0 ? bytes : unchecked(() -> Files.getFileStore(path).getUsableSpace());
    }

    @Override
    public long reservedBytes(Path path) {
        return Math.max(0, path.toFile().getFreeSpace() - usableBytes(path));
    }

    @Override
    public long totalBytes(Path path) {
        return unchecked(() -> Files.getFileStore(path).getTotalSpace());
    }

    private static void closeQuietly(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface DiskCall<T> {
        T run() throws IOException;
    }

    private static <T> T unchecked(DiskCall<T> call) {
        try {
            return call.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e.toString(), e);
        }
    }

    private static <T> T orIfMissing(DiskCall<T> call, T fallback) {
        try {
            return call.run();
        } catch (NoSuchFileException _) {
            return fallback;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
