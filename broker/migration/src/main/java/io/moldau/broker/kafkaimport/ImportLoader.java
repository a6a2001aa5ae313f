package io.moldau.broker.kafkaimport;

import io.moldau.env.Clock;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.ImportCommand;
import io.moldau.metadata.ImportCommand.LoadImportChunk;
import io.moldau.metadata.ImportCommand.OfferImport;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.ImportImage;
import io.moldau.metadata.ImportOffer;
import io.moldau.metadata.MetadataCommand.ImportFromKafka;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.codec.ImportFileCodec;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Performs this node's steps of an import at its first start; see [ImportImage]. Every step may be
/// repeated, so the node may be restarted at any time.
public final class ImportLoader {
    private static final Logger LOGGER = LoggerFactory.getLogger(ImportLoader.class);
    private static final long POLL_INTERVAL_MS = 10;
    private static final long FIRST_REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PendingImport pending;
    private final ImportOffer offer;
    private final MetadataStore store;
    private final CompletableFuture<String> failure;
    private long reportAtNanos = System.nanoTime() + FIRST_REPORT_NANOS;

    private ImportLoader(
            PendingImport pending, MetadataStore store, CompletableFuture<String> failure) {
        this.pending = pending;
        this.offer = pending.offer();
        this.store = store;
        this.failure = failure;
    }

    /// Returns when the cluster's metadata includes the whole import. Waits for the other nodes
    /// without a timeout.
    ///
    /// @param outcomes the value of `import.transaction.outcomes`
    /// @param failure completed on a fatal error of the node
    /// @throws ImportException if this node's import does not belong to the cluster, or needs a
    ///   decision of the operator
    public static void load(
            PendingImport pending,
            MetadataStore store,
            Clock clock,
            List<String> outcomes,
            CompletableFuture<String> failure) {
        try {
            new ImportLoader(pending, store, failure).load(clock, new UncertainOutcomes(outcomes));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ImportException(
                    "the import from Kafka was interrupted: start the node again", e);
        }
    }

    private void load(Clock clock, UncertainOutcomes uncertain) throws InterruptedException {
        if (submit(new OfferImport(offer)) instanceof Outcome.Rejected(_, var message)) {
            throw new ImportException(
                    "%s Stop all nodes, run moldau import on each of them with an empty or imported directory, and start them again."
                            .formatted(message));
        }
        var agreed =
                await(progress -> {
                    checkNotStale(progress);
                    return progress.hasAllOffers();
                });
        checkNotLater(agreed.latest());
        checkSource();
        var entries = pending.entries(part -> agreed.sourceOf(part) == offer.nodeId());
        checkVersions(agreed, entries.values());
        var resolver =
                new PartResolver(agreed, pending.source().readAtMs(), clock.wallMs(), uncertain);
        while (await(progress -> !progress.isInProgress() || !ownParts(progress).isEmpty())
                .isInProgress()) {
            var resolved = new LinkedHashMap<String, List<ImportEntry>>();
            for (var part : ownParts(progress())) {
                var own = entries.getOrDefault(part, List.of());
                resolved.put(part, resolver.resolve(part, own, store.image()));
            }
            uncertain.checkDecided();
            for (var part : resolved.entrySet()) {
                loadPart(part.getKey(), ImportFileCodec.split(part.getKey(), part.getValue()));
            }
        }
        warnOfExpiredTransactions();
        pending.finish();
        LOGGER.atInfo()
                .addKeyValue("metadataFromNode", agreed.latest().nodeId())
                .addKeyValue("topics", store.image().topics().size())
                .log("completed the import from Kafka");
    }

    /// Kafka would leave such a transaction open for ever. The partition's leader aborts it.
    private void warnOfExpiredTransactions() {
        if (offer.replicas() == null) {
            return;
        }
        var image = store.image();
        offer.replicas()
                .replicas()
                .forEach((partition, log) -> {
                    var topic = image.topic(partition.topicId());
                    for (var records : log.transactions()) {
                        if (topic != null
                                && image.transactions()
                                                .byProducerId(records.producer().producerId())
                                        == null) {
                            LOGGER.atWarn()
                                    .addKeyValue(
                                            "partition",
                                            new TopicPartition(topic.name(), partition.partition()))
                                    .addKeyValue("producer", records.producer())
                                    .log(
                                            "imported records have no marker, and their transactional id has expired; they are aborted");
                        }
                    }
                });
    }

