package io.moldau.metadata;

import static io.moldau.metadata.Decision.accepted;
import static io.moldau.metadata.Decision.done;
import static io.moldau.metadata.Decision.refused;

import io.moldau.metadata.MetadataCommand.BeginProducer;
import io.moldau.metadata.MetadataCommand.CommitInTransaction;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ForgetProducers;
import io.moldau.metadata.MetadataCommand.JoinTransaction;
import io.moldau.metadata.MetadataCommand.NoteMarkers;
import io.moldau.metadata.Outcome.Refused;
import io.moldau.metadata.TransactionImage.Past;
import io.moldau.metadata.TransactionImage.Step;
import java.util.HashMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSet;

/// Applies transaction commands. A command is valid only in the producer's current epoch, which
/// only this class bumps. A command with another epoch is delayed or comes from a fenced producer.
///
/// See KIP-98, KIP-360 (a producer may request an epoch bump) and KIP-890 (each transaction has its
/// own epoch).
final class TransactionDecisions {
    /// The number of ended transactions with pending markers at which a producer cannot start
    /// another one.
    private static final int UNMARKED_MAX = 100;

    /// The same limit below feature level 4.
    private static final int UNMARKED_MAX_ONCE = 5;

    /// The maximum number of expected partitions. Each one adds work to the end of every
    /// transaction.
    private static final int EXPECTED_MAX = 100;

    /// The expected partitions are cleared once in this many epochs. Otherwise a partition that the
    /// producer no longer writes to would remain expected forever.
    private static final int EXPECTED_EPOCHS = 64;

    private TransactionDecisions() {}

    static Decision begin(BeginProducer command, ClusterImage image) {
        var id = command.transactionalId();
        var transactions = image.transactions();
        var known = transactions.get(id);
        if (known == null) {
            var first = new ProducerEpoch(image.parts().nextProducerId(), (short) 0);
            return begun(command, first, null, image);
        }
        var asked = command.known();
        if (asked != null && !asked.equals(known.producer())) {
            return isDoneAlready(known, asked)
                    ? accepted(image, new Outcome.ProducerBegun(known.producer()))
                    : new Decision(image, stranger(known, asked));
        }
        var open = known.underWay(command.nowMs());
        var aborted = open == null ? image : withDecided(known, open, true, false, image);
        // A request without a producer ID comes from a new instance, so the previous instance must
        // not be able to retry.
        var past = asked == null ? null : new Past(asked, Step.REPLACED);
        var next = successor(known.producer(), image);
        if (asked == null && known.open() != null && next.epoch() > 0 && skipsAbortEpoch(image)) {
            next = successor(next, image);
        }
        return begun(command, next, past, aborted);
    }

    /// Returns true if, as in Kafka, the abort markers use one epoch and the new producer gets the
    /// next one.
    private static boolean skipsAbortEpoch(ClusterImage image) {
        return image.featureLevel() >= ClusterImage.ORDERED_TRANSACTIONS_LEVEL;
    }

    /// Returns true if the request is a retry after a lost response. Had another producer
    /// initialized since, the last operation would differ.
    private static boolean isDoneAlready(TransactionImage known, ProducerEpoch asked) {
        return known.open() == null
                && known.past() != null
                && known.past().producer().equals(asked);
    }

    private static Decision begun(
            BeginProducer command,
            ProducerEpoch producer,
            @Nullable Past past,
            ClusterImage image) {
        var begun =
                new TransactionImage(
                        command.transactionalId(),
                        producer,
                        command.timeoutMs(),
                        command.nowMs(),
                        null,
                        TransactionImage.NONE_EXPECTED,
                        past);
        return accepted(
                new ImageEdit(image).producerIdTaken(producer.producerId()).put(begun).done(),
                new Outcome.ProducerBegun(producer));
    }

    /// Returns the next epoch, or a new producer ID if the epochs are exhausted.
    private static ProducerEpoch successor(ProducerEpoch producer, ClusterImage image) {
        return producer.isLast()
                ? new ProducerEpoch(image.parts().nextProducerId(), (short) 0)
                : producer.next();
    }

