package io.moldau.metadata;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.internals.Topic;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/// The progress of an import from a stopped Kafka cluster.
///
/// Kafka's nodes stop at different times, so their copies of the cluster's state differ. Each node
/// first submits an [ImportOffer]. Once all required nodes have done so, the offers are final and
/// determine the node with the latest copy of each part. That node then loads the part.
///
/// @param offers the offers by node ID; empty if the cluster was not imported
/// @param unfencedNodes the nodes with an offer that have been unfenced at least once
public record ImportImage(
        PMap<Integer, ImportOffer> offers, PSet<String> loadedParts, PSet<Integer> unfencedNodes) {
    public static final ImportImage NONE =
            new ImportImage(HashTreePMap.empty(), HashTreePSet.empty(), HashTreePSet.empty());

    public ImportImage with(ImportOffer offer) {
        return new ImportImage(offers.plus(offer.nodeId(), offer), loadedParts, unfencedNodes);
    }

    public ImportImage withLoaded(String part) {
        return new ImportImage(offers, loadedParts.plus(part), unfencedNodes);
    }

    public ImportImage withUnfenced(int nodeId) {
        return isAwaited(nodeId)
                ? new ImportImage(offers, loadedParts, unfencedNodes.plus(nodeId))
                : this;
    }

    /// Returns true if the node was imported and has never been unfenced. Its logs are known to be
    /// present, so no automatic unclean election may replace them.
    public boolean isAwaited(int nodeId) {
        return offers.containsKey(nodeId) && !unfencedNodes.contains(nodeId);
    }

    public boolean hasStarted() {
        return !offers.isEmpty();
    }

    /// Returns true between the first offer and the loading of the last part.
    public boolean isInProgress() {
        return hasStarted() && !(hasAllOffers() && loadableParts().isEmpty());
    }

    public boolean hasAllOffers() {
        return hasStarted() && missingNodes().isEmpty();
    }

    /// Returns the required nodes without a current offer. The import must have started.
    public List<Integer> missingNodes() {
        return latest().requiredNodes().stream().filter(id -> !hasCurrentOffer(id)).toList();
    }

    /// Returns true if the node has submitted an offer, and Kafka has not run on the node since it
    /// was imported.
    public boolean hasCurrentOffer(int nodeId) {
        var offer = offers.get(nodeId);
        return offer != null && !offer.isStale(latest());
    }

    /// Returns the nodes that a version below feature level 8 has imported.
    public List<Integer> nodesOfEarlierVersions() {
        return offers.values().stream()
                .filter(offer -> offer.replicas() == null)
                .map(ImportOffer::nodeId)
                .sorted()
                .toList();
    }

    /// Returns the offer with the latest metadata. The import must have started.
    public ImportOffer latest() {
        return latestOf(offers.values(), ImportOffer.METADATA);
    }

    /// Returns the node that must load the part. Requires [#hasAllOffers].
    public int sourceOf(String part) {
        var latest = latest();
        var candidates =
                latest.candidates().getOrDefault(part, List.of()).stream()
                        .map(offers::get)
                        .filter(Objects::nonNull)
                        .toList();
        return (candidates.isEmpty() ? latest : latestOf(candidates, part)).nodeId();
    }

    private static ImportOffer latestOf(Collection<ImportOffer> offers, String part) {
        return offers.stream()
                .max(
                        Comparator.comparing((ImportOffer offer) -> offer.position(part))
                                .thenComparing(ImportOffer::nodeId, Comparator.reverseOrder()))
                .orElseThrow();
    }

    /// Returns the parts that may be loaded now. Transactions refer to topics, and offsets refer to
    /// both, so they are loaded in that order.
    public List<String> loadableParts() {
        if (!hasAllOffers()) {
            return List.of();
        }
        if (!loadedParts.contains(ImportOffer.METADATA)) {
            return List.of(ImportOffer.METADATA);
        }
        var remaining =
                latest().candidates().keySet().stream()
                        .filter(part -> !loadedParts.contains(part))
                        .sorted()
                        .toList();
        var transactions =
                remaining.stream()
                        .filter(part -> part.startsWith(Topic.TRANSACTION_STATE_TOPIC_NAME))
                        .toList();
        return transactions.isEmpty() ? remaining : transactions;
    }
}
