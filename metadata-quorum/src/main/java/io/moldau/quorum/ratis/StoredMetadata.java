package io.moldau.quorum.ratis;

import io.moldau.env.DurableFiles;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.ratis.QuorumDirectory.Segment;
import io.moldau.quorum.ratis.QuorumDirectory.SnapshotFile;
import io.moldau.quorum.snapshot.SnapshotFiles;
import io.moldau.quorum.snapshot.SnapshotFiles.CapturedState;
import io.moldau.quorum.snapshot.SnapshotFiles.SnapshotContent;
import io.moldau.quorum.submit.AppliedBatches;
import io.moldau.quorum.submit.SubmissionBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metadata in the quorum directory of a stopped node, read without Ratis: the latest valid
/// snapshot and all entries after it. That includes the entries that the node did not know to be
/// committed, because the lost voters may have committed them.
public final class StoredMetadata {
    private static final Logger LOGGER = LoggerFactory.getLogger(StoredMetadata.class);

    /// Keeps the quorum's leader epoch, which tools display, increasing.
    private static final long TERM_INCREMENT = 1000;

    private final QuorumIdentity identity;
    private SnapshotContent content = SnapshotContent.empty();
    private long lastIndex = -1;
    private long lastTerm;
    private long modifiedMs;
    private boolean isTruncated;
    private long corruptSnapshotIndex = -1;

    private StoredMetadata(QuorumIdentity identity) {
        this.identity = identity;
    }

    /// @param identity the identity of `directory`, which must belong to a cluster
    /// @throws io.moldau.metadata.decision.FeatureLevelException if a later release wrote it
    public static StoredMetadata read(Path directory, QuorumIdentity identity) throws IOException {
        var stored = new StoredMetadata(identity);
        var group = directory.resolve(identity.groupId().toString());
        stored.readSnapshot(group.resolve("sm"));
        stored.readLog(group.resolve("current"));
        return stored;
    }

    private void readSnapshot(Path directory) throws IOException {
        var files = QuorumDirectory.snapshotFiles(directory);
        files.sort(Comparator.comparingLong(SnapshotFile::index).reversed());
        for (var snapshot : files) {
            try {
                content = SnapshotFiles.read(snapshot.file());
                lastIndex = snapshot.index();
                lastTerm = snapshot.term();
                modifiedMs = Files.getLastModifiedTime(snapshot.file()).toMillis();
                return;
            } catch (IOException corrupt) {
                corruptSnapshotIndex = Math.max(corruptSnapshotIndex, snapshot.index());
                LOGGER.atWarn()
                        .addKeyValue("file", snapshot.file())
                        .setCause(corrupt)
                        .log("skipped a corrupt metadata snapshot");
            }
        }
    }

    private void readLog(Path directory) throws IOException {
        var segments = QuorumDirectory.segments(directory);
        segments.sort(Comparator.comparingLong(Segment::start));
        for (var segment : segments) {
            if (segment.start() > lastIndex + 1) {
                isTruncated = true;
                return;
            }
            // Corruption in an earlier segment matters only if it leaves a gap.
            isTruncated = !RaftLogTail.forEachEntry(segment.file(), segment.start(), this::apply);
            modifiedMs = Math.max(modifiedMs, Files.getLastModifiedTime(segment.file()).toMillis());
        }
    }

    private void apply(LogEntryProto entry) {
        if (entry.getIndex() != lastIndex + 1) {
            return;
        }
        lastIndex = entry.getIndex();
        lastTerm = entry.getTerm();
        if (entry.hasStateMachineLogEntry()) {
            for (var part : SubmissionBatch.parts(entry.getStateMachineLogEntry().getLogData())) {
                if (content.appliedBatches().tryAdvance(part.submitter(), part.sequence())) {
                    part.commands()
                            .forEach(command -> content.state().apply(command, entry.getTerm()));
                }
            }
        }
        content.state().advanceTo(lastIndex);
    }

    public ClusterImage image() {
        return content.state().image();
    }

    public CommittedOffsets offsets() {
        return content.state().offsets();
    }

    /// Changes an offset of this copy, in memory, without the checks of a command.
    public void overwrite(CommitOffsets commit) {
        content.state().offsetTable().apply(commit, image());
    }

    /// Returns the number of groups with committed offsets.
    public int groupCount() {
        return content.state().offsets().groups().size();
    }

    /// Returns the index of the last entry, or -1 if there is none.
    public long lastIndex() {
        return lastIndex;
    }

    /// Returns the term of the last entry.
    public long lastTerm() {
        return lastTerm;
    }

    /// Returns when the files were last written.
    public long modifiedMs() {
        return modifiedMs;
    }

    /// Returns true if the log or a snapshot is corrupt after [#lastIndex()].
    public boolean isTruncated() {
        return isTruncated || lastIndex < corruptSnapshotIndex;
    }

    /// Durably writes a quorum directory whose only voter is `self`, and whose state is `image` and
    /// the committed offsets of this copy.
    ///
    /// The directory ID of `self` must be new. It is part of the Raft peer id, so the messages of
    /// the former members are then rejected.
    public void writeNewQuorum(Path directory, QuorumMember self, ClusterImage image)
            throws IOException {
        var voters = self.address() == null ? List.<QuorumMember>of() : List.of(self);
        var recovered =
                new QuorumIdentity(
                        self.directoryId(), identity.clusterId(), self.nodeId(), voters, List.of());
        var group = directory.resolve(recovered.groupId().toString());
        DurableFiles.createDirectories(directory);
        PrivateDirectory.restrict(directory);
        DurableFiles.createDirectories(group.resolve("sm"));
        DurableFiles.createDirectories(group.resolve("current"));

        var last = TermIndex.valueOf(lastTerm + TERM_INCREMENT, lastIndex + 1);
        var file =
                group.resolve("sm")
                        .resolve(
                                SimpleStateMachineStorage.getSnapshotFileName(
                                        last.getTerm(), last.getIndex()));
        try (var state =
                new CapturedState(
                        image.at(last.getIndex()),
                        content.state().offsetTable().capture(),
                        new AppliedBatches())) {
            SnapshotFiles.write(state, last, file, DurableFiles::sync, () -> false);
        }
        DurableFiles.write(
                group.resolve("current").resolve("raft-meta"),
                "term=%s%nvotedFor=%s%n".formatted(last.getTerm(), self.peerId()));
        recovered.write(directory);
    }
}
