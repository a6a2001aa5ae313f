package io.moldau.broker.admin.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PartitionBatchesTest {
    private final ProducerIdentity identity = new ProducerIdentity(7);
    private final ProducerIdentity.Sequence sequence = identity.in(Uuid.ONE_UUID, 0);
    private final PartitionBatches batches = new PartitionBatches(0);

    /// The first two fill a batch.
    private final List<OutgoingRecord> records =
            Stream.generate(() -> new OutgoingRecord(new SimpleRecord(1, new byte[400_000]), null))
                    .limit(3)
                    .toList();

    PartitionBatchesTest() {
        records.forEach(batches::add);
    }

    private MemoryRecords attempt(Errors result) {
        var sent = batches.encode(identity.id(), sequence);
        batches.onResponse(
                new PartitionProduceResponse().setErrorCode(result.code()).setBaseOffset(10),
                sequence);
        return sent;
    }

    @Test
    void aBatchWithAnUnknownResultIsRepeatedUnchangedBeforeTheNext() {
        var first = attempt(Errors.NOT_LEADER_OR_FOLLOWER);
        var repeated = attempt(Errors.NONE);
        var next = attempt(Errors.NONE);

        assertThat(repeated).isEqualTo(first);
        assertThat(next.firstBatch().baseSequence()).isEqualTo(2);
        assertThat(batches.isDone()).isTrue();
        assertThat(batches.hasUnknownResult()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"MESSAGE_TOO_LARGE", "UNKNOWN_PRODUCER_ID", "POLICY_VIOLATION"})
    void aBatchThatMayBeStoredIsNeverSentWithOtherSequenceNumbers(Errors error) {
        attempt(Errors.REQUEST_TIMED_OUT);
        attempt(error);

        assertThat(batches.isDone()).isTrue();
        assertThat(batches.hasUnknownResult()).isTrue();
        assertThat(records.get(1).failure()).hasMessageEndingWith("It may be stored.");
        assertThat(records.get(2).failure()).hasMessageEndingWith("It is not stored.");
    }

    @Test
    void aPartitionThatHasLostEarlierBatchesGetsANewEpoch() {
        attempt(Errors.NONE);
        attempt(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);

        var restarted = attempt(Errors.NONE).firstBatch();

        assertThat(restarted.producerEpoch()).isEqualTo((short) 1);
        assertThat(restarted.baseSequence()).isZero();
        assertThat(records).allMatch(record -> record.failure() == null);
    }

    @Test
    void aProducerThatForgetsItsSequencesContinuesAboveAllItsEpochs() {
        sequence.restart();

        assertThat(identity.prepareForReuse(false)).isTrue();

        assertThat(identity.in(Uuid.ONE_UUID, 0).epoch()).isEqualTo((short) 2);
    }
}
