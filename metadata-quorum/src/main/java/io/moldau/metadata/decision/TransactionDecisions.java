package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.accepted;
import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ExpireTransactionalIds;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.OpenTransaction;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.TransactionImage.LastOperation;
import io.moldau.metadata.TransactionImage.OperationType;
import io.moldau.metadata.link.Cuts;
import java.util.HashMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSet;

/// Applies transaction commands. A command is valid only in the producer's current epoch, which
/// only this class bumps. A command with another epoch is delayed or comes from a fenced producer.
///
/// See KIP-98, KIP-360 (a producer may request an epoch bump) and KIP-890 (each transaction has its
/// own epoch).
public final class TransactionDecisions {
    /// The number of ended transactions with pending markers at which a producer cannot start
    /// another one.
    private static final int AWAITING_MARKERS_MAX = 100;

    /// The same limit below feature level 4.
    private static final int LEGACY_AWAITING_MARKERS_MAX = 5;

    /// The maximum number of expected partitions. Each one adds work to the end of every
    /// transaction.
    private static final int EXPECTED_PARTITIONS_MAX = 100;

    /// The expected partitions are cleared once in this many epochs. Otherwise a partition that the
    /// producer no longer writes to would remain expected forever.
    private static final int EXPECTED_RESET_EPOCHS = 64;

    /// A transactional ID's time does not go back by less than this. A larger step is the
    /// correction of a wrong clock, whose time must not last.
    private static final long CLOCK_SKEW_MS = 60_000;

    private TransactionDecisions() {}

    public static Decision initProducerId(InitProducerId command, ClusterImage image) {
        var id = command.transactionalId();
        var transactions = image.transactions();
        var existing = transactions.get(id);
        var requested = command.currentProducer();
        if (existing == null) {
            long nextId = image.parts().nextProducerId();
            if (requested != null
                    && Cuts.precedesPromotion(image.links(), requested.producerId(), nextId)) {
                return rejected(
                        image,
                        Errors.PRODUCER_FENCED,
                        "The producer of %s began before this cluster was promoted by force. Create a new producer."
                                .formatted(id));
            }
            return assignProducer(command, new ProducerEpoch(nextId, (short) 0), null, image);
        }
        if (requested != null && !requested.equals(existing.producer())) {
            return isRetry(existing, requested)
                    ? accepted(image, new Outcome.ProducerEpochAssigned(existing.producer()))
                    : new Decision(image, producerMismatch(existing, requested));
        }
        var open = existing.openOrExpected(command.nowMs());
        var aborted = open == null ? image : withDecided(existing, open, true, false, 0, image);
        // A request without a producer ID comes from a new instance, so the previous instance must
        // not be able to retry.
        var lastOperation =
                requested == null ? null : new LastOperation(requested, OperationType.REPLACED);
        var next = bumpEpoch(existing.producer(), image);
        if (requested == null
                && existing.open() != null
                && next.epoch() > 0
                && skipsAbortEpoch(image)) {
            next = bumpEpoch(next, image);
        }
        return assignProducer(command, next, lastOperation, aborted);
    }

    /// Returns true if, as in Kafka, the abort markers use one epoch and the new producer gets the
    /// next one.
    private static boolean skipsAbortEpoch(ClusterImage image) {
        return image.supports(FeatureLevel.ORDERED_TRANSACTIONS);
    }

    /// Returns true if the request is a retry after a lost response. Had another producer
    /// initialized since, the last operation would differ.
    private static boolean isRetry(TransactionImage existing, ProducerEpoch requested) {
        return existing.open() == null
                && existing.lastOperation() != null
                && existing.lastOperation().producer().equals(requested);
    }

    private static Decision assignProducer(
            InitProducerId command,
            ProducerEpoch producer,
            @Nullable LastOperation lastOperation,
            ClusterImage image) {
        var transaction =
                new TransactionImage(
                        command.transactionalId(),
                        producer,
                        command.timeoutMs(),
                        command.nowMs(),
                        null,
                        TransactionImage.NONE_EXPECTED,
                        lastOperation);
        return accepted(
                withProducer(transaction, image), new Outcome.ProducerEpochAssigned(producer));
    }

