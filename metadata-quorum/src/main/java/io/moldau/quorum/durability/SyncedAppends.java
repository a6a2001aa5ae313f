package io.moldau.quorum.durability;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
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
    private static final class Append {
        final long term;
        final long lastIndex;
        final CompletableFuture<AppendEntriesReplyProto> response = new CompletableFuture<>();

        // Both are null until Ratis has finished the append.
        volatile @Nullable AppendEntriesReplyProto reply;
        volatile @Nullable Throwable failure;

        Append(AppendEntriesRequestProto request) {
            term = request.getLeaderTerm();
            lastIndex = request.getEntries(request.getEntriesCount() - 1).getIndex();
        }
    }

    private final RaftServer.Division division;

    /// Ratis requires that one thread at a time appends. A repeated append may arrive on another
    /// thread than the stream that it replaces.
    private final Object appendLock = new Object();

    /// Guarded by itself.
    private final Queue<Append> pending = new ArrayDeque<>();

    public SyncedAppends(RaftServer.Division division) {
        this.division = division;
    }

    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
            throws IOException {
        if (request.getEntriesCount() == 0) {
            // No append completes when Ratis syncs entries that this node wrote as the leader.
            respondToFinished();
            return division.getRaftServer().appendEntriesAsync(request);
        }
        var append = new Append(request);
        var _ =
                submit(append, request)
                        .whenComplete((reply, failure) -> onFinished(append, reply, failure));
        return append.response;
    }

    private CompletableFuture<AppendEntriesReplyProto> submit(
            Append append, AppendEntriesRequestProto request) {
        synchronized (appendLock) {
            synchronized (pending) {
                pending.add(append);
            }
            try {
                return division.getRaftServer().appendEntriesAsync(request);
            } catch (IOException | RuntimeException rejected) {
                return CompletableFuture.failedFuture(rejected);
            }
        }
    }

    private void onFinished(
            Append append, @Nullable AppendEntriesReplyProto reply, @Nullable Throwable failure) {
        // Ratis decides a vote under this lock. A later vote sees the entries, and an earlier one
        // has raised the term when the lock is free.
        synchronized (division) {
            append.reply = reply;
            append.failure = failure;
        }
        respondToFinished();
    }

    private void respondToFinished() {
        for (var append = pollFinished(); append != null; append = pollFinished()) {
            var reply = append.reply;
            var failure = append.failure;
            if (reply != null) {
                append.response.complete(isSuperseded(append) ? notLeader(reply) : reply);
            } else {
                append.response.completeExceptionally(
                        failure != null
                                ? failure
                                : new IOException("a snapshot has replaced the entries"));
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
        var log = division.getRaftLog();
        if (reply == null) {
            // Ratis drops its queued writes when it installs a snapshot, and never completes them.
            return append.failure != null || append.lastIndex <= log.getSnapshotIndex();
        }
        return reply.getResult() != AppendResult.SUCCESS
                || append.lastIndex <= log.getFlushIndex()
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