    static Decision join(JoinTransaction command, ClusterImage image) {
        var known = image.transactions().get(command.transactionalId());
        var refusal = refusal(known, command.transactionalId(), command.producer(), image);
        if (known == null || refusal != null) {
            return new Decision(image, refusal);
        }
        for (var partition : command.partitions()) {
            var topic = image.topic(partition.topicId());
            if (topic == null || !topic.hasPartition(partition.partition())) {
                return refused(
                        image,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        "A partition of the transaction no longer exists.");
            }
        }
        var open = known.openOrNext(command.nowMs()).with(command.partitions());
        for (var group : command.groups()) {
            open = open.withGroup(group);
        }
        return done(new ImageEdit(image).put(known.with(open, command.nowMs())).done());
    }

    /// Returns a rejection if the producer cannot continue or start a transaction, otherwise null.
    private static @Nullable Refused refusal(
            @Nullable TransactionImage known,
            String transactionalId,
            ProducerEpoch asking,
            ClusterImage image) {
        if (known == null) {
            return unknown(transactionalId);
        }
        if (!known.producer().equals(asking)) {
            return stranger(known, asking);
        }
        return known.open() == null && mustWait(known, image)
                ? new Refused(
                        Errors.CONCURRENT_TRANSACTIONS,
                        "The previous transaction of %s still has pending markers."
                                .formatted(transactionalId))
                : null;
    }

    /// Returns true if the next transaction must wait for markers. Within one epoch, only the
    /// marker separates the records of consecutive transactions.
    private static boolean mustWait(TransactionImage known, ClusterImage image) {
        return image.transactions().decided(known.producer()) != null
                || lacksManyMarkers(known.transactionalId(), image);
    }

    private static boolean lacksManyMarkers(String transactionalId, ClusterImage image) {
        int unmarked = 0;
        for (var decided : image.transactions().decided()) {
            unmarked += decided.transactionalId().equals(transactionalId) ? 1 : 0;
        }
        boolean isOld = image.featureLevel() < TransactionImage.EXPECTING_LEVEL;
        return unmarked >= (isOld ? UNMARKED_MAX_ONCE : UNMARKED_MAX);
    }

    private static Refused unknown(String transactionalId) {
        return new Refused(
                Errors.INVALID_PRODUCER_ID_MAPPING,
                "The transactional ID %s is not assigned to a producer.".formatted(transactionalId));
    }

    private static Refused stranger(TransactionImage known, ProducerEpoch asking) {
        var now = known.producer();
        return new Refused(
                now.producerId() == asking.producerId()
                        ? Errors.PRODUCER_FENCED
                        : Errors.INVALID_PRODUCER_ID_MAPPING,
                "Producer %s with epoch %s now owns the transactional ID %s, not producer %s with epoch %s."
                        .formatted(
                                now.producerId(),
                                now.epoch(),
                                known.transactionalId(),
                                asking.producerId(),
                                asking.epoch()));
    }

    static Decision commit(CommitInTransaction command, ClusterImage image) {
        var known = image.transactions().get(command.transactionalId());
        var block = command.offsets();
        var refusal = refusal(known, command.transactionalId(), command.producer(), image);
        if (refusal == null) {
            refusal =
                    GroupDecisions.coordinatorRefusal(
                            block.group(), block.coordinatorEpoch(), image);
        }
        if (known == null || refusal != null) {
            return new Decision(image, refusal);
        }
        var open = known.openOrNext(command.nowMs());
        if (!command.joins() && !open.offsets().containsKey(block.group())) {
            return refused(
                    image,
                    Errors.INVALID_TXN_STATE,
                    "Group %s is not part of the transaction.".formatted(block.group()));
        }
        var pending = PendingOffsets.add(open, block, image);
        var after = new ImageEdit(image).put(known.with(pending, command.nowMs()));
        return new Decision(after.done(), GroupDecisions.committed(block, image));
    }

