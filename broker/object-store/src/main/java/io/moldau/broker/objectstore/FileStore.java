package io.moldau.broker.objectstore;

import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.broker.objectstore.StoreStats.Operation;
import io.moldau.env.FailureCauses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Stores each object as a file, in a directory that several nodes may use at once.
final class FileStore implements ObjectStore {
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final int RENAME_ATTEMPTS = 16;

    private final Path root;
    private final StoreDirectory directory;
    private final StoreStats stats;

    private interface Action<T> {
        T run() throws IOException;
    }

    FileStore(Path root, StoreStats stats) {
        this.root = root;
        this.directory = new StoreDirectory(root);
        this.stats = stats;
    }

    @Override
    public void put(String key, ObjectContent content) throws IOException {
        var file = fileOf(key);
        try {
            run(Operation.PUT, file, content.sizeBytes(), () -> replace(file, content));
        } catch (ContentException e) {
            throw e.getCause();
        }
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws IOException {
        var file = fileOf(key);
        run(Operation.GET, file, target.remaining(), () -> fill(file, position, target.slice()));
        target.position(target.limit());
    }

    @Override
    public void delete(String key) throws IOException {
        var file = fileOf(key);
        run(Operation.DELETE, file, 0, () -> Files.deleteIfExists(file));
        directory.deleteEmptyParents(file);
    }

    @Override
    public ObjectPage list(String prefix, String afterKey, int limit) throws IOException {
        ObjectKeys.checkListing(prefix, limit);
        return run(
                Operation.LIST,
                root.resolve(prefix),
                0,
                () -> FileListing.page(root, prefix, afterKey, limit));
    }

    @Override
    public void close() {}

    private Path fileOf(String key) {
        ObjectKeys.check(key);
        return root.resolve(key);
    }

    private <T> T run(Operation operation, Path path, long sizeBytes, Action<T> action)
            throws StoreException {
        try {
            directory.checkPresent();
            var result = action.run();
            stats.recordSuccess(operation, sizeBytes);
            return result;
        } catch (IOException e) {
            stats.recordError(operation);
            throw switch (e) {
                case StoreException classified -> classified;
                case AccessDeniedException denied ->
                        new StoreException(
                                Kind.DENIED,
                                "Access to %s is denied. Let the node's user read and write %s"
                                        .formatted(denied.getFile(), root),
                                e);
                default ->
                        new StoreException(
                                Kind.UNAVAILABLE,
                                "%s of %s failed: %s. Check the file system"
                                        .formatted(operation, path, FailureCauses.describe(e)),
                                e);
            };
        }
    }

    private Path replace(Path file, ObjectContent content) throws IOException {
        var temporary = directory.newTemporaryFile();
        try {
            write(temporary, content);
            rename(temporary, file);
        } finally {
            Files.deleteIfExists(temporary);
        }
        directory.syncParents(file);
        return file;
    }

    private static void write(Path file, ObjectContent content) throws IOException {
        long size = content.sizeBytes();
        var chunk = ByteBuffer.allocate((int) Math.min(size, CHUNK_BYTES));
        try (var channel =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (long position = 0; position < size; position += chunk.limit()) {
                chunk.clear().limit((int) Math.min(size - position, CHUNK_BYTES));
                ContentException.read(content, position, chunk.slice());
                while (chunk.hasRemaining()) {
                    channel.write(chunk);
                }
            }
            channel.force(true);
        }
    }

    /// Repeats if a concurrent deletion removes the new directory while it is still empty.
    private void rename(Path temporary, Path file) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                directory.createBelowRoot(file.getParent());
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (NoSuchFileException e) {
                if (attempt == RENAME_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private ByteBuffer fill(Path file, long position, ByteBuffer target) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (target.hasRemaining()) {
                if (channel.read(target, position + target.position()) < 0) {
                    throw new StoreException(
                            Kind.OUT_OF_RANGE,
                            "The object %s ends before byte %s"
                                    .formatted(file, position + target.limit()));
                }
            }
            return target;
        } catch (NoSuchFileException e) {
            directory.checkPresent();
            throw new StoreException(
                    Kind.NOT_FOUND, "The object %s does not exist".formatted(file), e);
        }
    }
}
