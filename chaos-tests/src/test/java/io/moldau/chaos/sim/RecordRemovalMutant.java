package io.moldau.chaos.sim;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.records.FetchHandler;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.producer.ProducerView;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionsImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Bugs in transactions that have an effect only after records were removed.
enum RecordRemovalMutant implements MutationHooks {
    /// Forgets an aborted transaction as soon as its first record is deleted.
    FORGETS_PARTLY_DELETED_ABORTS {
        @Override
        public RequestHandler<FetchRequestData, FetchResponseData> fetchHandler(
                FetchHandler production) {
            return new EditingFetchHandler(
                    production, RecordRemovalMutant::forgetPartlyDeletedAborts);
        }
    },
    /// Commits a transaction whose marker was lost, whatever its outcome was.
    COMMITS_ORPHANED_TRANSACTIONS {
        @Override
        public void onTick(ReplicaManager replicaManager) {
            var transactions = replicaManager.image().transactions();
            replicaManager
                    .all()
                    .forEach(partition ->
                            endOpen(partition, open -> isOrphan(open, transactions), true));
        }
    },
    /// Aborts the transactions whose first record is deleted, although they are still open.
    ABORTS_PARTLY_DELETED_TRANSACTIONS {
        @Override
        public void onTick(ReplicaManager replicaManager) {
            for (var partition : replicaManager.all()) {
                endOpen(
                        partition,
                        open -> open.currentTxnStartOffset() < partition.log().logStartOffset(),
                        false);
            }
        }
    };

    private static void forgetPartlyDeletedAborts(PartitionData partition) {
        if (partition.abortedTransactions() != null) {
            partition.setAbortedTransactions(
                    partition.abortedTransactions().stream()
                            .filter(aborted -> aborted.firstOffset() >= partition.logStartOffset())
                            .toList());
        }
    }

    private static boolean isOrphan(ProducerView open, TransactionsImage transactions) {
        var current = transactions.byProducerId(open.producerId());
        return current != null
                && current.producer().epoch() > open.producerEpoch()
                && transactions.decided(new ProducerEpoch(open.producerId(), open.producerEpoch()))
                        == null;
    }

    private static void endOpen(
            Partition partition, Predicate<ProducerView> isEnded, boolean isCommit) {
        if (partition.openLog() == null || !partition.replica().isLeader()) {
            return;
        }
        for (var open : partition.log().transactions().open()) {
            if (isEnded.test(open)) {
                var marker = new TxnEndMarker(open.producerId(), open.producerEpoch(), 0, isCommit);
                var _ = partition.query(_ -> partition.replica().appendMarker(marker), null);
                return;
            }
        }
    }

    private record EditingFetchHandler(FetchHandler production, Consumer<PartitionData> edit)
            implements RequestHandler<FetchRequestData, FetchResponseData> {
        @Override
        public ApiKeys key() {
            return production.key();
        }

        @Override
        public CompletableFuture<FetchResponseData> handle(
                RequestContext context, FetchRequestData request) {
            return production
                    .handle(context, request)
                    .thenApply(response -> {
                        response.responses().forEach(topic -> topic.partitions().forEach(edit));
                        return response;
                    });
        }

        @Override
        public FetchResponseData errorResponse(
                FetchRequestData request, Errors error, String message) {
            return production.errorResponse(request, error, message);
        }
    }
}
