package io.moldau.quorum.replication;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/// Tracks the commit index that was sent to one follower, and builds the requests that advance it.
///
/// Every append carries the commit index. If no append follows a commit, an empty append carries
/// it. Ratis would instead wait for the next heartbeat or write an additional log entry.
final class CommitIndexNotifier {
    private final LogAppender appender;
    private final BooleanSupplier sendOnStream;

    // Guarded by this object's lock.
    private @Nullable AppendEntriesRequestProto lastAppend;
    private long sentCommitIndex = -1;

    /// @param sendOnStream sends the commit index on the follower's append stream; returns false if
    ///   there is no stream
    CommitIndexNotifier(LogAppender appender, BooleanSupplier sendOnStream) {
        this.appender = appender;
        this.sendOnStream = sendOnStream;
    }

    FollowerInfo follower() {
        return appender.getFollower();
    }

    /// Handles the follower's response to an append.
    ///
    /// @return the commit notification to send now; empty if the next append will carry the commit
    ///   index
    synchronized Optional<AppendEntriesRequestProto> onAppended(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        if (reply.getResult() != AppendResult.SUCCESS || request.getEntriesCount() == 0) {
            return Optional.empty();
        }
        lastAppend = request;
        sentCommitIndex = Math.max(sentCommitIndex, reply.getFollowerCommit());
        boolean more = appender.getRaftLog().getNextIndex() > lastIndex(request) + 1;
        return more ? Optional.empty() : notification(request);
    }

    /// Handles a commit that no append follows immediately. A follower that has an append stream is
    /// notified on that stream.
    Optional<AppendEntriesRequestProto> onCommitted() {
        return sendOnStream.getAsBoolean() ? Optional.empty() : afterLastAppend();
    }

    private synchronized Optional<AppendEntriesRequestProto> afterLastAppend() {
        return lastAppend == null || !appender.isRunning()
                ? Optional.empty()
                : notification(lastAppend);
    }

    private Optional<AppendEntriesRequestProto> notification(AppendEntriesRequestProto append) {
        long committed = appender.getRaftLog().getLastCommittedIndex();
        long commitIndex = Math.min(committed, lastIndex(append));
        if (commitIndex <= sentCommitIndex) {
            return Optional.empty();
        }
        sentCommitIndex = commitIndex;
        var last = append.getEntries(append.getEntriesCount() - 1);
        return Optional.of(
                append.toBuilder()
                        .clearEntries()
                        .setPreviousLog(
                                TermIndexProto.newBuilder()
                                        .setTerm(last.getTerm())
                                        .setIndex(last.getIndex()))
                        .setLeaderCommit(commitIndex)
                        .build());
    }

    private static long lastIndex(AppendEntriesRequestProto append) {
        return append.getEntries(append.getEntriesCount() - 1).getIndex();
    }
}
