package io.moldau.broker.api.txn;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static io.moldau.broker.api.HandlerFixture.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.txn.TransactionFixture;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitProducerIdHandlerTest {
    private static final int LATEST = 5;

    @TempDir private Path directory;
    private TransactionFixture fixture;
    private InitProducerIdHandler handler;

    @BeforeEach
    void open() {
        fixture = new TransactionFixture(directory);
        handler = newHandler();
    }

    private InitProducerIdHandler newHandler() {
        var ids =
                new ProducerIdManager(
                        TransactionFixture.NODE, HandlerFixture.metadata(fixture.store));
        return new InitProducerIdHandler(ids, fixture.transactions);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void everyProducerGetsAUniqueIdAtEveryVersion() {
        var ids = new HashSet<Long>();
        for (int version = 0; version <= LATEST; version++) {
            var response = call(handler, version, request());
            assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
            assertThat(response.producerEpoch()).isZero();
            ids.add(response.producerId());
        }
        assertThat(ids).hasSize(LATEST + 1).allMatch(id -> id >= 0);
    }

    @Test
    void oneCommandAllocatesABlockOfIds() {
        // when
        for (int i = 0; i <= ClusterImage.PRODUCER_ID_BLOCK_SIZE; i++) {
            call(handler, LATEST, request());
        }

        // then
        assertThat(fixture.store.applied().stream().filter(AllocateProducerIds.class::isInstance))
                .hasSize(2);
    }

    @Test
    void requestsShareTheBlockAllocationInFlight() {
        // given
        fixture.store.hold();
        var responses = new ArrayList<CompletableFuture<InitProducerIdResponseData>>();
        for (int i = 0; i < ClusterImage.PRODUCER_ID_BLOCK_SIZE + 5; i++) {
            responses.add(start(handler, LATEST, request()));
        }
        assertThat(fixture.store.heldCount()).isEqualTo(1);

        // when
        fixture.store.release();

        // then
        assertThat(responses).allMatch(CompletableFuture::isDone);
        assertThat(responses.stream().map(response -> response.join().producerId()))
                .doesNotHaveDuplicates();
    }

    @Test
    void aRestartedNodeReusesNoId() {
        // given
        var before = call(handler, LATEST, request()).producerId();
        var restarted = newHandler();

        // when
        var after = call(restarted, LATEST, request()).producerId();

        // then
        assertThat(after).isGreaterThan(before);
    }

    @Test
    void aRejectedAllocationIsARetriableError() {
        // given
        var rejectingStore =
                new MetadataStore() {
                    @Override
                    public CommittedOffsets offsets() {
                        return fixture.store.offsets();
                    }

                    @Override
                    public CompletableFuture<?> barrier() {
                        return fixture.store.barrier();
                    }

                    @Override
                    public ClusterImage image() {
                        return fixture.store.image();
                    }

                    @Override
                    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
                        return CompletableFuture.completedFuture(
                                new Outcome.Rejected(Errors.STALE_BROKER_EPOCH, "restarted"));
                    }
                };

        // when
        var response =
                new ProducerIdManager(
                                TransactionFixture.NODE, HandlerFixture.metadata(rejectingStore))
                        .next();

        // then
        assertThatThrownBy(response::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(RetriableException.class);
    }

    @Test
    void anIdempotentProducerWithAnIdGetsANewId() {
        // when
        var response =
                call(handler, LATEST, request().setProducerId(77).setProducerEpoch((short) 3));

        // then
        assertThat(response.producerId()).isNotEqualTo(77);
        assertThat(response.producerEpoch()).isZero();
    }

    @Test
    void rejectsAnIdWithoutAnEpochAndViceVersa() {
        // when
        var noEpoch = call(handler, LATEST, request().setProducerId(77));
        var noId = call(handler, LATEST, request().setProducerEpoch((short) 3));

        // then
        assertThat(List.of(noEpoch, noId))
                .extracting(rejected -> error(rejected.errorCode()))
                .containsOnly(Errors.INVALID_REQUEST);
    }

    @Test
    void theLatestProducerOfATransactionalIdFencesThePreviousOne() {
        // when
        var first = call(handler, LATEST, request().setTransactionalId("tx"));
        var second = call(handler, LATEST, request().setTransactionalId("tx"));
        var fenced =
                call(
                        handler,
                        LATEST,
                        request()
                                .setTransactionalId("tx")
                                .setProducerId(first.producerId())
                                .setProducerEpoch(first.producerEpoch()));

        // then
        assertThat(second.producerId()).isEqualTo(first.producerId());
        assertThat(second.producerEpoch()).isEqualTo((short) (first.producerEpoch() + 1));
        assertThat(error(fenced.errorCode())).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void rejectsAnEmptyTransactionalIdAndAnExcessiveTimeout() {
        // when
        var emptyId = call(handler, LATEST, request().setTransactionalId(""));
        var longTimeout =
                call(
                        handler,
                        LATEST,
                        request().setTransactionalId("tx").setTransactionTimeoutMs(900_001));

        // then
        assertThat(error(emptyId.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(longTimeout.errorCode())).isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT);
    }

    private static InitProducerIdRequestData request() {
        return new InitProducerIdRequestData()
                .setTransactionalId(null)
                .setTransactionTimeoutMs(60_000);
    }
}
