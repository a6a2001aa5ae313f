package io.moldau.broker.txn;

import io.moldau.broker.coordinator.CoordinatorSeat;
import io.moldau.broker.coordinator.Strand;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.BeginProducer;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ForgetProducers;
import io.moldau.metadata.MetadataCommand.JoinTransaction;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionImage;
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
/// Any node accepts any request. Each transactional id also has one responsible node, which aborts
/// its transaction after the timeout and expires the id. Thread-safe.
public final class TransactionCoordinator implements ImageListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionCoordinator.class);

    /// The maximum wait for markers. Writing them takes milliseconds unless a partition has no
    /// leader.
    private static final long MARKERS_MS_MAX = 1_000;

    private static final long AGAIN_MS = 500;

    /// The maximum interval between two checks for timed-out transactions, regardless of the
    /// setting.
    private static final long TIMEOUT_CHECK_MS_MAX = 1_000;

    private static final long RECONCILE_INTERVAL_MS = 1_000;

    private final MetadataStore metadata;
    private final Partitions partitions;
    private final Markers markers;
    private final Supplier<TransactionLimits> limits;
    private final Strand strand;
    private final Clock clock;
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

    private record Waiting(String transactionalId, CompletableFuture<Boolean> marked) {}

    /// @param shard runs the timers; this class does not close it
    public TransactionCoordinator(
            MetadataStore metadata,
            Partitions partitions,
            Supplier<TransactionLimits> limits,
            Shard shard,
            Clock clock) {
        this.metadata = metadata;
        this.partitions = partitions;
        this.strand = new Strand(shard);
        this.markers = new Markers(partitions, metadata, strand);
        this.limits = limits;
        this.clock = clock;
    }

    /// Starts the periodic tasks: marker retries, log reconciliation, transaction timeouts and the
    /// expiry of transactional ids.
    public void start() {
        strand.repeat(() -> AGAIN_MS, () -> markers.look(metadata.image()));
        strand.repeat(
                () -> RECONCILE_INTERVAL_MS, new LogReconciler(partitions, metadata, clock)::run);
        strand.repeat(
                () -> Math.min(limits.get().overdueEveryMs(), TIMEOUT_CHECK_MS_MAX),
                () -> abortOverdue(clock.wallMs()));
        strand.repeat(() -> limits.get().idleEveryMs(), this::forgetIdle);
    }

    /// Must be called for every image, after [Partitions] has processed it.
    @Override
    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    public void published(ClusterImage before, ClusterImage after) {
        var transactions = after.transactions();
        if (transactions != before.transactions()
                || (!transactions.decided().isEmpty() && after.differsFrom(before))) {
            markers.look(after);
            waiting.removeIf(waiter ->
                    transactions.isMarked(waiter.transactionalId())
                            && waiter.marked().complete(true));
        }
    }

    /// Returns true if the cluster's feature level supports transactions.
    public boolean isServed() {
        return metadata.image().featureLevel() >= ClusterImage.TRANSACTIONS_LEVEL;
    }

    public boolean isAboutToBeServed() {
        return metadata.image().isAboutToReach(ClusterImage.TRANSACTIONS_LEVEL);
    }

    public boolean allows(int timeoutMs) {
        return timeoutMs > 0 && timeoutMs <= limits.get().timeoutMsMax();
    }

    /// Processes InitProducerId. Completes once the markers of the previous producer's transaction
    /// are written, so that its records are committed or aborted.
    ///
    /// @param known the producer's current id and epoch; null for a new producer
    public CompletableFuture<Outcome> begin(
            String transactionalId, int timeoutMs, @Nullable ProducerEpoch known) {
        return submit(new BeginProducer(transactionalId, timeoutMs, known, clock.wallMs()))
                .thenCompose(outcome ->
                        outcome instanceof Outcome.Refused
                                ? CompletableFuture.completedFuture(outcome)
                                : whenMarked(transactionalId)
                                        .thenApply(marked -> marked ? outcome : busy()));
    }

    /// Rejects the command until all nodes support transactions, because an older node would halt
    /// on it.
    private CompletableFuture<Outcome> submit(MetadataCommand command) {
        return isServed()
                ? metadata.submit(command)
                : CompletableFuture.completedFuture(
                        new Outcome.Refused(
                                Errors.UNSUPPORTED_VERSION,
                                "Transactions are not supported until the cluster's upgrade is finalized."));
    }

    private static Outcome busy() {
        return new Outcome.Refused(
                Errors.CONCURRENT_TRANSACTIONS,
                "The markers of the previous transaction have not been written to all partitions yet.");
    }

    /// Adds partitions and groups to the producer's transaction, and begins a transaction if none
    /// is open.
    public CompletableFuture<Outcome> join(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            List<String> groups) {
        return whenMayBegin(transactionalId, producer)
                .thenCompose(_ ->
                        submit(
                                new JoinTransaction(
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
                : whenMarked(transactionalId);
    }

    /// Returns true if the partitions belong to the producer's open transaction in the image that
    /// [Partitions] has processed. That image can lag behind the store's, and a partition rejects
    /// the batches of a transaction that it does not know yet.
    public boolean includes(ProducerEpoch producer, List<PartitionId> wanted) {
        return partitions.image().transactions().includes(producer, wanted);
    }

    /// Whether the producer id belongs to a different transactional id. A request is authorized for
    /// the id that it names, so it must not write in the transaction of another one.
    boolean hasAnotherId(ProducerEpoch producer, String transactionalId) {
        var owner = partitions.image().transactions().ofProducer(producer.producerId());
        return owner != null && !owner.transactionalId().equals(transactionalId);
    }

    /// Completes once this node has applied all commands that were acknowledged before the call.
    public CompletableFuture<?> barrier() {
        return metadata.barrier();
    }

    /// @param nextEpoch whether the producer epoch is bumped (KIP-890)
    public CompletableFuture<Outcome> end(
            String transactionalId, ProducerEpoch producer, boolean isCommit, boolean nextEpoch) {
        return submit(
                new EndTransaction(transactionalId, producer, isCommit, nextEpoch, clock.wallMs()));
    }

    /// Completes with true once all markers are written, or with false after [#MARKERS_MS_MAX].
    private CompletableFuture<Boolean> whenMarked(String transactionalId) {
        if (metadata.image().transactions().isMarked(transactionalId)) {
            return CompletableFuture.completedFuture(true);
        }
        var waiter = new Waiting(transactionalId, new CompletableFuture<>());
        waiting.add(waiter);
        if (metadata.image().transactions().isMarked(transactionalId)) { // It may have changed.
            waiter.marked().complete(true);
        }
        strand.schedule(MARKERS_MS_MAX, () -> waiter.marked().complete(false));
        return waiter.marked().whenComplete((_, _) -> waiting.remove(waiter));
    }

    /// The transactional ids that this node lists, times out and expires.
    public List<TransactionImage> mine() {
        var image = metadata.image();
        return image.transactions().all().stream()
                .filter(transaction -> isMine(transaction, image))
                .toList();
    }

    /// The leader of the id's partition of `__transaction_state` is responsible. Producers can
    /// continue without that leader, so the live broker with the lowest id is responsible if the
    /// partition has none.
    private boolean isMine(TransactionImage transaction, ClusterImage image) {
        int responsible =
                CoordinatorSeat.ofTransactions(transaction.transactionalId(), image)
                        .map(CoordinatorSeat::node)
                        .filter(leader -> leader != PartitionImage.NO_LEADER)
                        .orElseGet(() -> firstLiveBroker(image));
        return responsible == partitions.nodeId();
    }

    private static int firstLiveBroker(ClusterImage image) {
        return image.brokers().stream()
                .filter(node -> !node.fenced())
                .mapToInt(NodeImage::id)
                .min()
                .orElse(PartitionImage.NO_LEADER);
    }

    void abortOverdue(long nowMs) {
        var image = metadata.image();
        for (var transaction : image.transactions().all()) {
            if (transaction.isOverdue(nowMs) && isMine(transaction, image)) {
                LOGGER.atInfo()
                        .addKeyValue("transactionalId", transaction.transactionalId())
                        .addKeyValue("producer", transaction.producer())
                        .addKeyValue("timeoutMs", transaction.timeoutMs())
                        .log("aborting transaction that has timed out");
                var _ = end(transaction.transactionalId(), transaction.producer(), false, true);
            }
        }
    }

    private void forgetIdle() {
        long since = clock.wallMs() - limits.get().idleMsMax();
        var idle =
                mine().stream()
                        .filter(known -> known.open() == null && known.changedAtMs() <= since)
                        .map(TransactionImage::transactionalId)
                        .toList();
        if (!idle.isEmpty()) {
            var _ = metadata.submit(new ForgetProducers(idle, since));
        }
    }
}
