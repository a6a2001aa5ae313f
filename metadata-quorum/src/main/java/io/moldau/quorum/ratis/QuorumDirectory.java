package io.moldau.quorum.ratis;

import io.moldau.env.DurableFiles;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.common.QuorumStartException;
import io.moldau.quorum.durability.RaftStorageSync;
import io.moldau.quorum.durability.ReceivedSnapshots;
import io.moldau.quorum.durability.SyncedIndexRecorder;
import io.moldau.quorum.durability.Syncer;
import io.moldau.quorum.snapshot.SnapshotFiles;
import io.moldau.quorum.snapshot.SnapshotFiles.SnapshotContent;
import java.io.IOException;
import java.io.StringReader;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The quorum's directory on disk. Opening it locks it against other processes and repairs it, so
/// that Ratis can start regardless of when the previous process crashed.
///
/// ```
/// quorum.properties           cluster, node and directory id; members; an index that was synced
/// lock
/// <group id>/current/         Ratis: raft-meta (term, vote), raft-meta.conf (voters), log segments
/// <group id>/sm/              snapshots and their MD5
/// <group id>/tmp/             a snapshot that is being received
/// ```
public final class QuorumDirectory implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumDirectory.class);
    private static final Pattern OPEN_SEGMENT = Pattern.compile("log_inprogress_(\\d+)");
    private static final Pattern CLOSED_SEGMENT = Pattern.compile("log_(\\d+)-(\\d+)");
    public static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

    /// An upper bound on consecutive terms without a log entry. Each election takes at least a
    /// second.
    private static final long TERMS_AHEAD = 1000;

    private final Path group;
    private volatile QuorumIdentity identity;
    private final FileChannel lockFile;
    private final FileLock lock;
    private final RaftStorageSync storageSync;
    private final SyncedIndexRecorder syncedIndex = new SyncedIndexRecorder(this::storeSyncedIndex);

    private QuorumDirectory(
            Path group,
            QuorumIdentity identity,
            FileChannel lockFile,
            FileLock lock,
            Syncer syncer) {
        this.group = group;
        this.identity = identity;
        this.lockFile = lockFile;
        this.lock = lock;
        this.storageSync = new RaftStorageSync(current(), syncer);
    }

    /// @throws QuorumStartException if the directory is in use, belongs to another cluster or is
    ///   corrupt
    public static QuorumDirectory open(QuorumConfig config, Syncer syncer) throws IOException {
        DurableFiles.createDirectories(config.dir());
        var lockFile =
                FileChannel.open(
                        config.dir().resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        var lock = lock(lockFile);
        if (lock == null) {
            lockFile.close();
            throw new QuorumStartException(
                    ("The directory %s is in use by another process: stop that process, or"
                                    + " configure another directory for this node.")
                            .formatted(config.dir()));
        }
        try {
            var identity = QuorumIdentity.of(config);
            var group = config.dir().resolve(identity.groupId().toString());
            var directory = new QuorumDirectory(group, identity, lockFile, lock, syncer);
            directory.repair();
            return directory;
        } catch (IOException | RuntimeException failure) {
            lockFile.close();
            throw failure;
        }
    }

    private static @Nullable FileLock lock(FileChannel file) throws IOException {
        try {
            return file.tryLock();
        } catch (OverlappingFileLockException heldByThisProcess) {
            LOGGER.atDebug().setCause(heldByThisProcess).log("quorum directory is already locked");
            return null;
        }
    }

    public QuorumIdentity identity() {
        return identity;
    }

    /// Returns the last known members and this node, without which Ratis does not start. They lack
    /// it after its removal, and while it applies the entries from before its addition.
    public List<RaftPeer> members() throws IOException {
        var self = new QuorumMember(identity.nodeId(), identity.directoryId(), null);
        var members = new ArrayList<>(storedMembers());
        if (members.stream().noneMatch(member -> member.getId().equals(self.peerId()))) {
            members.add(self.peer(RaftPeerRole.LISTENER));
        }
        return members;
    }

    /// Ratis reads the same file, and uses this result only if the file is missing or corrupt.
    private List<RaftPeer> storedMembers() throws IOException {
        var file = current().resolve("raft-meta.conf");
        if (Files.exists(file)) {
            try (var in = Files.newInputStream(file)) {
                var stored = LogEntryProto.parseFrom(in).getConfigurationEntry();
                if (stored.getPeersCount() > 0) {
                    var members = new ArrayList<>(ProtoUtils.toRaftPeers(stored.getPeersList()));
                    members.addAll(ProtoUtils.toRaftPeers(stored.getListenersList()));
                    return members;
                }
            } catch (InvalidProtocolBufferException corrupt) {
                LOGGER.atWarn()
                        .setCause(corrupt)
                        .addKeyValue("file", file)
                        .log("stored quorum membership is corrupt");
            }
        }
        return identity.peers();
    }

    /// Persists the current members, so that this node does not start as a single-node quorum if
    /// Ratis's own copy is lost.
    public synchronized void persistMembers(List<QuorumMember> voters, List<QuorumMember> observers)
            throws IOException {
        boolean alone = voters.size() == 1 && observers.isEmpty() && identity.voters().isEmpty();
        var updated = identity.withMembers(voters, observers);
        boolean precedesJoin =
                identity.isJoining()
                        && Stream.concat(voters.stream(), observers.stream())
                                .noneMatch(member ->
                                        member.directoryId().equals(identity.directoryId()));
        if (!alone && !precedesJoin && !updated.equals(identity)) {
            updated.write(group.toAbsolutePath().getParent());
            identity = updated;
        }
    }

    /// Records that Ratis's directory exists. To be called before this node can vote.
    public void onFormatted() throws IOException {
        if (identity.syncedIndex().isEmpty() && !identity.voters().isEmpty()) {
            storageSync.sync();
            storeSyncedIndex(-1);
        }
    }

    /// Called on the apply thread. Does not block.
    public void onApplied(long index) {
        if (!identity.voters().isEmpty()) {
            syncedIndex.onApplied(index);
        }
    }

    private synchronized void storeSyncedIndex(long index) throws IOException {
        if (index > identity.syncedIndex().orElse(Long.MIN_VALUE)) {
            var updated = identity.withSyncedIndex(index);
            updated.write(group.toAbsolutePath().getParent());
            identity = updated;
        }
    }

    public RaftStorageSync storageSync() {
        return storageSync;
    }

    /// Whether the log or a snapshot in `group` reaches `index`. Reads only.
    public static boolean reaches(Path group, long index) throws IOException {
        var files = new ArrayList<>(list(group.resolve("sm")));
        files.addAll(ReceivedSnapshots.completeFiles(group));
        for (var file : files) {
            var snapshot = SNAPSHOT.matcher(file.getFileName().toString());
            if (snapshot.matches() && number(snapshot, 2) >= index) {
                return true;
            }
        }
        return logReaches(group, index);
    }

    /// Returns the index of the last entry in the log, or -1. Must be called before Ratis starts.
    public long lastLogIndex() throws IOException {
        var last = segments().stream().max(Comparator.comparingLong(Segment::start));
        return last.isEmpty() ? -1 : last.get().lastIndex();
    }

    private static boolean logReaches(Path group, long index) throws IOException {
        var last =
                segments(group.resolve("current")).stream()
                        .max(Comparator.comparingLong(Segment::start));
        return last.isPresent()
                && (last.get().start() > index
                        || RaftLogTail.lastIndex(last.get().file(), last.get().start()) >= index);
    }

    Path snapshots() {
        return group.resolve("sm");
    }

    private Path current() {
        return group.resolve("current");
    }

    private void repair() throws IOException {
        new ReceivedSnapshots(group, storageSync.syncer()).recover();
        if (!Files.exists(current())) {
            // Ratis would start as a new member, and delete the snapshots.
            if (identity.syncedIndex().isPresent() || !snapshotFiles().isEmpty()) {
                throw lostState("the directory %s is missing".formatted(current()));
            }
            return;
        }
        deleteTemporaries(current());
        // Ratis creates it only at the first start, and a copy may omit an empty directory.
        DurableFiles.createDirectories(snapshots());
        deleteTemporaries(snapshots());
        for (var segment : segments()) {
            if (segment.open()) {
                RaftLogTail.repair(segment.file(), segment.start());
                // Ratis considers all that it reads synced, but a killed process may have left
                // entries in the page cache.
                storageSync.syncer().sync(segment.file());
            }
        }
        repairVote();
        storageSync.sync();
    }

    private static void deleteTemporaries(Path directory) throws IOException {
        for (var file : list(directory)) {
            if (file.getFileName().toString().endsWith(".tmp")) {
                Files.delete(file);
            }
        }
    }

    /// Ratis replaces `raft-meta` atomically, but a power failure may leave the file empty. The
    /// terms in which this node has voted are then unknown, and a second vote in one of them could
    /// elect two leaders. The node therefore resumes in a term so far ahead that it cannot have
    /// voted in it.
    private void repairVote() throws IOException {
        var file = current().resolve("raft-meta");
        if (Files.exists(file) && isVote(Files.readString(file))) {
            return;
        }
        long term = lastTerm() + TERMS_AHEAD;
        LOGGER.atWarn()
                .addKeyValue("file", file)
                .addKeyValue("term", term)
                .log("stored term and vote were lost; resuming in a later term");
        var self = PeerIds.of(identity.nodeId(), identity.directoryId());
        DurableFiles.write(file, "term=%s%nvotedFor=%s%n".formatted(term, self));
    }

    private static boolean isVote(String text) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(text));
        return properties.getProperty("term", "").matches("\\d+")
                && properties.containsKey("votedFor");
    }

    private long lastTerm() throws IOException {
        long term = 0;
        for (var snapshot : snapshotFiles()) {
            term = Math.max(term, snapshot.term());
        }
        for (var segment : segments()) {
            term = Math.max(term, RaftLogTail.lastTerm(segment.file(), segment.start()));
        }
        return term;
    }

    /// Loads the latest valid snapshot into a new state. Newer corrupt snapshots are renamed to
    /// `.corrupt`. Startup fails unless the log still holds the entries after the loaded snapshot.
    ///
    /// @throws QuorumStartException also if entries that this node has acknowledged are missing
    public Restored restore() throws IOException {
        var restored = loadSnapshot();
        var snapshot = restored.snapshot();
        long snapshotIndex = snapshot == null ? -1 : snapshot.index();
        var kept = snapshot == null ? segments() : keptSegments(snapshot);
        checkLogReaches(snapshotIndex, kept);
        long synced = identity.syncedIndex().orElse(-1);
        if (snapshotIndex < synced && !logReaches(group, synced)) {
            throw lostState(
                    "the log and the snapshots end before index %s, which this node had synced"
                            .formatted(synced));
        }
        if (snapshot != null) {
            deleteReplacedSegments(snapshot, kept);
        }
        return restored;
    }

    /// A vote that does not take the lost entries into account could elect a leader that lacks
    /// committed ones.
    private QuorumStartException lostState(String finding) {
        var directory = group.toAbsolutePath().getParent();
        return new QuorumStartException(
                ("The metadata in %s is incomplete: %s. The node must not vote with it. Put the"
                                + " missing files back, or let the node join as a new member: move %s"
                                + " away, delete meta.properties in the log directories, and start"
                                + " the node with --join.")
                        .formatted(directory, finding, directory));
    }

    /// Returns the segments that Ratis can continue from. Those that a crash kept from being
    /// deleted are not among them: they end before the snapshot does, and the next segment, if
    /// there is one, does not follow them.
    private List<Segment> keptSegments(SnapshotFile snapshot) throws IOException {
        var segments = segments();
        segments.sort(Comparator.comparingLong(Segment::start));
        for (int i = segments.size() - 1; i >= 0; i--) {
            long next =
                    i + 1 < segments.size() ? segments.get(i + 1).start() : snapshot.index() + 1;
            if (next <= snapshot.index() + 1 && segments.get(i).lastIndex() + 1 < next) {
                return segments.subList(i + 1, segments.size());
            }
        }
        return segments;
    }

    private void deleteReplacedSegments(SnapshotFile snapshot, List<Segment> kept)
            throws IOException {
        var replaced = segments();
        replaced.removeAll(kept);
        if (replaced.isEmpty()) {
            return;
        }
        for (var path : List.of(snapshot.file(), snapshots(), group)) {
            storageSync.syncer().sync(path);
        }
        for (var segment : replaced) {
            Files.delete(segment.file());
        }
        storageSync.sync();
    }

    private Restored loadSnapshot() throws IOException {
        var files = snapshotFiles();
        files.sort(Comparator.comparingLong(SnapshotFile::index).reversed());
        for (var snapshot : files) {
            try {
                return new Restored(SnapshotFiles.read(snapshot.file()), snapshot);
            } catch (IOException corrupt) {
                LOGGER.atWarn()
                        .addKeyValue("file", snapshot.file())
                        .addKeyValue("reason", corrupt.getMessage())
                        .log("renamed a corrupt metadata snapshot to .corrupt");
                var renamed = snapshot.file() + ".corrupt";
                DurableFiles.rename(snapshot.file(), Path.of(renamed));
            }
        }
        return new Restored(SnapshotContent.empty(), null);
    }

    private void checkLogReaches(long snapshotIndex, List<Segment> segments) {
        var first = segments.stream().mapToLong(Segment::start).min();
        if (first.isPresent() && first.getAsLong() > snapshotIndex + 1) {
            throw new QuorumStartException(
                    ("The metadata in %s has a gap: the last valid snapshot ends at %s and the log"
                                    + " starts at %s. Restore the directory from a backup or from another"
                                    + " node.")
                            .formatted(group, snapshotIndex, first.getAsLong()));
        }
    }

    /// @param snapshot the file that `content` was loaded from; `null` if there was none
    public record Restored(SnapshotContent content, @Nullable SnapshotFile snapshot) {}

    public record SnapshotFile(Path file, long term, long index) {}

    private List<SnapshotFile> snapshotFiles() throws IOException {
        return snapshotFiles(snapshots());
    }

    public static List<SnapshotFile> snapshotFiles(Path directory) throws IOException {
        var files = new ArrayList<SnapshotFile>();
        for (var file : list(directory)) {
            var name = SNAPSHOT.matcher(file.getFileName().toString());
            if (name.matches()) {
                files.add(new SnapshotFile(file, number(name, 1), number(name, 2)));
            }
        }
        return files;
    }

    public record Segment(Path file, long start, boolean open) {
        long lastIndex() throws IOException {
            var closed = CLOSED_SEGMENT.matcher(file.getFileName().toString());
            return closed.matches() ? number(closed, 2) : RaftLogTail.lastIndex(file, start);
        }
    }

    private List<Segment> segments() throws IOException {
        return segments(current());
    }

    public static List<Segment> segments(Path directory) throws IOException {
        var segments = new ArrayList<Segment>();
        for (var file : list(directory)) {
            var open = OPEN_SEGMENT.matcher(file.getFileName().toString());
            var closed = CLOSED_SEGMENT.matcher(file.getFileName().toString());
            if (open.matches()) {
                segments.add(new Segment(file, number(open, 1), true));
            } else if (closed.matches()) {
                segments.add(new Segment(file, number(closed, 1), false));
            }
        }
        return segments;
    }

    private static long number(Matcher name, int group) {
        return Long.parseLong(name.group(group));
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Override
    public void close() throws IOException {
        try (lockFile;
                storageSync) {
            syncedIndex.close();
            lock.release();
        }
    }
}
