package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ForeignEpochs;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.tier.TieredLogs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Derives the metadata of a new quorum from one node's copy, after the quorum was lost.
///
/// This is not a command: the result is the new quorum's first snapshot, in the format of the
/// cluster's feature level. The lost quorum may have committed more than the copy holds, so epochs
/// and producer IDs are raised above any that it can have assigned, and schema IDs leave its range.
public final class ClusterRecovery {
    /// Added to leader epochs, partition epochs and the node epoch.
    public static final int EPOCH_INCREMENT = ForeignEpochs.RANGE;

    public static final long PRODUCER_ID_INCREMENT = 1L << 30;

    /// What the surviving nodes hold of a partition, according to the metadata.
    public enum Copy {
        /// A replica in the ISR or the ELR.
        IN_SYNC,
        /// Only replicas that may lack committed records.
        OUT_OF_SYNC,
        NONE
    }

    /// A partition that may lose records.
    public record Risk(String topic, int partition, Copy copy, List<Integer> replicas) {}

    /// @param partitions the number of partitions, without those of the internal topics
    /// @param risks sorted by topic and partition
    /// @param abortedTransactions the transactional IDs whose open transaction is aborted
    public record Result(
            ClusterImage image,
            int partitions,
            List<Risk> risks,
            List<String> abortedTransactions) {}

    private final ClusterImage before;
    private final int nodeId;

    /// The recovering node first.
    private final List<Integer> survivors;

    private final List<Risk> risks = new ArrayList<>();
    private int partitions;

    private ClusterRecovery(ClusterImage before, int nodeId, Set<Integer> rejoining) {
        this.before = before;
        this.nodeId = nodeId;
        this.survivors = Stream.concat(Stream.of(nodeId), rejoining.stream().sorted()).toList();
    }

    /// @param directoryId the new ID of the recovering node's metadata directory
    /// @param rejoining the other nodes that still have their records
    public static Result recover(
            ClusterImage image, int nodeId, Uuid directoryId, Set<Integer> rejoining, long nowMs) {
        var recovery = new ClusterRecovery(image, nodeId, rejoining);
        var edit = new ImageEdit(abortTransactions(image, nowMs));
        recovery.recoverNodes(edit, directoryId);
        recovery.recoverProducers(edit, nowMs);
        if (image.supports(FeatureLevel.TIERED_STORAGE)) {
            edit.tieredLogs(recovery.recoverTieredLogs());
        }
        if (image.supports(FeatureLevel.BACKUPS)) {
            edit.backups(recovery.recoverBackups());
        }
        if (image.supports(FeatureLevel.SCHEMA_REGISTRY)) {
            var schemas = image.schemas();
            edit.schemas(
                    image.supports(FeatureLevel.SCHEMA_ID_RANGES)
                            ? schemas.with(
                                    schemas.ranges().moved(SchemaIdDecisions.seedOf(directoryId)))
                            : schemas.withCounters(
                                    schemas.nextId() + SchemasImage.ID_INCREMENT, 0));
        }
        image.topics().stream()
                .sorted(Comparator.comparing(TopicImage::name))
                .forEach(topic -> edit.put(recovery.recoverTopic(topic)));
        var aborted =
                image.transactions().active().stream()
                        .filter(transaction -> transaction.open() != null)
                        .map(TransactionImage::transactionalId)
                        .sorted()
                        .toList();
        return new Result(edit.build(), recovery.partitions, List.copyOf(recovery.risks), aborted);
    }

    private static ClusterImage abortTransactions(ClusterImage image, long nowMs) {
        var aborted = image;
        for (var active : image.transactions().active()) {
            var command =
                    new MetadataCommand.InitProducerId(
                            active.transactionalId(), active.timeoutMs(), null, nowMs);
            aborted = TransactionDecisions.initProducerId(command, aborted).image();
        }
        return aborted;
    }

    /// A lost node stays registered, so that it is replaced like any other failed node. A node that
    /// rejoins is unregistered, because a registration with another directory ID would mean that it
    /// has lost its records.
    private void recoverNodes(ImageEdit edit, Uuid directoryId) {
        long nodeEpoch = before.parts().lastNodeEpoch() + EPOCH_INCREMENT;
        edit.lastNodeEpoch(nodeEpoch);
        for (var node : before.nodes().values()) {
            if (node.id() == nodeId) {
                edit.put(
                        node.withDirectory(directoryId, nodeEpoch)
                                .withState(true, false)
                                .withObserverOnly(false));
            } else if (survivors.contains(node.id())) {
                edit.removeNode(node.id());
            } else {
                edit.put(node.withState(true, false));
            }
        }
    }

    /// Each transactional ID gets a new producer ID, because the logs may hold later epochs of its
    /// current one.
    private void recoverProducers(ImageEdit edit, long nowMs) {
        long next = before.parts().nextProducerId() + PRODUCER_ID_INCREMENT;
        for (var transaction : before.transactions().all()) {
            edit.put(
                    new TransactionImage(
                            transaction.transactionalId(),
                            new ProducerEpoch(next++, (short) 0),
                            transaction.timeoutMs(),
                            nowMs,
                            null,
                            TransactionImage.NONE_EXPECTED,
                            null));
        }
        edit.nextProducerId(next);
    }

