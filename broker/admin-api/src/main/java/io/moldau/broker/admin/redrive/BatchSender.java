package io.moldau.broker.admin.redrive;

import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.operation.ManagedCluster;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.text.SuggestedCommands;
import io.moldau.metadata.ProducerEpoch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sends the batches of one run. It stores a [RedriveAttempt] before the first record of each.
///
/// A transaction would not suffice: share groups and consumers read aborted records by default. It
/// would also need a permission for a transactional id.
@NullMarked
final class BatchSender {
    private static final int INIT_PRODUCER_VERSION = 4;

    private final RedriveProgress progress;

    /// Each batch has the next epoch, in which the sequence numbers start at 0 (KIP-360).
    private @Nullable ProducerEpoch producer;

    BatchSender(RedriveProgress progress) {
        this.progress = progress;
    }

    /// Removes the records that an interrupted run has sent from the batch.
    ///
    /// @return the attempt for the remaining records
    /// @throws ApiException if it is unknown whether a record was sent, and the user has not chosen
    static RedriveAttempt removeSent(
            ManagedCluster cluster,
            RedriveRun.Options options,
            RedriveAttempt interrupted,
            RedriveBatch batch) {
        var timestampsMs = new TreeSet<Long>();
        var destinations = new LinkedHashMap<>(interrupted.destinations());
        for (var entry : destinations.entrySet()) {
            var destination = entry.getValue();
            var unsent = batch.recordsOf(entry.getKey());
            var sent = new SentRecords(cluster, entry.getKey(), destination);
            if (unsent.isEmpty()) {
                continue;
            }
            if (destination.producer() == null) {
                timestampsMs.addAll(
                        sent.removeByContent(unsent.values(), interrupted.timestampsMs()));
                if (!unsent.isEmpty() && !sent.isLogComplete()) {
                    onUnconfirmed(options, entry.getKey(), batch);
                }
                continue;
            }
            // The records that have become unavailable give their sequence numbers to the next
            // ones.
            var letters = destination.letters();
            var arrivals = sent.arrivals();
            var arrived = letters.subList(0, Math.min(arrivals.count(), letters.size()));
            arrived.forEach(unsent::remove);
            if (!unsent.isEmpty() && !arrivals.isExact()) {
                onUnconfirmed(options, entry.getKey(), batch);
            }
            entry.setValue(
                    new RedriveAttempt.Destination(
                            destination.logEnd(),
                            destination.producer(),
                            Stream.concat(arrived.stream(), unsent.keySet().stream()).toList()));
            timestampsMs.add(interrupted.timestampsMs().first());
        }
        return new RedriveAttempt(
                interrupted.startOffset(), interrupted.nextOffset(), timestampsMs, destinations);
    }

    private static void onUnconfirmed(
            RedriveRun.Options options, TopicPartition partition, RedriveBatch batch) {
        var records = batch.recordsOf(partition);
        if (options.unconfirmed() == null) {
            throw new ApiException(
                    409,
                    ApiError.REDRIVE_UNCONFIRMED,
                    ("An interrupted redrive may have sent %s to %s (offsets %s to %s of %s). Retention or compaction has since removed what would show that."
                                    + " Run 'moldau groups redrive %s --execute' with --unconfirmed send, which can send a record twice, or with --unconfirmed skip, which can leave one unsent.")
                            .formatted(
                                    records.size() == 1 ? "1 record" : records.size() + " records",
                                    partition,
                                    records.firstKey(),
                                    records.lastKey(),
                                    options.topic(),
                                    SuggestedCommands.operand(options.group(), "GROUP")));
        }
        if (options.unconfirmed() == RedriveRun.Choice.SKIP) {
            records.clear();
        }
    }

    /// @param source the partition of the dead-letter topic
    /// @param resumed the result of [#removeSent]; null for a new batch
    void send(
            ManagedCluster cluster,
            TopicPartition source,
            RedriveBatch batch,
            long nextOffset,
            @Nullable RedriveAttempt resumed) {
        var partitions =
                batch.destinations().stream()
                        .filter(each -> !batch.recordsOf(each).isEmpty())
                        .toList();
        if (!partitions.isEmpty()) {
            long nowMs = cluster.wallMs();
            var destinations =
                    resumed != null && resumed.hasProducers()
                            ? resumed.destinations()
                            : assignSequences(cluster, batch, partitions);
            var attempt =
                    resumed == null
                            ? new RedriveAttempt(
                                    batch.firstOffset(),
                                    nextOffset,
                                    new TreeSet<>(Set.of(nowMs)),
                                    destinations)
                            : continued(resumed, destinations, nowMs);
            progress.commit(cluster, Map.of(source, attempt.toCommit()));
            for (var partition : partitions) {
                new SequencedSender(
                                cluster,
                                partition,
                                Objects.requireNonNull(destinations.get(partition)),
                                batch,
                                nowMs)
                        .send();
            }
        }
        progress.commit(cluster, Map.of(source, new OffsetAndMetadata(nextOffset)));
    }

    /// An attempt of version 0.3.0 keeps its form, because its offsets may not fit a bit set.
    private static RedriveAttempt continued(
            RedriveAttempt resumed,
            Map<TopicPartition, RedriveAttempt.Destination> current,
            long nowMs) {
        var destinations = new LinkedHashMap<>(resumed.destinations());
        current.forEach((partition, each) ->
                destinations.putIfAbsent(
                        partition, new RedriveAttempt.Destination(each.logEnd(), null, List.of())));
        var timestampsMs = new TreeSet<>(resumed.timestampsMs());
        timestampsMs.add(nowMs);
        return new RedriveAttempt(
                resumed.startOffset(), resumed.nextOffset(), timestampsMs, destinations);
    }

    private Map<TopicPartition, RedriveAttempt.Destination> assignSequences(
            ManagedCluster cluster, RedriveBatch batch, List<TopicPartition> partitions) {
        var ends = new ClusterRequests(cluster).endOffsets(partitions);
        producer =
                producer == null || producer.isExhausted()
                        ? newProducer(cluster, partitions.getFirst())
                        : producer.next();
        var destinations = new LinkedHashMap<TopicPartition, RedriveAttempt.Destination>();
        for (var partition : partitions) {
            destinations.put(
                    partition,
                    new RedriveAttempt.Destination(
                            ends.get(partition),
                            producer,
                            List.copyOf(batch.recordsOf(partition).keySet())));
        }
        return destinations;
    }

    private static ProducerEpoch newProducer(ManagedCluster cluster, TopicPartition partition) {
        var request = new InitProducerIdRequestData().setTransactionalId(null);
        return new ClusterRequests(cluster)
                .toLeader(
                        partition,
                        node -> {
                            var response =
                                    cluster.send(
                                            node,
                                            request,
                                            INIT_PRODUCER_VERSION,
                                            InitProducerIdResponseData.class);
                            if (response.errorCode()
                                    == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
                                throw ApiException.of(
                                        Errors.TOPIC_AUTHORIZATION_FAILED,
                                        "A redrive needs WRITE on topic %s."
                                                .formatted(partition.topic()));
                            }
                            ApiException.check(response.errorCode(), null);
                            return new ProducerEpoch(
                                    response.producerId(), response.producerEpoch());
                        });
    }
}