    static Decision end(EndTransaction command, ClusterImage image) {
        var known = image.transactions().get(command.transactionalId());
        if (known == null) {
            return new Decision(image, unknown(command.transactionalId()));
        }
        var asked =
                new Past(command.producer(), command.isCommit() ? Step.COMMITTED : Step.ABORTED);
        if (known.open() == null && asked.equals(known.past())) {
            return accepted(image, new Outcome.ProducerBegun(known.producer()));
        }
        if (!known.producer().equals(command.producer())) {
            return new Decision(image, stranger(known, command.producer()));
        }
        var open = known.underWay(command.nowMs());
        // A producer may abort a transaction of which no command has arrived.
        if (open == null && (command.isCommit() || !command.nextEpoch())) {
            return refused(
                    image,
                    Errors.INVALID_TXN_STATE,
                    "%s has no open transaction.".formatted(command.transactionalId()));
        }
        var decided =
                open == null
                        ? image
                        : withDecided(known, open, command.nextEpoch(), command.isCommit(), image);
        var next = command.nextEpoch() ? successor(known.producer(), image) : known.producer();
        var after =
                new TransactionImage(
                        known.transactionalId(),
                        next,
                        known.timeoutMs(),
                        command.nowMs(),
                        null,
                        command.nextEpoch() && open != null
                                ? expectedAfter(open, known, decided)
                                : TransactionImage.NONE_EXPECTED,
                        asked);
        var ended = new ImageEdit(decided).producerIdTaken(next.producerId()).put(after).done();
        return accepted(
                command.isCommit() ? PendingOffsets.afterTransaction(open, ended) : ended,
                new Outcome.ProducerBegun(next));
    }

    /// Returns the partitions in which nodes of feature level 4 start the next transaction without
    /// a command. This version never does that, but must reach the same state while the cluster is
    /// at that level.
    private static PSet<PartitionId> expectedAfter(
            OpenTransaction ended, TransactionImage known, ClusterImage decided) {
        var partitions = ended.partitions();
        boolean asExpected = known.expected().isEmpty() || known.expected().equals(partitions);
        return decided.featureLevel() == TransactionImage.EXPECTING_LEVEL
                        && asExpected
                        && partitions.size() <= EXPECTED_MAX
                        && known.producer().epoch() % EXPECTED_EPOCHS != EXPECTED_EPOCHS - 1
                        && !lacksManyMarkers(known.transactionalId(), decided)
                ? partitions
                : TransactionImage.NONE_EXPECTED;
    }

    private static ClusterImage withDecided(
            TransactionImage known,
            OpenTransaction open,
            boolean nextEpoch,
            boolean isCommit,
            ClusterImage image) {
        int epoch = known.producer().epoch();
        var decided =
                new DecidedTransaction(
                        known.transactionalId(),
                        known.producer(),
                        (short) (nextEpoch ? epoch + 1 : epoch),
                        isCommit,
                        open.partitions());
        return new ImageEdit(image).put(decided).done();
    }

    static Decision note(NoteMarkers command, ClusterImage image) {
        var byTransaction = new HashMap<ProducerEpoch, DecidedTransaction>();
        for (var marker : command.markers()) {
            var decided =
                    byTransaction.computeIfAbsent(marker.producer(), image.transactions()::decided);
            if (decided != null) {
                var unmarked = decided.unmarked().minus(marker.partition());
                byTransaction.put(marker.producer(), decided.with(unmarked));
            }
        }
        var after = new ImageEdit(image);
        byTransaction.values().forEach(after::put);
        return done(byTransaction.isEmpty() ? image : after.done());
    }

    static Decision forget(ForgetProducers command, ClusterImage image) {
        var after = new ImageEdit(image);
        boolean any = false;
        for (var id : command.transactionalIds()) {
            var known = image.transactions().get(id);
            if (known != null
                    && known.open() == null
                    && known.changedAtMs() <= command.unusedSinceMs()
                    && image.transactions().isMarked(id)) {
                after.remove(known);
                any = true;
            }
        }
        return done(any ? after.done() : image);
    }
}
