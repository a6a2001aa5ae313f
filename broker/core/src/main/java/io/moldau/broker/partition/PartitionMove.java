package io.moldau.broker.partition;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.partition.append.AppendGate;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.storage.LogHandOver;
import io.moldau.log.PartitionLog;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A partition's part in a move of its log to another data directory. A partition never changes its
/// shard, so a *successor* on a shard of that directory takes its place. Confined to the
/// partition's shard thread, except where [LogHandOver] says otherwise.
///
/// @param <P> the partition
@NullMarked
final class PartitionMove<P> implements LogHandOver {
    private final P partition;
    private final Replica replica;
    private final Consumer<PartitionLog> onMoved;
    private @Nullable AppendGate<P> gate;
    private @Nullable P successor;

    /// @param isPossible false if the node has only one log directory
    /// @param onMoved runs when the replica has the moved log
    PartitionMove(
            P partition, Replica replica, boolean isPossible, Consumer<PartitionLog> onMoved) {
        this.partition = partition;
        this.replica = replica;
        this.onMoved = onMoved;
        this.gate = isPossible ? new AppendGate<>(partition) : null;
    }

    /// May be called from any thread.
    @Nullable AppendGate<P> gate() {
        return gate;
    }

    @Nullable P successor() {
        return successor;
    }

    @Override
    public boolean isSameReplica(LogHandOver other) {
        return equals(other)
                || (gate != null
                        && other instanceof PartitionMove<?> move
                        && gate.equals(move.gate));
    }

    @Override
    public boolean tryDetach(DataDir target) {
        if ((gate != null && !gate.close()) || !replica.mayHandOver()) {
            return false;
        }
        var _ = replica.logHandle().detach(target);
        return true;
    }

    @Override
    public void resumeAppends() {
        if (gate != null) {
            gate.open();
        }
    }

    @Override
    public void reattach(Runnable first) {
        replica.logHandle().reattach(first);
    }

    @Override
    public void onMoved(PartitionLog moved) {
        replica.logHandle().onMoved(moved);
        onMoved.accept(moved);
    }

    /// Gives the log and the gate to a partition that no other thread can see yet.
    void handOver(PartitionMove<P> next) {
        successor = next.partition;
        next.gate = gate;
        replica.handOver(next.replica);
        if (gate != null) {
            gate.setOwner(next.partition);
        }
    }
}
