package io.moldau.broker.api.txn;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.ProducerEpoch;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `InitProducerId`, API key 22, versions 0–5.
///
/// An idempotent producer receives a new producer id with epoch 0 for every request. After a
/// sequence error it bumps its epoch locally (KIP-360).
///
/// A transactional producer receives the producer id of its transactional id, with an epoch that
/// fences the previous producer. An open transaction of that producer is aborted first.
///
/// - v2: flexible versions
/// - v3: the producer's current id and epoch
/// - v4: PRODUCER_FENCED replaces INVALID_PRODUCER_EPOCH (KIP-588)
/// - v5: transaction error codes
public record InitProducerIdHandler(ProducerIdManager ids, TransactionCoordinator transactions)
        implements RequestHandler<InitProducerIdRequestData, InitProducerIdResponseData> {
    private static final short FENCED_VERSION = 4;
    private static final int NONE = -1;

    @Override
    public CompletableFuture<InitProducerIdResponseData> handle(
            RequestContext context, InitProducerIdRequestData request) {
        var transactionalId = request.transactionalId();
        if ((request.producerId() == NONE) != (request.producerEpoch() == NONE)
                || (transactionalId != null && transactionalId.isEmpty())) {
            return CompletableFuture.completedFuture(rejection(Errors.INVALID_REQUEST));
        }
        if (transactionalId != null) {
            return initTransactional(context, request);
        }
        return ids.next().thenApply(id -> response(new ProducerEpoch(id, (short) 0)));
    }

    private CompletableFuture<InitProducerIdResponseData> initTransactional(
            RequestContext context, InitProducerIdRequestData request) {
        if (!transactions.isValidTimeout(request.transactionTimeoutMs())) {
            return CompletableFuture.completedFuture(rejection(Errors.INVALID_TRANSACTION_TIMEOUT));
        }
        var current =
                request.producerId() == NONE
                        ? null
                        : new ProducerEpoch(request.producerId(), request.producerEpoch());
        return transactions
                .initProducer(request.transactionalId(), request.transactionTimeoutMs(), current)
                .thenApply(outcome ->
                        switch (outcome) {
                            case Outcome.ProducerEpochAssigned(var producer) -> response(producer);
                            case Outcome.Rejected(var error, _) ->
                                    rejection(
                                            TransactionErrors.forVersion(
                                                    FENCED_VERSION, context, asFenced(error)));
                            case Outcome.Accepted other ->
                                    throw new IllegalStateException(
                                            "unexpected outcome of a producer initialization: "
                                                    + other);
                        });
    }

    /// Clients do not expect INVALID_PRODUCER_ID_MAPPING in this response.
    private static Errors asFenced(Errors error) {
        return error == Errors.INVALID_PRODUCER_ID_MAPPING ? Errors.PRODUCER_FENCED : error;
    }

    private static InitProducerIdResponseData response(ProducerEpoch producer) {
        return new InitProducerIdResponseData()
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch());
    }

    private static InitProducerIdResponseData rejection(Errors error) {
        return new InitProducerIdResponseData()
                .setErrorCode(error.code())
                .setProducerId(NONE)
                .setProducerEpoch((short) NONE);
    }

    @Override
    public InitProducerIdResponseData errorResponse(
            InitProducerIdRequestData request, Errors error, String message) {
        return rejection(error);
    }
}
