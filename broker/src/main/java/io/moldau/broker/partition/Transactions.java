package io.moldau.broker.partition;

import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.EndMarker;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage.Past;
import io.moldau.metadata.TransactionImage.Step;
import io.moldau.metadata.TransactionsImage;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Transactions in the partition that this node leads: lets in what belongs to one that is open,
/// and ends those that the metadata has decided. Belongs to the partition's shard.
///
/// What the metadata says is read when a transaction's first batch is appended, and each decision
/// is carried out here after it became readable. So either the batch is refused, or its marker
/// comes behind it: none stays open for good.
final class Transactions {
    private static final Logger LOGGER = LoggerFactory.getLogger(Transactions.class);

    /// Decisions are the quorum's, and hence in order: no coordinator is fenced by another.
    private static final int COORDINATOR_EPOCH = 0;

    private final ReplicaContext context;
    private final Replica replica;
    private final Supplier<ClusterImage> image;
    private final PartitionId partition;

    /// @param image at least as new as every response of this node
    Transactions(ReplicaContext context, Replica replica, Supplier<ClusterImage> image) {
        this.context = context;
        this.replica = replica;
        this.image = image;
        this.partition = new PartitionId(context.topicId(), context.name().partition());
    }

    /// Whether the batch claims to belong to a transaction; it may be damaged.
    static boolean isTransactional(ByteBuffer records) {
        return records.remaining() >= BatchLayout.HEADER_BYTES
                && BatchLayout.isTransactional(records, records.position());
    }

    static ProducerEpoch producerOf(ByteBuffer records) {
        int at = records.position();
        return new ProducerEpoch(
                BatchLayout.producerId(records, at), BatchLayout.producerEpoch(records, at));
    }

    /// Appends a batch that is transactional.
    ///
    /// @throws KafkaStorageException as [Replica#append]
    AppendResult append(ByteBuffer records) {
        var producer = producerOf(records);
        long producerId = producer.producerId();
        short epoch = producer.epoch();
        short open = replica.keeper().log().transactions().openEpochOf(producerId);
        if (open >= 0 && open == epoch) {
            return replica.append(records, AppendMode.TRANSACTION);
        }
        var transactions = image.get().transactions();
        if (transactions.includes(producer, partition)) {
            if (open >= 0) {
                end(new ProducerEpoch(producerId, open), transactions);
            }
            return replica.append(records, AppendMode.TRANSACTION);
        }
        // Refused, unless it is damaged: then the producer is to send it again.
        var refused = replica.append(records, AppendMode.CLIENT);
        var now = transactions.ofProducer(producerId);
        return now != null && now.producer().epoch() > epoch && isNotOpen(refused)
                ? Appends.refused(
                        Errors.INVALID_PRODUCER_EPOCH,
                        "producer %s has epoch %s by now, the batch %s"
                                .formatted(producerId, now.producer().epoch(), epoch))
                : refused;
    }

    private static boolean isNotOpen(AppendResult result) {
        return result instanceof AppendResult.Refused refused
                && refused.error() == Errors.INVALID_TXN_STATE;
    }

    /// Ends the transactions that are open in the log and unknown to the metadata, because a marker
    /// was lost with a disk or in an unclean election, or the log was copied from another system.
    ///
    /// @return how many were ended
    /// @throws KafkaStorageException as [Replica#append]
    int endOrphans() {
        var now = image.get();
        var topic = now.topic(partition.topicId());
        if (topic == null
                || !topic.hasPartition(partition.partition())
                || topic.partitions().get(partition.partition()).leaderEpoch()
                        != replica.leaderEpoch()) {
            // An image from before this leadership may lack transactions of the previous leader.
            return 0;
        }
        var transactions = now.transactions();
        int ended = 0;
        for (var open : replica.keeper().log().transactions().open()) {
            var producer = new ProducerEpoch(open.producerId(), open.producerEpoch());
            if (!transactions.includes(producer, partition)
                    && !transactions.expects(producer, partition)
                    && transactions.decided(producer) == null) {
                LOGGER.atWarn()
                        .addKeyValue("partition", context)
                        .addKeyValue("producer", producer)
                        .addKeyValue("from", open.currentTxnStartOffset())
                        .log("ending an open transaction that is not in the metadata");
                end(producer, transactions);
                ended++;
            }
        }
        return ended;
    }

    /// The producer is in its next transaction, or gone, and the last one has no marker here yet.
    private void end(ProducerEpoch former, TransactionsImage transactions) {
        var decided = transactions.decided(former);
        if (decided != null) {
            mark(decided);
            return;
        }
        // All markers were there: this one was lost with a disk, or by an unclean election.
        var now = transactions.ofProducer(former.producerId());
        boolean isCommit = now != null && new Past(former, Step.COMMITTED).equals(now.past());
        var _ = replica.appendMarker(marker(former, former.epoch(), isCommit));
    }

    /// Writes the marker of an ended transaction, if it has records here that lack one.
    ///
    /// @return refused where that cannot be; otherwise the marker is in the log
    /// @throws KafkaStorageException as [Replica#append]
    AppendResult mark(DecidedTransaction decided) {
        var producer = decided.producer();
        var log = replica.keeper().log();
        if (log.transactions().openEpochOf(producer.producerId()) != producer.epoch()) {
            long end = log.logEndOffset();
            return new AppendResult.Duplicate(end, end - 1, -1);
        }
        return replica.appendMarker(marker(producer, decided.markerEpoch(), decided.isCommit()));
    }

    private static EndMarker marker(ProducerEpoch producer, short epoch, boolean isCommit) {
        return new EndMarker(producer.producerId(), epoch, COORDINATOR_EPOCH, isCommit);
    }
}
