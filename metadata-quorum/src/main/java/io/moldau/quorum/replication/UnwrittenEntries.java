package io.moldau.quorum.replication;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Committed [PacedEntries] that an observer applies before they are in its log, because one of its
/// clients waits for them. Ratis applies only what it has synced. Thread-safe.
@NullMarked
public final class UnwrittenEntries {
    private static final long THREAD_IDLE_SECONDS = 10;

    private final Queue<LogEntryProto> entries = new ConcurrentLinkedQueue<>();
    private final Runnable applyAll;
    private final Executor thread =
            new ThreadPoolExecutor(
                    0,
                    1,
                    THREAD_IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    task -> Thread.ofPlatform().name("quorum-apply").daemon().unstarted(task));
    private volatile boolean isClosed;

    /// @param applyAll applies what [#pollAfter] returns
    public UnwrittenEntries(Runnable applyAll) {
        this.applyAll = applyAll;
    }

    /// Does not block.
    public void add(List<LogEntryProto> committed) {
        entries.addAll(committed);
        thread.execute(applyAll);
    }

    /// Returns the entry after `appliedIndex` if it is here, and discards the earlier ones. For one
    /// thread at a time.
    public @Nullable LogEntryProto pollAfter(long appliedIndex) {
        for (var first = entries.peek(); first != null && !isClosed; first = entries.peek()) {
            if (first.getIndex() > appliedIndex + 1) {
                break;
            }
            entries.remove();
            if (first.getIndex() > appliedIndex) {
                return first;
            }
        }
        return null;
    }

    public void close() {
        isClosed = true;
    }
}
