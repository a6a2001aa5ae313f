package io.moldau.broker.partition.append;

import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.LogTransactions;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConfirmedMarkers.LostMarker;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.LogPosition;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.Role;
import io.moldau.metadata.TransactionSpan;
import io.moldau.metadata.TransactionsImage;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes transactional batches and markers to a partition that this node leads. It accepts batches
/// of open transactions, and writes the markers of transactions whose outcome is committed in the
/// metadata. Confined to the partition's shard thread.
///
/// The first batch of a transaction is checked against the metadata image, and a marker is written
/// only after the outcome is visible in that image. Either the batch is rejected or the marker
/// follows it, so no transaction hangs.
public final class TransactionAppender {
    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionAppender.class);

    /// The quorum orders all transaction outcomes, so coordinators never need to fence each other.
    private static final int COORDINATOR_EPOCH = 0;

    private final ReplicaContext context;
    private final Replica replica;
    private final Supplier<ClusterImage> image;
    private final PendingCut pendingCut;
    private final PartitionId partition;
    private final FirstBatchCheck firstBatches;

    /// The log end offset at which the metadata last had no transaction in this partition.
    private long stableEndOffset = -1;

    /// The leader epoch in which the log was searched for lost markers. A log that is opened again
    /// without a committed record gets a new epoch, even if it is the only replica.
    private int restoredLeaderEpoch = -1;

    /// @param image supplies an image that is at least as new as any response that this node has
    ///   sent
    public TransactionAppender(
            ReplicaContext context,
            Replica replica,
            Supplier<ClusterImage> image,
            PendingCut pendingCut,
            FirstBatchCheck firstBatches) {
        this.firstBatches = firstBatches;
        this.pendingCut = pendingCut;
        this.context = context;
        this.replica = replica;
        this.image = image;
        this.partition = new PartitionId(context.topicId(), context.name().partition());
    }

    /// Returns true if the batch header has the transactional flag. The batch is not validated yet
    /// and may be corrupt.
    public static boolean isTransactional(ByteBuffer records) {
        return records.remaining() >= BatchLayout.HEADER_BYTES
                && BatchLayout.isTransactional(records, records.position());
    }

    public static ProducerEpoch producerOf(ByteBuffer records) {
        int position = records.position();
        return new ProducerEpoch(
                BatchLayout.producerId(records, position),
                BatchLayout.producerEpoch(records, position));
    }

    public static int sequenceOf(ByteBuffer records) {
        return BatchLayout.baseSequence(records, records.position());
    }

    /// Appends a transactional batch.
    ///
    /// @throws KafkaStorageException see [Replica#append]
    AppendResult append(ByteBuffer records, AppendOptions options) {
        restoreLostMarkers();
        var producer = producerOf(records);
        var log = replica.logHandle().log().transactions();
        if (image.get().transactions().abortsOf(producer) > options.aborts()) {
            return AppendResult.Rejected.of(
                    Errors.NOT_ENOUGH_REPLICAS,
                    "the producer has aborted a transaction since the batch arrived");
        }
        short openEpoch = log.openEpochOf(producer.producerId());
        if (openEpoch >= 0 && openEpoch == producer.epoch()) {
            return appendInTransaction(records, producer, options);
        }
        var result = appendFirst(records, producer, openEpoch, options);
        if (!(result instanceof AppendResult.Rejected)) {
            firstBatches.forget(producer);
        } else if (!log.hasBatchesOf(producer.producerId())) {
            firstBatches.onRejected(producer, sequenceOf(records), options.transactionV2());
        }
        return result;
    }

    /// After an abort, librdkafka gives the sequence of an unacknowledged batch to other records.
    /// They are no duplicate of that batch. This error makes it abort and request a new epoch.
    private AppendResult appendInTransaction(
            ByteBuffer records, ProducerEpoch producer, AppendOptions options) {
        var result = replica.append(records, options.prepared(), AppendMode.TRANSACTION);
        if (options.aborts() > 0 && result instanceof AppendResult.Duplicate duplicate) {
            var state = replica.logHandle().log().transactions().viewOf(producer.producerId());
            long first = state == null ? -1 : state.currentTxnStartOffset();
            if (first < 0 || duplicate.baseOffset() < first) {
                return AppendResult.Rejected.of(
                        Errors.UNKNOWN_PRODUCER_ID,
                        "a batch of an earlier transaction has the same sequence");
            }
        }
        return result;
    }

    /// Appends the first batch of a transaction in this partition.
    ///
    /// @param openEpoch the epoch of the producer's transaction that is open in the log, or -1
    private AppendResult appendFirst(
            ByteBuffer records, ProducerEpoch producer, short openEpoch, AppendOptions options) {
        long producerId = producer.producerId();
        short epoch = producer.epoch();
        var transactions = image.get().transactions();
        pendingCut.run();
        if (transactions.includes(producer, partition)) {
            if (openEpoch >= 0) {
                endPrevious(new ProducerEpoch(producerId, openEpoch), transactions);
            }
            int sequence = sequenceOf(records);
            boolean skipsBatch =
                    options.transactionV2()
                            ? sequence != 0
                            : firstBatches.overtakes(producer, sequence);
            if (skipsBatch && !replica.logHandle().log().transactions().hasBatchesOf(producerId)) {
                return rejectSequenceGap(records, options);
            }
            var result = appendInTransaction(records, producer, options);
            // librdkafka would abort, although it only has to repeat the earlier batch first.
            return options.aborts() > 0
                            && hasError(result, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER)
                            && firstBatches.overtakes(producer, sequence)
                    ? AppendResult.Rejected.of(
                            Errors.NOT_ENOUGH_REPLICAS, "an earlier batch has to be sent again")
                    : result;
        }
        // The log rejects this batch. It validates the batch first, so that the producer of a
        // corrupt batch gets an error that makes it resend.
        var rejected = replica.append(records, options.prepared(), AppendMode.CLIENT);
        var current = transactions.byProducerId(producerId);
        return current != null && current.producer().epoch() > epoch && isNotOpen(rejected)
                ? AppendResult.Rejected.of(
                        Errors.INVALID_PRODUCER_EPOCH,
                        "producer %s has epoch %s, but the batch has the stale epoch %s"
                                .formatted(producerId, current.producer().epoch(), epoch))
                : rejected;
    }

    /// An earlier batch of the transaction has failed. If this one were appended, the retry of that
    /// batch would be out of order.
    private AppendResult rejectSequenceGap(ByteBuffer records, AppendOptions options) {
        // This mode rejects every transactional batch, but reports a corrupt one as corrupt.
        var rejected = replica.append(records, options.prepared(), AppendMode.CLIENT);
        return isNotOpen(rejected)
                ? AppendResult.Rejected.of(
                        Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                        "the sequence of the transaction's first batch skips an earlier batch")
                : rejected;
    }

    private static boolean isNotOpen(AppendResult result) {
        return hasError(result, Errors.INVALID_TXN_STATE);
    }

    private static boolean hasError(AppendResult result, Errors error) {
        return result instanceof AppendResult.Rejected rejected && rejected.error() == error;
    }

    /// Returns false if the log is known to have no open transaction, although its producer state
    /// is not loaded. Such a transaction would be in the metadata, or come from a cluster link.
    public boolean mayHaveOpenTransaction(PartitionLog log) {
        if (log.transactions().isLoaded()) {
            return true;
        }
        // Only an append opens a transaction, and only a truncation opens it again.
        if (log.logEndOffset() != stableEndOffset) {
            var current = image.get();
            if (current.transactions().involve(partition)
                    || current.links().isCopy(context.name().topic())) {
                return true;
            }
            stableEndOffset = log.logEndOffset();
        }
        return false;
    }

    /// Ends the transactions that are open in the log but absent from the metadata. This happens if
    /// a marker was lost in a power failure, a disk failure or an unclean election, or if the log
    /// was copied from another system.
    ///
    /// @return the number of transactions that were ended
    /// @throws KafkaStorageException see [Replica#append]
    public int endOrphans() {
        var currentImage = image.get();
        if (!hasThisLeadership(currentImage)) {
            return 0;
        }
        // By the time a client needs the producer state, the outcomes may have been dropped.
        replica.logHandle().log().transactions().loadIfRecoveredOpen();
        pendingCut.run();
        var transactions = currentImage.transactions();
        int ended = restoreLostMarkers(transactions);
        for (var open : replica.logHandle().log().transactions().open()) {
            var producer = new ProducerEpoch(open.producerId(), open.producerEpoch());
            if (!transactions.includes(producer, partition)
                    && !transactions.expects(producer, partition)
                    && transactions.decided(producer) == null) {
                LOGGER.atWarn()
                        .addKeyValue("partition", context)
                        .addKeyValue("producer", producer)
                        .addKeyValue("from", open.currentTxnStartOffset())
                        .log("ending an open transaction that is not in the metadata");
                endPrevious(producer, transactions);
                ended++;
            }
        }
        return ended;
    }

    /// An image from before this leadership may lack transactions of the previous leader.
    private boolean hasThisLeadership(ClusterImage current) {
        return new Role.Leadership(partition, replica.leaderEpoch()).isCurrentIn(current);
    }

    /// Must precede each batch and marker. If a producer keeps its epoch, they would otherwise add
    /// the records whose marker is lost to its next transaction.
    private void restoreLostMarkers() {
        if (restoredLeaderEpoch == replica.leaderEpoch()) {
            return;
        }
        var log = replica.logHandle().log();
        var current = image.get();
        // Loads the producer state.
        if (log.transactions().firstOpenOffset() < log.logEndOffset()) {
            pendingCut.run();
            var _ = restoreLostMarkers(current.transactions());
        }
        if (hasThisLeadership(current)) {
            restoredLeaderEpoch = replica.leaderEpoch();
        }
    }

    /// Writes the markers without an epoch bump that were confirmed, but are not in this log.
    ///
    /// @return their number
    private int restoreLostMarkers(TransactionsImage transactions) {
        int restored = 0;
        for (var open : replica.logHandle().log().transactions().open()) {
            var producer = new ProducerEpoch(open.producerId(), open.producerEpoch());
            var first = positionOf(open.currentTxnStartOffset());
            var lost =
                    transactions
                            .outcomes()
                            .lostMarker(producer, partition, first, open.lastSequence());
            if (lost != LostMarker.NONE) {
                LOGGER.atWarn()
                        .addKeyValue("partition", context)
                        .addKeyValue("producer", producer)
                        .addKeyValue("from", open.currentTxnStartOffset())
                        .addKeyValue("marker", lost)
                        .log("replacing a lost transaction marker");
                var _ =
                        replica.appendMarker(
                                marker(producer, producer.epoch(), lost == LostMarker.COMMIT, 0));
                restored++;
            }
        }
        return restored;
    }

    /// Returns where the producer's transaction is, if its marker is written next.
    public TransactionSpan spanOf(ProducerEpoch producer) {
        var log = replica.logHandle().log();
        var end = new LogPosition(replica.leaderEpoch(), log.logEndOffset());
        var state = log.transactions().viewOf(producer.producerId());
        if (state == null || state.producerEpoch() != producer.epoch()) {
            return new TransactionSpan(end, end, -1);
        }
        long first = state.currentTxnStartOffset();
        return new TransactionSpan(first < 0 ? end : positionOf(first), end, state.lastSequence());
    }

    /// The leader epoch of a deleted record is unknown. The first position at which the transaction
    /// can still have a record identifies it as well.
    private LogPosition positionOf(long firstOffset) {
        var log = replica.logHandle().log();
        long offset =
                log.epochOf(firstOffset).isPresent()
                        ? firstOffset
                        : Math.max(firstOffset, log.logStartOffset());
        return new LogPosition(log.epochOf(offset).orElse(replica.leaderEpoch()), offset);
    }

    /// Writes the missing marker of a producer's previous transaction. The producer has since
    /// started another transaction or no longer exists.
    private void endPrevious(ProducerEpoch previous, TransactionsImage transactions) {
        var decided = transactions.decided(previous);
        if (decided != null) {
            writeMarker(decided);
            return;
        }
        // All markers had been written, so this one was lost.
        boolean isCommit = transactions.hasCommittedWithEpochBump(previous);
        var _ = replica.appendMarker(marker(previous, previous.epoch(), isCommit, 0));
    }

    /// Writes the marker of an ended transaction, unless the log shows that it has one.
    ///
    /// @return a rejection if the marker cannot be written; any other result means that the log
    ///   needs no further marker
    /// @throws KafkaStorageException see [Replica#append]
    AppendResult writeMarker(DecidedTransaction decided) {
        pendingCut.run();
        restoreLostMarkers();
        var producer = decided.producer();
        var log = replica.logHandle().log();
        if (log.transactions().openEpochOf(producer.producerId()) != producer.epoch()) {
            if (!needsMarkerWithoutRecords(decided, log.transactions())) {
                long end = log.logEndOffset();
                return new AppendResult.Duplicate(end, end - 1, -1);
            }
            if (!log.transactions().hasBatchesOf(producer.producerId())) {
                // The log lets a producer that it knows only from a marker start with any sequence.
                firstBatches.onRejected(
                        new ProducerEpoch(producer.producerId(), decided.markerEpoch()), 0, false);
            }
        }
        return replica.appendMarker(
                marker(producer, decided.markerEpoch(), decided.isCommit(), decided.decidedMs()));
    }

    /// As in Kafka, every partition of a transaction gets a marker. A marker that keeps the epoch
    /// cannot be told from the previous one, so a new leader may repeat it. The offsets of a linked
    /// topic must stay equal to those of the other cluster.
    private boolean needsMarkerWithoutRecords(DecidedTransaction decided, LogTransactions log) {
        var producer = decided.producer();
        var current = image.get();
        var topic = current.topic(partition.topicId());
        return decided.pendingMarkers().contains(partition)
                && log.openEpochOf(producer.producerId()) < 0
                && log.epochOf(producer.producerId()) <= producer.epoch()
                && topic != null
                && !topic.internal()
                && current.links().topic(topic.name()) == null;
    }

    /// A log that came from Kafka has markers with higher coordinator epochs, which would fence a
    /// marker with [#COORDINATOR_EPOCH].
    private TxnEndMarker marker(
            ProducerEpoch producer, short epoch, boolean isCommit, long decidedMs) {
        int last =
                replica.logHandle().log().transactions().coordinatorEpochOf(producer.producerId());
        return new TxnEndMarker(
                producer.producerId(),
                epoch,
                Math.max(COORDINATOR_EPOCH, last),
                isCommit,
                decidedMs);
    }
}
