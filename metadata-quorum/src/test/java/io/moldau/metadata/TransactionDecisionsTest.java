package io.moldau.metadata;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.BeginProducer;
import io.moldau.metadata.MetadataCommand.CommitInTransaction;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ForgetProducers;
import io.moldau.metadata.MetadataCommand.JoinTransaction;
import io.moldau.metadata.MetadataCommand.Marker;
import io.moldau.metadata.MetadataCommand.NoteMarkers;
import io.moldau.metadata.MetadataCommand.PartitionCommit;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TopicCommits;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransactionDecisionsTest {
    private static final String ID = "billing";
    private static final PartitionId FIRST = new PartitionId(id(1), 0);
    private static final PartitionId SECOND = new PartitionId(id(1), 1);

    private final MetadataState state = new MetadataState();
    private long nowMs = 1_000;

    @BeforeEach
    void aTopicOfTwoPartitions() {
        state.apply(node(1, 7, null));
        state.apply(topic("t", 1, 2, 1));
    }

    private Outcome begin(ProducerEpoch known) {
        return state.apply(new BeginProducer(ID, 60_000, known, ++nowMs));
    }

    private ProducerEpoch begun() {
        return producer(begin(null));
    }

    private Outcome join(ProducerEpoch producer, PartitionId... partitions) {
        return state.apply(
                new JoinTransaction(ID, producer, List.of(partitions), List.of(), ++nowMs));
    }

    private Outcome end(ProducerEpoch producer, boolean isCommit) {
        return state.apply(new EndTransaction(ID, producer, isCommit, true, ++nowMs));
    }

    /// Ends the transaction as clients before KIP-890 do.
    private Outcome endInPlace(ProducerEpoch producer, boolean isCommit) {
        return state.apply(new EndTransaction(ID, producer, isCommit, false, ++nowMs));
    }

    private Outcome commit(ProducerEpoch producer, long offset) {
        var offsets =
                new CommitOffsets(
                        "g",
                        ++nowMs,
                        -1,
                        List.of(
                                new TopicCommits(
                                        id(1),
                                        "t",
                                        List.of(new PartitionCommit(0, offset, -1, "")))),
                        MetadataCommand.ANY_COORDINATOR);
        return state.apply(
                new CommitInTransaction(ID, producer, true, OffsetBlock.of(offsets), nowMs));
    }

    private void mark(ProducerEpoch producer, PartitionId... partitions) {
        state.apply(
                new NoteMarkers(
                        List.of(partitions).stream().map(p -> new Marker(producer, p)).toList()));
    }

    private static ProducerEpoch producer(Outcome outcome) {
        return ((Outcome.ProducerBegun) outcome).producer();
    }

    private static Errors error(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused ? refused.error() : Errors.NONE;
    }

    private TransactionsImage transactions() {
        return state.image().transactions();
    }

    @Test
    void whoeverComesLastFencesAllBefore() {
        // given
        var first = begun();
        join(first, FIRST);

        // when
        var second = begun();

        // then
        assertThat(second).isEqualTo(first.next());
        assertThat(error(join(first, SECOND))).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(error(end(first, true))).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(error(begin(first))).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(transactions().decided(first).isCommit()).isFalse();
        assertThat(transactions().decided(first).markerEpoch()).isEqualTo(second.epoch());
    }

    @Test
    void eachTransactionHasAnEpochOfItsOwn() {
        // given
        var first = begun();
        join(first, FIRST);

        // when
        var second = producer(end(first, true));

        // then
        assertThat(second).isEqualTo(first.next());
        assertThat(error(join(first, FIRST))).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(error(join(second, FIRST))).isEqualTo(Errors.NONE);
    }

    @Test
    void offsetsHoldFromTheDecisionOnOrNever() {
        // given
        var first = begun();
        commit(first, 10);
        assertThat(state.offsets().get("g", "t", 0)).isNull();
        assertThat(transactions().unstable("g")).containsExactly(FIRST);

        // when
        var second = producer(end(first, true));
        commit(second, 20);
        end(second, false);

        // then
        assertThat(state.offsets().get("g", "t", 0).offset()).isEqualTo(10);
        assertThat(transactions().unstable("g")).isEmpty();
    }

    @Test
    void theSameEndIsAnsweredTwiceAlike() {
        // given
        var first = begun();
        commit(first, 10);
        var next = producer(end(first, true));

        // when
        var again = end(first, true);
        var otherwise = end(first, false);

        // then
        assertThat(producer(again)).isEqualTo(next);
        assertThat(error(otherwise)).isEqualTo(Errors.PRODUCER_FENCED);
    }

    /// Classic bug 16 (KIP-890, KAFKA-17754): a delayed EndTxn request ended the next transaction.
    @Test
    void aLateEndDoesNotTouchTheNextTransaction() {
        // given
        var first = begun();
        join(first, FIRST);
        var second = producer(end(first, true));
        join(second, FIRST);

        // when
        var late = end(first, true);

        // then
        assertThat(error(late)).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(transactions().includes(second, FIRST)).isTrue();
    }

    /// Classic bug 16 (KAFKA-19367, KAFKA-20090): producer epoch exhaustion.
    @Test
    void afterTheLastEpochTheProducerGetsANewId() {
        // given
        var producer = begun();
        while (!producer.isLast()) {
            producer = producer(end(producer, false));
        }
        join(producer, FIRST);

        // when
        var next = producer(end(producer, true));

        // then
        assertThat(producer.epoch()).isEqualTo((short) 32_766);
        assertThat(next.producerId()).isGreaterThan(producer.producerId());
        assertThat(next.epoch()).isZero();
        assertThat(transactions().decided(producer).markerEpoch()).isEqualTo(Short.MAX_VALUE);
        assertThat(producer(end(producer, true))).isEqualTo(next);
        assertThat(error(join(producer, FIRST))).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        assertThat(error(join(next, FIRST))).isEqualTo(Errors.NONE);
    }

    @Test
    void aProducerThatStaysInItsEpochWaitsForItsMarkers() {
        // given
        var producer = begun();
        join(producer, FIRST, SECOND);
        assertThat(producer(endInPlace(producer, true))).isEqualTo(producer);

        // when
        var early = join(producer, FIRST);
        mark(producer, FIRST);
        var stillEarly = join(producer, FIRST);
        mark(producer, SECOND);

        // then
        assertThat(error(early)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(error(stillEarly)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(error(join(producer, FIRST))).isEqualTo(Errors.NONE);
    }

    @Test
    void theNextTransactionsOfAPartitionWithoutALeaderAreBounded() {
        // given
        var producer = begun();

        // when
        int ended = 0;
        while (error(join(producer, FIRST)) == Errors.NONE) {
            producer = producer(end(producer, true));
            ended++;
        }

        // then
        assertThat(ended).isEqualTo(5);
        assertThat(error(join(producer, FIRST))).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    }

    /// Commits one transaction at the feature level at which nodes of the previous release start
    /// transactions without a command.
    private ProducerEpoch afterOneTransactionIn(PartitionId... partitions) {
        state.apply(new RaiseFeatureLevel("", TransactionImage.EXPECTING_LEVEL));
        var producer = begun();
        join(producer, partitions);
        var next = producer(end(producer, true));
        mark(producer, partitions);
        return next;
    }

    @Test
    void atLevel4TheNextTransactionIsExpectedInTheSamePartitionsAndIsNotOpen() {
        // when
        var producer = afterOneTransactionIn(FIRST);

        // then
        assertThat(transactions().includes(producer, FIRST)).isFalse();
        assertThat(transactions().expects(producer, FIRST)).isTrue();
        assertThat(transactions().expects(producer, SECOND)).isFalse();
        assertThat(transactions().expects(producer.next(), FIRST)).isFalse();
    }

    @Test
    void whatBeganWithoutACommandIsMarkedWhenItEnds() {
        // given
        var producer = afterOneTransactionIn(FIRST, SECOND);

        // when
        end(producer, true);

        // then
        var decided = transactions().decided(producer);
        assertThat(decided.isCommit()).isTrue();
        assertThat(decided.unmarked()).containsExactlyInAnyOrder(FIRST, SECOND);
    }

    @Test
    void whoeverTakesTheNameAbortsWhatBeganWithoutACommand() {
        // given
        var producer = afterOneTransactionIn(FIRST);

        // when
        var heir = begun();

        // then
        assertThat(transactions().decided(producer).isCommit()).isFalse();
        assertThat(transactions().expects(heir, FIRST)).isFalse();
    }

    @Test
    void aProducerThatWritesElsewhereIsExpectedNowhereForOnce() {
        // given
        var producer = afterOneTransactionIn(FIRST);
        join(producer, SECOND);

        // when
        var next = producer(end(producer, true));

        // then
        assertThat(transactions().decided(producer).unmarked()).contains(FIRST, SECOND);
        assertThat(transactions().expects(next, FIRST)).isFalse();
        assertThat(transactions().expects(next, SECOND)).isFalse();
    }

    @Test
    void aPartitionThatIsNotWrittenToAnyMoreIsForgottenInTheEnd() {
        // given
        var producer = afterOneTransactionIn(FIRST);

        // when
        int ended = 0;
        while (transactions().expects(producer, FIRST)) {
            var next = producer(end(producer, true));
            mark(producer, FIRST);
            producer = next;
            ended++;
        }

        // then
        assertThat(ended).isBetween(1, 64);
    }

    @Test
    void nobodyIsExpectedInADeletedTopic() {
        // given
        var producer = afterOneTransactionIn(FIRST);

        // when
        state.apply(new DeleteTopic(id(1)));

        // then
        assertThat(transactions().expects(producer, FIRST)).isFalse();
    }

    @Test
    void whatWasNeverBegunCanBeGivenUpAndNotCommitted() {
        // given
        var producer = begun();

        // when
        var committed = end(producer, true);
        var aborted = end(producer, false);

        // then
        assertThat(error(committed)).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(producer(aborted)).isEqualTo(producer.next());
    }

    /// KIP-360: a producer that retries after a lost response is not fenced.
    @Test
    void aProducerMayAskForItsNextEpochTwice() {
        // given
        var first = begun();

        // when
        var second = producer(begin(first));
        var again = producer(begin(first));

        // then
        assertThat(second).isEqualTo(first.next());
        assertThat(again).isEqualTo(second);
    }

    @Test
    void nobodyWaitsForMarkersInADeletedTopic() {
        // given
        var first = begun();
        join(first, FIRST);
        var second = producer(end(first, true));
        join(second, FIRST);

        // when
        state.apply(new DeleteTopic(id(1)));

        // then
        assertThat(transactions().isMarked(ID)).isTrue();
        end(second, true);
        assertThat(transactions().isMarked(ID)).isTrue();
    }

    @Test
    void onlyProducersThatRestAreForgotten() {
        // given
        var producer = begun();
        join(producer, FIRST);

        // when
        state.apply(new ForgetProducers(List.of(ID), nowMs));
        boolean whileOpen = transactions().get(ID) != null;
        end(producer, true);
        state.apply(new ForgetProducers(List.of(ID), nowMs));
        boolean whileUnmarked = transactions().get(ID) != null;
        mark(producer, FIRST);
        state.apply(new ForgetProducers(List.of(ID), nowMs - 1));
        boolean whileYoung = transactions().get(ID) != null;
        state.apply(new ForgetProducers(List.of(ID), nowMs));

        // then
        assertThat(List.of(whileOpen, whileUnmarked, whileYoung)).containsOnly(true);
        assertThat(transactions().get(ID)).isNull();
        assertThat(begun().producerId()).isGreaterThan(producer.producerId());
    }

    @Test
    void aTransactionThatWasExpectedAtLevel4IsMarkedAtLevel5AndNoOtherIsExpected() {
        // given
        var producer = afterOneTransactionIn(FIRST);
        state.apply(new RaiseFeatureLevel("", ClusterImage.ORDERED_TRANSACTIONS_LEVEL));

        // when
        var next = producer(end(producer, true));

        // then
        assertThat(transactions().decided(producer).unmarked()).containsExactly(FIRST);
        assertThat(transactions().expects(next, FIRST)).isFalse();
    }

    @Test
    void aNewProducerGetsTheEpochAfterThatOfTheAbortMarkers() {
        // given
        state.apply(new RaiseFeatureLevel("", ClusterImage.ORDERED_TRANSACTIONS_LEVEL));
        var first = begun();
        join(first, FIRST);

        // when
        var second = begun();

        // then
        assertThat(transactions().decided(first).markerEpoch()).isEqualTo(first.next().epoch());
        assertThat(second).isEqualTo(first.next().next());
    }
}
