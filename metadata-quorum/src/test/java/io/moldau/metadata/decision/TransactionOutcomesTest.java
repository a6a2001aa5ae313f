package io.moldau.metadata.decision;

import static io.moldau.metadata.ConfirmedMarkers.LostMarker.ABORT;
import static io.moldau.metadata.ConfirmedMarkers.LostMarker.COMMIT;
import static io.moldau.metadata.ConfirmedMarkers.LostMarker.NONE;
import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ConfirmedMarkers.LostMarker;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.LogPosition;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TxnMarker;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionOutcomes;
import io.moldau.metadata.TransactionSpan;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePSet;

/// The transaction with the number `n` has one record, with the sequence `n` at the offset `2n`.
class TransactionOutcomesTest {
    private static final String ID = "billing";
    private static final PartitionId PARTITION = new PartitionId(id(1), 0);
    private static final int LEADER_EPOCH = 3;

    private final MetadataState state = new MetadataState();
    private ProducerEpoch producer;
    private int transactions;

    private void start(int level) {
        state.apply(node(1, 7, null));
        state.apply(topic("t", 1, 1, 1));
        state.apply(new RaiseFeatureLevel("", level));
        assertThat(state.image().featureLevel()).isEqualTo(level);
        producer = assigned(state.apply(new InitProducerId(ID, 60_000, null, 0)));
    }

    private static ProducerEpoch assigned(Outcome outcome) {
        return ((Outcome.ProducerEpochAssigned) outcome).producer();
    }

    /// Returns the producer ID and epoch of the transaction's records.
    private ProducerEpoch transact(boolean isCommit, boolean bumpsEpoch, TransactionSpan span) {
        var writer = producer;
        state.apply(new AddPartitionsToTxn(ID, writer, List.of(PARTITION), List.of(), 0));
        producer = assigned(state.apply(new EndTransaction(ID, writer, isCommit, bumpsEpoch, 0)));
        state.apply(new ConfirmTxnMarkers(List.of(new TxnMarker(writer, PARTITION, span))));
        transactions++;
        return writer;
    }

    private void transactInEpoch(boolean... commits) {
        for (boolean isCommit : commits) {
            var end = new LogPosition(LEADER_EPOCH, 2L * transactions + 1);
            transact(
                    isCommit, false, new TransactionSpan(startOf(transactions), end, transactions));
        }
    }

    private static LogPosition startOf(int transaction) {
        return new LogPosition(LEADER_EPOCH, 2L * transaction);
    }

    private TransactionOutcomes outcomes() {
        return state.image().transactions().outcomes();
    }

    private LostMarker lostMarker(int first, int last) {
        return outcomes().lostMarker(producer, PARTITION, startOf(first), last);
    }

    private LostMarker lostMarker(int transaction) {
        return lostMarker(transaction, transaction);
    }

    @Test
    void eachTransactionOfAnEpochKeepsItsOwnOutcome() {
        start(FeatureLevel.NEWEST);

        transactInEpoch(true, true, false, false, true);

        assertThat(List.of(0, 1, 2, 3, 4, 5))
                .map(this::lostMarker)
                .containsExactly(COMMIT, COMMIT, ABORT, ABORT, COMMIT, NONE);
    }

    @Test
    void aTransactionAtTheOffsetOfALostOneIsStillOpen() {
        start(FeatureLevel.NEWEST);

        transactInEpoch(true);

        var reused = new LogPosition(LEADER_EPOCH + 1, 0);
        assertThat(outcomes().lostMarker(producer, PARTITION, reused, 0)).isEqualTo(NONE);
    }

    @Test
    void aCommitDoesNotIncludeTheBatchesOfALaterAbortedOrOpenTransaction() {
        start(FeatureLevel.NEWEST);

        transactInEpoch(true, false, true);

        assertThat(lostMarker(0, 1)).isEqualTo(ABORT);
        assertThat(lostMarker(2, 3)).isEqualTo(NONE);
    }

