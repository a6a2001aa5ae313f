package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimTransactionApis.FetchedOffsets;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.Outcome;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/// Checks the offsets that one producer commits in its transactions. They must become visible
/// atomically if the transaction commits, and never if it aborts. A committed offset is absent only
/// after a deletion that followed its request: by expiry, or with its topic.
final class TransactionalOffsetChecker {
    private static final long NONE = -1;

    private final String group;
    private final SimContext context;
    private final TransactionAtomicityChecker atomicityChecker;

    /// By partition: the last offset that had been sent when the partition's offset was deleted.
    private final long[] deletedUpTo;

    private final Map<Long, Integer> transactionByOffset = new HashMap<>();

    private long lastOffset = NONE;
    private long committed = NONE;

    TransactionalOffsetChecker(
            String group, SimCluster cluster, TransactionAtomicityChecker atomicityChecker) {
        this.group = group;
        this.atomicityChecker = atomicityChecker;
        context = cluster.context();
        deletedUpTo = new long[cluster.scenario().partitions()];
        Arrays.fill(deletedUpTo, NONE);
        cluster.metadata().listen(this::onCommandCommitted);
    }

    private void onCommandCommitted(MetadataCommand command, Outcome outcome, ClusterImage before) {
        if (outcome instanceof Outcome.Rejected) {
            return;
        }
        switch (command) {
            case DeleteOffsets(var id, var topics, _) when id.equals(group) ->
                    topics.getFirst()
                            .partitions()
                            .forEach(partition -> deletedUpTo[partition] = lastOffset);
            case DeleteGroup(var id, _) when id.equals(group) ->
                    Arrays.fill(deletedUpTo, lastOffset);
            case DeleteTopic(var topicId) when Scenario.TOPIC.equals(before.topicName(topicId)) ->
                    Arrays.fill(deletedUpTo, lastOffset);
            default -> {}
        }
    }

    String group() {
        return group;
    }

    /// Returns a new, higher offset for the transaction to commit in all partitions.
    long nextOffset(int transaction) {
        lastOffset++;
        transactionByOffset.put(lastOffset, transaction);
        return lastOffset;
    }

    int transactionOf(long offset) {
        return transactionByOffset.get(offset);
    }

    /// Returns the lowest offset that a fetch may return from now on.
    long committed() {
        return committed;
    }

    void onCommitted(int transaction) {
        if (transactionByOffset.getOrDefault(lastOffset, -1) == transaction) {
            committed = lastOffset;
        }
    }

    /// @param minOffset the committed offset at the time the request was sent
    void onOffsetsFetched(FetchedOffsets fetched, long minOffset) {
        long offset = Collections.max(fetched.offsets());
        long expected = Math.max(offset, minOffset);
        var remaining =
                IntStream.range(0, deletedUpTo.length)
                        .filter(partition ->
                                fetched.offsets().get(partition) != NONE
                                        || deletedUpTo[partition] < expected)
                        .mapToObj(fetched.offsets()::get)
                        .toList();
        context.mark(
                Mark.TRANSACTIONAL_OFFSET_IS_DELETED,
                expected != NONE && remaining.size() < deletedUpTo.length);
        require(
                remaining.stream().allMatch(other -> other == offset),
                "group %s: offsets were committed atomically, but the fetch returned %s",
                group,
                fetched.offsets());
        require(
                offset >= minOffset || remaining.isEmpty(),
                "group %s: the fetch returned offset %s, but %s was already committed",
                group,
                offset,
                minOffset);
        require(
                offset == NONE || atomicityChecker.mayBeCommitted(transactionByOffset.get(offset)),
                "group %s: the fetch returned offset %s of a transaction that was never committed",
                group,
                offset);
    }

    /// Checks offsets that were fetched while an open transaction has pending offsets for the
    /// group.
    void onOffsetsFetchedWhileOpen(FetchedOffsets fetched) {
        require(
                fetched.unstable()
                        || Arrays.stream(deletedUpTo).allMatch(offset -> offset == lastOffset),
                "group %s: offsets are reported as stable, but an open transaction has pending"
                        + " offsets",
                group);
    }
}
