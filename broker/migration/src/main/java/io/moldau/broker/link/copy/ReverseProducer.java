package io.moldau.broker.link.copy;

import io.moldau.broker.link.copy.ReverseRequests.Markers;
import io.moldau.broker.link.copy.ReverseRequests.ProducerState;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.link.Links;
import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.jspecify.annotations.NullMarked;

/// Numbers the writes to one partition of the source, so that the source rejects the late write of
/// an earlier leader.
///
/// A higher producer epoch takes effect only with its first write, which the source appends even if
/// the late write has arrived just before it. A batch therefore continues the sequence in the
/// source: of two batches for the same offset, the source then appends only one. Markers have no
/// sequence number. If they come first, they start a producer epoch, and their coordinator epoch
/// tells apart two leaders that have chosen the same one.
@NullMarked
final class ReverseProducer {
    private final int coordinatorEpoch;
    private short epoch;
    private int sequence;

    /// True until this producer has started an epoch or continued the sequence.
    private boolean needsEpoch = true;

    /// @param state belongs to the end offset at which the writes continue
    /// @param isCompacted true if another replica may write a marker where this one has a record,
    ///   which only a higher producer epoch rejects
    ReverseProducer(ProducerState state, int leaderEpoch, boolean isCompacted) {
        // An earlier link may have left a higher epoch.
        this.coordinatorEpoch = Math.max(state.coordinatorEpoch(), leaderEpoch);
        this.epoch = (short) state.epoch();
        this.sequence = DefaultRecordBatch.incrementSequence(state.lastSequence(), 1);
        if (state.epoch() < 0 || isCompacted) {
            startEpoch();
        }
    }

    private void startEpoch() {
        epoch++;
        sequence = 0;
        needsEpoch = false;
    }

    /// Sets the producer's fields in the next batch.
    void stamp(ByteBuffer batch) {
        BatchLayout.putProducer(batch, 0, Links.REVERSE_PRODUCER_ID, epoch, sequence);
        BatchLayout.updateCrc(batch, 0, batch.remaining());
    }

    void onProduced(int records) {
        sequence = DefaultRecordBatch.incrementSequence(sequence, records);
        needsEpoch = false;
    }

    /// Returns the next markers.
    Markers markers(TopicPartition partition, int count) {
        if (needsEpoch) {
            startEpoch();
        }
        return new Markers(partition, epoch, coordinatorEpoch, count);
    }
}
