package io.moldau.broker.tiering;

import io.moldau.broker.partition.Partition;
import io.moldau.proto.tiering.TieredLog;
import org.jspecify.annotations.Nullable;

/// A leader epoch of this node, and the remote log in an image of that epoch. The log therefore has
/// every segment that an earlier leader has committed or ever will.
record Leadership(TieredLog log, int epoch) {
    /// Returns null unless the partition is tiered and this node leads it. Must run on its shard.
    static @Nullable Leadership of(Partition partition) {
        var replica = partition.replica();
        var view = replica.view();
        boolean leads =
                view.tier() != null
                        && replica.isLeader()
                        && replica.leaderEpoch() == view.image().leaderEpoch()
                        && !partition.awaitsRecovery();
        return leads ? new Leadership(view.tier(), replica.leaderEpoch()) : null;
    }
}
