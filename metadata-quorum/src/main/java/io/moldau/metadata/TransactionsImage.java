package io.moldau.metadata;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/// The transactional producers of a cluster, their open transactions, the ended transactions that
/// still have pending markers, and recent outcomes. Immutable.
public final class TransactionsImage {
    static final TransactionsImage EMPTY =
            new TransactionsImage(
                    HashTreePMap.empty(),
                    HashTreePMap.empty(),
                    HashTreePMap.empty(),
                    HashTreePMap.empty(),
                    HashTreePSet.empty(),
                    TransactionOutcomes.EMPTY);

    private final PMap<String, TransactionImage> byId;
    private final PMap<Long, String> idsByProducer;
    private final PMap<ProducerEpoch, DecidedTransaction> decided;

    /// For each group, the transactional IDs whose open transactions include it.
    private final PMap<String, PSet<String>> idsByGroup;

    /// The transactional IDs with an open or expected transaction.
    private final PSet<String> activeIds;

    private final TransactionOutcomes outcomes;

    private TransactionsImage(
            PMap<String, TransactionImage> byId,
            PMap<Long, String> idsByProducer,
            PMap<ProducerEpoch, DecidedTransaction> decided,
            PMap<String, PSet<String>> idsByGroup,
            PSet<String> activeIds,
            TransactionOutcomes outcomes) {
        this.outcomes = outcomes;
        this.activeIds = activeIds;
        this.byId = byId;
        this.idsByProducer = idsByProducer;
        this.decided = decided;
        this.idsByGroup = idsByGroup;
    }

    public Collection<TransactionImage> all() {
        return byId.values();
    }

    /// Returns the producers with an open or expected transaction. The time does not depend on the
    /// number of idle transactional IDs.
    public List<TransactionImage> active() {
        return activeIds.stream().map(byId::get).toList();
    }

    public @Nullable TransactionImage get(String transactionalId) {
        return byId.get(transactionalId);
    }

    /// Returns the state of the transactional ID that currently has this producer ID, or null.
    public @Nullable TransactionImage byProducerId(long producerId) {
        var id = idsByProducer.get(producerId);
        return id == null ? null : byId.get(id);
    }

    /// Returns [TransactionImage#aborts()], or 0 if this is not the producer's current epoch.
    public int abortsOf(ProducerEpoch producer) {
        var current = byProducerId(producer.producerId());
        return current != null && current.producer().equals(producer) ? current.aborts() : 0;
    }

    /// Returns the ended transactions that have pending markers.
    public Collection<DecidedTransaction> decided() {
        return decided.values();
    }

    public @Nullable DecidedTransaction decided(ProducerEpoch producer) {
        return decided.get(producer);
    }

    /// Returns true if no transaction is open or lacks a marker.
    public boolean haveEnded() {
        return activeIds.isEmpty() && decided.isEmpty();
    }

    public TransactionOutcomes outcomes() {
        return outcomes;
    }

    /// Returns true if the epoch is known to have ended with a commit. The last operation also
    /// covers a commit below [FeatureLevel#TRANSACTION_OUTCOMES].
    public boolean hasCommittedWithEpochBump(ProducerEpoch producer) {
        var current = byProducerId(producer.producerId());
        return outcomes.isCommitted(producer)
                || (current != null
                        && !current.producer().equals(producer)
                        && new TransactionImage.LastOperation(
                                        producer, TransactionImage.OperationType.COMMITTED)
                                .equals(current.lastOperation()));
    }

    /// Returns true if no ended transaction of the transactional ID has pending markers.
    public boolean allMarkersWritten(String transactionalId) {
        for (var transaction : decided.values()) {
            if (transaction.transactionalId().equals(transactionalId)) {
                return false;
            }
        }
        return true;
    }

    /// Returns the transaction state under the name that Kafka's tools use.
    public String stateOf(TransactionImage transaction) {
        if (transaction.open() != null) {
            return "Ongoing";
        }
        var lastOperation = transaction.lastOperation();
        if (lastOperation == null
                || lastOperation.type() == TransactionImage.OperationType.REPLACED) {
            return "Empty";
        }
        var prefix = allMarkersWritten(transaction.transactionalId()) ? "Complete" : "Prepare";
        return prefix
                + (lastOperation.type() == TransactionImage.OperationType.COMMITTED
                        ? "Commit"
                        : "Abort");
    }

    /// Returns true if the partition is part of the producer's open transaction.
    public boolean includes(ProducerEpoch producer, PartitionId partition) {
        return includes(producer, List.of(partition));
    }

    /// Returns true if all of the partitions are part of the producer's open transaction.
    public boolean includes(ProducerEpoch producer, Collection<PartitionId> partitions) {
        var transaction = byProducerId(producer.producerId());
        return transaction != null
                && transaction.producer().equals(producer)
                && transaction.open() != null
                && transaction.open().partitions().containsAll(partitions);
    }

    /// Returns true if the producer has no open transaction, but a node of feature level 4 may have
    /// started one in the partition without a command.
    public boolean expects(ProducerEpoch producer, PartitionId partition) {
        var transaction = byProducerId(producer.producerId());
        return transaction != null
                && transaction.producer().equals(producer)
                && transaction.open() == null
                && transaction.expected().contains(partition);
    }

    /// Returns true if the partition belongs to an open or expected transaction, or lacks a marker.
    public boolean involve(PartitionId partition) {
        return activeIds.stream().anyMatch(id -> byId.get(id).partitions().contains(partition))
                || decided.values().stream()
                        .anyMatch(ended -> ended.pendingMarkers().contains(partition));
    }

