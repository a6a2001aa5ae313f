package io.moldau.broker.api.txn;

import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.text.ClientRegex;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.env.Clock;
import io.moldau.metadata.TransactionImage;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/// `ListTransactions`, API key 66, versions 0–2: returns the transactional ids that this node
/// coordinates. Tools send the request to every node.
///
/// - v1: filter by the minimum duration of the open transaction (KIP-994)
/// - v2: filter by an RE2 regular expression on the transactional id (KIP-1152)
public record ListTransactionsHandler(
        TransactionCoordinator transactions, MetadataAccess metadata, Clock clock)
        implements RequestHandler<ListTransactionsRequestData, ListTransactionsResponseData> {
    private static final List<String> STATES =
            List.of(
                    "Empty",
                    "Ongoing",
                    "PrepareCommit",
                    "PrepareAbort",
                    "CompleteCommit",
                    "CompleteAbort",
                    "Dead",
                    "PrepareEpochFence");

    @Override
    public CompletableFuture<ListTransactionsResponseData> handle(
            RequestContext context, ListTransactionsRequestData request) {
        Predicate<TransactionImage> predicate;
        try {
            predicate = filter(request);
        } catch (PatternSyntaxException _) {
            return reject(request, Errors.INVALID_REGULAR_EXPRESSION, null);
        }
        // Another node may have acknowledged records of a transaction that is not applied here yet.
        return transactions
                .barrier()
                .thenApplyAsync(
                        _ -> list(request, predicate),
                        hasPattern(request)
                                ? Futures.BACKGROUND_EXECUTOR
                                : context.connection().requestExecutor());
    }

    private ListTransactionsResponseData list(
            ListTransactionsRequestData request, Predicate<TransactionImage> predicate) {
        var all = metadata.image().transactions();
        var response = new ListTransactionsResponseData();
        request.stateFilters().stream()
                .filter(state -> !STATES.contains(state))
                .forEach(response.unknownStateFilters()::add);
        var states = new HashSet<>(request.stateFilters());
        for (var transaction : transactions.ownedTransactions()) {
            var state = all.stateOf(transaction);
            if (predicate.test(transaction) && (states.isEmpty() || states.contains(state))) {
                response.transactionStates()
                        .add(
                                new TransactionState()
                                        .setTransactionalId(transaction.transactionalId())
                                        .setProducerId(transaction.producer().producerId())
                                        .setTransactionState(state));
            }
        }
        return response;
    }

    private static boolean hasPattern(ListTransactionsRequestData request) {
        return request.transactionalIdPattern() != null
                && !request.transactionalIdPattern().isEmpty();
    }

    private Predicate<TransactionImage> filter(ListTransactionsRequestData request) {
        var producers = new HashSet<>(request.producerIdFilters());
        long startedBefore = clock.wallMs() - request.durationFilter();
        Predicate<TransactionImage> predicate =
                transaction ->
                        producers.isEmpty()
                                || producers.contains(transaction.producer().producerId());
        if (request.durationFilter() >= 0) {
            predicate =
                    predicate.and(transaction ->
                            transaction.open() != null
                                    && transaction.open().startedAtMs() < startedBefore);
        }
        if (hasPattern(request)) {
            var ids = ClientRegex.compile(request.transactionalIdPattern());
            predicate = predicate.and(transaction -> ids.matches(transaction.transactionalId()));
        }
        return predicate;
    }

    @Override
    public ListTransactionsResponseData errorResponse(
            ListTransactionsRequestData request, Errors error, String message) {
        return new ListTransactionsResponseData().setErrorCode(error.code());
    }
}
