package io.moldau.chaos.sim.cluster;

import io.moldau.broker.partition.AppendJob;
import io.moldau.broker.partition.Lookup;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.broker.txn.TransactionGate;
import io.moldau.broker.txn.TransactionLimits;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitInTransaction;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.PartitionCommit;
import io.moldau.metadata.MetadataCommand.TopicCommits;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Serves the requests of transactional producers on one node, using the production
/// [TransactionCoordinator] and [TransactionGate] over simulated partitions and metadata.
public final class SimTransactions {
    private final Partitions partitions;
    private final MetadataStore metadata;
    private final Clock clock;
    private final TransactionCoordinator coordinator;
    private final TransactionGate gate;
    private final LongSupplier applied;
    private final Runnable drive;

    /// @param applied supplies the node's applied index in the metadata log
    /// @param drive runs the node's due tasks
    SimTransactions(
            Partitions partitions,
            MetadataStore metadata,
            TransactionLimits limits,
            Shard shard,
            Clock clock,
            LongSupplier applied,
            Runnable drive) {
        this.applied = applied;
        this.partitions = partitions;
        this.metadata = metadata;
        this.clock = clock;
        this.drive = drive;
        coordinator = new TransactionCoordinator(metadata, partitions, () -> limits, shard, clock);
        gate = new TransactionGate(coordinator);
        coordinator.start();
    }

    void published(ClusterImage before, ClusterImage after) {
        coordinator.published(before, after);
    }

    public void begin(String transactionalId, int timeoutMs, Consumer<@Nullable Outcome> reply) {
        tell(coordinator.begin(transactionalId, timeoutMs, null), reply);
    }

    /// Returns whether this node's `ListTransactions` response shows an open transaction for the
    /// ID.
    public boolean listsAsOpen(String transactionalId) {
        return coordinator.mine().stream()
                .anyMatch(known ->
                        known.transactionalId().equals(transactionalId) && known.open() != null);
    }

    public void end(
            String transactionalId,
            ProducerEpoch producer,
            boolean isCommit,
            Consumer<@Nullable Outcome> reply) {
        tell(coordinator.end(transactionalId, producer, isCommit, true), reply);
    }

    /// Adds an offset for every partition of the topic to the transaction, as the `TxnOffsetCommit`
    /// handler does for a group without members.
    public void moveOffsets(
            String transactionalId,
            ProducerEpoch producer,
            String group,
            long offset,
            Consumer<@Nullable Outcome> reply) {
        long nowMs = clock.wallMs();
        var topic = partitions.image().topic(Mix.TOPIC);
        var moves =
                IntStream.range(0, topic.partitions().size())
                        .mapToObj(partition -> new PartitionCommit(partition, offset, -1, ""))
                        .toList();
        var commit =
                new CommitOffsets(
                        group,
                        nowMs,
                        -1,
                        List.of(new TopicCommits(topic.id(), Mix.TOPIC, moves)),
                        MetadataCommand.ANY_COORDINATOR);
        tell(
                coordinator
                        .whenMayBegin(transactionalId, producer)
                        .thenCompose(_ ->
                                metadata.submit(
                                        new CommitInTransaction(
                                                transactionalId,
                                                producer,
                                                true,
                                                OffsetBlock.of(commit),
                                                nowMs))),
                reply);
    }

    /// The committed offsets of a group.
    ///
    /// @param offsets the offset of each partition, or -1 if it has none
    /// @param unstable whether an open transaction has pending offsets for the group
    /// @param index the node's applied index in the metadata log
    public record Found(List<Long> offsets, boolean unstable, long index) {}

    /// Fetches a group's offsets as the `OffsetFetch` handler does.
    public void findOffsets(String group, Consumer<Found> reply) {
        var _ =
                metadata.barrier()
                        .thenAccept(_ -> {
                            var image = metadata.image();
                            var known = metadata.offsets();
                            int count = image.topic(Mix.TOPIC).partitions().size();
                            var offsets =
                                    IntStream.range(0, count)
                                            .mapToObj(index -> known.get(group, Mix.TOPIC, index))
                                            .map(found -> found == null ? -1L : found.offset())
                                            .toList();
                            boolean unstable = !image.transactions().unstable(group).isEmpty();
                            reply.accept(new Found(offsets, unstable, applied.getAsLong()));
                        });
        drive.run();
    }

    /// Replies with the outcome, or with null if it is unknown.
    private void tell(CompletableFuture<Outcome> answer, Consumer<@Nullable Outcome> reply) {
        var _ = answer.whenComplete((outcome, _) -> reply.accept(outcome));
        drive.run();
    }

    /// Appends a batch as the `Produce` handler does for clients of Kafka 4.0 and later.
    public void append(
            String transactionalId,
            ProducerEpoch producer,
            PartitionId id,
            ByteBuffer batch,
            int timeoutMs,
            Consumer<Errors> reply) {
        var lookup = partitions.leading(id.topicId(), id.partition(), -1);
        if (lookup instanceof Lookup.NotHere(var error, _, _)) {
            reply.accept(error);
            return;
        }
        var _ =
                gate.enter(
                                transactionalId,
                                producer,
                                List.of(id),
                                true,
                                error ->
                                        error == Errors.NONE
                                                ? append(
                                                        new AppendJob.Item(lookup, batch),
                                                        timeoutMs)
                                                : CompletableFuture.completedFuture(error))
                        .thenAccept(reply);
        drive.run();
    }

    /// Appends the first batch of a transaction without a command if the partition is expected, as
    /// the release of feature level 4 does. There is no response.
    public void appendAsLevel4(ProducerEpoch producer, PartitionId id, ByteBuffer batch) {
        var image = partitions.image();
        if (image.featureLevel() == 4
                && image.transactions().expects(producer, id)
                && partitions.leading(id.topicId(), id.partition(), -1)
                        instanceof Lookup.Found(var partition)
                && partition.replica().leads()) {
            var _ =
                    partition.<@Nullable AppendResult>ask(
                            log ->
                                    log.transactions().openEpochOf(producer.producerId()) < 0
                                            ? partition
                                                    .replica()
                                                    .append(batch, AppendMode.TRANSACTION)
                                            : null,
                            null);
            drive.run();
        }
    }

    private static CompletableFuture<Errors> append(AppendJob.Item item, int timeoutMs) {
        return new AppendJob(List.of(item), true, timeoutMs)
                .start()
                .thenApply(items ->
                        items.getFirst().result() instanceof AppendResult.Refused refused
                                ? refused.error()
                                : Errors.NONE);
    }
}
