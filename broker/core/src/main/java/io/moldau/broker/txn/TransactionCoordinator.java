package io.moldau.broker.txn;

import io.moldau.broker.coordinator.SerialExecutor;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.ExpireTransactionalIds;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.Role;
import io.moldau.metadata.TransactionImage;
import io.moldau.metadata.TransactionImage.OperationType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Submits the requests of transactional producers to the metadata quorum, which validates and
/// applies them.
///
/// Each transactional id has one coordinator, which serves its producer's requests, aborts its
/// transaction after the timeout and expires the id. Its commands carry that [Role], because a
/// producer that keeps its epoch names all of its transactions alike: a late command of a former
/// coordinator would apply to the next one. Thread-safe.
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

    private static final Outcome MAY_BE_LATE =
            new Outcome.Rejected(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    "The request may belong to an earlier transaction. Send it again.");

    private final MetadataStore metadata;
    private final ReplicaManager replicaManager;
    private final TxnMarkerWriter markerWriter;
    private final Supplier<TransactionLimits> limits;
    private final SerialExecutor executor;
    private final Clock clock;
    private final Queue<MarkerWaiter> markerWaiters = new ConcurrentLinkedQueue<>();

    private final LateRequestFence lateRequests = new LateRequestFence();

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

    public boolean isValidTimeout(int timeoutMs) {
        return timeoutMs > 0 && timeoutMs <= limits.get().timeoutMsMax();
    }

    /// Runs a client's request in this node's role as the id's coordinator, or rejects it if
    /// another node is the coordinator. The client may know a newer coordinator than this node
    /// does, so a rejection waits for the current metadata.
    public CompletableFuture<Outcome> asCoordinator(
            String transactionalId,
            Function<Role.TransactionCoordinator, CompletableFuture<Outcome>> request) {
        var role = roleFor(transactionalId);
        if (role != null) {
            return request.apply(role);
        }
        return barrier()
                .thenCompose(_ -> {
                    var current = roleFor(transactionalId);
                    return current == null
                            ? notCoordinator("transactional ID")
                            : request.apply(current);
                });
    }

    /// Returns null if another node is the id's coordinator. Every node serves the id until
    /// `__transaction_state` exists, and an empty id is invalid on every node.
    private Role.@Nullable TransactionCoordinator roleFor(String transactionalId) {
        var role = Role.TransactionCoordinator.of(transactionalId, metadata.image());
        return isThisNode(role) || !role.hasPartition() || transactionalId.isEmpty() ? role : null;
    }

    private boolean isThisNode(Role.TransactionCoordinator coordinator) {
        return coordinator.nodeId() == replicaManager.nodeId();
    }

    public boolean hasOtherCoordinator(String transactionalId) {
        return roleFor(transactionalId) == null;
    }

    /// Returns true if the partition exists and this node is not its leader.
    boolean isLedElsewhere(PartitionId partition) {
        var topic = metadata.image().topic(partition.topicId());
        return topic != null
                && topic.hasPartition(partition.partition())
                && topic.partitions().get(partition.partition()).leader()
                        != replicaManager.nodeId();
    }

    /// Returns this node's role as the leader of the partitions, or null unless it leads them all.
    public @Nullable Role asLeaderOf(List<PartitionId> partitions) {
        var image = metadata.image();
        var led = new ArrayList<Role.Leadership>(partitions.size());
        for (var partition : partitions) {
            var leadership = Role.Leadership.of(replicaManager.nodeId(), partition, image);
            if (leadership == null) {
                return null;
            }
            led.add(leadership);
        }
        return new Role.PartitionLeader(led);
    }

    /// Processes InitProducerId. Completes once the markers of the previous producer's transaction
    /// are written, so that its records are committed or aborted.
    ///
    /// @param currentProducer the producer's current id and epoch; null for a new producer
    public CompletableFuture<Outcome> initProducer(
            String transactionalId, int timeoutMs, @Nullable ProducerEpoch currentProducer) {
        return asCoordinator(
                        transactionalId,
                        role ->
                                metadata.submit(
                                        role,
                                        new InitProducerId(
                                                transactionalId,
                                                timeoutMs,
                                                currentProducer,
                                                clock.wallMs())))
                .thenCompose(outcome ->
                        outcome instanceof Outcome.Rejected
                                ? CompletableFuture.completedFuture(outcome)
                                : awaitMarkers(transactionalId)
                                        .thenApply(markersWritten ->
                                                markersWritten
                                                        ? outcome
                                                        : concurrentTransactions()));
    }

    private static Outcome concurrentTransactions() {
        return new Outcome.Rejected(
                Errors.CONCURRENT_TRANSACTIONS,
                "The markers of the previous transaction have not been written to all partitions"
                        + " yet.");
    }

    /// Submits the command of a producer that keeps its epoch, unless its request may be late.
    private CompletableFuture<Outcome> submitUnlessLate(
            Role.TransactionCoordinator role,
            String transactionalId,
            ProducerEpoch producer,
            ProducerRequest request,
            MetadataCommand command) {
        return lateRequests.atTransactionCoordinator(
                metadata.image(),
                role.epoch(),
                transactionalId,
                producer,
                request,
                () -> metadata.submit(role, command),
                () -> CompletableFuture.completedFuture(MAY_BE_LATE));
    }

    /// Returns the command for a producer's offsets.
    public TxnOffsetCommit offsetsCommand(
            String transactionalId,
            ProducerEpoch producer,
            boolean addsGroup,
            CommitOffsets offsets) {
        return new TxnOffsetCommit(
                transactionalId,
                producer,
                addsGroup,
                offsets.toBlock(),
                offsets.commitTimestampMs(),
                metadata.image().transactions().abortsOf(producer));
    }

    /// Returns false if the offsets of a producer that keeps its epoch may be late. Must run on the
    /// group's executor, directly before the command is submitted.
    public boolean admits(TxnOffsetCommit commit, ProducerRequest request) {
        return lateRequests.admitsOffsets(metadata.image(), commit, request);
    }

    /// Returns the producer's number of aborts, or empty if its batches may be late.
    OptionalInt admitBatches(ProducerEpoch producer, ProducerRequest request) {
        int aborts = metadata.image().transactions().abortsOf(producer);
        return lateRequests.admitsBatches(producer, aborts, request)
                ? OptionalInt.of(aborts)
                : OptionalInt.empty();
    }

    /// Adds partitions and groups to the producer's transaction, and begins a transaction if none
    /// is open.
    public CompletableFuture<Outcome> addToTransaction(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            List<String> groups,
            ProducerRequest request) {
        return asCoordinator(
                transactionalId,
                role ->
                        whenMayBegin(transactionalId, producer)
                                .thenCompose(_ ->
                                        submitUnlessLate(
                                                role,
                                                transactionalId,
                                                producer,
                                                request,
                                                new AddPartitionsToTxn(
                                                        transactionalId,
                                                        producer,
                                                        partitions,
                                                        groups,
                                                        clock.wallMs()))));
    }

    /// Adds partitions or groups in another role than that of the id's coordinator (KIP-890).
    CompletableFuture<Outcome> addToTransaction(
            Role role,
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            List<String> groups) {
        return whenMayBegin(transactionalId, producer)
                .thenCompose(_ ->
                        metadata.submit(
                                role,
                                new AddPartitionsToTxn(
                                        transactionalId,
                                        producer,
                                        partitions,
                                        groups,
                                        clock.wallMs())));
    }

    /// Adds a group of which this node is the coordinator to the producer's transaction.
    public CompletableFuture<Outcome> addOwnGroup(
            String transactionalId, ProducerEpoch producer, String groupId) {
        return CoordinatorPartition.of(groupId, metadata.image())
                .filter(coordinator -> coordinator.node() == replicaManager.nodeId())
                .map(coordinator ->
                        addToTransaction(
                                new Role.GroupCoordinator(groupId, coordinator.epoch()),
                                transactionalId,
                                producer,
                                List.of(),
                                List.of(groupId)))
                .orElseGet(() -> notCoordinator("group"));
    }

    private static CompletableFuture<Outcome> notCoordinator(String subject) {
        return CompletableFuture.completedFuture(
                new Outcome.Rejected(
                        Errors.NOT_COORDINATOR,
                        "Another node coordinates the %s.".formatted(subject)));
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
            String transactionalId,
            ProducerEpoch producer,
            boolean isCommit,
            boolean bumpEpoch,
            ProducerRequest request) {
        return asCoordinator(
                transactionalId,
                role -> {
                    var end =
                            new EndTransaction(
                                    transactionalId, producer, isCommit, bumpEpoch, clock.wallMs());
                    return bumpEpoch
                            ? metadata.submit(role, end)
                            : submitUnlessLate(role, transactionalId, producer, request, end);
                });
    }

    /// Aborts a transaction and fences its producer, without a request of that producer.
    public CompletableFuture<Outcome> abort(Role role, TransactionImage transaction) {
        return metadata.submit(
                role,
                new EndTransaction(
                        transaction.transactionalId(),
                        transaction.producer(),
                        false,
                        true,
                        clock.wallMs()));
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

    public @Nullable TransactionImage stateOf(String transactionalId) {
        return metadata.image().transactions().get(transactionalId);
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
                .filter(transaction -> isThisNode(coordinatorOf(transaction, image)))
                .toList();
    }

    private static Role.TransactionCoordinator coordinatorOf(
            TransactionImage transaction, ClusterImage image) {
        return Role.TransactionCoordinator.of(transaction.transactionalId(), image);
    }

    void abortTimedOut(long nowMs) {
        var image = metadata.image();
        for (var transaction : image.transactions().active()) {
            if (transaction.isTimedOut(nowMs) && isThisNode(coordinatorOf(transaction, image))) {
                LOGGER.atInfo()
                        .addKeyValue("transactionalId", transaction.transactionalId())
                        .addKeyValue("producer", transaction.producer())
                        .addKeyValue("timeoutMs", transaction.timeoutMs())
                        .log("aborting transaction that has timed out");
                var _ = abort(coordinatorOf(transaction, image), transaction);
            }
        }
    }

    private void expireIdleIds() {
        long cutoffMs = clock.wallMs() - limits.get().idExpirationMs();
        var image = metadata.image();
        var idle = new LinkedHashMap<Role, List<String>>();
        for (var transaction : image.transactions().all()) {
            if (transaction.open() == null && transaction.changedAtMs() <= cutoffMs) {
                var coordinator = coordinatorOf(transaction, image);
                if (isThisNode(coordinator)) {
                    idle.computeIfAbsent(coordinator, _ -> new ArrayList<>())
                            .add(transaction.transactionalId());
                }
            }
        }
        idle.forEach((role, ids) -> {
            var _ = metadata.submit(role, new ExpireTransactionalIds(ids, cutoffMs));
        });
    }
}
