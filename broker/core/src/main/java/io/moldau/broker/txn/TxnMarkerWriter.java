package io.moldau.broker.txn;

import io.moldau.broker.coordinator.SerialExecutor;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.log.AppendResult;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.TxnMarker;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.Role;
import io.moldau.metadata.TransactionImage.OperationType;
import io.moldau.metadata.TransactionSpan;
import io.moldau.metadata.TransactionsImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the markers of committed and aborted transactions to the partitions that this node leads,
/// and reports the written markers to the metadata quorum. The metadata lists the missing markers,
/// so a new leader continues where the previous one stopped. Thread-safe.
///
/// The transactions of a producer that keeps its epoch all have the same [TxnMarker]. A late write
/// would end the next transaction, and a late report would leave it without a marker. The outcome
/// is therefore read on the shard, a report carries the leader epoch of the write, and a marker is
/// not written again while a report of it may still be applied.
final class TxnMarkerWriter {
    private static final Logger LOGGER = LoggerFactory.getLogger(TxnMarkerWriter.class);
    private static final int REPORT_MARKERS_MAX = 1_000;

    /// The delay before reporting markers that no producer waits for, so that one command covers
    /// many transactions.
    private static final long REPORT_LINGER_MS = 50;

    /// While markers keep being written, the command is postponed up to this many times: each entry
    /// of the quorum's log delays the commands that producers wait for.
    private static final int POSTPONEMENTS_MAX = 4;

    /// The command is not postponed for this many markers. A producer must wait once 100 of its
    /// transactions have unreported markers.
    private static final int POSTPONED_MARKERS_MAX = 32;

    private final ReplicaManager replicaManager;
    private final MetadataStore metadata;
    private final SerialExecutor executor;

    /// The markers that are being written, or are written and not yet reported.
    private final Set<TxnMarker> inFlight = ConcurrentHashMap.newKeySet();

    private final Queue<Written> written = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean reportInFlight = new AtomicBoolean();
    private final AtomicBoolean reportScheduled = new AtomicBoolean();

    /// @param marker the key in [#inFlight], which has no span
    private record Written(
            TxnMarker marker, Role.Leadership leadership, @Nullable TransactionSpan span) {
        TxnMarker toConfirm(ClusterImage image) {
            return image.supports(FeatureLevel.TRANSACTION_OUTCOMES)
                    ? new TxnMarker(marker.producer(), marker.partition(), span)
                    : marker;
        }
    }

    /// @param executor runs the timers
    TxnMarkerWriter(
            ReplicaManager replicaManager, MetadataStore metadata, SerialExecutor executor) {
        this.replicaManager = replicaManager;
        this.metadata = metadata;
        this.executor = executor;
    }

    /// Starts to write the missing markers of this node's partitions that are not in flight yet.
    void writeMissing(ClusterImage image) {
        for (var ended : image.transactions().decided()) {
            for (var partition : ended.pendingMarkers()) {
                if (replicaManager.findLeader(partition.topicId(), partition.partition(), -1)
                        instanceof PartitionLookup.Found(var ledPartition)) {
                    write(ledPartition, new TxnMarker(ended.producer(), partition));
                }
            }
        }
        reportIfAwaited(image.transactions());
    }

    private void write(Partition partition, TxnMarker marker) {
        if (inFlight.add(marker)) {
            partition.execute(() -> writeIfPending(partition, marker));
        }
    }

    /// Runs on the shard, which checks the first batch of a transaction against the same image.
    private void writeIfPending(Partition partition, TxnMarker marker) {
        var image = replicaManager.image();
        var ended = image.transactions().decided(marker.producer());
        var leadership = new Role.Leadership(marker.partition(), partition.replica().leaderEpoch());
        if (ended != null
                && ended.pendingMarkers().contains(marker.partition())
                && leadership.isCurrentIn(image)) {
            partition.writeMarker(
                    ended,
                    (result, span) ->
                            onWriteCompleted(new Written(marker, leadership, span), result));
        } else {
            inFlight.remove(marker);
        }
    }

