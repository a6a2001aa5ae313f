package io.moldau.broker.txn;

import static io.moldau.broker.txn.TransactionFixture.NODE;
import static io.moldau.broker.txn.TransactionFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.api.txn.DescribeTransactionsHandler;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.ProducerEpochAssigned;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Node 1 is paused while it holds a request of a producer that keeps its epoch. The producer
/// continues at node 2, and begins its next transaction. Then node 1 resumes.
class FormerCoordinatorTest {
    private static final String ID = "orders";
    private static final int OTHER = 2;

    @TempDir Path directory;

    @SuppressWarnings("ImmutableEnumChecker")
    enum Request {
        COMMIT((coordinator, producer) -> coordinator.end(ID, producer, true, false, REQUEST)),
        ABORT((coordinator, producer) -> coordinator.end(ID, producer, false, false, REQUEST)),
        ADD_GROUP((coordinator, producer) ->
                coordinator.addToTransaction(ID, producer, List.of(), List.of("late"), REQUEST)),
        INIT((coordinator, _) -> coordinator.initProducer(ID, 60_000, null));

        final BiFunction<TransactionCoordinator, ProducerEpoch, CompletableFuture<Outcome>> send;

        Request(
                BiFunction<TransactionCoordinator, ProducerEpoch, CompletableFuture<Outcome>>
                        send) {
            this.send = send;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLateRequestDoesNotChangeTheNextTransaction(Request request) {
        try (var fixture = new TransactionFixture(directory)) {
            var producer = beginTransaction(fixture, List.of(NODE, OTHER));
            fixture.store.hold();
            var late = request.send.apply(fixture.transactions, producer);
            var next = continueAtOtherNode(fixture, producer);

            fixture.store.release();

            assertThat(transaction(fixture)).isEqualTo(next);
            assertThat(((Outcome.Rejected) late.join()).error()).isEqualTo(Errors.NOT_COORDINATOR);
        }
    }

    @Test
    void aNodeThatIsTheCoordinatorAgainRejectsARequestFromItsEarlierTerm() {
        try (var fixture = new TransactionFixture(directory)) {
            var producer = beginTransaction(fixture, List.of(NODE));
            var next = continueAtOtherNode(fixture, producer);
            fixture.store.apply(
                    new UnfenceNode(NODE, fixture.store.image().node(NODE).nodeEpoch()));

            var outcome = Request.COMMIT.send.apply(fixture.transactions, producer).join();

            assertThat(transaction(fixture)).isEqualTo(next);
            assertThat(((Outcome.Rejected) outcome).error())
                    .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        }
    }

    @Test
    void aLateTimeoutDoesNotAbortTheNextTransaction() {
        try (var fixture = new TransactionFixture(directory)) {
            var producer = beginTransaction(fixture, List.of(NODE, OTHER));
            fixture.store.hold();
            fixture.abortTimedOut(Long.MAX_VALUE);
            assertThat(fixture.store.heldCount()).isOne();
            var next = continueAtOtherNode(fixture, producer);

            fixture.store.release();

            assertThat(transaction(fixture)).isEqualTo(next);
        }
    }

    @Test
    void aDescriptionWaitsForTheCurrentMetadata() {
        try (var fixture = new TransactionFixture(directory)) {
            var producer = beginTransaction(fixture, List.of(NODE, OTHER));
            var handler =
                    new DescribeTransactionsHandler(
                            fixture.transactions, HandlerFixture.metadata(fixture.store));
            fixture.store.hold();
            var response =
                    HandlerFixture.start(
                            handler,
                            0,
                            new DescribeTransactionsRequestData().setTransactionalIds(List.of(ID)));
            continueAtOtherNode(fixture, producer);

            fixture.store.release();

            assertThat(response.join().transactionStates().getFirst().errorCode())
                    .isEqualTo(Errors.NOT_COORDINATOR.code());
        }
    }

    @Test
    void aFencedNodeDoesNotServeAnIdWhosePartitionHasNoLeader() {
        try (var fixture = new TransactionFixture(directory)) {
            var producer = beginTransaction(fixture, List.of(NODE));
            var next = continueAtOtherNode(fixture, producer);

            var outcome = fixture.transactions.end(ID, producer, true, false, REQUEST).join();

            assertThat(transaction(fixture)).isEqualTo(next);
            assertThat(((Outcome.Rejected) outcome).error()).isEqualTo(Errors.NOT_COORDINATOR);
        }
    }

    private static ProducerEpoch beginTransaction(
            TransactionFixture fixture, List<Integer> replicas) {
        fixture.store
                .withNode(OTHER)
                .apply(
                        new CreateTopic(
                                Topic.TRANSACTION_STATE_TOPIC_NAME,
                                Uuid.randomUuid(),
                                -1,
                                (short) -1,
                                List.of(replicas),
                                Map.of(),
                                1));
        var outcome = fixture.transactions.initProducer(ID, 60_000, null).join();
        var producer = ((ProducerEpochAssigned) outcome).producer();
        fixture.transactions
                .addToTransaction(ID, producer, List.of(), List.of("first"), REQUEST)
                .join();
        return producer;
    }

    /// Returns the state with the producer's next transaction.
    private static TransactionImage continueAtOtherNode(
            TransactionFixture fixture, ProducerEpoch producer) {
        fixture.store.fence(NODE);
        fixture.store.apply(new EndTransaction(ID, producer, true, false, 1));
        fixture.store.apply(new AddPartitionsToTxn(ID, producer, List.of(), List.of("next"), 2));
        assertThat(transaction(fixture).open().offsets()).containsOnlyKeys("next");
        return transaction(fixture);
    }

    private static TransactionImage transaction(TransactionFixture fixture) {
        return fixture.store.image().transactions().get(ID);
    }
}
