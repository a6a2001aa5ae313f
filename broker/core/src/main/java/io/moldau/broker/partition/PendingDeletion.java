package io.moldau.broker.partition;

import io.moldau.broker.replica.LogRemoval;
import io.moldau.broker.shard.Shard;

/// Deletes a removed partition once. It runs on the partition's shard: as a task, or earlier if a
/// new partition of the same name needs its log.
final class PendingDeletion implements Runnable {
    private final Partition partition;
    private final LogRemoval removal;
    private boolean hasRun;

    PendingDeletion(Partition partition, LogRemoval removal) {
        this.partition = partition;
        this.removal = removal;
    }

    Shard shard() {
        return partition.shard();
    }

    @Override
    public void run() {
        if (!hasRun) {
            hasRun = true;
            partition.delete(removal);
        }
    }
}
