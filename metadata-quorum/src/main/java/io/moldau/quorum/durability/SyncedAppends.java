package io.moldau.quorum.durability;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/// Passes the leader's appends to Ratis, and holds back each successful response until the entries
/// are synced. Ratis responds too early in three cases:
///
/// - The entries are already in its cache, because the leader repeats an append or a new leader
///   sends them again.
/// - The entries replace truncated ones. Ratis considers their indexes synced.
/// - This node has voted in a later term since Ratis checked the leader's term, so the vote may not
///   have taken the entries into account.
///
/// Responses leave in the order of the requests, because the log's flush index is valid only after
/// the truncations of all earlier appends. Normally a response leaves at once, on the thread on
/// which Ratis completes it. Thread-safe.
public final class SyncedAppends {
    private static final long SYNC_WAIT_MS = 250;

    private static final class Append {
        final long term;
        final long lastIndex;
        final CompletableFuture<AppendEntriesReplyProto> response = new CompletableFuture<>();

        volatile boolean isOrderedWithVotes;

        // Both are null until Ratis has finished the append.
        volatile @Nullable AppendEntriesReplyProto reply;
        volatile @Nullable Throwable failure;

        Append(AppendEntriesRequestProto request) {
            term = request.getLeaderTerm();
            lastIndex = request.getEntries(request.getEntriesCount() - 1).getIndex();
        }
    }

    private final RaftServer.Division division;
    private final CommittedEntries committed;

    /// Ratis requires that one thread at a time appends. A repeated append may arrive on another
    /// thread than the stream that it replaces.
    private final Object appendLock = new Object();

    /// Guarded by itself.
    private final Queue<Append> pending = new ArrayDeque<>();

    /// The last append that overlapped the log. Until its response, a truncation may be pending,
    /// and the flush index may then refer to the entries that it replaces.
    private volatile CompletableFuture<?> overlapping = CompletableFuture.completedFuture(null);

    private volatile CompletableFuture<?> latest = overlapping;

    public SyncedAppends(RaftServer.Division division) {
        this.division = division;
        this.committed = new CommittedEntries(division);
    }

    public CommittedEntries committed() {
        return committed;
    }

    RaftServer.Division division() {
        return division;
    }

    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
            throws IOException {
        committed.check(request);
        if (request.getEntriesCount() == 0) {
            // No append completes when Ratis syncs entries that this node wrote as the leader.
            respondToFinished();
            return division.getRaftServer()
                    .appendEntriesAsync(withSafeCommitIndex(request))
                    .thenApply(this::withOwnCommitIndex);
        }
        var append = new Append(request);
        var finished = submit(append, request);
        // Ratis decides a vote under this lock. A later vote sees the entries, which are in the log
        // by now, and an earlier one has raised the term when the lock is free.
        synchronized (division) {
            append.isOrderedWithVotes = true;
        }
        var _ = finished.whenComplete((reply, failure) -> onFinished(append, reply, failure));
        return append.response;
    }

    private CompletableFuture<AppendEntriesReplyProto> submit(
            Append append, AppendEntriesRequestProto request) {
        synchronized (appendLock) {
            synchronized (pending) {
                pending.add(append);
            }
            latest = append.response;
            try {
                var safe = withSafeCommitIndex(request);
                if (request.getEntries(0).getIndex() < division.getRaftLog().getNextIndex()) {
                    overlapping = append.response;
                }
                return division.getRaftServer().appendEntriesAsync(safe);
            } catch (IOException | RuntimeException rejected) {
                return CompletableFuture.failedFuture(rejected);
            }
        }
    }

    /// Ratis applies entries up to its flush index, so it must not commit while that is invalid.
    private AppendEntriesRequestProto withSafeCommitIndex(AppendEntriesRequestProto request) {
        return overlapping.isDone()
                ? request
                : request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
    }

    /// Ratis commits only up to its flush index, but reports the index that the leader requested.
    /// The other nodes expect this node to have the reported index after a restart.
    private AppendEntriesReplyProto withOwnCommitIndex(AppendEntriesReplyProto reply) {
        long commitIndex = division.getRaftLog().getLastCommittedIndex();
        return reply.getFollowerCommit() <= commitIndex
                ? reply
                : reply.toBuilder().setFollowerCommit(commitIndex).build();
    }

    /// Waits briefly until the flush index is valid. To be called before this node requests a vote,
    /// because a leader counts its own copy of an entry by that index.
    ///
    /// @throws IOException if a truncation may still be pending
    public void awaitTruncation() throws IOException {
        if (!await(overlapping)) {
            throw notSynced();
        }
    }

    /// Waits briefly until the entries that this node has received are synced.
    public void awaitSync() {
        await(latest);
    }

    /// Runs `action` while all entries of the log are synced and none can be appended.
    ///
    /// @throws IOException also if the entries are not synced
    <T> T whileLogIsSynced(CheckedSupplier<T, IOException> action) throws IOException {
        respondToFinished();
        synchronized (appendLock) {
            var log = division.getRaftLog();
            if (!latest.isDone() || log.getFlushIndex() < log.getNextIndex() - 1) {
                throw notSynced();
            }
            return action.get();
        }
    }

    /// @return false if the append has no response in time
    private boolean await(CompletableFuture<?> response) {
        respondToFinished();
        return response.handle((_, _) -> true)
                .completeOnTimeout(false, SYNC_WAIT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    private static IOException notSynced() {
        return new IOException("this node is still waiting for a sync of its metadata log");
    }

    private void onFinished(
            Append append, @Nullable AppendEntriesReplyProto reply, @Nullable Throwable failure) {
        append.reply = reply;
        append.failure = failure;
        respondToFinished();
    }

    private void respondToFinished() {
        for (var append = pollFinished(); append != null; append = pollFinished()) {
            var reply = append.reply;
            if (reply != null) {
                append.response.complete(
                        withOwnCommitIndex(isSuperseded(append) ? notLeader(reply) : reply));
            } else {
                append.response.completeExceptionally(Objects.requireNonNull(append.failure));
            }
        }
    }

    private @Nullable Append pollFinished() {
        synchronized (pending) {
            var first = pending.peek();
            return first != null && isFinished(first) ? pending.remove() : null;
        }
    }

    private boolean isFinished(Append append) {
        var reply = append.reply;
        if (reply == null || !append.isOrderedWithVotes) {
            return append.failure != null;
        }
        return reply.getResult() != AppendResult.SUCCESS
                || append.lastIndex <= division.getRaftLog().getFlushIndex()
                || isSuperseded(append);
    }

    private boolean isSuperseded(Append append) {
        return division.getInfo().getCurrentTerm() > append.term;
    }

    private AppendEntriesReplyProto notLeader(AppendEntriesReplyProto reply) {
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .setResult(AppendResult.NOT_LEADER)
                .setTerm(division.getInfo().getCurrentTerm())
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }
}