    /// A producer ID above the next one is from the range of a pair's other cluster, which this one
    /// must not enter.
    private static ClusterImage withProducer(TransactionImage transaction, ClusterImage image) {
        var edit = new ImageEdit(image).put(transaction);
        long producerId = transaction.producer().producerId();
        if (producerId == image.parts().nextProducerId()) {
            edit.reserveProducerId(producerId);
        }
        return edit.build();
    }

    /// Returns the next epoch, or a new producer ID if the epochs are exhausted or if batches that
    /// a cluster link copied may have the current ID; see
    /// [io.moldau.metadata.link.Links#earlyProducerIdEnd()].
    private static ProducerEpoch bumpEpoch(ProducerEpoch producer, ClusterImage image) {
        return producer.isExhausted() || producer.producerId() < image.links().earlyProducerIdEnd()
                ? new ProducerEpoch(image.parts().nextProducerId(), (short) 0)
                : producer.next();
    }

    public static Decision addPartitions(AddPartitionsToTxn command, ClusterImage image) {
        var existing = image.transactions().get(command.transactionalId());
        var rejection =
                checkProducer(existing, command.transactionalId(), command.producer(), image);
        if (existing == null || rejection != null) {
            return new Decision(image, rejection);
        }
        for (var partition : command.partitions()) {
            var topic = image.topic(partition.topicId());
            if (topic == null || !topic.hasPartition(partition.partition())) {
                return rejected(
                        image,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        "A partition of the transaction no longer exists.");
            }
        }
        var open = existing.openOrNew(command.nowMs()).with(command.partitions());
        for (var group : command.groups()) {
            open = open.withGroup(group);
        }
        return done(
                new ImageEdit(image)
                        .put(existing.with(open, timeOf(existing, command.nowMs(), 0, image)))
                        .build());
    }

    /// Returns a rejection if the producer cannot continue or start a transaction, otherwise null.
    private static @Nullable Rejected checkProducer(
            @Nullable TransactionImage existing,
            String transactionalId,
            ProducerEpoch requested,
            ClusterImage image) {
        if (existing == null) {
            return unknownTransactionalId(transactionalId);
        }
        if (!existing.producer().equals(requested)) {
            return producerMismatch(existing, requested);
        }
        return existing.open() == null && mustAwaitMarkers(existing, image)
                ? new Rejected(
                        Errors.CONCURRENT_TRANSACTIONS,
                        "The previous transaction of %s still has pending markers."
                                .formatted(transactionalId))
                : null;
    }

    /// Returns true if the next transaction must wait for markers. Within one epoch, only the
    /// marker separates the records of consecutive transactions.
    private static boolean mustAwaitMarkers(TransactionImage existing, ClusterImage image) {
        return image.transactions().decided(existing.producer()) != null
                || hasTooManyAwaitingMarkers(existing.transactionalId(), image);
    }

    private static boolean hasTooManyAwaitingMarkers(String transactionalId, ClusterImage image) {
        int awaitingMarkers = 0;
        for (var decided : image.transactions().decided()) {
            awaitingMarkers += decided.transactionalId().equals(transactionalId) ? 1 : 0;
        }
        boolean isLegacyLevel = !image.supports(FeatureLevel.EXPECTED_PARTITIONS);
        return awaitingMarkers
                >= (isLegacyLevel ? LEGACY_AWAITING_MARKERS_MAX : AWAITING_MARKERS_MAX);
    }

    private static Rejected unknownTransactionalId(String transactionalId) {
        return new Rejected(
                Errors.INVALID_PRODUCER_ID_MAPPING,
                "The transactional ID %s is not assigned to a producer."
                        .formatted(transactionalId));
    }

    private static Rejected producerMismatch(TransactionImage existing, ProducerEpoch requested) {
        var current = existing.producer();
        return new Rejected(
                current.producerId() == requested.producerId()
                        ? Errors.PRODUCER_FENCED
                        : Errors.INVALID_PRODUCER_ID_MAPPING,
                "Producer %s with epoch %s now owns the transactional ID %s, not producer %s with epoch %s."
                        .formatted(
                                current.producerId(),
                                current.epoch(),
                                existing.transactionalId(),
                                requested.producerId(),
                                requested.epoch()));
    }

