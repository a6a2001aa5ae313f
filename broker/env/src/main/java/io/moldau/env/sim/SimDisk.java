package io.moldau.env.sim;

import io.moldau.env.Disk;
import io.moldau.env.SystemError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An in-memory disk with configurable fault injection.
///
/// A machine crash loses what a real disk may lose. Some of the latest unsynced writes to each file
/// are lost, and the first lost write may leave a partial write or zeros. Some of the latest
/// unsynced directory changes are undone, in order, as in a journaling file system. [DiskFault]
/// enables further behaviors. All choices derive from the seed. Not thread-safe.
public final class SimDisk implements Disk {
    private static final long CAPACITY_BYTES = 1L << 40;

    private final Random random;
    private final SimDirectory root = new SimDirectory();
    private final List<SimDirectory.Change> journal = new ArrayList<>();
    private final Set<Path> locked = new HashSet<>();
    private final Set<DiskFault> faults = EnumSet.noneOf(DiskFault.class);
    private BiPredicate<DiskOperation, Path> ignoredOperations = (_, _) -> false;
    private long freeBytes = CAPACITY_BYTES;
    private boolean copiesOnWrite;
    private int syncsToFail;
    private String failingSyncSuffix = "";
    private int writesToLose;
    private int writesToMisdirect;
    private String faultySuffix = "";
    private int operationsUntilPowerFailure = Integer.MAX_VALUE;
    private int generation;

    public SimDisk(long seed) {
        this.random = new Random(seed);
    }

    /// Enables a fault from now on.
    public SimDisk with(DiskFault fault) {
        faults.add(fault);
        return this;
    }

    /// Makes the matching operations report success without having any effect.
    public SimDisk ignoring(BiPredicate<DiskOperation, Path> operations) {
        ignoredOperations = operations;
        return this;
    }

    /// Creates a directory that is already durable.
    public SimDisk mount(Path directory) {
        createDirectories(directory);
        commit(_ -> true);
        return this;
    }

    /// The two states of a path that leads to another directory.
    ///
    /// @param undo puts the original back; it must run before a [SimDisk#crash]
    /// @param redo makes the path lead to the other directory again
    public record Swap(Runnable undo, Runnable redo) {}

    /// Makes the path of a directory lead to another one. Open files stay in the original.
    ///
    /// @param isCopy whether the other directory is a copy of the original, or empty
    public Swap swap(Path directory, boolean isCopy) {
        var parent = parentOf(directory);
        var name = directory.getFileName().toString();
        var original = (SimDirectory) parent.entries.get(name);
        var other = isCopy ? original.copy() : new SimDirectory();
        parent.entries.put(name, other);
        return new Swap(
                () -> parent.entries.put(name, original), () -> parent.entries.put(name, other));
    }

    /// Simulates a machine crash and restart. Closes all files and releases all locks.
    public void crash() {
        operationsUntilPowerFailure = Integer.MAX_VALUE;
        if (faults.contains(DiskFault.SEPARATE_DIRECTORIES)) {
            for (var dir :
                    journal.stream().map(SimDirectory.Change::directory).distinct().toList()) {
                persistRandomPrefix(
                        journal.stream().filter(change -> change.directory() == dir).toList());
            }
        } else {
            persistRandomPrefix(journal);
        }
        journal.clear();
        root.crash();
        boolean reordered = faults.contains(DiskFault.REORDERED_WRITES);
        boolean tornSectors = faults.contains(DiskFault.TORN_SECTORS);
        forEachFile(root, file -> file.crash(random, reordered, tornSectors));
        kill();
    }

    private void persistRandomPrefix(List<SimDirectory.Change> changes) {
        int kept = random.nextInt(changes.size() + 1);
        changes.subList(0, kept).forEach(SimDirectory.Change::makeDurable);
    }

    private static void forEachFile(SimDirectory dir, Consumer<SimFile> action) {
        for (var name : dir.names()) {
            var node = dir.entries.get(name);
            switch (node) {
                case SimFile file -> action.accept(file);
                case SimDirectory subdirectory -> forEachFile(subdirectory, action);
                default -> throw new IllegalStateException("unexpected directory entry: " + node);
            }
        }
    }

    /// Simulates a process crash. Written data is preserved.
    public void kill() {
        generation++;
        locked.clear();
    }

    /// Evicts the page cache, so that reads return the durable content. Skips files with unsynced
    /// writes.
    public void evict() {
        forEachFile(root, SimFile::evict);
    }

