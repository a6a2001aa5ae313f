package io.moldau.quorum;

import io.moldau.quorum.durability.Syncer;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.testing.LiveFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The disk of one quorum node. It holds back syncs, and knows what a power failure would leave.
///
/// Ratis keeps log entries in memory until it syncs them, so the files never contain the entries of
/// a sync that is held back. A power failure also discards the vote and the open segment if their
/// directory was not synced, and the content of a snapshot that was not synced. All other renames
/// and deletions take effect at once.
final class TestDisk implements Syncer {
    private static final String VOTE = "raft-meta";
    private static final String OPEN_SEGMENT = "log_inprogress_";

    private enum Hold {
        NOTHING,
        LOG,
        EVERYTHING
    }

    /// The files of a quorum directory, by their relative paths.
    record Image(Map<Path, ByteBuffer> files) {
        /// Replaces the content of `directory`.
        void writeTo(Path directory) {
            try {
                deleteRecursively(directory);
                for (var file : files.entrySet()) {
                    var target = directory.resolve(file.getKey());
                    Files.createDirectories(target.getParent());
                    Files.write(target, file.getValue().array());
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    private final Path directory;
    private final Set<String> syncedSnapshots = new HashSet<>();
    private Set<String> syncedLogNames = Set.of();
    private @Nullable ByteBuffer syncedVote;
    private Hold hold = Hold.NOTHING;
    private int allowedLogSyncs;
    private int waitingSyncs;
    private long logSyncs;
    private boolean isOff;
    private volatile Runnable duringLogSync = () -> {};
    private @Nullable Consumer<Image> observer;

    TestDisk(Path directory) {
        this.directory = directory;
    }

    /// Holds back the syncs of the log, like a slow disk. The node can still vote.
    synchronized void holdLog() {
        hold = Hold.LOG;
        notifyAll();
    }

    /// Holds back all syncs, like a disk that hangs.
    synchronized void hang() {
        hold = Hold.EVERYTHING;
    }

    /// Lets one sync of the log pass while the others are held back.
    synchronized void allowOneLogSync() {
        allowedLogSyncs++;
        notifyAll();
    }

    synchronized void release() {
        hold = Hold.NOTHING;
        allowedLogSyncs = 0;
        notifyAll();
    }

    /// Makes each sync of the log last until `wait` returns.
    void duringEachLogSync(Runnable wait) {
        duringLogSync = wait;
    }

    synchronized long logSyncs() {
        return logSyncs;
    }

    /// Returns true if a sync is being held back.
    synchronized boolean isHoldingASync() {
        return waitingSyncs > 0 && allowedLogSyncs == 0;
    }

    /// Passes to `consumer`, before each sync, what a power failure at that moment would leave.
    synchronized void beforeEachSync(@Nullable Consumer<Image> consumer) {
        observer = consumer;
    }

    @Override
    public void beforeLogSync() throws IOException {
        duringLogSync.run();
        passLogSync();
    }

    private synchronized void passLogSync() throws IOException {
        waitWhile(() -> hold != Hold.NOTHING && allowedLogSyncs == 0);
        allowedLogSyncs = Math.max(0, allowedLogSyncs - 1);
        logSyncs++;
        checkPower();
    }

    @Override
    public synchronized void sync(Path path) throws IOException {
        waitWhile(() -> hold == Hold.EVERYTHING);
        checkPower();
        if (observer != null) {
            observer.accept(image());
        }
        var name = path.getFileName().toString();
        if (name.equals("current")) {
            syncedLogNames = Set.of(path.toFile().list());
            syncedVote = ByteBuffer.wrap(Files.readAllBytes(path.resolve(VOTE)));
        } else if (!Files.exists(path)) {
            throw new NoSuchFileException(path.toString());
        } else {
            syncedSnapshots.add(name.replace(".tmp", ""));
        }
    }

    private void waitWhile(BooleanSupplier isHeld) throws InterruptedIOException {
        waitingSyncs++;
        try {
            while (!isOff && isHeld.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted during a sync");
        } finally {
            waitingSyncs--;
        }
    }

    private void checkPower() throws IOException {
        if (isOff) {
            throw new IOException("the power has failed");
        }
    }

    /// Returns what is durable, and fails all waiting and later syncs.
    synchronized Image powerOff() {
        var image = image();
        isOff = true;
        notifyAll();
        return image;
    }

    /// Restores the power after the node has stopped.
    synchronized void powerOn(Image image) {
        image.writeTo(directory);
        isOff = false;
        release();
    }

    /// Returns what a power failure would leave now.
    synchronized Image image() {
        var files = readStableFiles();
        files.keySet()
                .removeIf(file ->
                        name(file).startsWith(OPEN_SEGMENT)
                                && !syncedLogNames.contains(name(file)));
        files.replaceAll((file, content) -> {
            if (name(file).equals(VOTE) && syncedVote != null) {
                return syncedVote;
            }
            boolean isSnapshot = QuorumDirectory.SNAPSHOT.matcher(name(file)).matches();
            return isSnapshot && !syncedSnapshots.contains(name(file))
                    ? ByteBuffer.allocate(0)
                    : content;
        });
        return new Image(files);
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    /// Reads the directory until it is the same twice, because the node may be changing it.
    private Map<Path, ByteBuffer> readStableFiles() {
        Map<Path, ByteBuffer> previous = null;
        while (true) {
            var files = new HashMap<Path, ByteBuffer>();
            try {
                for (var file : LiveFiles.list(directory)) {
                    files.put(
                            directory.relativize(file), ByteBuffer.wrap(Files.readAllBytes(file)));
                }
            } catch (IOException | UncheckedIOException failed) {
                if (failed instanceof NoSuchFileException
                        || failed.getCause() instanceof NoSuchFileException) {
                    continue;
                }
                throw new AssertionError("cannot read " + directory, failed);
            }
            if (files.equals(previous)) {
                return files;
            }
            previous = files;
        }
    }

    static void deleteRecursively(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (var all = Files.walk(directory)) {
                for (var path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
