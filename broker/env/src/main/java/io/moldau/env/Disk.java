package io.moldau.env;

import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The file system operations that a log needs. Thread-safe.
///
/// Every method throws [UncheckedIOException] on an I/O error. Written data survives a process
/// crash immediately, but survives a power failure only after `force` on its channel. A created,
/// renamed or deleted directory entry is durable only after [#syncDirectory].
public interface Disk {
    /// Opens a file for reading and writing, creating it if it is missing. The caller closes it.
    FileChannel create(Path file);

    /// Opens a file for reading and writing. The caller closes it.
    ///
    /// @throws UncheckedIOException with a `NoSuchFileException` as its cause if the file is
    ///   missing
    FileChannel open(Path file);

    /// Like [#open], but bypasses the page cache if the file system can. Positions, lengths and the
    /// addresses of buffers must be multiples of 4 KiB.
    default FileChannel openUncached(Path file) {
        return open(file);
    }

    /// Returns true if the directory's file system has no disk, so that a sync costs nothing.
    default boolean isInMemory(Path directory) {
        return false;
    }

    /// Loads a range of an open file into the page cache, if the disk has one, and waits for it.
    default void prefetch(FileChannel file, long position, long bytes) {}

    /// Writes most of a growing file's changes to the disk in small steps, so that the sync that
    /// follows does not fill the disk's queue. Reports no error: `file` must stay open until that
    /// sync, which then reports them.
    default void writeBack(Path path, FileChannel file) {}

    /// Has a small range of a file written to the disk soon, without waiting for it. Otherwise the
    /// operating system writes the changes of many seconds at once, and every sync waits for them.
    /// This makes nothing durable, and leaves a write error for the file's next sync to report.
    ///
    /// @return false if too many ranges wait, or the disk has no such operation
    default boolean tryWriteBehind(Path file, long position, long bytes) {
        return false;
    }

    /// Returns the names in a directory in no particular order, or an empty list if the directory
    /// does not exist.
    List<String> list(Path directory);

    boolean exists(Path path);

    boolean isDirectory(Path path);

    /// Returns a value that is equal for two paths only if they lead to the same file or directory,
    /// such as its device and inode numbers. Returns null if the path does not exist, or if the
    /// disk has no such values.
    default @Nullable Object fileKey(Path path) {
        return null;
    }

    /// Returns the size of a file in bytes, or 0 if it is missing.
    long size(Path file);

    long lastModifiedMs(Path file);

    /// Sets the modification time, if the disk stores one.
    default void setLastModifiedMs(Path file, long timeMs) {}

    /// Returns true if the file exists and has another hard link. Such a file must not be written
    /// or truncated: segments that were imported from Kafka are links to Kafka's files.
    default boolean hasOtherLinks(Path file) {
        return false;
    }

    /// Creates a hard link to `existing`. Returns false if the file system has none.
    default boolean tryLink(Path link, Path existing) {
        return false;
    }

    void createDirectories(Path directory);

    /// Renames atomically, replacing `target` if it exists.
    void rename(Path source, Path target);

    /// Deletes a file or an empty directory, if it exists.
    void delete(Path path);

    void syncDirectory(Path directory);

    /// Makes all files and directory entries of a directory's file system durable at once. Returns
    /// false if that has failed, is not supported, or would not cover all of `subdirectories`; the
    /// caller must then sync each file.
    default boolean syncFileSystem(Path directory, List<Path> subdirectories) {
        return false;
    }

    /// Locks a file against other processes, creating it if it is missing. Returns null if the file
    /// is already locked.
    @Nullable Lock tryLock(Path file);

    long usableBytes(Path path);

    long totalBytes(Path path);

    /// Returns the free bytes that are not usable.
    default long reservedBytes(Path path) {
        return 0;
    }

    /// A file lock that is held until it is closed.
    interface Lock extends AutoCloseable {
        @Override
        void close();
    }

    /// Returns the real file system.
    static Disk system() {
        return SystemDisk.INSTANCE;
    }
}
