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
    public static final String BROKEN = SystemError.INPUT_OUTPUT.sentence();
    public static final String FULL = SystemError.NO_SPACE.sentence();
    public static final String TOO_MANY = SystemError.TOO_MANY_FILES.sentence();

    /// Makes writes throw an [Error] instead of an exception.
    public static final String MISSING_LIBRARY = "no library in java.library.path";

    private final Disk real = Disk.system();
    private final Map<Path, String> faults = new ConcurrentHashMap<>();
    private final Map<Path, CountDownLatch> held = new ConcurrentHashMap<>();
    private volatile long usable = 1L << 40;
    private volatile Consumer<Order> witness = _ -> {};

    /// A disk operation and the thread that called it.
    ///
    /// @param what the name of the [Disk] or [FileChannel] method
    public record Order(String thread, String what, Path path) {}

    /// Sets an observer that is called before each operation.
    public void observe(Consumer<Order> newWitness) {
        witness = newWitness;
    }

    void note(String what, Path path) {
        witness.accept(new Order(Thread.currentThread().getName(), what, path));
    }

    /// Makes operations under `folder` fail with the given message. On files that are already open,
    /// reads still succeed.
    public void refuse(Path folder, String words) {
        faults.put(folder, words);
    }

    public void heal(Path folder) {
        faults.remove(folder);
    }

    /// Blocks threads that open a `.log` file under `folder` until [#letGo].
    public void hold(Path folder) {
        held.put(folder, new CountDownLatch(1));
    }

    public void letGo(Path folder) {
        held.remove(folder).countDown();
    }

    public void letGoOfAll() {
        held.keySet().forEach(this::letGo);
    }

    private void awaitRelease(Path file) {
        try {
            for (var hold : held.entrySet()) {
                if (file.startsWith(hold.getKey()) && file.toString().endsWith(".log")) {
                    hold.getValue().await();
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    public void setUsable(long bytes) {
        usable = bytes;
    }

    void check(Path path, boolean writes) throws IOException {
        for (var fault : faults.entrySet()) {
            boolean concerns = writes || !List.of(FULL, MISSING_LIBRARY).contains(fault.getValue());
            if (path.startsWith(fault.getKey()) && concerns) {
                if (fault.getValue().equals(MISSING_LIBRARY)) {
                    throw new UnsatisfiedLinkError(MISSING_LIBRARY);
                }
                throw new IOException(fault.getValue());
            }
        }
    }

    private void checked(Path path, boolean writes) {
        try {
            check(path, writes);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public FileChannel create(Path file) {
        note("create", file);
        checked(file, !real.exists(file));
        return new FaultyChannel(this, file, real.create(file));
    }

    @Override
    public FileChannel open(Path file) {
        note("open", file);
        awaitRelease(file);
        checked(file, false);
        return new FaultyChannel(this, file, real.open(file));
    }

    @Override
    public List<String> list(Path directory) {
        note("list", directory);
        checked(directory, false);
        return real.list(directory);
    }

    @Override
    public boolean exists(Path path) {
        note("exists", path);
        return real.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return real.isDirectory(path);
    }

    @Override
    public long size(Path file) {
        note("size", file);
        checked(file, false);
        return real.size(file);
    }

    @Override
    public long lastModifiedMs(Path file) {
        return real.lastModifiedMs(file);
    }

    @Override
    public void createDirectories(Path directory) {
        note("createDirectories", directory);
        checked(directory, !real.exists(directory));
        real.createDirectories(directory);
    }

    @Override
    public void rename(Path source, Path target) {
        note("rename", source);
        checked(source, false);
        real.rename(source, target);
    }

    @Override
    public void delete(Path path) {
        note("delete", path);
        checked(path, false);
        real.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) {
        note("syncDirectory", directory);
        checked(directory, false);
        real.syncDirectory(directory);
    }

    @Override
    public Lock tryLock(Path file) {
        return real.tryLock(file);
    }

    @Override
    public long usableBytes(Path path) {
        checked(path, false);
        return usable;
    }

    @Override
    public long totalBytes(Path path) {
        return 1L << 40;
    }
}
