package io.moldau.quorum.durability;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Syncs the directory in which Ratis renames `raft-meta` and creates log segments. Ratis syncs
/// only the content of these files, so a power failure could undo a vote or an acknowledged entry.
///
/// Ratis does not report these changes. They are detected by comparing inodes, which costs two
/// `stat` calls when nothing has changed. Thread-safe.
public final class RaftStorageSync implements AutoCloseable {
    private static final String VOTE = "raft-meta";
    private static final String SEGMENT = "log_";
    private static final String OPEN_SEGMENT = "log_inprogress_";

    /// A file whose name is durable. It is held open so that its inode is not reused.
    private record SyncedFile(Path path, @Nullable Object inode, @Nullable FileChannel channel) {
        boolean isUnchanged() throws IOException {
            return inode != null && inode.equals(inodeOf(path));
        }
    }

    private final Path directory;
    private final Syncer syncer;
    private final List<SyncedFile> synced = new ArrayList<>();
    private Set<String> syncedNames = Set.of();
    private boolean hasOpenSegment;
    private boolean closed;

    /// @param directory Ratis's `<group id>/current`
    public RaftStorageSync(Path directory, Syncer syncer) {
        this.directory = directory;
        this.syncer = syncer;
    }

    public Syncer syncer() {
        return syncer;
    }

    /// Called on Ratis's log writer thread before each sync of the log.
    public void beforeLogSync() throws IOException {
        syncer.beforeLogSync();
        syncIfChanged();
    }

    /// Makes the current term, vote and log segment durable, if they are not yet.
    public synchronized void syncIfChanged() throws IOException {
        boolean unchanged = hasOpenSegment;
        for (var file : synced) {
            unchanged = unchanged && file.isUnchanged();
        }
        if (!unchanged) {
            sync();
        }
    }

    /// Makes all current names in the directory durable.
    public synchronized void sync() throws IOException {
        if (closed) {
            throw new IOException("the metadata log in %s is closed".formatted(directory));
        }
        release();
        Set<String> names;
        try (var files = Files.list(directory)) {
            names = files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        }
        // Before the directory is synced, so that a concurrent change is seen by the next call.
        track(directory.resolve(VOTE));
        boolean foundOpenSegment = false;
        for (var name : names) {
            if (name.startsWith(OPEN_SEGMENT)) {
                track(directory.resolve(name));
                foundOpenSegment = true;
            } else if (name.startsWith(SEGMENT) && !syncedNames.contains(name)) {
                syncClosedSegment(directory.resolve(name));
            }
        }
        syncer.sync(directory);
        if (syncedNames.isEmpty()) { // Ratis may have just created both directories.
            var group = directory.toAbsolutePath().getParent();
            syncer.sync(group);
            syncer.sync(group.getParent());
        }
        syncedNames = names;
        hasOpenSegment = foundOpenSegment;
    }

    /// Ratis truncates a segment and renames it without syncing the new length.
    private void syncClosedSegment(Path segment) throws IOException {
        try {
            syncer.sync(segment);
        } catch (NoSuchFileException _) {
            // It was purged or truncated again since the listing.
        }
    }

    private void track(Path file) throws IOException {
        while (true) {
            var inode = inodeOf(file);
            FileChannel channel;
            try {
                channel = FileChannel.open(file);
            } catch (NoSuchFileException _) {
                synced.add(new SyncedFile(file, null, null));
                return;
            }
            var tracked = new SyncedFile(file, inode, channel);
            if (inode == null || tracked.isUnchanged()) {
                synced.add(tracked);
                return;
            }
            channel.close(); // It was replaced between the two calls.
        }
    }

    private static @Nullable Object inodeOf(Path file) throws IOException {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    private void release() throws IOException {
        hasOpenSegment = false;
        for (var file : synced) {
            if (file.channel() != null) {
                file.channel().close();
            }
        }
        synced.clear();
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        release();
    }
}
