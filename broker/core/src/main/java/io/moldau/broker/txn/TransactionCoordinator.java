package io.moldau.broker.txn;

import io.moldau.broker.coordinator.CoordinatorPartition;
import io.moldau.broker.coordinator.SerialExecutor;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ExpireTransactionalIds;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.TransactionImage.OperationType;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Submits the requests of transactional producers to the metadata quorum, which validates and
/// applies them.
///
/// Any node can submit any command. Each transactional id has one responsible node, which serves
/// its producer's requests, aborts its transaction after the timeout and expires the id.
/// Thread-safe.
public final class TransactionCoordinator implements ImageListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionCoordinator.class);

    /// The maximum wait for markers. Writing them takes milliseconds unless a partition has no
    /// leader.
    private static final long MARKER_WAIT_MS_MAX = 1_000;

    private static final long MARKER_RETRY_INTERVAL_MS = 500;

    /// The maximum interval between two checks for timed-out transactions, regardless of the
    /// setting.
    private static final long TIMEOUT_CHECK_MS_MAX = 1_000;

    private static final long RECONCILE_INTERVAL_MS = 1_000;

    private final MetadataStore metadata;
    private final ReplicaManager replicaManager;
    private final TxnMarkerWriter markerWriter;
    private final Supplier<TransactionLimits> limits;
    private final SerialExecutor executor;
    private final Clock clock;
    private final Queue<MarkerWaiter> markerWaiters = new ConcurrentLinkedQueue<>();

    private record MarkerWaiter(
            String transactionalId, CompletableFuture<Boolean> markersWritten) {}

    /// @param shard runs the timers; this class does not close it
    public TransactionCoordinator(
            MetadataStore metadata,
            ReplicaManager replicaManager,
            Supplier<TransactionLimits> limits,
            Shard shard,
            Clock clock) {
        this.metadata = metadata;
        this.replicaManager = replicaManager;
        this.executor = new SerialExecutor(shard);
        this.markerWriter = new TxnMarkerWriter(replicaManager, metadata, executor);
        this.limits = limits;
        this.clock = clock;
    }

    /// Starts the periodic tasks: marker retries, log reconciliation, transaction timeouts and the
    /// expiry of transactional ids.
    public void start() {
        executor.repeat(
                () -> MARKER_RETRY_INTERVAL_MS, () -> markerWriter.writeMissing(metadata.image()));
        executor.repeat(
                () -> RECONCILE_INTERVAL_MS,
                new OpenTransactionReconciler(replicaManager, metadata, clock)::run);
        executor.repeat(
                () -> Math.min(limits.get().timeoutCheckIntervalMs(), TIMEOUT_CHECK_MS_MAX),
                () -> abortTimedOut(clock.wallMs()));
        executor.repeat(() -> limits.get().expirationCheckIntervalMs(), this::expireIdleIds);
    }

    /// Must be called for every image, after [ReplicaManager] has processed it.
    @Override
    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    public void onImageChanged(ClusterImage before, ClusterImage after) {
        var transactions = after.transactions();
        if (transactions != before.transactions()
                || (!transactions.decided().isEmpty() && after.differsFrom(before))) {
            markerWriter.writeMissing(after);
            markerWaiters.removeIf(waiter ->
                    transactions.allMarkersWritten(waiter.transactionalId())
                            && waiter.markersWritten().complete(true));
        }
    }

    /// Returns true if the cluster's feature level supports transactions.
    public boolean isSupported() {
        return metadata.image().supports(FeatureLevel.TRANSACTIONS);
    }

    public boolean isAboutToBeSupported() {
        return metadata.image().isAboutToReach(FeatureLevel.TRANSACTIONS);
    }

    public boolean isValidTimeout(int timeoutMs) {
        return timeoutMs > 0 && timeoutMs <= limits.get().timeoutMsMax();
    }

    /// Runs a client's request, or rejects it if another node is the id's coordinator. The client
    /// may know a newer coordinator than this node does, so a rejection waits for the current
    /// metadata.
    public CompletableFuture<Outcome> asCoordinator(
            String transactionalId, Supplier<CompletableFuture<Outcome>> request) {
        if (!hasOtherCoordinator(transactionalId)) {
            return request.get();
        }
        return barrier()
                .thenCompose(_ ->
                        hasOtherCoordinator(transactionalId)
                                ? CompletableFuture.completedFuture(
                                        new Outcome.Rejected(
                                                Errors.NOT_COORDINATOR,
                                                "Another node coordinates the transactional ID."))
                                : request.get());
    }

    /// Returns true if another node leads the id's partition of `__transaction_state`. While it has
    /// no leader, every node serves the id. An empty id is invalid on every node.
    public boolean hasOtherCoordinator(String transactionalId) {
        int leader =
                CoordinatorPartition.ofTransactions(transactionalId, metadata.image())
                        .map(CoordinatorPartition::node)
                        .orElse(PartitionImage.NO_LEADER);
        return leader != PartitionImage.NO_LEADER
                && leader != replicaManager.nodeId()
                && !transactionalId.isEmpty();
    }

    /// Returns true if the partition exists and this node is not its leader.
    boolean isLedElsewhere(PartitionId partition) {
        var topic = metadata.image().topic(partition.topicId());
        return topic != null
                && topic.hasPartition(partition.partition())
                && topic.partitions().get(partition.partition()).leader()
                        != replicaManager.nodeId();
    }

    /// Processes InitProducerId. Completes once the markers of the previous producer's transaction
    /// are written, so that its records are committed or aborted.
    ///
    /// @param currentProducer the producer's current id and epoch; null for a new producer
    public CompletableFuture<Outcome> initProducer(
            String transactionalId, int timeoutMs, @Nullable ProducerEpoch currentProducer) {
        return submit(
                        new InitProducerId(
                                transactionalId, timeoutMs, currentProducer, clock.wallMs()))
                .thenCompose(outcome ->
                        outcome instanceof Outcome.Rejected
                                ? CompletableFuture.completedFuture(outcome)
                                : awaitMarkers(transactionalId)
                                        .thenApply(markersWritten ->
                                                markersWritten
                                                        ? outcome
                                                        : concurrentTransactions()));
    }

    /// Rejects the command until all nodes support transactions, because an older node would halt
    /// on it.
    private CompletableFuture<Outcome> submit(MetadataCommand command) {
        return isSupported()
                ? metadata.submit(command)
                : CompletableFuture.completedFuture(
                        new Outcome.Rejected(
                                Errors.UNSUPPORTED_VERSION,
                                "Transactions are not supported until the cluster's upgrade is"
                                        + " finalized."));
    }

    private static Outcome concurrentTransactions() {
        return new Outcome.Rejected(
                Errors.CONCURRENT_TRANSACTIONS,
                "The markers of the previous transaction have not been written to all partitions"
                        + " yet.");
    }

    /// Adds partitions and groups to the producer's transaction, and begins a transaction if none
    /// is open.
    public CompletableFuture<Outcome> addToTransaction(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            List<String> groups) {
        return whenMayBegin(transactionalId, producer)
                .thenCompose(_ ->
                        submit(
                                new AddPartitionsToTxn(
                                        transactionalId,
                                        producer,
                                        partitions,
                                        groups,
                                        clock.wallMs())));
    }

    /// A producer that keeps its epoch can begin its next transaction only after all markers of the
    /// previous one are written.
    public CompletableFuture<Boolean> whenMayBegin(String transactionalId, ProducerEpoch producer) {
        return metadata.image().transactions().decided(producer) == null
                ? CompletableFuture.completedFuture(true)
                : awaitMarkers(transactionalId);
    }

    /// Returns true if the partitions belong to the producer's open transaction in the image that
    /// [ReplicaManager] has processed. That image can lag behind the store's, and a partition
    /// rejects the batches of a transaction that it does not know yet.
    public boolean includes(ProducerEpoch producer, List<PartitionId> requested) {
        return replicaManager.image().transactions().includes(producer, requested);
    }

    /// Whether the producer id belongs to a different transactional id. A request is authorized for
    /// the id that it names, so it must not write in the transaction of another one.
    boolean hasAnotherId(ProducerEpoch producer, String transactionalId) {
        var owner = replicaManager.image().transactions().byProducerId(producer.producerId());
        return owner != null && !owner.transactionalId().equals(transactionalId);
    }

    /// Completes once this node has applied all commands that were acknowledged before the call.
    public CompletableFuture<?> barrier() {
        return metadata.barrier();
    }

    /// @param bumpEpoch whether the producer epoch is bumped (KIP-890)
    public CompletableFuture<Outcome> end(
            String transactionalId, ProducerEpoch producer, boolean isCommit, boolean bumpEpoch) {
        return submit(
                new EndTransaction(transactionalId, producer, isCommit, bumpEpoch, clock.wallMs()));
    }

    /// Returns true if the producer is current, and its last transaction has ended with this
    /// outcome.
    public boolean hasEnded(String transactionalId, ProducerEpoch producer, boolean isCommit) {
        var current = metadata.image().transactions().get(transactionalId);
        return current != null
                && current.producer().equals(producer)
                && current.open() == null
                && current.lastOperation() != null
                && current.lastOperation().type()
                        == (isCommit ? OperationType.COMMITTED : OperationType.ABORTED);
    }

    /// Completes with true once all markers are written, or with false after [#MARKER_WAIT_MS_MAX].
    private CompletableFuture<Boolean> awaitMarkers(String transactionalId) {
        if (metadata.image().transactions().allMarkersWritten(transactionalId)) {
            return CompletableFuture.completedFuture(true);
        }
        var waiter = new MarkerWaiter(transactionalId, new CompletableFuture<>());
        markerWaiters.add(waiter);
        // It may have changed.
        if (metadata.image().transactions().allMarkersWritten(transactionalId)) {
            waiter.markersWritten().complete(true);
        }
        executor.schedule(MARKER_WAIT_MS_MAX, () -> waiter.markersWritten().complete(false));
        return waiter.markersWritten().whenComplete((_, _) -> markerWaiters.remove(waiter));
    }

    /// The transactional ids that this node lists, times out and expires.
    public List<TransactionImage> ownedTransactions() {
        var image = metadata.image();
        return image.transactions().all().stream()
                .filter(transaction -> isOwned(transaction, image))
                .toList();
    }

    /// The leader of the id's partition of `__transaction_state` is responsible. Producers can
    /// continue without that leader, so the live broker with the lowest id is responsible if the
    /// partition has none.
    private boolean isOwned(TransactionImage transaction, ClusterImage image) {
        int responsible =
                CoordinatorPartition.ofTransactions(transaction.transactionalId(), image)
                        .map(CoordinatorPartition::node)
                        .filter(leader -> leader != PartitionImage.NO_LEADER)
                        .orElseGet(() -> firstLiveBroker(image));
        return responsible == replicaManager.nodeId();
    }

    private static int firstLiveBroker(ClusterImage image) {
        return image.brokers().stream()
                .filter(node -> !node.fenced())
                .mapToInt(NodeImage::id)
                .min()
                .orElse(PartitionImage.NO_LEADER);
    }

    void abortTimedOut(long nowMs) {
        var image = metadata.image();
        for (var transaction : image.transactions().active()) {
            if (transaction.isTimedOut(nowMs) && isOwned(transaction, image)) {
                LOGGER.atInfo()
                        .addKeyValue("transactionalId", transaction.transactionalId())
                        .addKeyValue("producer", transaction.producer())
                        .addKeyValue("timeoutMs", transaction.timeoutMs())
                        .log("aborting transaction that has timed out");
                var _ = end(transaction.transactionalId(), transaction.producer(), false, true);
            }
        }
    }

    private void expireIdleIds() {
        long cutoffMs = clock.wallMs() - limits.get().idExpirationMs();
        var idle =
                ownedTransactions().stream()
                        .filter(transaction ->
                                transaction.open() == null && transaction.changedAtMs() <= cutoffMs)
                        .map(TransactionImage::transactionalId)
                        .toList();
        if (!idle.isEmpty()) {
            var _ = metadata.submit(new ExpireTransactionalIds(idle, cutoffMs));
        }
    }
}
