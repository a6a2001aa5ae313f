package io.moldau.broker.objectstore;

import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.broker.objectstore.StoreStats.Operation;
import io.moldau.broker.objectstore.deadline.BlockingCalls;
import io.moldau.broker.objectstore.deadline.BlockingCalls.Action;
import io.moldau.broker.objectstore.deadline.BlockingCalls.Call;
import io.moldau.broker.objectstore.deadline.BlockingCalls.StalledException;
import io.moldau.broker.objectstore.location.ObjectKeys;
import io.moldau.env.FailureCauses;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Stores each object as a file, in a directory that several nodes may use at once.
///
/// Every call to the file system runs in [BlockingCalls], because one to a hung mount never
// returns.
final class FileStore implements ObjectStore {
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final long SYNC_BYTES_PER_TIMEOUT = 4 * 1024 * 1024;
    private static final int RENAME_ATTEMPTS = 16;

    private final Path root;
    private final StoreDirectory directory;
    private final StoreStats stats;
    private final BlockingCalls calls;

    FileStore(Path root, long timeoutMs, StoreStats stats) {
        this.calls = new BlockingCalls("file-store", timeoutMs);
        this.root = root;
        this.directory = new StoreDirectory(root);
        this.stats = stats;
    }

    @Override
    public void put(String key, ObjectContent content) throws IOException {
        var file = fileOf(key);
        try {
            run(Operation.PUT, file, content.sizeBytes(), call -> replace(call, file, content));
        } catch (ContentException e) {
            throw e.getCause();
        }
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws IOException {
        var file = fileOf(key);
        var slice = target.slice();
        run(Operation.GET, file, slice.remaining(), call -> fill(call, file, position, slice));
        target.position(target.limit());
    }

    @Override
    public void delete(String key) throws IOException {
        var file = fileOf(key);
        run(
                Operation.DELETE,
                file,
                0,
                _ -> {
                    boolean existed = Files.deleteIfExists(file);
                    directory.deleteEmptyParents(file);
                    return existed;
                });
    }

    @Override
    public ObjectPage list(String prefix, String afterKey, int limit) throws IOException {
        ObjectKeys.checkListing(prefix, limit);
        return run(
                Operation.LIST,
                root.resolve(prefix),
                0,
                call -> FileListing.page(call, root, prefix, afterKey, limit));
    }

    @Override
    public void close() {
        calls.close();
    }

    private Path fileOf(String key) {
        ObjectKeys.check(key);
        return root.resolve(key);
    }

    private <T> T run(Operation operation, Path path, long sizeBytes, Action<T> action)
            throws StoreException {
        try {
            var result =
                    calls.run(call -> {
                        directory.checkPresent();
                        call.progress();
                        return action.run(call);
                    });
            stats.recordSuccess(operation, sizeBytes);
            return result;
        } catch (IOException e) {
            stats.recordError(operation);
            throw switch (e) {
                case StoreException classified -> classified;
                case StalledException stalled ->
                        new StoreException(
                                Kind.UNAVAILABLE,
                                "%s of %s failed: %s. Check that its file system responds, or raise %s"
                                        .formatted(
                                                operation,
                                                path,
                                                stalled.getMessage(),
                                                StoreConfig.FILE_TIMEOUT_MS),
                                e);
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

    private Path replace(Call call, Path file, ObjectContent content) throws IOException {
        var temporary = directory.newTemporaryFile();
        try {
            write(call, temporary, content);
            directory.share(temporary);
            call.progress();
            rename(temporary, file);
            directory.closeToOthers(file);
        } finally {
            Files.deleteIfExists(temporary);
        }
        call.progress();
        directory.syncParents(file);
        return file;
    }

    private static void write(Call call, Path file, ObjectContent content) throws IOException {
        long size = content.sizeBytes();
        try (var arena = Arena.ofConfined();
                var channel =
                        FileChannel.open(
                                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            var chunk = newChunk(arena, size);
            for (long position = 0; position < size; position += chunk.limit()) {
                chunk.clear().limit((int) Math.min(size - position, CHUNK_BYTES));
                long start = position;
                call.withCaller(() -> ContentException.read(content, start, chunk.slice()));
                while (chunk.hasRemaining()) {
                    channel.write(chunk);
                }
            }
            call.allow(1 + size / SYNC_BYTES_PER_TIMEOUT);
            channel.force(true);
        }
    }

    /// A channel would copy a heap buffer once more.
    private static ByteBuffer newChunk(Arena arena, long totalBytes) {
        return arena.allocate(Math.min(totalBytes, CHUNK_BYTES)).asByteBuffer();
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

    /// Reads through its own buffer, because a hung read may complete after the caller has left.
    private ByteBuffer fill(Call call, Path file, long position, ByteBuffer target)
            throws IOException {
        try (var arena = Arena.ofConfined();
                var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var chunk = newChunk(arena, target.remaining());
            while (target.hasRemaining()) {
                chunk.clear().limit(Math.min(target.remaining(), CHUNK_BYTES));
                if (channel.read(chunk, position + target.position()) < 0) {
                    throw new StoreException(
                            Kind.OUT_OF_RANGE,
                            "The object %s ends before byte %s"
                                    .formatted(file, position + target.limit()));
                }
                call.withCaller(() -> target.put(chunk.flip()));
            }
            return target;
        } catch (NoSuchFileException e) {
            directory.checkPresent();
            throw new StoreException(
                    Kind.NOT_FOUND, "The object %s does not exist".formatted(file), e);
        }
    }
}
