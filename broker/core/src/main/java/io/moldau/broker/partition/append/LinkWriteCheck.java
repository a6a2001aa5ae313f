package io.moldau.broker.partition.append;

import io.moldau.broker.pair.WriteGate;
import io.moldau.broker.replica.Replica;
import io.moldau.log.AppendResult;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.WriteRefusal;
import io.moldau.proto.link.LinkedTopic;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Rejects the writes to a partition that a cluster link or the role in a pair does not allow, and
/// writes the markers of a reversed link. Confined to the partition's shard thread.
public record LinkWriteCheck(
        String topicName, Replica replica, Supplier<ClusterImage> image, WriteGate gate) {
    /// Returns true if only the link may change the log. That excludes markers and retention too.
    public boolean isCopy() {
        var current = image.get();
        return current != null && current.links().isCopy(topicName);
    }

    /// Returns true if the batch, which may be malformed, has the producer ID with which a reversed
    /// link writes to its source.
    public static boolean isFromReversedLink(ByteBuffer records) {
        return records.remaining() >= BatchLayout.HEADER_BYTES
                && BatchLayout.producerId(records, records.position()) == Links.REVERSE_PRODUCER_ID;
    }

    /// Returns the rejection of a producer's batch, or null if the link allows it.
    @Nullable AppendResult check(ByteBuffer records) {
        var links = image.get().links();
        var refusal = refusalOf(links);
        if (refusal != null) {
            // The producer keeps its sequence, and asks for the leader again.
            return AppendResult.Rejected.of(Errors.LEADER_NOT_AVAILABLE, refusal.message());
        }
        var topic = links.topic(topicName);
        if (topic == null) {
            return null;
        }
        var link = links.link(topic.getLink());
        if (link != null && Links.isInCutover(link, topic)) {
            return AppendResult.Rejected.of(
                    Errors.NOT_ENOUGH_REPLICAS,
                    "%s accepts no writes during the cutover of the link %s"
                            .formatted(topicName, topic.getLink()));
        }
        if (Links.isCopy(topic)) {
            return readOnly();
        }
        if (topic.getState() == LinkedTopic.State.RETURNED) {
            return AppendResult.Rejected.of(
                    Errors.POLICY_VIOLATION,
                    "%s was returned to the source of the link %s: write to that cluster"
                            .formatted(topicName, topic.getLink()));
        }
        return link != null && link.hasPair()
                ? null
                : checkProducerId(records, links.earlyProducerIdEnd(), topic.getPromotedEpoch());
    }

    /// Returns the result for a batch that the log has not appended; see [SharedProducerIds].
    AppendResult checkUnwritten(ByteBuffer records, AppendResult result) {
        return hasIdBelow(records, image.get().links().sharedProducerIdEnd())
                ? SharedProducerIds.check(records, result, replica.logHandle().log())
                : result;
    }

    private static boolean hasIdBelow(ByteBuffer records, long idEnd) {
        if (idEnd == 0 || records.remaining() < BatchLayout.HEADER_BYTES) {
            return false;
        }
        long producerId = BatchLayout.producerId(records, records.position());
        return producerId >= 0 && producerId < idEnd;
    }

    /// Returns the rejection of a client's change that is not a batch, or null.
    public AppendResult.@Nullable Rejected checkChange() {
        var current = image.get();
        var refusal = current == null ? null : refusalOf(current.links());
        if (refusal != null) {
            var error = refusal.isBrief() ? Errors.LEADER_NOT_AVAILABLE : Errors.POLICY_VIOLATION;
            return AppendResult.Rejected.of(error, refusal.message());
        }
        return isCopy() ? readOnly() : null;
    }

    private @Nullable WriteRefusal refusalOf(Links links) {
        var link = links.pairLink();
        return link == null || Topic.isInternal(topicName) ? null : gate.check(link);
    }

    /// Returns the result of a marker that involves a link, or null if it ends an ordinary
    /// transaction.
    @Nullable AppendResult interceptMarker(ProducerEpoch producer, int coordinatorEpoch) {
        if (producer.producerId() == Links.REVERSE_PRODUCER_ID) {
            // The reversed link of another cluster fills the offsets without a record in this way.
            int epoch = Math.max(0, coordinatorEpoch);
            var filler = new TxnEndMarker(producer.producerId(), producer.epoch(), epoch, false);
            var rejection = checkChange();
            return rejection != null ? rejection : replica.appendMarker(filler);
        }
        // No transaction of this cluster has records in a copy, so none needs a marker.
        long committed = replica.highWatermark();
        return isCopy() ? new AppendResult.Duplicate(committed, committed - 1, -1) : null;
    }

    private AppendResult.Rejected readOnly() {
        return AppendResult.Rejected.of(
                Errors.POLICY_VIOLATION,
                "%s is a read-only copy that a cluster link fills: write to the link's source, or run 'moldau link promote'"
                        .formatted(topicName));
    }

    /// A producer whose ID is older than the cluster's first link may share it with a producer of
    /// the source, and its batch could be acknowledged as a duplicate of a copied one. The error
    /// makes the producer bump its epoch (KIP-360).
    private @Nullable AppendResult checkProducerId(
            ByteBuffer records, long earlyIdEnd, int promotedEpoch) {
        if (!hasIdBelow(records, earlyIdEnd)) {
            return null;
        }
        long producerId = BatchLayout.producerId(records, records.position());
        PartitionLog log = replica.logHandle().log();
        short epoch = BatchLayout.producerEpoch(records, records.position());
        long lastOffset = log.transactions().lastOffsetOf(producerId, epoch);
        return lastOffset >= 0 && log.epochOf(lastOffset).orElse(-1) < promotedEpoch
                ? AppendResult.Rejected.of(
                        Errors.UNKNOWN_PRODUCER_ID,
                        "records that were copied from another cluster have the same producer ID %s"
                                .formatted(producerId))
                : null;
    }
}