    private void onWriteCompleted(Written write, AppendResult result) {
        var marker = write.marker();
        if (result instanceof AppendResult.Rejected(var error, var message, _)) {
            LOGGER.atDebug()
                    .addKeyValue("marker", marker)
                    .addKeyValue("error", error)
                    .addKeyValue("reason", message)
                    .log("writing transaction marker failed; will retry");
            inFlight.remove(marker);
        } else {
            written.add(write);
            if (isAwaited(marker.producer(), metadata.image().transactions())) {
                report();
            } else {
                scheduleReport();
            }
        }
    }

    /// Reports immediately if a producer has started to wait for a marker that is already written.
    private void reportIfAwaited(TransactionsImage transactions) {
        for (var write : written) {
            if (isAwaited(write.marker().producer(), transactions)) {
                report();
                return;
            }
        }
    }

    private void scheduleReport() {
        if (reportScheduled.compareAndSet(false, true)) {
            reportAfterLinger(0);
        }
    }

    private void reportAfterLinger(int postponements) {
        int before = written.size();
        executor.schedule(
                REPORT_LINGER_MS,
                () -> {
                    int count = written.size();
                    if (count > before
                            && count < POSTPONED_MARKERS_MAX
                            && postponements < POSTPONEMENTS_MAX) {
                        reportAfterLinger(postponements + 1);
                    } else {
                        reportScheduled.set(false);
                        report();
                    }
                });
    }

    /// Returns true if a producer waits for these markers. A producer that got a new epoch when it
    /// ended the transaction does not wait. One that keeps its epoch does, and so does a new
    /// producer with the same transactional id.
    private static boolean isAwaited(ProducerEpoch producer, TransactionsImage transactions) {
        var current = transactions.byProducerId(producer.producerId());
        return current == null
                || current.producer().equals(producer)
                || current.lastOperation() == null
                || current.lastOperation().type() == OperationType.REPLACED;
    }

    private void report() {
        if (written.isEmpty() || !reportInFlight.compareAndSet(false, true)) {
            return;
        }
        var image = metadata.image();
        var batch = new ArrayList<Written>();
        while (batch.size() < REPORT_MARKERS_MAX && !written.isEmpty()) {
            var next = written.remove();
            if (next.leadership().isCurrentIn(image)) {
                batch.add(next);
            } else {
                inFlight.remove(next.marker());
            }
        }
        if (batch.isEmpty()) {
            onReportEnded();
            return;
        }
        var role =
                new Role.PartitionLeader(
                        batch.stream().map(Written::leadership).distinct().toList());
        var markers = batch.stream().map(write -> write.toConfirm(image)).toList();
        var _ =
                metadata.submit(role, new ConfirmTxnMarkers(markers))
                        .whenComplete((outcome, failure) -> {
                            if (failure != null) {
                                releaseAfterBarrier(batch);
                            } else if (outcome instanceof Outcome.Rejected(var error, _)
                                    && error == Errors.NOT_LEADER_OR_FOLLOWER) {
                                // The next report omits the partitions with a new epoch.
                                written.addAll(batch);
                                onReportEnded();
                            } else {
                                release(batch);
                            }
                        });
    }

    /// A command with an unknown outcome is applied before this node's next barrier, or never. The
    /// markers that the metadata then lacks are written again.
    private void releaseAfterBarrier(List<Written> batch) {
        var _ =
                metadata.barrier()
                        .whenComplete((_, failure) -> {
                            if (failure == null) {
                                release(batch);
                            } else {
                                executor.schedule(
                                        REPORT_LINGER_MS, () -> releaseAfterBarrier(batch));
                            }
                        });
    }

    private void release(List<Written> batch) {
        batch.forEach(write -> inFlight.remove(write.marker()));
        onReportEnded();
    }

    private void onReportEnded() {
        reportInFlight.set(false);
        reportIfAwaited(metadata.image().transactions());
        if (!written.isEmpty()) {
            scheduleReport();
        }
    }
}
