package io.moldau.broker.partition;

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
final class EarlyAppends {
    /// For this long after the node loses leadership, appends are not held, because the client more
    /// likely has stale metadata.
    private static final long FORMER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ReplicaContext context;
    private final Replica replica;
    private final Supplier<AppendResult> refusal;
    private List<Early> waiting = List.of();
    private boolean hasLed;
    private long ledUntilNanos;

    private record Early(ByteBuffer records, AppendOptions options, Consumer<AppendResult> reply) {}

    /// Performs the appends that were held.
    interface Target {
        void append(ByteBuffer records, AppendOptions options, Consumer<AppendResult> reply);
    }

    /// @param refusal supplies the result for appends that time out
    EarlyAppends(ReplicaContext context, Replica replica, Supplier<AppendResult> refusal) {
        this.context = context;
        this.replica = replica;
        this.refusal = refusal;
    }

    /// Holds the append until this node becomes the leader or the wait times out.
    ///
    /// @return false if the append was not held, because this node is not expected to become the
    ///     leader
    boolean take(ByteBuffer records, AppendOptions options, Consumer<AppendResult> reply) {
        if (!replica.mayLeadSoon() || hasLedJustNow()) {
            return false;
        }
        if (waiting.isEmpty()) {
            var first = new ArrayList<Early>(2);
            waiting = first;
            long patienceMs = context.peers().settings().earlyWaitMs();
            context.shard().schedule(patienceMs, () -> giveUp(first));
        }
        waiting.add(new Early(records, options, reply));
        return true;
    }

    private boolean hasLedJustNow() {
        return hasLed && context.nowNanos() - ledUntilNanos < FORMER_NANOS;
    }

    @SuppressWarnings("ReferenceEquality") // A newer list has its own timer.
    private void giveUp(List<Early> late) {
        if (waiting == late) {
            refuseAll(refusal.get());
        }
    }

    /// Records that this node has just lost leadership.
    void ledUntilNow() {
        hasLed = true;
        ledUntilNanos = context.nowNanos();
    }

    /// Performs all held appends in arrival order. This node must be the leader.
    void letIn(Target target) {
        for (var early : taken()) {
            target.append(early.records(), early.options(), early.reply());
        }
    }

    void refuseAll(AppendResult refusal) {
        taken().forEach(early -> early.reply().accept(refusal));
    }

    private List<Early> taken() {
        var taken = waiting;
        waiting = List.of();
        return taken;
    }
}
