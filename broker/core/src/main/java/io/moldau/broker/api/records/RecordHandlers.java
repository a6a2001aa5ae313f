package io.moldau.broker.api.records;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.definition.BackupSettings;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.ReplicaSettings;
import io.moldau.broker.fetch.FetchSessionCache;
import io.moldau.broker.fetch.ReadReplicaSelector;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.broker.txn.TxnPartitionVerifier;
import java.util.List;

/// Lists the handlers for writing, reading and deleting records.
public final class RecordHandlers {
    private RecordHandlers() {}

    public static List<RequestHandler<?, ?>> create(
            HandlerDependencies node,
            ReplicaManager replicaManager,
            FetchSessionCache sessions,
            TransactionCoordinator transactions,
            ReadableTopics readableTopics) {
        var config = node.config();
        return List.of(
                new ProduceHandler(
                        replicaManager, new TxnPartitionVerifier(transactions), node.addresses()),
                new FetchHandler(
                        replicaManager,
                        node.metadata(),
                        sessions,
                        node.addresses(),
                        config.getInt(NetworkSettings.FETCH_MAX_BYTES),
                        ReadReplicaSelector.forClassName(
                                config.find(ReplicaSettings.REPLICA_SELECTOR_CLASS).orElse("")),
                        readableTopics),
                new ListOffsetsHandler(replicaManager),
                new DeleteRecordsHandler(
                        replicaManager,
                        config.find(BackupSettings.KEY_FILE)
                                        .filter(file -> !file.isBlank())
                                        .isPresent()
                                ? node.store()::barrier
                                : null),
                new OffsetForLeaderEpochHandler(replicaManager),
                new DescribeProducersHandler(replicaManager));
    }
}