    @Test
    void theFirstCommitIsKnownEvenIfTheConfirmingLeaderDidNotSeeItsRecords() {
        start(FeatureLevel.NEWEST);
        var end = new LogPosition(LEADER_EPOCH + 1, 2);

        transact(true, false, new TransactionSpan(end, end, 0));

        assertThat(lostMarker(0)).isEqualTo(COMMIT);
    }

    @Test
    void aCommitMaySpanTheLastSequence() {
        start(FeatureLevel.NEWEST);

        transact(true, false, new TransactionSpan(startOf(0), startOf(5), 2));

        assertThat(lostMarker(0, Integer.MAX_VALUE)).isEqualTo(COMMIT);
    }

    @Test
    void aMarkerWithoutASpanIsNotCoveredByTheNextCommit() {
        start(FeatureLevel.NEWEST);
        transactInEpoch(true);
        transact(false, false, null);

        transactInEpoch(true);

        assertThat(lostMarker(1)).isEqualTo(ABORT);
        assertThat(lostMarker(2)).isEqualTo(COMMIT);
    }

    @Test
    void theOldestRunsOfAPartitionAreDroppedAndCountAsAborted() {
        start(FeatureLevel.NEWEST);

        for (int i = 0; i < 129; i++) {
            transactInEpoch(true, false);
        }

        assertThat(List.of(0, 1, 2, 3))
                .map(this::lostMarker)
                .containsExactly(ABORT, ABORT, COMMIT, ABORT);
    }

    @Test
    void eachBumpedEpochKeepsItsOutcome() {
        start(FeatureLevel.NEWEST);
        var commits = List.of(true, true, false, true, false);
        var epochs = new ArrayList<ProducerEpoch>();

        commits.forEach(isCommit -> epochs.add(transact(isCommit, true, null)));

        assertThat(epochs).map(outcomes()::isCommitted).isEqualTo(commits);
        assertThat(outcomes().isCommitted(producer)).isFalse();
    }

    @Test
    void aCommitWithAnEpochBumpDoesNotCoverEarlierTransactionsOfTheEpoch() {
        start(FeatureLevel.NEWEST);
        transactInEpoch(false);

        var writer = transact(true, true, null);

        assertThat(outcomes().isCommitted(writer)).isFalse();
    }

    @Test
    void theOutcomesOfADeletedTopicAreDropped() {
        start(FeatureLevel.NEWEST);
        transactInEpoch(true);

        state.apply(new DeleteTopic(PARTITION.topicId()));

        assertThat(lostMarker(0)).isEqualTo(NONE);
    }

    @Test
    void onlyRecentProducersAreKeptAlsoInASnapshot() throws IOException {
        // given
        start(FeatureLevel.NEWEST);
        var outcomes = outcomes();
        var span = new TransactionSpan(startOf(0), startOf(1), 0);
        for (long id = 0; id < 25_000; id++) {
            var each = new ProducerEpoch(id, (short) 0);
            var ended = new DecidedTransaction(ID, each, each.epoch(), true, HashTreePSet.empty());
            outcomes = outcomes.withCommitted(each).withMarker(ended, PARTITION, span);
        }
        var written = outcomes;
        var snapshot = new ByteArrayOutputStream();

        // when
        try (var offsets = state.offsetTable().capture()) {
            SnapshotCodec.write(
                    new ImageEdit(state.image()).changeOutcomes(_ -> written).build(),
                    offsets,
                    snapshot);
        }
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(snapshot.toByteArray()));

        // then
        assertThat(restored.image().transactions().outcomes()).isEqualTo(written);
        var producers =
                Stream.of(9_999, 10_000, 24_999)
                        .map(id -> new ProducerEpoch(id, (short) 0))
                        .toList();
        assertThat(producers).map(written::isCommitted).containsExactly(false, true, true);
        assertThat(producers)
                .map(each -> written.lostMarker(each, PARTITION, startOf(0), 0))
                .containsExactly(NONE, COMMIT, COMMIT);
    }

    @Test
    void nothingIsRecordedBeforeTheFeatureLevel() {
        start(FeatureLevel.TRANSACTION_OUTCOMES.number() - 1);
        var empty = outcomes();

        transact(true, true, null);
        transactInEpoch(true);

        assertThat(outcomes()).isEqualTo(empty);
    }
}
