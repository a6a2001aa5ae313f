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

/// The transactional producers of a cluster, their transactions, and what is left to do of those
/// that have ended. Immutable, as the image that it is a part of.
public final class TransactionsImage {
    static final TransactionsImage EMPTY =
            new TransactionsImage(
                    HashTreePMap.empty(),
                    HashTreePMap.empty(),
                    HashTreePMap.empty(),
                    HashTreePMap.empty());

    private final PMap<String, TransactionImage> byId;
    private final PMap<Long, String> idsByProducer;
    private final PMap<ProducerEpoch, DecidedTransaction> decided;

    /// Transactional ids by group: whose open transactions commit offsets for it.
    private final PMap<String, PSet<String>> idsByGroup;

    private TransactionsImage(
            PMap<String, TransactionImage> byId,
            PMap<Long, String> idsByProducer,
            PMap<ProducerEpoch, DecidedTransaction> decided,
            PMap<String, PSet<String>> idsByGroup) {
        this.byId = byId;
        this.idsByProducer = idsByProducer;
        this.decided = decided;
        this.idsByGroup = idsByGroup;
    }

    public Collection<TransactionImage> all() {
        return byId.values();
    }

    public @Nullable TransactionImage get(String transactionalId) {
        return byId.get(transactionalId);
    }

    /// The one whose producer has that id now.
    public @Nullable TransactionImage ofProducer(long producerId) {
        var id = idsByProducer.get(producerId);
        return id == null ? null : byId.get(id);
    }

    /// Those that still lack markers.
    public Collection<DecidedTransaction> decided() {
        return decided.values();
    }

    public @Nullable DecidedTransaction decided(ProducerEpoch producer) {
        return decided.get(producer);
    }

    /// Those of one transactional id.
    public boolean isMarked(String transactionalId) {
        for (var transaction : decided.values()) {
            if (transaction.transactionalId().equals(transactionalId)) {
                return false;
            }
        }
        return true;
    }

    /// What Kafka's tools call the state of a producer's transaction.
    public String stateOf(TransactionImage transaction) {
        if (transaction.open() != null) {
            return "Ongoing";
        }
        var past = transaction.past();
        if (past == null || past.step() == TransactionImage.Step.REPLACED) {
            return "Empty";
        }
        var when = isMarked(transaction.transactionalId()) ? "Complete" : "Prepare";
        return when + (past.step() == TransactionImage.Step.COMMITTED ? "Commit" : "Abort");
    }

    /// Whether the partition is part of the producer's open transaction.
    public boolean includes(ProducerEpoch producer, PartitionId partition) {
        return includes(producer, List.of(partition));
    }

    /// Whether all of the partitions are part of the producer's open transaction.
    public boolean includes(ProducerEpoch producer, Collection<PartitionId> partitions) {
        var transaction = ofProducer(producer.producerId());
        return transaction != null
                && transaction.producer().equals(producer)
                && transaction.open() != null
                && transaction.open().partitions().containsAll(partitions);
    }

    /// Whether the producer has no open transaction, but a node of feature level 4 may have started
    /// one in the partition without a command.
    public boolean expects(ProducerEpoch producer, PartitionId partition) {
        var transaction = ofProducer(producer.producerId());
        return transaction != null
                && transaction.producer().equals(producer)
                && transaction.open() == null
                && transaction.expected().contains(partition);
    }

    /// Partitions for which open transactions are to commit offsets of the group.
    public Set<PartitionId> unstable(String group) {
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

    /// Whether an open transaction has offsets of the group.
    public boolean hasPendingOffsets(String group) {
        return idsByGroup.containsKey(group)
                && withGroup(group).stream()
                        .anyMatch(transaction -> !transaction.pendingCommits(group).isEmpty());
    }

    /// The groups for which an open transaction has offsets.
    public List<String> groupsWithPendingOffsets() {
        return idsByGroup.keySet().stream().filter(this::hasPendingOffsets).toList();
    }

    /// The producers whose open transactions include the group.
    List<TransactionImage> withGroup(String group) {
        var ids = idsByGroup.get(group);
        return ids == null ? List.of() : ids.stream().map(byId::get).toList();
    }

    // ---- changes ----

    TransactionsImage put(TransactionImage transaction) {
        var id = transaction.transactionalId();
        var before = byId.get(id);
        long producerId = transaction.producer().producerId();
        var producers = idsByProducer;
        if (before == null || before.producer().producerId() != producerId) {
            producers =
                    before == null ? producers : producers.minus(before.producer().producerId());
            producers = producers.plus(producerId, id);
        }
        return new TransactionsImage(
                byId.plus(id, transaction),
                producers,
                decided,
                groupsOf(id, before == null ? null : before.open(), transaction.open()));
    }

    @SuppressWarnings("ReferenceEquality") // What no command changed is shared, not copied.
    private PMap<String, PSet<String>> groupsOf(
            String id, @Nullable OpenTransaction before, @Nullable OpenTransaction after) {
        var old = before == null ? HashTreePMap.<String, Object>empty() : before.offsets();
        var now = after == null ? HashTreePMap.<String, Object>empty() : after.offsets();
        var groups = idsByGroup;
        if (old == now) {
            return groups;
        }
        for (var group : old.keySet()) {
            if (!now.containsKey(group)) {
                var rest = groups.getOrDefault(group, HashTreePSet.empty()).minus(id);
                groups = rest.isEmpty() ? groups.minus(group) : groups.plus(group, rest);
            }
        }
        for (var group : now.keySet()) {
            if (!old.containsKey(group)) {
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
                groupsOf(id, transaction.open(), null));
    }

    /// One that lacks no marker any more is forgotten.
    TransactionsImage put(DecidedTransaction transaction) {
        return new TransactionsImage(
                byId,
                idsByProducer,
                transaction.unmarked().isEmpty()
                        ? decided.minus(transaction.producer())
                        : decided.plus(transaction.producer(), transaction),
                idsByGroup);
    }

    /// Without the partitions of a topic that is deleted: nobody will mark them.
    TransactionsImage withoutTopic(Uuid topicId) {
        Predicate<PartitionId> isGone = partition -> partition.topicId().equals(topicId);
        var left = this;
        for (var transaction : decided.values()) {
            var gone = transaction.unmarked().stream().filter(isGone).toList();
            if (!gone.isEmpty()) {
                left = left.put(transaction.with(transaction.unmarked().minusAll(gone)));
            }
        }
        for (var transaction : byId.values()) {
            var gone = transaction.partitions().stream().filter(isGone).toList();
            if (!gone.isEmpty()) {
                left = left.put(transaction.without(gone));
            }
        }
        return left;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TransactionsImage image
                && byId.equals(image.byId)
                && decided.equals(image.decided);
    }

    @Override
    public int hashCode() {
        return byId.hashCode() * 31 + decided.hashCode();
    }

    @Override
    public String toString() {
        return "%s producers, %s transactions without all markers"
                .formatted(byId.size(), decided.size());
    }
}
