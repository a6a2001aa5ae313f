package io.moldau.chaos.sim.cluster;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.MetadataPropagation;
import io.moldau.broker.api.txn.AddOffsetsToTxnHandler;
import io.moldau.broker.api.txn.AddPartitionsToTxnHandler;
import io.moldau.broker.api.txn.EndTxnHandler;
import io.moldau.broker.api.txn.InitProducerIdHandler;
import io.moldau.broker.api.txn.ProducerIdManager;
import io.moldau.broker.partition.AppendJob;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.append.TransactionAppender;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.txn.ProducerRequest;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.broker.txn.TransactionLimits;
import io.moldau.broker.txn.TxnPartitionVerifier;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.env.Clock;
import io.moldau.log.AppendResult;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Serves the requests of transactional producers on one node, using the production handlers,
/// [TransactionCoordinator] and [TxnPartitionVerifier] over simulated partitions and metadata.
public final class SimTransactionApis {
    /// The last versions without KIP-890. `AddPartitionsToTxn` has no later one for clients.
    private static final short VERSION_WITHOUT_BUMP = 3;

    private static final short LATEST_VERSION = 5;

    private final InitProducerIdHandler initHandler;
    private final AddPartitionsToTxnHandler addPartitionsHandler;
    private final AddOffsetsToTxnHandler addOffsetsHandler;
    private final EndTxnHandler endHandler;
    private final SimContext context;
    private final ReplicaManager replicaManager;
    private final MetadataStore metadata;
    private final Clock clock;
    private final TransactionCoordinator coordinator;
    private final TxnPartitionVerifier verifier;
    private final LongSupplier appliedIndex;
    private final RequestDeadlines deadlines;
    private final Shard shard;
    private final Runnable drive;

    /// @param appliedIndex supplies the node's applied index in the metadata log
    /// @param drive runs the node's due tasks
    SimTransactionApis(
            SimContext context,
            ReplicaManager replicaManager,
            MetadataStore metadata,
            TransactionLimits limits,
            Shard shard,
            Clock clock,
            LongSupplier appliedIndex,
            RequestDeadlines deadlines,
            Runnable drive) {
        this.context = context;
        this.deadlines = deadlines;
        this.shard = shard;
        this.appliedIndex = appliedIndex;
        this.replicaManager = replicaManager;
        this.metadata = metadata;
        this.clock = clock;
        this.drive = drive;
        coordinator =
                new TransactionCoordinator(metadata, replicaManager, () -> limits, shard, clock);
        verifier = new TxnPartitionVerifier(coordinator);
        var access = new MetadataAccess(metadata, MetadataPropagation.singleNode());
        initHandler =
                new InitProducerIdHandler(new ProducerIdManager(nodeId(), access), coordinator);
        addPartitionsHandler = new AddPartitionsToTxnHandler(coordinator, access);
        addOffsetsHandler = new AddOffsetsToTxnHandler(coordinator);
        endHandler = new EndTxnHandler(coordinator);
        coordinator.start();
    }

    public int nodeId() {
        return replicaManager.nodeId();
    }

    private OpenConnection accept(ProducerConnection connection) {
        return new OpenConnection(
                (delayMs, task) -> shard.schedule(delayMs, task)::cancel,
                context.hooks().numbersConnections() ? connection.number() : 0,
                () -> {
                    context.mark(Mark.LATE_REQUEST_CLOSES_CONNECTION, true);
                    connection.close();
                });
    }

    private ProducerRequest requestOn(ProducerConnection connection, Object part) {
        var accepted = accept(connection);
        return new ProducerRequest(accepted.number(), accepted::close, true, () -> List.of(part));
    }

    void onPublished(ClusterImage before, ClusterImage after) {
        coordinator.onImageChanged(before, after);
    }

    /// @param current null for a new instance of the producer
    public void initProducerId(
            ProducerConnection connection,
            String transactionalId,
            int timeoutMs,
            @Nullable ProducerEpoch current,
            Consumer<@Nullable Outcome> reply) {
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setTransactionTimeoutMs(timeoutMs);
        if (current != null) {
            request.setProducerId(current.producerId()).setProducerEpoch(current.epoch());
        }
        respond(
                accept(connection)
                        .handle(initHandler, request, LATEST_VERSION)
                        .thenApply(response ->
                                outcomeOf(
                                        response.errorCode(),
                                        new ProducerEpoch(
                                                response.producerId(), response.producerEpoch()))),
                reply);
    }