    /// Corrupts one byte by flipping the bits in `mask`.
    public void flip(Path path, long position, int mask) {
        file(path).flip(position, mask);
    }

    /// Sets the free space. A write that exceeds it may be partly applied, and then fails.
    public void setFreeBytes(long bytes) {
        freeBytes = bytes;
    }

    /// Makes a full disk also reject the writes that only replace bytes.
    public void copyOnWrite() {
        copiesOnWrite = true;
    }

    /// Restores the default free space.
    public void resetFreeBytes() {
        freeBytes = CAPACITY_BYTES;
    }

    /// Makes the next `count` file syncs fail. The data that they covered may never become durable.
    public void failSyncs(int count) {
        failSyncs(count, "");
    }

    /// Like [#failSyncs(int)], for files with this suffix.
    public void failSyncs(int count, String suffix) {
        syncsToFail = count;
        failingSyncSuffix = suffix;
    }

    /// Makes the next `count` writes to files with this suffix never become durable, although syncs
    /// succeed.
    public void loseWrites(int count, String suffix) {
        writesToLose = count;
        faultySuffix = suffix;
    }

    /// Makes the next `count` writes to files with this suffix go to a wrong position in the file.
    public void misdirectWrites(int count, String suffix) {
        writesToMisdirect = count;
        faultySuffix = suffix;
    }

    /// Simulates a power failure after `operations` more modifications. All further modifications
    /// fail until [#crash].
    public void failPowerAfter(int operations) {
        operationsUntilPowerFailure = operations;
    }

    public boolean hasPowerFailed() {
        return operationsUntilPowerFailure <= 0;
    }

    /// Must be called before each modification.
    private void checkPower() throws IOException {
        if (operationsUntilPowerFailure <= 0) {
            throw new IOException("simulated power failure");
        }
        if (operationsUntilPowerFailure < Integer.MAX_VALUE) {
            operationsUntilPowerFailure--;
        }
    }

