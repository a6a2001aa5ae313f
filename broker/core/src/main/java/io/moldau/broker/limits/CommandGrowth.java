package io.moldau.broker.limits;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.HeapSize;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.ConfigOp;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.proto.registry.SubjectChange;
import java.util.List;

/// Estimates the heap that a command adds, until the next measurement of the image includes it.
final class CommandGrowth {
    private static final int PARTITION_BYTES = 160;
    private static final int INDEX_BYTES = 2 * HeapSize.ENTRY_BYTES;

    /// A change of a few settings is never rejected, because it may be the remedy.
    private static final int CONFIG_BYTES_IGNORED = 1024;

    /// Neither is a small transaction, whose state ends with it.
    private static final int TRANSACTION_ENTRIES_IGNORED = 32;

    private static final int COMMIT_BYTES_IGNORED = 1024;

    /// Assumed for linked and restored topics, whose commands may not state it.
    private static final int REPLICATION_FACTOR = 3;

    private CommandGrowth() {}

    /// @param partitions the number of partitions that the command creates
    static Footprint ofNewState(MetadataCommand command, int partitions, ClusterImage image) {
        long bytes = INDEX_BYTES + (long) partitions * PARTITION_BYTES;
        return switch (command) {
            case CreateTopic create ->
                    placed(
                            bytes + HeapSize.of(create.name()) + HeapSize.of(create.configs()),
                            partitions,
                            create.replicationFactor(),
                            create.assignment(),
                            image);
            case CreatePartitions grow ->
                    placed(
                            bytes,
                            partitions,
                            image.topic(grow.topic())
                                    .partitions()
                                    .getFirst()
                                    .targetReplicas()
                                    .size(),
                            grow.assignment(),
                            image);
            case ChangeLink(var change) when change.hasPair() ->
                    Footprint.shared(bytes + HeapSize.of(command));
            case ChangeLink _, MetadataCommand.RestoreTopic _, MetadataCommand.ChangeBackups _ ->
                    placed(bytes, partitions, REPLICATION_FACTOR, List.of(), image);
            default -> Footprint.shared(bytes + HeapSize.of(command));
        };
    }

    private static Footprint placed(
            long bytes,
            int partitions,
            int factor,
            List<List<Integer>> assignment,
            ClusterImage image) {
        long replicas = (long) partitions * Math.max(1, Math.min(factor, image.brokers().size()));
        return assignment.isEmpty()
                ? Footprint.spread(bytes, replicas, image)
                : Footprint.of(bytes, assignment);
    }

    /// Returns the bytes by which the command enlarges existing state.
    static long ofExistingState(MetadataCommand command, ClusterImage image) {
        return switch (command) {
            case AddPartitionsToTxn add when isSmall(add, image) -> 0;
            case TxnOffsetCommit commit when isSmall(commit, image) -> 0;
            case AddPartitionsToTxn add ->
                    (long) PARTITION_BYTES * add.partitions().size()
                            + (long) INDEX_BYTES * add.groups().size()
                            + HeapSize.of(add.groups());
            // Each partition is also in a set, which is about twice as large as its offset.
            case TxnOffsetCommit commit -> INDEX_BYTES + 3L * commit.offsets().bytes().length;
            case AlterConfigs alter -> ofConfigs(alter, image);
            case MetadataCommand.ChangeRegistry(var change)
                    when change.getSubject().hasSettings() ->
                    ofSettings(change.getSubject(), image);
            default -> 0;
        };
    }

    private static boolean isSmall(AddPartitionsToTxn add, ClusterImage image) {
        return entriesOf(add.transactionalId(), image)
                        + add.partitions().size()
                        + add.groups().size()
                <= TRANSACTION_ENTRIES_IGNORED;
    }

    private static boolean isSmall(TxnOffsetCommit commit, ClusterImage image) {
        return commit.offsets().bytes().length <= COMMIT_BYTES_IGNORED
                && entriesOf(commit.transactionalId(), image) < TRANSACTION_ENTRIES_IGNORED;
    }

    /// Counts the partitions, groups and commits of the open transaction.
    private static int entriesOf(String transactionalId, ClusterImage image) {
        var transaction = image.transactions().get(transactionalId);
        var open = transaction == null ? null : transaction.open();
        if (open == null) {
            return 0;
        }
        int entries = open.partitions().size();
        for (var commits : open.offsets().values()) {
            entries += 1 + commits.size();
        }
        return entries;
    }

    private static long ofSettings(SubjectChange change, ClusterImage image) {
        var before = image.schemas().subject(change.getSubject()).settings();
        long bytes = HeapSize.of(change.getSettings()) - HeapSize.of(before);
        return bytes > CONFIG_BYTES_IGNORED ? bytes : 0;
    }

    private static long ofConfigs(AlterConfigs alter, ClusterImage image) {
        var before = image.configs(alter.resource());
        long bytes = 0;
        for (var change : alter.changes()) {
            if (change.op() == ConfigOp.SET) {
                bytes += HeapSize.of(change.value()) - HeapSize.of(before.get(change.name()));
            } else if (change.op() == ConfigOp.APPEND) {
                bytes += HeapSize.of(change.value());
            }
        }
        return bytes > CONFIG_BYTES_IGNORED ? bytes : 0;
    }
}