    /// A node of an earlier version has not read the share state, and may be unable to apply it.
    private void checkVersions(ImportImage agreed, Collection<List<ImportEntry>> parts) {
        var nodes = agreed.nodesOfEarlierVersions();
        boolean hasShareGroups =
                offer.candidates().keySet().stream().anyMatch(ImportLoader::isShareState)
                        || parts.stream()
                                .flatMap(List::stream)
                                .anyMatch(ImportEntry.ShareGroup.class::isInstance);
        if (!nodes.isEmpty() && hasShareGroups) {
            throw new ImportException(
                    "Kafka has share groups, but the nodes %s were imported by an earlier version of Moldau, which omits them: stop all nodes, and repeat the import on each with this version"
                            .formatted(nodes));
        }
        if (!nodes.isEmpty()) {
            LOGGER.atWarn()
                    .addKeyValue("nodes", nodes)
                    .log(
                            "an earlier version imported some nodes, so the ends of the replicas are not compared; a committed transaction whose marker Kafka skipped may be aborted");
        }
    }

    /// Repeats the check of the start, because the wait for the other nodes may have been long.
    private void checkSource() {
        SourceCheck.run(pending.source())
                .ifPresent(reason ->
                        LOGGER.atWarn()
                                .addKeyValue("reason", reason)
                                .log(
                                        "cannot check whether Kafka has run on this node since the import; if it has, its later changes are missing"));
    }

    /// Rejects directories from a later run of Kafka than the metadata. Their logs could have
    /// leader epochs that the cluster would assign again.
    private void checkNotLater(ImportOffer latest) {
        if (offer.position(ImportOffer.METADATA).compareTo(latest.position(ImportOffer.METADATA))
                > 0) {
            throw new ImportException(
                    "node %s was imported with later metadata than this cluster was: repeat the import on all nodes, or start this node with an empty directory"
                            .formatted(offer.nodeId()));
        }
    }

    /// Rejects directories from an earlier run of Kafka than the metadata. Their logs could lack
    /// committed records. The other nodes wait until this node submits a new offer.
    private void checkNotStale(ImportImage progress) {
        if (!progress.hasStarted()) {
            return;
        }
        var latest = progress.latest();
        if (latest.requiredNodes().contains(offer.nodeId()) && offer.isStale(latest)) {
            throw new ImportException(
                    "Kafka ran on node %s after this node was imported, according to the metadata of node %s: repeat moldau import on this node. If this error remains, Kafka stopped while the node was starting: start Kafka, stop it, and import all nodes again"
                            .formatted(offer.nodeId(), latest.nodeId()));
        }
    }

    private ImportImage progress() {
        return store.image().kafkaImport();
    }

    private static boolean isShareState(String part) {
        return part.startsWith(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
    }

    /// Returns the parts to load now. Share state follows the groups, whose types decide whether it
    /// is current.
    private static List<String> nextParts(ImportImage progress) {
        var loadable = progress.loadableParts();
        var others = loadable.stream().filter(part -> !isShareState(part)).toList();
        return others.isEmpty() ? loadable : others;
    }

    private List<String> ownParts(ImportImage progress) {
        return nextParts(progress).stream()
                .filter(part -> progress.sourceOf(part) == offer.nodeId())
                .toList();
    }

    private void loadPart(String part, List<LoadImportChunk> chunks) throws InterruptedException {
        for (var chunk : chunks) {
            // The last chunk is rejected if an attempt whose outcome was unknown had succeeded.
            if (submit(chunk) instanceof Outcome.Rejected(_, var message)
                    && !progress().loadedParts().contains(part)) {
                throw new ImportException(
                        "the part %s of the import from Kafka was rejected: %s"
                                .formatted(part, message));
            }
        }
    }

    private Outcome submit(ImportCommand command) throws InterruptedException {
        while (true) {
            try {
                return store.submit(new ImportFromKafka(command)).get();
            } catch (ExecutionException e) {
                RepetitionLimiter.atInfo(
                                LOGGER,
                                "import step not committed; retrying",
                                e.getCause().toString())
                        .addKeyValue("reason", e.getCause().getMessage())
                        .log();
                pause();
            }
        }
    }

    private ImportImage await(Predicate<ImportImage> condition) throws InterruptedException {
        for (var progress = progress(); ; progress = progress()) {
            if (condition.test(progress)) {
                return progress;
            }
            if (System.nanoTime() - reportAtNanos >= 0) {
                reportAtNanos = System.nanoTime() + REPORT_INTERVAL_NANOS;
                report(progress);
            }
            pause();
        }
    }

    private static void report(ImportImage progress) {
        var nodes =
                progress.hasAllOffers()
                        ? nextParts(progress).stream()
                                .map(progress::sourceOf)
                                .distinct()
                                .sorted()
                                .toList()
                        : progress.missingNodes();
        LOGGER.atInfo()
                .addKeyValue("nodes", nodes)
                .log(
                        "import from Kafka is waiting for nodes; import and start them, or repeat the import on all nodes with --without-node if they are lost");
    }

    private void pause() throws InterruptedException {
        if (failure.isDone()) {
            throw new ImportException(failure.join());
        }
        TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
    }
}