    private void checkPowerUnchecked() {
        try {
            checkPower();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int generation() {
        return generation;
    }

    private boolean isIgnored(DiskOperation operation, Path path) {
        return ignoredOperations.test(operation, path);
    }

    /// Returns how many of the `wanted` bytes one read or write transfers.
    int transferSize(int wanted) {
        return wanted > 1 && faults.contains(DiskFault.SHORT_TRANSFERS) && random.nextInt(4) == 0
                ? 1 + random.nextInt(wanted)
                : wanted;
    }

    /// Allocates space for a write and returns how many of the `wanted` bytes fit.
    ///
    /// @param growthBytes the growth of the file if all bytes are written
    int allocate(int wanted, long growthBytes) throws IOException {
        checkPower();
        if (copiesOnWrite && freeBytes == 0) {
            throw SystemError.NO_SPACE.exception();
        }
        if (growthBytes <= freeBytes) {
            freeBytes -= Math.max(0, growthBytes);
            return wanted;
        }
        int possible = (int) (wanted - growthBytes + freeBytes);
        int count = possible <= 0 ? 0 : random.nextInt(possible + 1);
        if (count == 0) {
            throw SystemError.NO_SPACE.exception();
        }
        freeBytes = 0;
        return count;
    }

    void free(long bytes) {
        freeBytes += bytes;
    }

    /// Returns the position at which a write to `position` is persisted, or -1 if the write is
    /// lost.
    int persistedPosition(Path path, long position) {
        if (!path.toString().endsWith(faultySuffix)) {
            return (int) position;
        }
        if (writesToLose > 0) {
            writesToLose--;
            return -1;
        }
        if (writesToMisdirect > 0 && position > 0) {
            writesToMisdirect--;
            return random.nextInt((int) position);
        }
        return (int) position;
    }

    void force(Path path, SimFile file) throws IOException {
        checkPower();
        boolean isIgnored = isIgnored(DiskOperation.FORCE, path);
        if (syncsToFail > 0 && path.toString().endsWith(failingSyncSuffix)) {
            syncsToFail--;
            file.failSync(random);
        }
        if (!isIgnored) {
            file.force();
        }
    }

    void truncate(Path path, SimFile file, long size) throws IOException {
        checkPower();
        if (!isIgnored(DiskOperation.TRUNCATE, path)) {
            free(Math.max(0, file.size() - size));
            file.truncate(size);
        }
    }

    private @Nullable Object node(Path path) {
        Object current = root;
        var text = path.toString(); // Much cheaper to split than a Path.
        for (int from = path.isAbsolute() ? 1 : 0; from < text.length(); ) {
            if (!(current instanceof SimDirectory dir)) {
                return null;
            }
            int slash = text.indexOf('/', from);
            int to = slash < 0 ? text.length() : slash;
            current = dir.entries.get(text.substring(from, to));
            from = to + 1;
        }
        return current;
    }

    private SimFile file(Path path) {
        if (node(path) instanceof SimFile file) {
            return file;
        }
        throw missing(path);
    }

    private SimDirectory parentOf(Path path) {
        if (node(path.getParent()) instanceof SimDirectory dir) {
            return dir;
        }
        throw missing(path.getParent());
    }

    private static UncheckedIOException missing(Path path) {
        return new UncheckedIOException(new NoSuchFileException(path.toString()));
    }

    private void change(SimDirectory dir, String removedName, String addedName, Object node) {
        checkPowerUnchecked();
        var change = new SimDirectory.Change(dir, removedName, addedName, node);
        change.applyToCache();
        journal.add(change);
    }

    @Override
    public FileChannel create(Path path) {
        if (node(path) == null) {
            var parent = parentOf(path);
            if (freeBytes <= 0) {
                throw new UncheckedIOException(SystemError.NO_SPACE.exception());
            }
            change(parent, null, path.getFileName().toString(), new SimFile());
        }
        return open(path);
    }

    @Override
    public FileChannel open(Path path) {
        return new SimChannel(this, path, file(path));
    }

    @Override
    public List<String> list(Path directory) {
        return node(directory) instanceof SimDirectory dir ? dir.names() : List.of();
    }

    @Override
    public boolean exists(Path path) {
        return node(path) != null;
    }

    @Override
    public boolean isDirectory(Path path) {
        return node(path) instanceof SimDirectory;
    }

    @Override
    public @Nullable Object fileKey(Path path) {
        return node(path);
    }

    @Override
    public long size(Path path) {
        return node(path) instanceof SimFile file ? file.size() : 0;
    }

    @Override
    public long lastModifiedMs(Path path) {
        return 0;
    }

    @Override
    public void createDirectories(Path directory) {
        var current = root;
        for (var name : directory) {
            if (!current.entries.containsKey(name.toString())) {
                change(current, null, name.toString(), new SimDirectory());
            }
            current = (SimDirectory) current.entries.get(name.toString());
        }
    }

    @Override
    public void rename(Path source, Path target) {
        var node = node(source);
        if (node == null) {
            throw missing(source);
        }
        if (!isIgnored(DiskOperation.RENAME, target)) {
            var dir = parentOf(source);
            change(dir, source.getFileName().toString(), target.getFileName().toString(), node);
        }
    }

    @Override
    public void delete(Path path) {
        var node = node(path);
        if (node instanceof SimDirectory dir && !dir.entries.isEmpty()) {
            throw new UncheckedIOException(new DirectoryNotEmptyException(path.toString()));
        }
        if (node != null && !isIgnored(DiskOperation.DELETE, path)) {
            if (node instanceof SimFile file) {
                free(file.size());
            }
            change(parentOf(path), path.getFileName().toString(), null, null);
        }
    }

    @Override
    public void syncDirectory(Path directory) {
        if (!(node(directory) instanceof SimDirectory dir)) {
            throw missing(directory);
        }
        checkPowerUnchecked();
        if (!isIgnored(DiskOperation.SYNC_DIRECTORY, directory)) {
            boolean separate = faults.contains(DiskFault.SEPARATE_DIRECTORIES);
            commit(change -> !separate || change.directory() == dir);
        }
    }

    @Override
    public boolean syncFileSystem(Path directory, List<Path> subdirectories) {
        checkPowerUnchecked();
        commit(_ -> true);
        forEachFile(root, SimFile::force);
        return true;
    }

    private void commit(Predicate<SimDirectory.Change> filter) {
        journal.stream().filter(filter).forEach(SimDirectory.Change::makeDurable);
        journal.removeIf(filter);
    }

    @Override
    public @Nullable Lock tryLock(Path path) {
        try {
            create(path).close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return locked.add(path) ? () -> locked.remove(path) : null;
    }

    @Override
    public long usableBytes(Path path) {
        return freeBytes;
    }

    @Override
    public long totalBytes(Path path) {
        return CAPACITY_BYTES;
    }
}
