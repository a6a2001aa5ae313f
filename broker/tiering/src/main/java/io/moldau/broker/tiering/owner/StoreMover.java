package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.objectstore.StoreProbe;
import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.TieringFailure;
import io.moldau.broker.tiering.UploadSlots;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.proto.tiering.MoveChange;
import io.moldau.proto.tiering.MoveProgress;
import io.moldau.proto.tiering.StoreMove;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's part in a move to `remote.storage.next.url`. Thread-safe.
///
/// Every broker checks that it reaches the target. The oldest one copies the objects while uploads
/// continue, until a pass is short. All brokers then pause their writes, so that one more pass
/// leaves nothing behind, and a claim in the target completes the move.
final class StoreMover {
    private static final Logger LOGGER = LoggerFactory.getLogger(StoreMover.class);

    /// The move fails after this time if a broker has not reached the target, or has not ended its
    /// writes in the pause.
    private static final long TIMEOUT_MS = 120_000;

    /// The copy leaves some of the threads for retention.
    private static final int COPIES = 3;

    private final OwnerContext context;
    private final StoreLocator locator;
    private final Ownership ownership;
    private final OwnedStore store;
    private final UploadSlots slots;
    private final ChunkBuffers buffers;
    private final Activity check;
    private final Activity copying;
    private final Activity reporting;
    private final AtomicLong copiedObjects = new AtomicLong();
    private final AtomicLong copiedBytes = new AtomicLong();
    private volatile long checkedId;
    private volatile long previousPassBytes = Long.MAX_VALUE;
    private volatile boolean hasCaughtUp;

    /// How long this node has seen the pause `timedPause` of a move last, and when it last looked.
    private long pausedMs;

    private long timedAtMs;
    private @Nullable MoveChange timedPause;

    StoreMover(OwnerContext context, StoreLocator locator, Ownership ownership, OwnedStore store) {
        var clock = context.workers().clock();
        this.context = context;
        this.locator = locator;
        this.ownership = ownership;
        this.store = store;
        this.slots =
                new UploadSlots(
                        COPIES,
                        new ReplicationThrottle(
                                context.options().uploadRate(), clock.monotonicNanos()),
                        clock);
        this.buffers = new ChunkBuffers(context.options().chunkBytes());
        this.check = new Activity("reach the target of the move", "store", clock);
        this.copying = new Activity("copy objects to the target of the move", "store", clock);
        this.reporting = new Activity("report the progress of the move", "store", clock);
        this.timedAtMs = context.nowMs();
    }

    void tick() {
        var claims = context.claims();
        var move = claims.state().getMove();
        slots.grant();
        boolean hasTimedOut = timePause(move) > TIMEOUT_MS;
        if (!claims.state().hasMove()) {
            check.clearFailure();
            copying.clearFailure();
            return;
        }
        var awaited = claims.awaitedBrokers();
        if (!awaited.isEmpty() && hasTimedOut) {
            reporting.start(
                    () -> context.metadata().barrier().thenCompose(_ -> failIfAwaiting(move)),
                    () -> {});
        }
        if (checkedId != move.getId()) {
            check.start(() -> check(move), () -> {});
            return;
        }
        if (awaited.contains(context.nodeId()) && store.isIdle()) {
            long epoch = claims.image().node(context.nodeId()).nodeEpoch();
            check.start(() -> context.submit(change(move).setReadyNodeEpoch(epoch)), () -> {});
        }
        if (claims.oldestBroker() == context.nodeId()) {
            copy(move, awaited);
            report(move);
        } else {
            copying.clearFailure();
            continueFrom(move);
        }
    }

    /// Returns how long the writes have been paused. The time in which this node did not run hardly
    /// counts, because it may be the one that the others wait for.
    private synchronized long timePause(StoreMove move) {
        long nowMs = context.nowMs();
        var pause = move.getPaused() ? change(move).build() : null;
        pausedMs =
                pause != null && pause.equals(timedPause)
                        ? pausedMs + Math.min(nowMs - timedAtMs, TIMEOUT_MS / 10)
                        : 0;
        timedAtMs = nowMs;
        timedPause = pause;
        return pausedMs;
    }

    /// The metadata must be current.
    private CompletableFuture<?> failIfAwaiting(StoreMove move) {
        var claims = context.claims();
        var awaited = claims.awaitedBrokers();
        if (awaited.isEmpty() || claims.state().getMove().getPause() != move.getPause()) {
            return CompletableFuture.completedFuture(null);
        }
        var reason =
                "The nodes %s have not reached the target, or have not ended their uploads. See 'moldau cluster health'."
                        .formatted(awaited);
        return context.submit(change(move).setFail(reason));
    }

    /// Takes the counts of the node that has copied so far.
    private void continueFrom(StoreMove move) {
        copiedObjects.set(move.getProgress().getCopiedObjects());
        copiedBytes.set(move.getProgress().getCopiedBytes());
    }

    private static MoveChange.Builder change(StoreMove move) {
        return MoveChange.newBuilder().setId(move.getId()).setPause(move.getPause());
    }