    /// The lost quorum may have committed later segments, which each leader must adopt. It may also
    /// have used later generations and written later claims.
    private TieredLogs recoverTieredLogs() {
        var logs = before.tieredLogs();
        for (var tiered : logs.topics().values()) {
            var trashed = before.trash().get(tiered.id());
            var topic = trashed != null ? trashed.topic() : before.topic(tiered.id());
            var adopting = tiered;
            for (int i = 0; i < topic.partitions().size(); i++) {
                adopting = adopting.with(tiered.log(i).toBuilder().setAdopting(true).build());
            }
            logs = logs.with(adopting);
        }
        long generation = logs.state().getLastGeneration() + EPOCH_INCREMENT;
        var state = logs.state().toBuilder().setLastGeneration(generation);
        if (before.supports(FeatureLevel.STORE_CLAIMS)) {
            state.getStoreBuilder().setRecovered(true).clearMove();
        }
        return logs.with(state.build());
    }

    /// The lost quorum may have completed and deleted backups, and used later numbers.
    private Backups recoverBackups() {
        var state = before.backups().state();
        return before.backups()
                .with(
                        state.toBuilder()
                                .clearRequest()
                                .clearAttempt()
                                .setAdopting(true)
                                .setLastNumber(state.getLastNumber() + EPOCH_INCREMENT));
    }

    private TopicImage recoverTopic(TopicImage topic) {
        var recovered = new ArrayList<PartitionImage>();
        for (var partition : topic.partitions()) {
            var copy = copyOf(partition);
            if (!topic.internal()) {
                partitions++;
                if (copy != Copy.IN_SYNC) {
                    risks.add(new Risk(topic.name(), recovered.size(), copy, partition.replicas()));
                }
            }
            recovered.add(
                    withoutLeader(
                            topic.internal() && copy == Copy.NONE
                                    ? onSurvivor(partition)
                                    : partition));
        }
        return new TopicImage(topic.id(), topic.name(), List.copyOf(recovered));
    }

    private Copy copyOf(PartitionImage partition) {
        if (!surviving(upToDate(partition)).isEmpty()) {
            return Copy.IN_SYNC;
        }
        return surviving(partition.replicas()).isEmpty() ? Copy.NONE : Copy.OUT_OF_SYNC;
    }

    /// Returns the replicas that could be elected without an unclean election, the leader first.
    private static List<Integer> upToDate(PartitionImage partition) {
        var replicas =
                Stream.of(List.of(partition.leader()), partition.isr(), partition.elr())
                        .flatMap(List::stream)
                        .filter(id -> id != PartitionImage.NO_LEADER)
                        .distinct()
                        .toList();
        return replicas.isEmpty() ? partition.lastKnownElr() : replicas;
    }

    private List<Integer> surviving(List<Integer> ids) {
        return ids.stream().filter(survivors::contains).toList();
    }

    /// The partitions of the internal topics hold at most a copy of the metadata, so any broker can
    /// take the place of a lost replica.
    private PartitionImage onSurvivor(PartitionImage partition) {
        for (int id : survivors) {
            var node = before.node(id);
            if (node != null && node.isBroker()) {
                var replicas = new ArrayList<>(partition.targetReplicas());
                replicas.set(0, id);
                return new PartitionImage(
                        id,
                        partition.leaderEpoch(),
                        partition.partitionEpoch(),
                        List.copyOf(replicas),
                        List.of(id),
                        List.of(),
                        List.of());
            }
        }
        return partition;
    }

    /// The best surviving replicas become the ELR, and the first of them that registers is elected.
    /// A partition without any keeps waiting for its own replicas.
    private PartitionImage withoutLeader(PartitionImage partition) {
        var members = membersToCompare(partition);
        var candidates =
                !members.isEmpty()
                        ? members
                        : switch (copyOf(partition)) {
                            case IN_SYNC -> surviving(upToDate(partition));
                            case OUT_OF_SYNC -> surviving(partition.replicas());
                            case NONE -> upToDate(partition);
                        };
        return new PartitionImage(
                PartitionImage.NO_LEADER,
                Math.addExact(partition.leaderEpoch(), EPOCH_INCREMENT),
                Math.addExact(partition.partitionEpoch(), EPOCH_INCREMENT),
                partition.replicas(),
                List.of(),
                members.isEmpty()
                        ? partition.replicas().stream().filter(candidates::contains).toList()
                        : List.of(),
                candidates.stream().limit(1).toList(),
                partition.addingReplicas(),
                partition.removingReplicas(),
                members.isEmpty() ? null : LogComparison.of(members),
                partition.possibleLoss(),
                partition.removals());
    }

    /// Returns the survivors that may have lost records, if no complete replica survives.
    private List<Integer> membersToCompare(PartitionImage partition) {
        var comparison = partition.comparison();
        return comparison != null
                        && surviving(partition.isr()).isEmpty()
                        && surviving(partition.elr()).isEmpty()
                ? surviving(comparison.lastInSync())
                : List.of();
    }
}
