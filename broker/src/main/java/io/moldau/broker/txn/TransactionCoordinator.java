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

/// Brings what transactional producers ask for before the metadata quorum, which decides it.
///
/// Any node accepts any request. Each transactional id also has one responsible node, which aborts
/// its transaction after the time-out and expires the id. Any thread.
public final class TransactionCoordinator implements ImageListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionCoordinator.class);

    /// Markers take milliseconds, unless a partition has no leader.
    private static final long MARKERS_MS_MAX = 1_000;

    private static final long AGAIN_MS = 500;

    /// The longest pause between two checks for timed-out transactions, whatever the setting says.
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

    /// @param shard for what is to be done at its time; not closed by this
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

    /// Begins to look after what nobody asks for.
    public void start() {
        strand.repeat(() -> AGAIN_MS, () -> markers.look(metadata.image()));
        strand.repeat(
                () -> RECONCILE_INTERVAL_MS, new LogReconciler(partitions, metadata, clock)::run);
        strand.repeat(
                () -> Math.min(limits.get().overdueEveryMs(), TIMEOUT_CHECK_MS_MAX),
                () -> abortOverdue(clock.wallMs()));
        strand.repeat(() -> limits.get().idleEveryMs(), this::forgetIdle);
    }

    /// To be told of every image, after [Partitions] was.
    @Override
    @SuppressWarnings("ReferenceEquality") // What no command changed is shared, not copied.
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

    /// Whether all nodes of the cluster know of transactions.
    public boolean isServed() {
        return metadata.image().featureLevel() >= ClusterImage.TRANSACTIONS_LEVEL;
    }

    public boolean isAboutToBeServed() {
        return metadata.image().isAboutToReach(ClusterImage.TRANSACTIONS_LEVEL);
    }

    public boolean allows(int timeoutMs) {
        return timeoutMs > 0 && timeoutMs <= limits.get().timeoutMsMax();
    }

    /// Gives the id to a producer, when whatever its predecessor wrote is readable or gone.
    ///
    /// @param known who the producer is already; null for a new one
    public CompletableFuture<Outcome> begin(
            String transactionalId, int timeoutMs, @Nullable ProducerEpoch known) {
        return submit(new BeginProducer(transactionalId, timeoutMs, known, clock.wallMs()))
                .thenCompose(outcome ->
                        outcome instanceof Outcome.Refused
                                ? CompletableFuture.completedFuture(outcome)
                                : whenMarked(transactionalId)
                                        .thenApply(marked -> marked ? outcome : busy()));
    }

    /// Never before all nodes know these commands: one that does not would stop at them.
    private CompletableFuture<Outcome> submit(MetadataCommand command) {
        return isServed()
                ? metadata.submit(command)
                : CompletableFuture.completedFuture(
                        new Outcome.Refused(
                                Errors.UNSUPPORTED_VERSION,
                                "Transactions are served once the cluster's upgrade is finalized."));
    }

    private static Outcome busy() {
        return new Outcome.Refused(
                Errors.CONCURRENT_TRANSACTIONS,
                "The last transaction has no marker yet in some partition.");
    }

    /// Makes partitions and groups part of the producer's transaction, which begins if none is
    /// open.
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

    /// A producer that stays in its epoch can begin its next transaction only when the last one has
    /// all its markers.
    public CompletableFuture<Boolean> whenMayBegin(String transactionalId, ProducerEpoch producer) {
        return metadata.image().transactions().decided(producer) == null
                ? CompletableFuture.completedFuture(true)
                : whenMarked(transactionalId);
    }

    /// Whether the partitions belong to the producer's open transaction, as far as this node's
    /// [Partitions] know: these are told a moment after the image can be read, and refuse what they
    /// do not know of.
    public boolean includes(ProducerEpoch producer, List<PartitionId> wanted) {
        return partitions.image().transactions().includes(producer, wanted);
    }

    /// Whether the producer id belongs to a different transactional id. A request is authorized for
    /// the id that it names, so it must not write in the transaction of another one.
    boolean hasAnotherId(ProducerEpoch producer, String transactionalId) {
        var owner = partitions.image().transactions().ofProducer(producer.producerId());
        return owner != null && !owner.transactionalId().equals(transactionalId);
    }

    /// Completes once this node knows all that was acknowledged to anyone.
    public CompletableFuture<?> barrier() {
        return metadata.barrier();
    }

    /// @param nextEpoch whether the producer goes on in its next epoch (KIP-890)
    public CompletableFuture<Outcome> end(
            String transactionalId, ProducerEpoch producer, boolean isCommit, boolean nextEpoch) {
        return submit(
                new EndTransaction(transactionalId, producer, isCommit, nextEpoch, clock.wallMs()));
    }

    /// Completes with false if a partition is without its marker for long.
    private CompletableFuture<Boolean> whenMarked(String transactionalId) {
        if (metadata.image().transactions().isMarked(transactionalId)) {
            return CompletableFuture.completedFuture(true);
        }
        var waiter = new Waiting(transactionalId, new CompletableFuture<>());
        waiting.add(waiter);
        if (metadata.image().transactions().isMarked(transactionalId)) { // Just now.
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

    /// The leader of the id's partition of `__transaction_state` is responsible. Producers can go
    /// on without that leader, so the live broker with the lowest id is responsible if it is
    /// missing.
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
                        .log("transaction has timed out and is aborted");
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
