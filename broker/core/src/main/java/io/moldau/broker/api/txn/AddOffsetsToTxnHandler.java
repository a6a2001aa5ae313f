package io.moldau.broker.api.txn;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.metadata.ProducerEpoch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `AddOffsetsToTxn`, API key 25, versions 0–4: adds a group to a transaction, so that the
/// transaction can commit its offsets. Clients from Kafka 4.0 on skip this request (KIP-890).
///
/// - v2: PRODUCER_FENCED replaces INVALID_PRODUCER_EPOCH (KIP-588)
/// - v3: flexible versions
public record AddOffsetsToTxnHandler(TransactionCoordinator transactions)
        implements RequestHandler<AddOffsetsToTxnRequestData, AddOffsetsToTxnResponseData> {
    private static final short FENCED_VERSION = 2;

    @Override
    public CompletableFuture<AddOffsetsToTxnResponseData> handle(
            RequestContext context, AddOffsetsToTxnRequestData request) {
        var id = request.transactionalId();
        var producer = new ProducerEpoch(request.producerId(), request.producerEpoch());
        return transactions
                .addToTransaction(
                        id,
                        producer,
                        List.of(),
                        List.of(request.groupId()),
                        context.producerRequest())
                .thenApply(outcome ->
                        response(
                                TransactionErrors.forVersion(
                                        FENCED_VERSION, context, TransactionErrors.of(outcome))));
    }

    private static AddOffsetsToTxnResponseData response(Errors error) {
        return new AddOffsetsToTxnResponseData().setErrorCode(error.code());
    }

    @Override
    public AddOffsetsToTxnResponseData errorResponse(
            AddOffsetsToTxnRequestData request, Errors error, String message) {
        return response(error);
    }
}