    /// Returns the partitions for which open transactions have pending offsets of the group.
    public Set<PartitionId> unstablePartitions(String group) {
        if (!idsByGroup.containsKey(group)) {
            return Set.of();
        }
        var partitions = new HashSet<PartitionId>();
        for (var transaction : withGroup(group)) {
            transaction
                    .pendingCommits(group)
                    .forEach(commit -> partitions.addAll(commit.partitions()));
        }
        return partitions;
    }

    /// Returns true if an open transaction has offsets of the group.
    public boolean hasPendingOffsets(String group) {
        return idsByGroup.containsKey(group)
                && withGroup(group).stream()
                        .anyMatch(transaction -> !transaction.pendingCommits(group).isEmpty());
    }

    /// Returns the groups for which an open transaction has offsets.
    public List<String> groupsWithPendingOffsets() {
        return idsByGroup.keySet().stream().filter(this::hasPendingOffsets).toList();
    }

    /// Returns the producers whose open transactions include the group.
    public List<TransactionImage> withGroup(String group) {
        var ids = idsByGroup.get(group);
        return ids == null ? List.of() : ids.stream().map(byId::get).toList();
    }

    // ---- changes ----

    TransactionsImage put(TransactionImage transaction) {
        var id = transaction.transactionalId();
        var before = byId.get(id);
        TransitionChecks.checkProducer(before, transaction);
        long producerId = transaction.producer().producerId();
        var producers = idsByProducer;
        if (before == null || before.producer().producerId() != producerId) {
            producers =
                    before == null ? producers : producers.minus(before.producer().producerId());
            producers = producers.plus(producerId, id);
        }
        boolean isActive = transaction.open() != null || !transaction.expected().isEmpty();
        return new TransactionsImage(
                byId.plus(id, transaction),
                producers,
                decided,
                updateGroupIndex(id, before == null ? null : before.open(), transaction.open()),
                isActive ? activeIds.plus(id) : activeIds.minus(id),
                outcomes);
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged structures are shared, not copied.
    private PMap<String, PSet<String>> updateGroupIndex(
            String id, @Nullable OpenTransaction before, @Nullable OpenTransaction after) {
        var oldOffsets = before == null ? HashTreePMap.<String, Object>empty() : before.offsets();
        var newOffsets = after == null ? HashTreePMap.<String, Object>empty() : after.offsets();
        var groups = idsByGroup;
        if (oldOffsets == newOffsets) {
            return groups;
        }
        for (var group : oldOffsets.keySet()) {
            if (!newOffsets.containsKey(group)) {
                var rest = groups.getOrDefault(group, HashTreePSet.empty()).minus(id);
                groups = rest.isEmpty() ? groups.minus(group) : groups.plus(group, rest);
            }
        }
        for (var group : newOffsets.keySet()) {
            if (!oldOffsets.containsKey(group)) {
                var ids = groups.getOrDefault(group, HashTreePSet.empty());
                groups = groups.plus(group, ids.plus(id));
            }
        }
        return groups;
    }

    TransactionsImage remove(TransactionImage transaction) {
        var id = transaction.transactionalId();
        return new TransactionsImage(
                byId.minus(id),
                idsByProducer.minus(transaction.producer().producerId()),
                decided,
                updateGroupIndex(id, transaction.open(), null),
                activeIds.minus(id),
                outcomes);
    }

    /// Stores an ended transaction, or removes it if it has no pending markers left.
    TransactionsImage put(DecidedTransaction transaction) {
        TransitionChecks.checkOutcome(decided.get(transaction.producer()), transaction);
        return new TransactionsImage(
                byId,
                idsByProducer,
                transaction.pendingMarkers().isEmpty()
                        ? decided.minus(transaction.producer())
                        : decided.plus(transaction.producer(), transaction),
                idsByGroup,
                activeIds,
                outcomes);
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged structures are shared, not copied.
    TransactionsImage with(TransactionOutcomes newOutcomes) {
        return newOutcomes == outcomes
                ? this
                : new TransactionsImage(
                        byId, idsByProducer, decided, idsByGroup, activeIds, newOutcomes);
    }

    /// Returns a copy without the partitions of a deleted topic, whose markers will never be
    /// written.
    TransactionsImage withoutTopic(Uuid topicId) {
        Predicate<PartitionId> isDeleted = partition -> partition.topicId().equals(topicId);
        var result = with(outcomes.withoutTopic(topicId));
        for (var transaction : decided.values()) {
            var deleted = transaction.pendingMarkers().stream().filter(isDeleted).toList();
            if (!deleted.isEmpty()) {
                result =
                        result.put(
                                transaction.with(transaction.pendingMarkers().minusAll(deleted)));
            }
        }
        for (var transaction : active()) {
            var deleted = transaction.partitions().stream().filter(isDeleted).toList();
            if (!deleted.isEmpty()) {
                result = result.put(transaction.without(deleted));
            }
        }
        return result;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TransactionsImage image
                && byId.equals(image.byId)
                && decided.equals(image.decided)
                && outcomes.equals(image.outcomes);
    }

    @Override
    public int hashCode() {
        return byId.hashCode() * 31 + decided.hashCode();
    }

    @Override
    public String toString() {
        return "%s producers, %s transactions with pending markers"
                .formatted(byId.size(), decided.size());
    }
}
