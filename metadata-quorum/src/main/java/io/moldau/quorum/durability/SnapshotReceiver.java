package io.moldau.quorum.durability;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;

/// Passes the chunks of the leader's snapshot to Ratis, and adds the steps that Ratis omits:
///
/// - A log that contains the snapshot's last entry is kept, and the snapshot is not installed.
///   Entries that conflict with the snapshot are truncated (Raft paper, section 7).
/// - No write of the log is pending, because Ratis would drop it and keep its entry in the cache.
/// - The snapshot, the term and the membership are synced before Ratis deletes anything.
/// - A failed transfer leaves no files.
public final class SnapshotReceiver {
    private final SyncedAppends appends;
    private final RaftServer.Division division;
    private final RaftStorageSync storageSync;
    private final ReceivedSnapshots files;

    public SnapshotReceiver(SyncedAppends appends, RaftStorageSync storageSync) {
        this.appends = appends;
        this.division = appends.division();
        this.storageSync = storageSync;
        var group = division.getRaftStorage().getStorageDir().getRoot().toPath();
        this.files = new ReceivedSnapshots(group, storageSync.syncer());
    }

    /// @throws IOException if the chunk is rejected; the leader then starts again
    public InstallSnapshotReplyProto receive(InstallSnapshotRequestProto request)
            throws IOException {
        // First, so that this node follows the leader even if its log is not synced.
        if (commitSnapshotIndex(request) == AppendResult.NOT_LEADER) {
            // Ratis rejects the chunk, but would adopt the former leader's membership.
            return division.getRaftServer().installSnapshot(withoutMembership(request));
        }
        return appends.whileLogIsSynced(() -> {
            if (division.getStateMachine().getLifeCycleState() != LifeCycle.State.RUNNING) {
                throw new IOException("this node is still loading the previous snapshot");
            }
            reconcileLog(request);
            long index = request.getSnapshotChunk().getTermIndex().getIndex();
            // If the log is kept, so are its memberships, which may be newer than the snapshot's.
            boolean keepsLog = division.getRaftLog().getLastCommittedIndex() >= index;
            var reply = write(keepsLog ? withoutMembership(request) : request);
            return request.getSnapshotChunk().getDone() && isAccepted(reply)
                    ? install(request)
                    : reply;
        });
    }

    private static InstallSnapshotRequestProto withoutMembership(
            InstallSnapshotRequestProto request) {
        return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }

    /// Sends Ratis a heartbeat that commits the snapshot's last entry if the log contains it. Ratis
    /// does not install a snapshot whose entries are committed.
    private AppendResult commitSnapshotIndex(InstallSnapshotRequestProto request)
            throws IOException {
        var last = request.getSnapshotChunk().getTermIndex();
        var heartbeat =
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(request.getServerRequest())
                        .setLeaderTerm(request.getLeaderTerm())
                        .setPreviousLog(last)
                        .setLeaderCommit(last.getIndex())
                        .setInitializing(true)
                        .build();
        return IOUtils.getFromFuture(appends.append(heartbeat), () -> "heartbeat").getResult();
    }

    private void reconcileLog(InstallSnapshotRequestProto request) throws IOException {
        var log = division.getRaftLog();
        long index = request.getSnapshotChunk().getTermIndex().getIndex();
        if (log.getNextIndex() <= index || log.getLastCommittedIndex() >= index) {
            return;
        }
        // The entries may have been synced since the first heartbeat.
        if (commitSnapshotIndex(request) == AppendResult.INCONSISTENCY) {
            IOUtils.getFromFuture(log.truncate(index), () -> "truncation");
            storageSync.sync();
        } else if (log.getLastCommittedIndex() < index) {
            throw new IOException("the log could not be committed up to the snapshot");
        }
    }

    /// Makes Ratis write the chunk, but not install the snapshot. After the last chunk, Ratis has
    /// verified the checksum and stored the membership, and the files are synced.
    private InstallSnapshotReplyProto write(InstallSnapshotRequestProto request)
            throws IOException {
        var chunk = request.getSnapshotChunk();
        if (chunk.getRequestIndex() == 0) {
            files.discard();
            storeMembership(request);
        }
        boolean isKept = false;
        try {
            var notLast = request.toBuilder().setSnapshotChunk(chunk.toBuilder().setDone(false));
            var reply = division.getRaftServer().installSnapshot(notLast.build());
            if (chunk.getDone() && isAccepted(reply)) {
                files.sync();
                storageSync.sync();
            }
            isKept = isAccepted(reply);
            return reply;
        } finally {
            if (!isKept) {
                files.discard();
            }
        }
    }

    /// Starts the transfer with an empty chunk. Ratis stores the membership after a chunk, which is
    /// too late if that chunk completes the snapshot: a restart would install it with the old
    /// voters, and no later entry would correct them.
    private void storeMembership(InstallSnapshotRequestProto first) throws IOException {
        var empty = first.getSnapshotChunk().toBuilder().clearFileChunks().setDone(false);
        division.getRaftServer().installSnapshot(first.toBuilder().setSnapshotChunk(empty).build());
        storageSync.sync();
    }

    /// Ends the transfer with an empty chunk, on which Ratis replaces the old snapshots and the
    /// log.
    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto last) throws IOException {
        var chunk = last.getSnapshotChunk();
        var end = chunk.toBuilder().clearFileChunks().setRequestIndex(chunk.getRequestIndex() + 1);
        var reply =
                division.getRaftServer()
                        .installSnapshot(last.toBuilder().setSnapshotChunk(end).build());
        if (!isAccepted(reply)) {
            files.discard();
        }
        return reply;
    }

    private static boolean isAccepted(InstallSnapshotReplyProto reply) {
        return reply.getResult() == InstallSnapshotResult.SUCCESS;
    }
}