    public static Decision commitOffsets(TxnOffsetCommit command, ClusterImage image) {
        var existing = image.transactions().get(command.transactionalId());
        var block = command.offsets();
        var rejection =
                checkProducer(existing, command.transactionalId(), command.producer(), image);
        if (existing == null || rejection != null) {
            return new Decision(image, rejection);
        }
        if (command.aborts() != existing.aborts()) {
            return rejected(
                    image,
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    "The producer has aborted a transaction since the offsets were admitted.");
        }
        var open = existing.openOrNew(command.nowMs());
        if (!command.addsGroup() && !open.offsets().containsKey(block.group())) {
            return rejected(
                    image,
                    Errors.INVALID_TXN_STATE,
                    "Group %s is not part of the transaction.".formatted(block.group()));
        }
        var pending = PendingOffsets.add(open, block, image);
        var after =
                new ImageEdit(image)
                        .put(existing.with(pending, timeOf(existing, command.nowMs(), 0, image)));
        return new Decision(after.build(), GroupDecisions.commitOutcome(block, image));
    }

    public static Decision end(EndTransaction command, ClusterImage image) {
        var existing = image.transactions().get(command.transactionalId());
        if (existing == null) {
            return new Decision(image, unknownTransactionalId(command.transactionalId()));
        }
        var operation =
                new LastOperation(
                        command.producer(),
                        command.isCommit() ? OperationType.COMMITTED : OperationType.ABORTED);
        if (existing.open() == null
                && operation.equals(existing.lastOperation())
                && !endsLaterTransaction(command, existing, image)) {
            return accepted(image, new Outcome.ProducerEpochAssigned(existing.producer()));
        }
        if (!existing.producer().equals(command.producer())) {
            return new Decision(image, producerMismatch(existing, command.producer()));
        }
        var open = existing.openOrExpected(command.nowMs());
        // A producer may abort a transaction of which no command has arrived.
        if (open == null && (command.isCommit() || !command.bumpEpoch())) {
            return rejected(
                    image,
                    Errors.INVALID_TXN_STATE,
                    "%s has no open transaction.".formatted(command.transactionalId()));
        }
        // Only their times tell the commits of one epoch apart.
        int stepMs = command.isCommit() && !command.bumpEpoch() ? 1 : 0;
        long nowMs = timeOf(existing, command.nowMs(), stepMs, image);
        var decided =
                open == null
                        ? image
                        : withDecided(
                                existing,
                                open,
                                command.bumpEpoch(),
                                command.isCommit(),
                                nowMs,
                                image);
        var next =
                command.bumpEpoch() ? bumpEpoch(existing.producer(), image) : existing.producer();
        var after =
                new TransactionImage(
                        existing.transactionalId(),
                        next,
                        existing.timeoutMs(),
                        nowMs,
                        null,
                        command.bumpEpoch() && open != null
                                ? expectedAfter(open, existing, decided)
                                : TransactionImage.NONE_EXPECTED,
                        operation,
                        abortsAfter(command, existing, image));
        var ended = withProducer(after, decided);
        return accepted(
                command.isCommit() ? PendingOffsets.afterTransaction(open, ended) : ended,
                new Outcome.ProducerEpochAssigned(next));
    }

    private static int abortsAfter(
            EndTransaction command, TransactionImage existing, ClusterImage image) {
        return command.bumpEpoch() || !image.supports(FeatureLevel.COUNTED_ABORTS)
                ? 0
                : existing.aborts() + (command.isCommit() ? 0 : 1);
    }

    /// Returns the time of a command, at least `stepMs` after the transactional ID's last change.
    private static long timeOf(
            TransactionImage existing, long nowMs, int stepMs, ClusterImage image) {
        return image.supports(FeatureLevel.DECISION_TIMES)
                        && existing.changedAtMs() - nowMs < CLOCK_SKEW_MS
                ? Math.max(nowMs, existing.changedAtMs() + stepMs)
                : nowMs;
    }

