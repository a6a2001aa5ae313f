package io.moldau.broker.api.txn;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.txn.TransactionCoordinator;
import java.util.List;

/// Lists the handlers for producer ids and transactions.
public final class TransactionHandlers {
    private TransactionHandlers() {}

    public static List<RequestHandler<?, ?>> create(
            HandlerDependencies node,
            TransactionCoordinator transactions,
            GroupCoordinator groups,
            ReplicaManager replicaManager) {
        var metadata = node.metadata();
        return List.of(
                new InitProducerIdHandler(
                        new ProducerIdManager(node.nodeId(), metadata), transactions),
                new AddPartitionsToTxnHandler(transactions, metadata),
                new AddOffsetsToTxnHandler(transactions),
                new TxnOffsetCommitHandler(
                        groups,
                        node.store(),
                        transactions,
                        () -> node.config().getInt(GroupSettings.OFFSET_METADATA_MAX_BYTES),
                        node.clock()),
                new EndTxnHandler(transactions),
                new WriteTxnMarkersHandler(replicaManager, transactions),
                new DescribeTransactionsHandler(transactions, metadata),
                new ListTransactionsHandler(transactions, metadata, node.clock()));
    }
}
