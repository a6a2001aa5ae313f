package io.moldau.broker.api.txn;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.txn.PrematureCommitDetector;
import io.moldau.broker.txn.StaleEndErrors;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.ProducerEpoch;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `EndTxn`, API key 26, versions 0–5: commits or aborts a transaction. The response is sent when
/// the decision is durable; the partition leaders write the markers asynchronously.
///
/// - v2: PRODUCER_FENCED replaces INVALID_PRODUCER_EPOCH (KIP-588)
/// - v3: flexible versions
/// - v5: the producer epoch is bumped and returned in the response (KIP-890)
public final class EndTxnHandler implements RequestHandler<EndTxnRequestData, EndTxnResponseData> {
    private static final short FENCED_VERSION = 2;
    private static final short EPOCH_BUMP_VERSION = 5;

    private final TransactionCoordinator transactions;
    private final PrematureCommitDetector prematureCommits = new PrematureCommitDetector();
    private final StaleEndErrors staleEnds = new StaleEndErrors();

    public EndTxnHandler(TransactionCoordinator transactions) {
        this.transactions = transactions;
    }

    @Override
    public CompletableFuture<EndTxnResponseData> handle(
            RequestContext context, EndTxnRequestData request) {
        boolean bumpsEpoch = context.apiVersion() >= EPOCH_BUMP_VERSION;
        var sender = new ProducerEpoch(request.producerId(), request.producerEpoch());
        return transactions
                .end(
                        request.transactionalId(),
                        sender,
                        request.committed(),
                        bumpsEpoch,
                        context.producerRequest())
                .thenApply(outcome -> {
                    var response = new EndTxnResponseData();
                    return switch (outcome) {
                        case Outcome.ProducerEpochAssigned(var producer) when bumpsEpoch -> {
                            if (!request.committed()) {
                                staleEnds.onAbortedBy(sender);
                            }
                            yield response.setProducerId(producer.producerId())
                                    .setProducerEpoch(producer.epoch());
                        }
                        case Outcome.Accepted _ -> response;
                        // Without an epoch bump, this is a retry even if the first request had one.
                        case Outcome.Rejected(var error, _)
                                when error == Errors.INVALID_TXN_STATE
                                        && !bumpsEpoch
                                        && transactions.hasEnded(
                                                request.transactionalId(),
                                                sender,
                                                request.committed()) ->
                                response;
                        case Outcome.Rejected(var error, _)
                                when error == Errors.INVALID_TXN_STATE
                                        && bumpsEpoch
                                        && prematureCommits.isFirstAttempt(sender) ->
                                response.setErrorCode(Errors.CONCURRENT_TRANSACTIONS.code());
                        case Outcome.Rejected(var error, _) when bumpsEpoch && isStale(error) -> {
                            var current = transactions.stateOf(request.transactionalId());
                            yield response.setErrorCode(
                                    staleEnds
                                            .errorFor(error, sender, request.committed(), current)
                                            .code());
                        }
                        case Outcome.Rejected(var error, _) ->
                                response.setErrorCode(
                                        TransactionErrors.forVersion(FENCED_VERSION, context, error)
                                                .code());
                    };
                });
    }

    private static boolean isStale(Errors error) {
        return error == Errors.PRODUCER_FENCED || error == Errors.INVALID_PRODUCER_ID_MAPPING;
    }

    @Override
    public EndTxnResponseData errorResponse(
            EndTxnRequestData request, Errors error, String message) {
        return new EndTxnResponseData().setErrorCode(error.code());
    }
}
