package io.moldau.broker.disk;

import io.moldau.env.Disk;
import io.moldau.env.SystemError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/// Wraps the real file system and injects errors, such as I/O failures or a full disk, in selected
/// directories.
public final class FaultyDisk implements Disk {
    public static final String IO_ERROR = SystemError.INPUT_OUTPUT.message();
    public static final String FULL = SystemError.NO_SPACE.message();
    public static final String TOO_MANY_FILES = SystemError.TOO_MANY_FILES.message();

    /// Makes writes throw an [Error] instead of an exception.
    public static final String MISSING_LIBRARY = "no library in java.library.path";

    private final Disk delegate = Disk.system();
    private final Map<Path, String> faults = new ConcurrentHashMap<>();
    private final Map<Path, CountDownLatch> blocked = new ConcurrentHashMap<>();
    private volatile long usable = 1L << 40;
    private volatile boolean failsOnClose;
    private volatile Consumer<DiskCall> observer = _ -> {};

    /// A disk operation and the thread that called it.
    ///
    /// @param method the name of the [Disk] or [FileChannel] method
    public record DiskCall(String thread, String method, Path path) {}

    /// Sets an observer that is called before each operation.
    public void observe(Consumer<DiskCall> newObserver) {
        observer = newObserver;
    }

    void recordCall(String method, Path path) {
        observer.accept(new DiskCall(Thread.currentThread().getName(), method, path));
    }

    /// Makes operations under `directory` fail with the given message. On files that are already
    /// open, reads still succeed.
    public void injectError(Path directory, String message) {
        faults.put(directory, message);
    }

    public void clearError(Path directory) {
        faults.remove(directory);
    }

    /// Blocks threads that open a `.log` file under `directory` until [#unblockOpens].
    public void blockOpens(Path directory) {
        blocked.put(directory, new CountDownLatch(1));
    }

    public void unblockOpens(Path directory) {
        blocked.remove(directory).countDown();
    }

    public void unblockAllOpens() {
        blocked.keySet().forEach(this::unblockOpens);
    }

    private void awaitRelease(Path file) {
        try {
            for (var entry : blocked.entrySet()) {
                if (file.startsWith(entry.getKey()) && file.toString().endsWith(".log")) {
                    entry.getValue().await();
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Makes positional writes appear to succeed, and the closing of their file fail, as on NFS.
    void setFailsOnClose(boolean fails) {
        failsOnClose = fails;
    }

    boolean failsOnClose() {
        return failsOnClose;
    }

    public void setUsable(long bytes) {
        usable = bytes;
    }

    void check(Path path, boolean writes) throws IOException {
        for (var fault : faults.entrySet()) {
            boolean applies = writes || !List.of(FULL, MISSING_LIBRARY).contains(fault.getValue());
            if (path.startsWith(fault.getKey()) && applies) {
                if (fault.getValue().equals(MISSING_LIBRARY)) {
                    throw new UnsatisfiedLinkError(MISSING_LIBRARY);
                }
                throw new IOException(fault.getValue());
            }
        }
    }

    private void checkUnchecked(Path path, boolean writes) {
        try {
            check(path, writes);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public FileChannel create(Path file) {
        recordCall("create", file);
        checkUnchecked(file, !delegate.exists(file));
        return new FaultyChannel(this, file, delegate.create(file));
    }

    @Override
    public FileChannel open(Path file) {
        recordCall("open", file);
        awaitRelease(file);
        checkUnchecked(file, false);
        return new FaultyChannel(this, file, delegate.open(file));
    }

    @Override
    public void prefetch(FileChannel file, long position, long bytes) {
        recordCall("prefetch", Path.of(""));
    }

    @Override
    public List<String> list(Path directory) {
        recordCall("list", directory);
        checkUnchecked(directory, false);
        return delegate.list(directory);
    }

    @Override
    public boolean exists(Path path) {
        recordCall("exists", path);
        return delegate.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return delegate.isDirectory(path);
    }

    @Override
    public long size(Path file) {
        recordCall("size", file);
        checkUnchecked(file, false);
        return delegate.size(file);
    }

    @Override
    public long lastModifiedMs(Path file) {
        return delegate.lastModifiedMs(file);
    }

    @Override
    public void createDirectories(Path directory) {
        recordCall("createDirectories", directory);
        checkUnchecked(directory, !delegate.exists(directory));
        delegate.createDirectories(directory);
    }

    @Override
    public void setLastModifiedMs(Path file, long timeMs) {
        recordCall("setLastModifiedMs", file);
        delegate.setLastModifiedMs(file, timeMs);
    }

    @Override
    public void rename(Path source, Path target) {
        recordCall("rename", source);
        checkUnchecked(source, false);
        delegate.rename(source, target);
    }

    @Override
    public void delete(Path path) {
        recordCall("delete", path);
        checkUnchecked(path, false);
        delegate.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) {
        recordCall("syncDirectory", directory);
        checkUnchecked(directory, false);
        delegate.syncDirectory(directory);
    }

    @Override
    public Lock tryLock(Path file) {
        return delegate.tryLock(file);
    }

    @Override
    public long usableBytes(Path path) {
        checkUnchecked(path, false);
        return usable;
    }

    @Override
    public long totalBytes(Path path) {
        return 1L << 40;
    }
}