    private CompletableFuture<?> check(StoreMove move) {
        return context.call(
                        () -> {
                            try {
                                return obstacle(move.getId());
                            } catch (StoreException e) {
                                return Optional.of(
                                        "Node %s cannot use both stores: %s."
                                                .formatted(context.nodeId(), e.getMessage()));
                            }
                        })
                .thenCompose(obstacle -> {
                    if (obstacle.isPresent()) {
                        return context.submit(change(move).setFail(obstacle.get()));
                    }
                    previousPassBytes = Long.MAX_VALUE;
                    hasCaughtUp = false;
                    continueFrom(move);
                    checkedId = move.getId();
                    return CompletableFuture.completedFuture(null);
                });
    }

    /// Returns why this node cannot take part in the move whose object is in the target. Blocks.
    Optional<String> obstacle(long moveId) throws IOException {
        var next = context.next();
        var node = "Node " + context.nodeId();
        if (next == null) {
            return Optional.of(
                    node
                            + " has no remote.storage.next.url. Set it on every broker, and restart them.");
        }
        var current = locator.locate();
        var key = context.keys().ofMove(moveId);
        if (!current.isOwn()) {
            return Optional.of(node + ": " + ownership.mismatch(current, context.claims()) + ".");
        }
        if (current.keys().contains(key)) {
            return Optional.of(
                    "%s already uses the store %s, so there is nothing to move."
                            .formatted(node, next.url()));
        }
        if (!ClaimKeys.exists(next.store(), key)) {
            return Optional.of(
                    "%s has another remote.storage.next.url than the others, or its directory is not shared: %s lacks the object %s."
                            .formatted(node, next.url(), key));
        }
        StoreProbe.run(next.store(), context.keys().cluster() + "probes/" + context.nodeId() + "/");
        return Optional.empty();
    }

    private void copy(StoreMove move, List<Integer> awaited) {
        if (!move.getPaused()) {
            copying.start(() -> hasCaughtUp ? pause(move) : catchUp(move), () -> {});
        } else if (awaited.isEmpty()) {
            copying.start(() -> resumeOnFailure(move, complete(move)), () -> {});
        }
    }

    /// If the passes no longer become shorter, waiting would not shorten the pause.
    private CompletableFuture<?> catchUp(StoreMove move) {
        long startMs = context.nowMs();
        return pass(move)
                .thenAccept(bytes -> {
                    hasCaughtUp =
                            context.nowMs() - startMs < context.periodMs()
                                    || bytes >= previousPassBytes;
                    previousPassBytes = bytes;
                });
    }

    /// The quorum rejects this while a backup runs, so the next attempt begins with another pass.
    private CompletableFuture<?> pause(StoreMove move) {
        hasCaughtUp = false;
        return context.submit(change(move).setPause(move.getPause() + 1).setPaused(true));
    }

    private CompletableFuture<?> complete(StoreMove move) {
        return pass(move)
                .thenCompose(_ -> context.submit(change(move).setProgress(progress(""))))
                .thenCompose(_ -> new ClaimWriter(context).claimTarget(context.next()))
                .thenCompose(claim -> context.submit(change(move).setComplete(claim)))
                .thenRun(() ->
                        LOGGER.atInfo()
                                .addKeyValue("url", context.next().url())
                                .log("moved to another object store"));
    }

    /// Uploads must not wait for a target that fails.
    private CompletableFuture<?> resumeOnFailure(StoreMove move, CompletableFuture<?> attempt) {
        return attempt.exceptionallyCompose(failure ->
                context.submit(change(move).setPaused(false))
                        .thenCompose(_ -> CompletableFuture.failedFuture(failure)));
    }

    /// Reads through [OwnedStore], which lists only a store with the cluster's claim.
    private CompletableFuture<Long> pass(StoreMove move) {
        StoreCopy.Listener listener =
                (objects, bytes) -> {
                    var claims = context.claims();
                    if (claims.state().getMove().getId() != move.getId()
                            || claims.oldestBroker() != context.nodeId()) {
                        throw new RejectedExecutionException("this node no longer copies");
                    }
                    copiedObjects.addAndGet(objects);
                    copiedBytes.addAndGet(bytes);
                };
        return new StoreCopy(context, store, context.next().store(), slots, buffers, listener)
                .run();
    }

    private void report(StoreMove move) {
        var failure = copying.failure();
        var problem = failure == null ? "" : failure.reason();
        if (!move.getPaused()
                && (copiedObjects.get() > move.getProgress().getCopiedObjects()
                        || problem.isEmpty() != move.getProgress().getProblem().isEmpty())) {
            reporting.start(
                    () -> context.submit(change(move).setProgress(progress(problem))), () -> {});
        }
    }

    private MoveProgress progress(String problem) {
        return MoveProgress.newBuilder()
                .setCopiedObjects(copiedObjects.get())
                .setCopiedBytes(copiedBytes.get())
                .setProblem(problem)
                .build();
    }

    @Nullable TieringFailure failure() {
        var failure = check.failure();
        return failure != null ? failure : copying.failure();
    }
}
