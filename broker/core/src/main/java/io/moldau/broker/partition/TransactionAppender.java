package io.moldau.broker.partition;

import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage.LastOperation;
import io.moldau.metadata.TransactionImage.OperationType;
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
final class TransactionAppender {
    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionAppender.class);

    /// The quorum orders all transaction outcomes, so coordinators never need to fence each other.
    private static final int COORDINATOR_EPOCH = 0;

    private final ReplicaContext context;
    private final Replica replica;
    private final Supplier<ClusterImage> image;
    private final PartitionId partition;

    /// @param image supplies an image that is at least as new as any response that this node has
    ///   sent
    TransactionAppender(ReplicaContext context, Replica replica, Supplier<ClusterImage> image) {
        this.context = context;
        this.replica = replica;
        this.image = image;
        this.partition = new PartitionId(context.topicId(), context.name().partition());
    }

    /// Returns true if the batch header has the transactional flag. The batch is not validated yet
    /// and may be corrupt.
    static boolean isTransactional(ByteBuffer records) {
        return records.remaining() >= BatchLayout.HEADER_BYTES
                && BatchLayout.isTransactional(records, records.position());
    }

    static ProducerEpoch producerOf(ByteBuffer records) {
        int position = records.position();
        return new ProducerEpoch(
                BatchLayout.producerId(records, position),
                BatchLayout.producerEpoch(records, position));
    }

    /// Appends a transactional batch.
    ///
    /// @throws KafkaStorageException see [Replica#append]
    AppendResult append(ByteBuffer records, boolean transactionV2) {
        var producer = producerOf(records);
        long producerId = producer.producerId();
        short epoch = producer.epoch();
        short openEpoch = replica.logHandle().log().transactions().openEpochOf(producerId);
        if (openEpoch >= 0 && openEpoch == epoch) {
            return replica.append(records, AppendMode.TRANSACTION);
        }
        var transactions = image.get().transactions();
        if (transactions.includes(producer, partition)) {
            if (openEpoch >= 0) {
                endPrevious(new ProducerEpoch(producerId, openEpoch), transactions);
            }
            if (transactionV2
                    && BatchLayout.baseSequence(records, records.position()) != 0
                    && !replica.logHandle().log().transactions().hasBatchesOf(producerId)) {
                return rejectSequenceGap(records);
            }
            return replica.append(records, AppendMode.TRANSACTION);
        }
        // The log rejects this batch. It validates the batch first, so that the producer of a
        // corrupt batch gets an error that makes it resend.
        var rejected = replica.append(records, AppendMode.CLIENT);
        var current = transactions.byProducerId(producerId);
        return current != null && current.producer().epoch() > epoch && isNotOpen(rejected)
                ? LeaderAppender.rejected(
                        Errors.INVALID_PRODUCER_EPOCH,
                        "producer %s has epoch %s, but the batch has the stale epoch %s"
                                .formatted(producerId, current.producer().epoch(), epoch))
                : rejected;
    }

    /// An earlier batch of the transaction has failed. If this one were appended, the retry of that
    /// batch would be out of order.
    private AppendResult rejectSequenceGap(ByteBuffer records) {
        // This mode rejects every transactional batch, but reports a corrupt one as corrupt.
        var rejected = replica.append(records, AppendMode.CLIENT);
        return isNotOpen(rejected)
                ? LeaderAppender.rejected(
                        Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                        "the first batch of a transaction must have sequence 0")
                : rejected;
    }

    private static boolean isNotOpen(AppendResult result) {
        return result instanceof AppendResult.Rejected rejected
                && rejected.error() == Errors.INVALID_TXN_STATE;
    }

    /// Ends the transactions that are open in the log but absent from the metadata. This happens if
    /// a marker was lost in a disk failure or an unclean election, or if the log was copied from
    /// another system.
    ///
    /// @return the number of transactions that were ended
    /// @throws KafkaStorageException see [Replica#append]
    int endOrphans() {
        var currentImage = image.get();
        var topic = currentImage.topic(partition.topicId());
        if (topic == null
                || !topic.hasPartition(partition.partition())
                || topic.partitions().get(partition.partition()).leaderEpoch()
                        != replica.leaderEpoch()) {
            // An image from before this leadership may lack transactions of the previous leader.
            return 0;
        }
        var transactions = currentImage.transactions();
        int ended = 0;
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

    /// Writes the missing marker of a producer's previous transaction. The producer has since
    /// started another transaction or no longer exists.
    private void endPrevious(ProducerEpoch previous, TransactionsImage transactions) {
        var decided = transactions.decided(previous);
        if (decided != null) {
            writeMarker(decided);
            return;
        }
        // All markers had been written, so this one was lost in a disk failure or an unclean
        // election.
        var current = transactions.byProducerId(previous.producerId());
        boolean isCommit =
                current != null
                        && new LastOperation(previous, OperationType.COMMITTED)
                                .equals(current.lastOperation());
        var _ = replica.appendMarker(marker(previous, previous.epoch(), isCommit));
    }

    /// Writes the marker of an ended transaction if the transaction is still open in this log.
    ///
    /// @return a rejection if the marker cannot be written; any other result means that the log
    ///   needs no further marker
    /// @throws KafkaStorageException see [Replica#append]
    AppendResult writeMarker(DecidedTransaction decided) {
        var producer = decided.producer();
        var log = replica.logHandle().log();
        if (log.transactions().openEpochOf(producer.producerId()) != producer.epoch()) {
            long end = log.logEndOffset();
            return new AppendResult.Duplicate(end, end - 1, -1);
        }
        return replica.appendMarker(marker(producer, decided.markerEpoch(), decided.isCommit()));
    }

    /// A log that came from Kafka has markers with higher coordinator epochs, which would fence a
    /// marker with [#COORDINATOR_EPOCH].
    private TxnEndMarker marker(ProducerEpoch producer, short epoch, boolean isCommit) {
        int last =
                replica.logHandle().log().transactions().coordinatorEpochOf(producer.producerId());
        return new TxnEndMarker(
                producer.producerId(), epoch, Math.max(COORDINATOR_EPOCH, last), isCommit);
    }
}
