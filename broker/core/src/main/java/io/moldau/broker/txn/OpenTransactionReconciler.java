package io.moldau.broker.txn;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.Role;
import io.moldau.metadata.TransactionImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Finds transactions that are open in a log of this leader but not in the metadata. They would
/// block `read_committed` consumers and never time out.
///
/// It keeps no state, so the result does not depend on which node appended the records, and a
/// command that is lost is sent again by the next run.
record OpenTransactionReconciler(
        ReplicaManager replicaManager, MetadataStore metadata, Clock clock) {
    /// Starts one run, which continues on the partitions' shards.
    void run() {
        var tasks = new LinkedHashMap<Shard, List<Runnable>>();
        for (var partition : replicaManager.index().withUncheckedTransactions()) {
            if (!partition.shard().isBlocked()) {
                tasksOf(partition, tasks).add(partition::endOrphanedTransactions);
            }
        }
        for (var transaction : replicaManager.image().transactions().active()) {
            if (transaction.open() == null) {
                for (var id : transaction.expected()) {
                    if (replicaManager.findLeader(id.topicId(), id.partition(), -1)
                            instanceof PartitionLookup.Found(var partition)) {
                        tasksOf(partition, tasks).add(() -> register(transaction, id, partition));
                    }
                }
            }
        }
        tasks.forEach((shard, work) -> shard.offer(() -> work.forEach(Runnable::run)));
    }

    private static List<Runnable> tasksOf(Partition partition, Map<Shard, List<Runnable>> tasks) {
        return tasks.computeIfAbsent(partition.shard(), _ -> new ArrayList<>());
    }

    /// Opens the transaction in the metadata if a node of feature level 4 has started it in this
    /// partition without a command. The command is rejected if the transaction has ended since,
    /// because that changes the producer's epoch.
    private void register(TransactionImage transaction, PartitionId id, Partition partition) {
        if (partition.hasOpenTransaction(transaction.producer())) {
            var _ =
                    metadata.submit(
                            new Role.PartitionLeader(id, partition.replica().leaderEpoch()),
                            new AddPartitionsToTxn(
                                    transaction.transactionalId(),
                                    transaction.producer(),
                                    List.of(id),
                                    List.of(),
                                    clock.wallMs()));
        }
    }
}
