package io.moldau.broker.api.txn;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.link.Links;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;

/// Allocates producer ids that are unique over the lifetime of the cluster. Thread-safe.
///
/// Ids are reserved from the quorum in blocks, so that an id needs no commit of its own. The unused
/// rest of a block is discarded when the node stops.
public final class ProducerIdManager {
    private final int nodeId;
    private final MetadataAccess metadata;
    private final Queue<CompletableFuture<Long>> waiting = new ArrayDeque<>();
    private long next;
    private long end;
    private boolean blockRequestInFlight;

    public ProducerIdManager(int nodeId, MetadataAccess metadata) {
        this.nodeId = nodeId;
        this.metadata = metadata;
    }

    /// Returns the next id, immediately or when the quorum has allocated another block. Fails with
    /// a retriable error if the allocation fails.
    public CompletableFuture<Long> next() {
        var future = new CompletableFuture<Long>();
        synchronized (this) {
            // The first cluster link ends the use of the IDs that its source may have allocated
            // too.
            if (next < end
                    && (next >= Links.PRODUCER_ID_FLOOR
                            || metadata.image().links().earlyProducerIdEnd() == 0)) {
                return CompletableFuture.completedFuture(next++);
            }
            waiting.add(future);
            if (blockRequestInFlight) {
                return future;
            }
            blockRequestInFlight = true;
        }
        requestBlock();
        return future;
    }

    private void requestBlock() {
        var node = metadata.image().node(nodeId);
        if (node == null) {
            fail(new CoordinatorLoadInProgressException("this node is not registered yet"));
            return;
        }
        var _ =
                metadata.submit(new AllocateProducerIds(nodeId, node.nodeEpoch()))
                        .thenAccept(this::onOutcome);
    }

    private void onOutcome(Outcome outcome) {
        switch (outcome) {
            case Outcome.ProducerIdsAllocated(var first, var count) -> onBlock(first, count);
            case Outcome.Rejected(_, var message) ->
                    fail(new CoordinatorLoadInProgressException(message));
            case Outcome.Accepted other ->
                    fail(
                            new IllegalStateException(
                                    "unexpected outcome of a producer id allocation: " + other));
        }
    }

    private record Grant(CompletableFuture<Long> waiter, long id) {}

    private void onBlock(long first, int count) {
        List<Grant> grants = new ArrayList<>();
        boolean needsAnotherBlock;
        synchronized (this) {
            next = first;
            end = first + count;
            while (next < end && !waiting.isEmpty()) {
                grants.add(new Grant(waiting.remove(), next++));
            }
            needsAnotherBlock = !waiting.isEmpty();
            blockRequestInFlight = needsAnotherBlock;
        }
        // Complete outside the lock, because the callers' continuations can run arbitrary code.
        grants.forEach(grant -> grant.waiter().complete(grant.id()));
        if (needsAnotherBlock) {
            requestBlock();
        }
    }

    private void fail(Throwable reason) {
        List<CompletableFuture<Long>> failed;
        synchronized (this) {
            blockRequestInFlight = false;
            failed = List.copyOf(waiting);
            waiting.clear();
        }
        failed.forEach(waiter -> waiter.completeExceptionally(reason));
    }
}
