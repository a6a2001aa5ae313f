package io.moldau.broker.txn;

import io.moldau.broker.coordinator.Strand;
import io.moldau.broker.partition.Lookup;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Partitions;
import io.moldau.log.AppendResult;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.MetadataCommand.Marker;
import io.moldau.metadata.MetadataCommand.NoteMarkers;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage.Step;
import io.moldau.metadata.TransactionsImage;
import java.util.ArrayList;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the markers of committed and aborted transactions to the partitions that this node leads,
/// and reports the written markers to the metadata quorum. The metadata lists the missing markers,
/// so a new leader continues where the previous one stopped. Thread-safe.
final class Markers {
    private static final Logger LOGGER = LoggerFactory.getLogger(Markers.class);
    private static final int TOLD_MAX = 1_000;

    /// The delay before reporting markers that no producer waits for, so that one command covers
    /// many transactions.
    private static final long TOLD_TOGETHER_MS = 50;

    /// While markers keep being written, the command is postponed up to this many times: each entry
    /// of the quorum's log delays the commands that producers wait for.
    private static final int POSTPONEMENTS_MAX = 4;

    /// The command is not postponed for this many markers. A producer must wait once 100 of its
    /// transactions have unreported markers.
    private static final int POSTPONED_MARKERS_MAX = 32;

    private final Partitions partitions;
    private final MetadataStore metadata;
    private final Strand strand;

    /// The markers that are being written, or are written and not yet reported.
    private final Set<Marker> underWay = ConcurrentHashMap.newKeySet();

    private final Queue<Marker> written = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean telling = new AtomicBoolean();
    private final AtomicBoolean toBeTold = new AtomicBoolean();

    /// @param strand runs the timers
    Markers(Partitions partitions, MetadataStore metadata, Strand strand) {
        this.partitions = partitions;
        this.metadata = metadata;
        this.strand = strand;
    }

    /// Starts to write the missing markers of this node's partitions that are not in flight yet.
    void look(ClusterImage image) {
        for (var decided : image.transactions().decided()) {
            for (var partition : decided.unmarked()) {
                if (partitions.leading(partition.topicId(), partition.partition(), -1)
                        instanceof Lookup.Found(var led)) {
                    write(decided, led, new Marker(decided.producer(), partition));
                }
            }
        }
        tellWhoWaits(image.transactions());
    }

    private void write(DecidedTransaction decided, Partition partition, Marker marker) {
        if (underWay.add(marker)) {
            partition
                    .shard()
                    .execute(() -> partition.mark(decided, result -> onMarked(marker, result)));
        }
    }

    private void onMarked(Marker marker, AppendResult result) {
        if (result instanceof AppendResult.Refused(var error, var message, _)) {
            LOGGER.atDebug()
                    .addKeyValue("marker", marker)
                    .addKeyValue("error", error)
                    .addKeyValue("reason", message)
                    .log("writing transaction marker failed; will retry");
            underWay.remove(marker);
        } else {
            written.add(marker);
            if (isAwaited(marker.producer(), metadata.image().transactions())) {
                tell();
            } else {
                tellLater();
            }
        }
    }

    /// Reports immediately if a producer has started to wait for a marker that is already written.
    private void tellWhoWaits(TransactionsImage transactions) {
        for (var marker : written) {
            if (isAwaited(marker.producer(), transactions)) {
                tell();
                return;
            }
        }
    }

    private void tellLater() {
        if (toBeTold.compareAndSet(false, true)) {
            tellAfterPause(0);
        }
    }

    private void tellAfterPause(int postponements) {
        int before = written.size();
        strand.schedule(
                TOLD_TOGETHER_MS,
                () -> {
                    int count = written.size();
                    if (count > before
                            && count < POSTPONED_MARKERS_MAX
                            && postponements < POSTPONEMENTS_MAX) {
                        tellAfterPause(postponements + 1);
                    } else {
                        toBeTold.set(false);
                        tell();
                    }
                });
    }

    /// Returns true if a producer waits for these markers. A producer that got a new epoch when it
    /// ended the transaction does not wait. One that keeps its epoch does, and so does a new
    /// producer with the same transactional id.
    private static boolean isAwaited(ProducerEpoch producer, TransactionsImage transactions) {
        var now = transactions.ofProducer(producer.producerId());
        return now == null
                || now.producer().equals(producer)
                || now.past() == null
                || now.past().step() == Step.REPLACED;
    }

    private void tell() {
        if (written.isEmpty() || !telling.compareAndSet(false, true)) {
            return;
        }
        var told = new ArrayList<Marker>();
        for (var next = written.poll(); next != null; next = written.poll()) {
            told.add(next);
            if (told.size() == TOLD_MAX) {
                break;
            }
        }
        var _ =
                metadata.submit(new NoteMarkers(told))
                        .whenComplete((_, _) -> {
                            // If the command failed, the markers are still missing in the metadata
                            // and are written again.
                            told.forEach(underWay::remove);
                            telling.set(false);
                            tellWhoWaits(metadata.image().transactions());
                            if (!written.isEmpty()) {
                                tellLater();
                            }
                        });
    }
}
