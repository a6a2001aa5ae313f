package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ExpireTransactionalIds;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TxnMarker;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TransactionsImage;
import io.moldau.metadata.machine.MetadataState;
import java.util.ArrayList;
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
    void createTopicWithTwoPartitions() {
        state.apply(node(1, 7, null));
        state.apply(topic("t", 1, 2, 1));
    }

    private Outcome initProducerId(ProducerEpoch current) {
        return state.apply(new InitProducerId(ID, 60_000, current, ++nowMs));
    }

    private ProducerEpoch newProducer() {
        return producer(initProducerId(null));
    }

    private Outcome addPartitions(ProducerEpoch producer, PartitionId... partitions) {
        return state.apply(
                new AddPartitionsToTxn(ID, producer, List.of(partitions), List.of(), ++nowMs));
    }

    private Outcome end(ProducerEpoch producer, boolean isCommit) {
        return state.apply(new EndTransaction(ID, producer, isCommit, true, ++nowMs));
    }

    /// Ends the transaction as clients before KIP-890 do.
    private Outcome endWithoutEpochBump(ProducerEpoch producer, boolean isCommit) {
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
        return state.apply(new TxnOffsetCommit(ID, producer, true, offsets.toBlock(), nowMs));
    }

    private void confirmMarkers(ProducerEpoch producer, PartitionId... partitions) {
        state.apply(
                new ConfirmTxnMarkers(
                        List.of(partitions).stream()
                                .map(p -> new TxnMarker(producer, p))
                                .toList()));
    }

    private static ProducerEpoch producer(Outcome outcome) {
        return ((Outcome.ProducerEpochAssigned) outcome).producer();
    }

    private static Errors error(Outcome outcome) {
        return outcome instanceof Outcome.Rejected refused ? refused.error() : Errors.NONE;
    }

    private TransactionsImage transactions() {
        return state.image().transactions();
    }

    @Test
    void theCommitsOfOneEpochHaveDifferentTimesAlthoughTheClockGoesBack() {
        state.apply(new RaiseFeatureLevel(state.image().clusterId(), FeatureLevel.NEWEST));
        var producer = newProducer();
        var timesMs = new ArrayList<Long>();

        for (int i = 0; i < 3; i++) {
            nowMs = 2_000;
            addPartitions(producer, FIRST, SECOND);
            endWithoutEpochBump(producer, true);
            confirmMarkers(producer, FIRST);
            timesMs.add(transactions().decided(producer).decidedMs());
            confirmMarkers(producer, SECOND);
        }

        assertThat(timesMs).containsExactly(2_002L, 2_003L, 2_004L);
    }

    @Test
    void aNewProducerFencesThePreviousOne() {
        // given
        var first = newProducer();
        addPartitions(first, FIRST);

        // when
        var second = newProducer();

        // then
        assertThat(second).isEqualTo(first.next());
        assertThat(error(addPartitions(first, SECOND))).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(error(end(first, true))).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(error(initProducerId(first))).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(transactions().decided(first).isCommit()).isFalse();
        assertThat(transactions().decided(first).markerEpoch()).isEqualTo(second.epoch());
    }

    @Test
    void eachTransactionHasAnEpochOfItsOwn() {
        // given
        var first = newProducer();
        addPartitions(first, FIRST);

        // when
        var second = producer(end(first, true));

        // then
        assertThat(second).isEqualTo(first.next());
        assertThat(error(addPartitions(first, FIRST))).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(error(addPartitions(second, FIRST))).isEqualTo(Errors.NONE);
    }

    @Test
    void offsetsTakeEffectOnlyOnCommit() {
        // given
        var first = newProducer();
        commit(first, 10);
        assertThat(state.offsets().get("g", "t", 0)).isNull();
        assertThat(transactions().unstablePartitions("g")).containsExactly(FIRST);

        // when
        var second = producer(end(first, true));
        commit(second, 20);
        end(second, false);

        // then
        assertThat(state.offsets().get("g", "t", 0).offset()).isEqualTo(10);
        assertThat(transactions().unstablePartitions("g")).isEmpty();
    }

    @Test
    void aRetriedEndTxnHasTheSameOutcome() {
        // given
        var first = newProducer();
        commit(first, 10);
        var next = producer(end(first, true));

        // when
        var again = end(first, true);
        var conflicting = end(first, false);

        // then
        assertThat(producer(again)).isEqualTo(next);
        assertThat(error(conflicting)).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void anEndWithAnEpochBumpIsNoRetryOfOneWithout() {
        // given
        state.apply(
                new MetadataCommand.RaiseFeatureLevel(
                        state.image().clusterId(), FeatureLevel.STRICT_END_RETRIES.number()));
        var first = newProducer();
        addPartitions(first, FIRST);
        endWithoutEpochBump(first, false);

        // when
        var second = producer(end(first, false));
        addPartitions(second, SECOND);
        endWithoutEpochBump(second, true);
        var emptyCommit = end(second, true);

        // then
        assertThat(second).isEqualTo(first.next());
        assertThat(error(emptyCommit)).isEqualTo(Errors.INVALID_TXN_STATE);
    }

    /// Classic bug 16 (KIP-890, KAFKA-17754): a delayed EndTxn request ended the next transaction.
    @Test
    void aDelayedEndTxnDoesNotAffectTheNextTransaction() {
        // given
        var first = newProducer();
        addPartitions(first, FIRST);
        var second = producer(end(first, true));
        addPartitions(second, FIRST);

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
        var producer = newProducer();
        while (!producer.isExhausted()) {
            producer = producer(end(producer, false));
        }
        addPartitions(producer, FIRST);

        // when
        var next = producer(end(producer, true));

        // then
        assertThat(producer.epoch()).isEqualTo((short) 32_766);
        assertThat(next.producerId()).isGreaterThan(producer.producerId());
        assertThat(next.epoch()).isZero();
        assertThat(transactions().decided(producer).markerEpoch()).isEqualTo(Short.MAX_VALUE);
        assertThat(producer(end(producer, true))).isEqualTo(next);
        assertThat(error(addPartitions(producer, FIRST)))
                .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        assertThat(error(addPartitions(next, FIRST))).isEqualTo(Errors.NONE);
    }

    @Test
    void aProducerThatStaysInItsEpochWaitsForItsMarkers() {
        // given
        var producer = newProducer();
        addPartitions(producer, FIRST, SECOND);
        assertThat(producer(endWithoutEpochBump(producer, true))).isEqualTo(producer);

        // when
        var early = addPartitions(producer, FIRST);
        confirmMarkers(producer, FIRST);
        var stillEarly = addPartitions(producer, FIRST);
        confirmMarkers(producer, SECOND);

        // then
        assertThat(error(early)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(error(stillEarly)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(error(addPartitions(producer, FIRST))).isEqualTo(Errors.NONE);
    }

    @Test
    void transactionsWithPendingMarkersAreBounded() {
        // given
        var producer = newProducer();

        // when
        int ended = 0;
        while (error(addPartitions(producer, FIRST)) == Errors.NONE) {
            producer = producer(end(producer, true));
            ended++;
        }

        // then
        assertThat(ended).isEqualTo(5);
        assertThat(error(addPartitions(producer, FIRST))).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    }

    /// Commits one transaction at the feature level at which nodes of the previous release start
    /// transactions without a command.
    private ProducerEpoch afterOneTransactionIn(PartitionId... partitions) {
        state.apply(new RaiseFeatureLevel("", FeatureLevel.EXPECTED_PARTITIONS.number()));
        var producer = newProducer();
        addPartitions(producer, partitions);
        var next = producer(end(producer, true));
        confirmMarkers(producer, partitions);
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
    void aTransactionStartedWithoutACommandGetsMarkers() {
        // given
        var producer = afterOneTransactionIn(FIRST, SECOND);

        // when
        end(producer, true);

        // then
        var decided = transactions().decided(producer);
        assertThat(decided.isCommit()).isTrue();
        assertThat(decided.pendingMarkers()).containsExactlyInAnyOrder(FIRST, SECOND);
    }

    @Test
    void aNewProducerAbortsATransactionStartedWithoutACommand() {
        // given
        var producer = afterOneTransactionIn(FIRST);

        // when
        var newInstance = newProducer();

        // then
        assertThat(transactions().decided(producer).isCommit()).isFalse();
        assertThat(transactions().expects(newInstance, FIRST)).isFalse();
    }

    @Test
    void writingToOtherPartitionsClearsTheExpectedPartitions() {
        // given
        var producer = afterOneTransactionIn(FIRST);
        addPartitions(producer, SECOND);

        // when
        var next = producer(end(producer, true));

        // then
        assertThat(transactions().decided(producer).pendingMarkers()).contains(FIRST, SECOND);
        assertThat(transactions().expects(next, FIRST)).isFalse();
        assertThat(transactions().expects(next, SECOND)).isFalse();
    }

    @Test
    void anUnusedPartitionIsEventuallyNoLongerExpected() {
        // given
        var producer = afterOneTransactionIn(FIRST);

        // when
        int ended = 0;
        while (transactions().expects(producer, FIRST)) {
            var next = producer(end(producer, true));
            confirmMarkers(producer, FIRST);
            producer = next;
            ended++;
        }

        // then
        assertThat(ended).isBetween(1, 64);
    }

    @Test
    void deletingATopicRemovesItsExpectedPartitions() {
        // given
        var producer = afterOneTransactionIn(FIRST);

        // when
        state.apply(new DeleteTopic(id(1)));

        // then
        assertThat(transactions().expects(producer, FIRST)).isFalse();
    }

    @Test
    void aTransactionThatNeverStartedCanBeAbortedButNotCommitted() {
        // given
        var producer = newProducer();

        // when
        var committed = end(producer, true);
        var aborted = end(producer, false);

        // then
        assertThat(error(committed)).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(producer(aborted)).isEqualTo(producer.next());
    }

    /// KIP-360: a producer that retries after a lost response is not fenced.
    @Test
    void anEpochBumpCanBeRetried() {
        // given
        var first = newProducer();

        // when
        var second = producer(initProducerId(first));
        var again = producer(initProducerId(first));

        // then
        assertThat(second).isEqualTo(first.next());
        assertThat(again).isEqualTo(second);
    }

    @Test
    void deletingATopicRemovesItsPendingMarkers() {
        // given
        var first = newProducer();
        addPartitions(first, FIRST);
        var second = producer(end(first, true));
        addPartitions(second, FIRST);

        // when
        state.apply(new DeleteTopic(id(1)));

        // then
        assertThat(transactions().allMarkersWritten(ID)).isTrue();
        end(second, true);
        assertThat(transactions().allMarkersWritten(ID)).isTrue();
    }

    @Test
    void onlyInactiveTransactionalIdsExpire() {
        // given
        var producer = newProducer();
        addPartitions(producer, FIRST);

        // when
        state.apply(new ExpireTransactionalIds(List.of(ID), nowMs));
        boolean whileOpen = transactions().get(ID) != null;
        end(producer, true);
        state.apply(new ExpireTransactionalIds(List.of(ID), nowMs));
        boolean whileMarkersPending = transactions().get(ID) != null;
        confirmMarkers(producer, FIRST);
        state.apply(new ExpireTransactionalIds(List.of(ID), nowMs - 1));
        boolean whileRecentlyUsed = transactions().get(ID) != null;
        state.apply(new ExpireTransactionalIds(List.of(ID), nowMs));

        // then
        assertThat(List.of(whileOpen, whileMarkersPending, whileRecentlyUsed)).containsOnly(true);
        assertThat(transactions().get(ID)).isNull();
        assertThat(newProducer().producerId()).isGreaterThan(producer.producerId());
    }

    @Test
    void aTransactionExpectedAtLevel4GetsMarkersAtLevel5AndNoOtherIsExpected() {
        // given
        var producer = afterOneTransactionIn(FIRST);
        state.apply(new RaiseFeatureLevel("", FeatureLevel.ORDERED_TRANSACTIONS.number()));

        // when
        var next = producer(end(producer, true));

        // then
        assertThat(transactions().decided(producer).pendingMarkers()).containsExactly(FIRST);
        assertThat(transactions().expects(next, FIRST)).isFalse();
    }

    @Test
    void aNewProducerGetsTheEpochAfterThatOfTheAbortMarkers() {
        // given
        state.apply(new RaiseFeatureLevel("", FeatureLevel.ORDERED_TRANSACTIONS.number()));
        var first = newProducer();
        addPartitions(first, FIRST);

        // when
        var second = newProducer();

        // then
        assertThat(transactions().decided(first).markerEpoch()).isEqualTo(first.next().epoch());
        assertThat(second).isEqualTo(first.next().next());
    }
}