    public void addPartition(
            ProducerConnection connection,
            String transactionalId,
            ProducerEpoch producer,
            TopicPartition partition,
            Consumer<@Nullable Outcome> reply) {
        var request =
                new AddPartitionsToTxnRequestData()
                        .setV3AndBelowTransactionalId(transactionalId)
                        .setV3AndBelowProducerId(producer.producerId())
                        .setV3AndBelowProducerEpoch(producer.epoch());
        request.v3AndBelowTopics()
                .add(
                        new AddPartitionsToTxnTopic()
                                .setName(partition.topic())
                                .setPartitions(List.of(partition.partition())));
        respond(
                accept(connection)
                        .handle(addPartitionsHandler, request, VERSION_WITHOUT_BUMP)
                        .thenApply(response -> {
                            var results =
                                    response.resultsByTopicV3AndBelow()
                                            .find(partition.topic())
                                            .resultsByPartition();
                            return outcomeOf(
                                    results.find(partition.partition()).partitionErrorCode(),
                                    producer);
                        }),
                reply);
    }

    public void addGroup(
            ProducerConnection connection,
            String transactionalId,
            ProducerEpoch producer,
            String group,
            Consumer<@Nullable Outcome> reply) {
        var request =
                new AddOffsetsToTxnRequestData()
                        .setTransactionalId(transactionalId)
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setGroupId(group);
        respond(
                accept(connection)
                        .handle(addOffsetsHandler, request, VERSION_WITHOUT_BUMP)
                        .thenApply(response -> outcomeOf(response.errorCode(), producer)),
                reply);
    }

    /// @param next the producer's ID and epoch if there is no error
    private static Outcome outcomeOf(short errorCode, ProducerEpoch next) {
        var error = Errors.forCode(errorCode);
        return error == Errors.NONE
                ? new Outcome.ProducerEpochAssigned(next)
                : new Outcome.Rejected(error, error.message());
    }

    /// Returns whether this node's `ListTransactions` response shows an open transaction for the
    /// ID.
    public boolean listsAsOpen(String transactionalId) {
        return coordinator.ownedTransactions().stream()
                .anyMatch(transaction ->
                        transaction.transactionalId().equals(transactionalId)
                                && transaction.open() != null);
    }

    public void endTransaction(
            ProducerConnection connection,
            String transactionalId,
            ProducerEpoch producer,
            boolean isCommit,
            boolean keepsEpoch,
            Consumer<@Nullable Outcome> reply) {
        var request =
                new EndTxnRequestData()
                        .setTransactionalId(transactionalId)
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setCommitted(isCommit);
        respond(
                accept(connection)
                        .handle(
                                endHandler,
                                request,
                                keepsEpoch ? VERSION_WITHOUT_BUMP : LATEST_VERSION)
                        .thenApply(response ->
                                outcomeOf(
                                        response.errorCode(),
                                        keepsEpoch
                                                ? producer
                                                : new ProducerEpoch(
                                                        response.producerId(),
                                                        response.producerEpoch()))),
                reply);
    }

    /// Adds an offset for every partition of the topic to the transaction, as the `TxnOffsetCommit`
    /// handler does for a group without members. Any node serves the group if the cluster has no
    /// offsets topic.
    public void commitOffsets(
            ProducerConnection connection,
            String transactionalId,
            ProducerEpoch producer,
            boolean addsGroup,
            String group,
            TopicImage topic,
            long offset,
            Consumer<@Nullable Outcome> reply) {
        var commits =
                IntStream.range(0, topic.partitions().size())
                        .mapToObj(partition ->
                                new PartitionCommit(partition, offset, Scenario.COUNTER_EPOCH, ""))
                        .toList();
        var topics = List.of(new TopicCommits(topic.id(), Scenario.TOPIC, commits));
        long nowMs = clock.wallMs();
        IntFunction<TxnOffsetCommit> inEpoch =
                epoch ->
                        coordinator.offsetsCommand(
                                transactionalId,
                                producer,
                                addsGroup,
                                new CommitOffsets(group, nowMs, -1, topics, epoch));
        var mayBegin = coordinator.whenMayBegin(transactionalId, producer);
        respond(
                mayBegin.thenCompose(_ -> submitAsGroupCoordinator(connection, group, inEpoch)),
                reply);
    }

    private CompletableFuture<Outcome> submitAsGroupCoordinator(
            ProducerConnection connection, String group, IntFunction<TxnOffsetCommit> inEpoch) {
        var role = CoordinatorPartition.of(group, metadata.image());
        if (role.isPresent() && role.get().node() != nodeId()) {
            return CompletableFuture.completedFuture(
                    new Outcome.Rejected(
                            Errors.NOT_COORDINATOR, "Another node coordinates the group."));
        }
        var commit =
                inEpoch.apply(
                        role.map(CoordinatorPartition::epoch)
                                .orElse(MetadataCommand.ANY_COORDINATOR));
        var request = requestOn(connection, ApiKeys.TXN_OFFSET_COMMIT);
        return commit.addsGroup()
                        || coordinator.admits(commit, request)
                        || (context.hooks().trustsOpenConnections()
                                && coordinator.admits(commit, request))
                ? metadata.submit(commit)
                : CompletableFuture.completedFuture(
                        new Outcome.Rejected(
                                Errors.COORDINATOR_LOAD_IN_PROGRESS, "The request may be late."));
    }

