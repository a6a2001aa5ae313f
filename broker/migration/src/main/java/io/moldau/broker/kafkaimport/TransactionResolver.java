package io.moldau.broker.kafkaimport;

import io.moldau.broker.kafkaimport.OfferedLogs.Open;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportEntry.LastWrites;
import io.moldau.metadata.ImportEntry.Markers;
import io.moldau.metadata.ImportEntry.ProducerHistory;
import io.moldau.metadata.ImportedLogs.Unended;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// Determines the outcome of the records that have no marker, from one partition of
/// `__transaction_state`.
///
/// Kafka's coordinator skips the marker of a partition that has no leader, completes the
/// transaction, and lets the producer continue. The last state of a transactional ID therefore does
/// not tell which markers are missing.
final class TransactionResolver {
    private final Map<Long, List<ProducerHistory>> histories = new HashMap<>();
    private final Map<Long, String> transactionalIds = new HashMap<>();
    private final Map<String, TransactionImage> transactions = new LinkedHashMap<>();
    private final Map<ProducerEpoch, Markers> markers = new LinkedHashMap<>();
    private final UncertainOutcomes uncertain;

    private TransactionResolver(List<ImportEntry> entries, UncertainOutcomes uncertain) {
        this.uncertain = uncertain;
        for (var entry : entries) {
            if (entry instanceof ProducerHistory history) {
                histories
                        .computeIfAbsent(history.producerId(), _ -> new ArrayList<>())
                        .add(history);
                transactionalIds.put(history.producerId(), history.transactionalId());
            } else if (entry instanceof Markers pending) {
                markers.put(pending.producer(), pending);
            } else if (entry instanceof ImportEntry.Transaction(var transaction)) {
                transactions.put(transaction.transactionalId(), transaction);
                transactionalIds.put(
                        transaction.producer().producerId(), transaction.transactionalId());
            }
        }
    }

    /// Returns the entries to load, with markers in place of the histories.
    ///
    /// @param open the open transactions of the whole cluster
    static List<ImportEntry> resolve(
            List<ImportEntry> entries,
            Map<ProducerEpoch, List<Open>> open,
            UncertainOutcomes uncertain) {
        uncertain.checkKnown(open.values().stream().flatMap(List::stream).toList());
        var resolver = new TransactionResolver(entries, uncertain);
        open.forEach(resolver::addMarkers);
        var resolved = new ArrayList<ImportEntry>();
        resolver.transactions
                .values()
                .forEach(transaction -> resolved.add(new ImportEntry.Transaction(transaction)));
        resolved.addAll(resolver.markers.values());
        return resolved;
    }

    private void addMarkers(ProducerEpoch producer, List<Open> partitions) {
        var id = transactionalIds.get(producer.producerId());
        if (id == null) {
            return; // It belongs to another part, or else the leaders abort it.
        }
        var history = histories.getOrDefault(producer.producerId(), List.of());
        var pending = markers.get(producer);
        var outcomes = new HashMap<TopicPartition, Boolean>();
        if (pending != null) {
            PartitionLists.flatten(pending.topics())
                    .forEach(partition -> outcomes.put(partition, pending.isCommit()));
        }
        for (var open : partitions) {
            outcomes.put(
                    open.partition(),
                    hasCommitted(id, open, history, outcomes.containsKey(open.partition())));
            uncertain.checkNotContradicted(open, outcomes.get(open.partition()));
        }
        boolean isCommit = outcomes.containsValue(true);
        if (outcomes.values().removeIf(outcome -> outcome != isCommit)) {
            retire(id, producer.producerId());
        }
        markers.put(
                producer,
                new Markers(
                        id,
                        producer,
                        pending == null ? producer.epoch() : pending.markerEpoch(),
                        isCommit,
                        PartitionLists.byTopic(outcomes.keySet())));
    }

    /// The metadata holds one outcome for each epoch. If an epoch needs both, it holds the commit,
    /// and the leaders then abort the other records, which belong to no known transaction.
    /// Exhausting the epochs makes the next producer use a new ID, so that its writes cannot apply
    /// the commit to them.
    private void retire(String transactionalId, long producerId) {
        var current = transactions.get(transactionalId);
        if (current != null && current.producer().producerId() == producerId) {
            transactions.put(
                    transactionalId,
                    new TransactionImage(
                            transactionalId,
                            new ProducerEpoch(producerId, Short.MAX_VALUE),
                            current.timeoutMs(),
                            current.changedAtMs(),
                            null,
                            TransactionImage.NONE_EXPECTED,
                            null));
        }
    }

    /// @param isInLastTransaction whether the partition is part of a transaction that Kafka had not
    ///   completed
    private boolean hasCommitted(
            String id, Open open, List<ProducerHistory> history, boolean isInLastTransaction) {
        short epoch = open.records().producer().epoch();
        var last =
                history.stream()
                        .filter(entry -> includes(entry, open.partition()))
                        .map(ProducerHistory::writes)
                        .findFirst()
                        .orElse(LastWrites.NONE);
        // Kafka would end all of the producer's records here with its last transaction.
        if (last.laterEpoch() == epoch && isInLastTransaction && !open.wasLeaderless()) {
            return false;
        }
        // Before KIP-890, consecutive transactions share an epoch.
        if (last.commitEpoch() == epoch) {
            return last.laterEpoch() != epoch || precedesCommit(id, open, last);
        }
        var compactedCommit =
                history.stream()
                        .filter(entry ->
                                entry.topics().isEmpty() && entry.writes().commitEpoch() == epoch)
                        .findAny();
        boolean isNamed = last.laterEpoch() != LastWrites.NO_EPOCH && last.laterEpoch() <= epoch;
        if (isNamed && compactedCommit.isEmpty()) {
            return false;
        }
        return uncertain.decide(
                id,
                open,
                compactedCommit.isPresent()
                        && open.records().previousMarkerMs()
                                < compactedCommit.get().writes().commitOpenAtMs(),
                "Kafka's transaction log no longer has the partitions of the producer's transactions");
    }

    /// Returns true if the records belong to the last commit, and not to a later transaction of the
    /// same epoch. They do unless the partition's previous marker is the marker of that commit.
    private boolean precedesCommit(String id, Open open, LastWrites last) {
        long markerMs = open.records().previousMarkerMs();
        if (markerMs == Unended.NO_MARKER) {
            return true;
        }
        if (markerMs == Unended.UNKNOWN) {
            return uncertain.decide(
                    id,
                    open,
                    false,
                    "transactions share the epoch, and the previous marker was not found");
        }
        return uncertain.decide(
                id,
                open,
                markerMs < last.commitOpenAtMs(),
                "transactions share the epoch; the likely outcome is right if the clocks of Kafka's nodes differed by less than %s ms"
                        .formatted(Math.abs(last.commitOpenAtMs() - markerMs)));
    }

    private static boolean includes(ProducerHistory history, TopicPartition partition) {
        return history.topics().stream()
                .anyMatch(topic ->
                        topic.topic().equals(partition.topic())
                                && topic.partitions().contains(partition.partition()));
    }
}
