package io.moldau.broker.partition.append;

import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.log.AppendResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Holds appends to a replica that is not the leader but may be about to become it.
///
/// Each node learns of a leader change when it applies the metadata, so a client may have learned
/// the new leader from a node that is ahead of this one. A rejected client would look up the leader
/// again and retry after 100 ms at best. The append therefore waits briefly for this node to apply
/// the change. Confined to the partition's shard thread.
public final class AppendsAwaitingLeadership {
    /// For this long after the node loses leadership, appends are not held, because the client more
    /// likely has stale metadata.
    private static final long FORMER_LEADER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ReplicaContext context;
    private final Replica replica;
    private final Supplier<AppendResult> errorResult;
    private List<HeldAppend> waiting = List.of();
    private boolean wasLeader;
    private long resignedAtNanos;

    private record HeldAppend(
            ByteBuffer records, AppendOptions options, Consumer<AppendResult> callback) {}

    /// Performs the appends that were held.
    public interface Target {
        void append(ByteBuffer records, AppendOptions options, Consumer<AppendResult> callback);
    }

    /// @param errorResult supplies the result for appends that time out
    public AppendsAwaitingLeadership(
            ReplicaContext context, Replica replica, Supplier<AppendResult> errorResult) {
        this.context = context;
        this.replica = replica;
        this.errorResult = errorResult;
    }

    /// Holds the append until this node becomes the leader or the wait times out.
    ///
    /// @return false if the append was not held, because this node is not expected to become the
    ///   leader
    public boolean tryHold(
            ByteBuffer records, AppendOptions options, Consumer<AppendResult> callback) {
        if (!replica.mayBecomeLeader() || wasLeaderRecently()) {
            return false;
        }
        if (waiting.isEmpty()) {
            var appends = new ArrayList<HeldAppend>(2);
            waiting = appends;
            long maxWaitMs = context.peers().settings().leadershipWaitMs();
            context.shard().schedule(maxWaitMs, () -> expire(appends));
        }
        waiting.add(new HeldAppend(records, options, callback));
        return true;
    }

    private boolean wasLeaderRecently() {
        return wasLeader && context.nowNanos() - resignedAtNanos < FORMER_LEADER_NANOS;
    }

    @SuppressWarnings("ReferenceEquality") // A newer list has its own timer.
    private void expire(List<HeldAppend> expired) {
        if (waiting == expired) {
            failAll(errorResult.get());
        }
    }

    /// Records that this node has just lost leadership.
    public void onLeadershipLost() {
        wasLeader = true;
        resignedAtNanos = context.nowNanos();
    }

    /// Performs all held appends in arrival order. This node must be the leader.
    public void appendAll(Target target) {
        for (var held : drain()) {
            target.append(held.records(), held.options(), held.callback());
        }
    }

    public void failAll(AppendResult errorResult) {
        drain().forEach(held -> held.callback().accept(errorResult));
    }

    private List<HeldAppend> drain() {
        var drained = waiting;
        waiting = List.of();
        return drained;
    }
}