    /// An end with an epoch bump leaves another epoch, so in the current epoch it cannot be a
    /// retry. The producer has changed to transaction version 2, and no request of its new
    /// transaction has arrived.
    private static boolean endsLaterTransaction(
            EndTransaction command, TransactionImage existing, ClusterImage image) {
        return command.bumpEpoch()
                && existing.producer().equals(command.producer())
                && image.supports(FeatureLevel.STRICT_END_RETRIES);
    }

    /// Returns the partitions in which nodes of feature level 4 start the next transaction without
    /// a command. This version never does that, but must reach the same state while the cluster is
    /// at that level.
    private static PSet<PartitionId> expectedAfter(
            OpenTransaction ended, TransactionImage existing, ClusterImage decided) {
        var partitions = ended.partitions();
        boolean asExpected =
                existing.expected().isEmpty() || existing.expected().equals(partitions);
        return decided.featureLevel() == FeatureLevel.EXPECTED_PARTITIONS.number()
                        && asExpected
                        && partitions.size() <= EXPECTED_PARTITIONS_MAX
                        && existing.producer().epoch() % EXPECTED_RESET_EPOCHS
                                != EXPECTED_RESET_EPOCHS - 1
                        && !hasTooManyAwaitingMarkers(existing.transactionalId(), decided)
                ? partitions
                : TransactionImage.NONE_EXPECTED;
    }

    private static ClusterImage withDecided(
            TransactionImage existing,
            OpenTransaction open,
            boolean bumpsEpoch,
            boolean isCommit,
            long nowMs,
            ClusterImage image) {
        int epoch = existing.producer().epoch();
        var decided =
                new DecidedTransaction(
                        existing.transactionalId(),
                        existing.producer(),
                        (short) (bumpsEpoch ? epoch + 1 : epoch),
                        isCommit,
                        open.partitions(),
                        isCommit && image.supports(FeatureLevel.DECISION_TIMES) ? nowMs : 0);
        var edit = new ImageEdit(image).put(decided).trash(image.trash().withOutcome(decided));
        if (existing.isFirstOfEpoch() && image.supports(FeatureLevel.TRANSACTION_OUTCOMES)) {
            if (!bumpsEpoch) {
                edit.changeOutcomes(outcomes -> outcomes.withFirstEnded(existing.producer()));
            } else if (isCommit) {
                edit.changeOutcomes(outcomes -> outcomes.withCommitted(existing.producer()));
            }
        }
        return edit.build();
    }

    public static Decision confirmMarkers(ConfirmTxnMarkers command, ClusterImage image) {
        var after = new ImageEdit(image);
        boolean recordsOutcomes = image.supports(FeatureLevel.TRANSACTION_OUTCOMES);
        var byTransaction = new HashMap<ProducerEpoch, DecidedTransaction>();
        for (var marker : command.markers()) {
            var decided =
                    byTransaction.computeIfAbsent(marker.producer(), image.transactions()::decided);
            if (decided != null) {
                if (recordsOutcomes
                        && decided.keepsEpoch()
                        && decided.pendingMarkers().contains(marker.partition())) {
                    after.changeOutcomes(outcomes ->
                            outcomes.withMarker(decided, marker.partition(), marker.span()));
                }
                var pendingMarkers = decided.pendingMarkers().minus(marker.partition());
                byTransaction.put(marker.producer(), decided.with(pendingMarkers));
            }
        }
        byTransaction.values().forEach(after::put);
        return done(byTransaction.isEmpty() ? image : after.build());
    }

    public static Decision expireTransactionalIds(
            ExpireTransactionalIds command, ClusterImage image) {
        var after = new ImageEdit(image);
        boolean anyRemoved = false;
        for (var id : command.transactionalIds()) {
            var existing = image.transactions().get(id);
            if (existing != null
                    && existing.open() == null
                    && existing.changedAtMs() <= command.unusedSinceMs()
                    && image.transactions().allMarkersWritten(id)) {
                after.remove(existing);
                anyRemoved = true;
            }
        }
        return done(anyRemoved ? after.build() : image);
    }
}
