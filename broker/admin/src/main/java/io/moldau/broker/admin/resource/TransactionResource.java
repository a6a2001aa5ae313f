package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.ClusterModel.Transaction;
import io.moldau.broker.admin.model.ClusterModel.TransactionRequest;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TransactionImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// The open transactions.
final class TransactionResource {
    private TransactionResource() {}

    static void register(ApiHandlers handlers) {
        handlers.on(ApiRoutes.TRANSACTIONS, TransactionResource::list);
        handlers.onChange(ApiRoutes.ABORT_TRANSACTION, TransactionResource::abort);
    }

    private static Page<Transaction> list(ApiCall call, PageQuery query) {
        var open =
                call.describable(
                        ResourceType.TRANSACTIONAL_ID,
                        call.image().transactions().active().stream()
                                .filter(each -> each.open() != null)
                                .toList(),
                        TransactionImage::transactionalId);
        var topics =
                call.describable(
                        ResourceType.TOPIC,
                        open.stream().flatMap(each -> topicsOf(call, each)).toList());
        var transactions = new ArrayList<Transaction>();
        for (var each : open) {
            transactions.add(
                    new Transaction(
                            each.transactionalId(),
                            each.producer().producerId(),
                            each.producer().epoch(),
                            each.open().startedAtMs(),
                            each.timeoutMs(),
                            each.open().partitions().size(),
                            topicsOf(call, each).filter(topics::contains).sorted().toList()));
        }
        return Pages.of(
                Transaction.class,
                transactions,
                query,
                Comparator.comparingLong(Transaction::startedAtMs)
                        .thenComparing(Transaction::transactionalId));
    }

    private static Stream<String> topicsOf(ApiCall call, TransactionImage transaction) {
        return transaction.open().partitions().stream()
                .map(partition -> call.image().topicName(partition.topicId()))
                .filter(Objects::nonNull)
                .distinct();
    }

    /// Initializes the transactional id again, as a new producer would. That would also create an
    /// id that does not exist.
    private static void abort(ApiCall call, TransactionRequest request) {
        var id = request.transactionalId();
        call.cluster().catchUp();
        var transaction = call.cluster().image().transactions().get(id);
        if (transaction == null || transaction.open() == null) {
            throw ApiException.of(
                    Errors.TRANSACTIONAL_ID_NOT_FOUND,
                    "Transactional id %s has no open transaction.".formatted(id));
        }
        if (request.startedAtMs() != null
                && request.startedAtMs() != transaction.open().startedAtMs()) {
            throw ApiException.changedSinceShown(
                    "The transaction of %s that was shown has ended, and a later one is open."
                            .formatted(id));
        }
        int coordinator =
                CoordinatorPartition.ofTransactions(id, call.image())
                        .map(CoordinatorPartition::node)
                        .filter(node -> node != PartitionImage.NO_LEADER)
                        .orElseThrow(() -> ApiException.of(Errors.COORDINATOR_NOT_AVAILABLE, null));
        var init =
                new InitProducerIdRequestData()
                        .setTransactionalId(id)
                        .setTransactionTimeoutMs(transaction.timeoutMs());
        ApiException.check(
                call.send(coordinator, init, 4, InitProducerIdResponseData.class).errorCode(),
                null);
        call.cluster().catchUp();
    }
}
