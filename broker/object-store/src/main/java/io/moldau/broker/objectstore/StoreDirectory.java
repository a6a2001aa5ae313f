package io.moldau.broker.objectstore;

import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.env.Clock;
import io.moldau.env.DurableFiles;
import io.moldau.env.FileModes;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// The root directory of a [FileStore], with the files in it that are not objects.
///
/// The first write leaves a marker file. If the marker disappears, the file system was unmounted,
/// and the empty mount point must not be taken for an empty store.
///
/// The root's mode is the operator's. If its group may write, nodes of different users may share
/// the store, so the same group may write every directory below it.
final class StoreDirectory {
    static final String MARKER = ".moldau-store";
    static final String TEMPORARY = ".tmp";
    private static final long TEMPORARY_AGE_MAX_MS = TimeUnit.HOURS.toMillis(1);
    private static final int SHARED_DIRECTORY_MODE = 0770;
    private static final int SHARED_FILE_MODE = 0640;

    private final Path root;
    private final AtomicLong nextCleanupMs = new AtomicLong(Long.MIN_VALUE);
    private volatile boolean sawMarker;

    StoreDirectory(Path root) {
        this.root = root;
    }

    void checkPresent() throws StoreException {
        boolean expectsMarker = sawMarker;
        if (Files.exists(root.resolve(MARKER))) {
            sawMarker = true;
        } else if (expectsMarker) {
            throw new StoreException(
                    Kind.UNAVAILABLE,
                    "The directory %s no longer has the file %s. Check that its file system is mounted"
                            .formatted(root, MARKER));
        } else if (!Files.isDirectory(root)) {
            throw new StoreException(
                    Kind.UNAVAILABLE,
                    "The directory %s does not exist. Mount its file system, or create it if the store is new"
                            .formatted(root));
        }
    }

    /// Returns an unused path on the store's file system.
    Path newTemporaryFile() throws IOException {
        if (!sawMarker) {
            Files.write(root.resolve(MARKER), new byte[0]);
            sawMarker = true;
        }
        var directory = root.resolve(TEMPORARY);
        createBelowRoot(directory);
        closeToOthers(directory);
        long nowMs = Clock.system().monotonicMs();
        long dueMs = nextCleanupMs.get();
        if (nowMs >= dueMs && nextCleanupMs.compareAndSet(dueMs, nowMs + TEMPORARY_AGE_MAX_MS)) {
            deleteOldFiles(directory);
        }
        return directory.resolve(UUID.randomUUID().toString());
    }

    /// Unlike `Files.createDirectories`, fails if the root is missing.
    void createBelowRoot(Path directory) throws IOException {
        if (directory.equals(root) || Files.isDirectory(directory)) {
            return;
        }
        createBelowRoot(directory.getParent());
        try {
            if (FileModes.isWritableForGroup(root)) {
                createShared(directory);
            } else {
                Files.createDirectory(directory);
            }
        } catch (FileAlreadyExistsException createdConcurrently) {
            // If it is a file, the write into it fails.
        }
    }

    /// The directory gets its name last, so that no node finds one that it cannot write.
    private void createShared(Path directory) throws IOException {
        var temporaries = root.resolve(TEMPORARY);
        var parent = directory.equals(temporaries) ? root : temporaries;
        var unnamed = Files.createDirectory(parent.resolve("." + UUID.randomUUID()));
        try {
            FileModes.setPermissions(unnamed, SHARED_DIRECTORY_MODE);
            Files.move(unnamed, directory);
        } catch (FileSystemException e) {
            Files.deleteIfExists(unnamed);
            if (!Files.isDirectory(directory)) {
                throw e;
            }
        }
    }

    /// Lets the other nodes of a shared store read a new file, whatever this node's umask.
    void share(Path file) {
        if (FileModes.isWritableForGroup(root)) {
            FileModes.setPermissions(file, SHARED_FILE_MODE);
        }
    }

    /// Closes the top directory of a path, and with it the objects that earlier versions wrote
    /// there. A node writes below that of its cluster at every start.
    void closeToOthers(Path path) {
        FileModes.closeToOthers(root.resolve(root.relativize(path).getName(0)));
    }

    /// Syncs every directory of the path, because another writer may have created one and not
    /// synced it yet.
    void syncParents(Path file) throws IOException {
        for (var path = file; !path.equals(root); path = path.getParent()) {
            DurableFiles.sync(path.getParent());
        }
    }

    /// Stops at a symbolic link, whose deletion would succeed although its directory has objects.
    void deleteEmptyParents(Path file) {
        try {
            for (var path = file.getParent();
                    !path.equals(root) && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
                    path = path.getParent()) {
                Files.delete(path);
            }
        } catch (IOException notEmpty) {
            // The deletion of the directory's last object removes it.
        }
    }

    private static void deleteOldFiles(Path directory) throws IOException {
        long oldestMs = Clock.system().wallMs() - TEMPORARY_AGE_MAX_MS;
        try (var files = Files.newDirectoryStream(directory)) {
            for (var file : files) {
                try {
                    if (Files.getLastModifiedTime(file).toMillis() < oldestMs) {
                        Files.delete(file);
                    }
                } catch (NoSuchFileException renamedOrDeleted) {
                    // Other nodes use the same directory.
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }
}