    /// The committed offsets of a group.
    ///
    /// @param offsets the offset of each partition, or -1 if it has none
    /// @param unstable whether an open transaction has pending offsets for the group
    /// @param index the node's applied index in the metadata log
    public record FetchedOffsets(List<Long> offsets, boolean unstable, long index) {}

    /// Fetches a group's offsets as the `OffsetFetch` handler does.
    public void fetchOffsets(String group, Consumer<FetchedOffsets> reply) {
        var _ = metadata.barrier().thenAccept(_ -> reply.accept(offsetsOf(group)));
        drive.run();
    }

    private FetchedOffsets offsetsOf(String group) {
        var image = metadata.image();
        var committedOffsets = metadata.offsets().withExpired();
        var offsets =
                IntStream.range(0, context.scenario().partitions())
                        .mapToObj(index -> committedOffsets.get(group, Scenario.TOPIC, index))
                        .map(committed -> committed == null ? -1L : committed.offset())
                        .toList();
        boolean unstable = !image.transactions().unstablePartitions(group).isEmpty();
        return new FetchedOffsets(offsets, unstable, appliedIndex.getAsLong());
    }

    /// Replies with the outcome, or with null if it is unknown.
    private void respond(CompletableFuture<Outcome> future, Consumer<@Nullable Outcome> reply) {
        var _ = future.whenComplete((outcome, _) -> reply.accept(outcome));
        drive.run();
    }

    /// The response to a batch.
    ///
    /// @param baseOffset -1 if there is an error
    public record Appended(Errors error, long baseOffset) {
        static Appended of(AppendResult result) {
            return switch (result) {
                case AppendResult.Appended appended ->
                        new Appended(Errors.NONE, appended.baseOffset());
                case AppendResult.Duplicate duplicate ->
                        new Appended(Errors.NONE, duplicate.baseOffset());
                case AppendResult.Rejected rejected -> new Appended(rejected.error(), -1);
            };
        }
    }

    /// Appends a batch as the `Produce` handler does.
    ///
    /// @param addsPartition whether the request adds its partition to the transaction (KIP-890)
    /// @param onVerified runs just before the batch is passed to the partition
    public void append(
            ProducerConnection connection,
            String transactionalId,
            ProducerEpoch producer,
            PartitionId id,
            ByteBuffer batch,
            boolean addsPartition,
            AppendOptions options,
            Runnable onVerified,
            Consumer<Appended> reply) {
        var lookup = replicaManager.findLeader(id.topicId(), id.partition(), -1);
        if (lookup instanceof PartitionLookup.Unavailable(var error, _, _)) {
            reply.accept(new Appended(error, -1));
            return;
        }
        var _ =
                verifier.verify(
                                transactionalId,
                                producer,
                                List.of(id),
                                addsPartition,
                                options.timeoutMs(),
                                this::startVerificationTimer,
                                requestOn(
                                        connection,
                                        List.of(id, TransactionAppender.sequenceOf(batch))),
                                result -> {
                                    var error =
                                            result.ledElsewhere().isEmpty()
                                                    ? result.error()
                                                    : Errors.NOT_LEADER_OR_FOLLOWER;
                                    var item = new AppendJob.Item(lookup, batch);
                                    if (error == Errors.NONE) {
                                        onVerified.run();
                                        return append(
                                                item,
                                                new AppendOptions(
                                                        options.acksAll(),
                                                        options.timeoutMs(),
                                                        options.transactionV2(),
                                                        result.aborts(),
                                                        null));
                                    }
                                    return CompletableFuture.completedFuture(
                                            new Appended(error, -1));
                                })
                        .thenAccept(deadlines.expect(ApiKeys.PRODUCE, options.timeoutMs(), reply));
        drive.run();
    }

    private Runnable startVerificationTimer(long delayMs, Runnable task) {
        Runnable onTimeout =
                () -> {
                    context.mark(Mark.VERIFICATION_TIMES_OUT, true);
                    task.run();
                };
        return shard.schedule(delayMs, onTimeout)::cancel;
    }

    private CompletableFuture<Appended> append(AppendJob.Item item, AppendOptions options) {
        return new AppendJob(replicaManager.appendScheduler(), List.of(item), options)
                .start()
                .thenApply(items -> Appended.of(items.getFirst().result()));
    }
}
