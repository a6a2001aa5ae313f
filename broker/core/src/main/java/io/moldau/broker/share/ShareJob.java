package io.moldau.broker.share;

import io.moldau.broker.partition.DelayedRequest;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.shard.ItemsInTurns;
import io.moldau.broker.shard.WorkTime;
import io.moldau.broker.share.core.ShareError;
import io.moldau.env.Tasks;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The work of one ShareFetch or ShareAcknowledge request.
///
/// A pass visits the request's shards one after the other, because the record limit applies to the
/// whole request. On each it applies the acknowledgements and then acquires records, so one save
/// covers both. If a pass acquires nothing, the job is parked in its partitions, and the first one
/// that has records serves it. The job completes when all its saves have.
public final class ShareJob {
    private static final Logger LOGGER = LoggerFactory.getLogger(ShareJob.class);

    /// The longest wait of a fetch with a failed partition. Clients repeat it without a back-off.
    private static final long ERROR_WAIT_MS = 100;

    private static final int PARTITIONS_PER_TURN = 64;

    private static final ShareError NO_QUORUM =
            new ShareError(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    "The delivery state could not be read from the metadata quorum.");

    private record ShardItems(ShareShard shard, List<ShareItem> items) {}

    private final ShareSession session;
    private final List<ShareItem> items;
    private final ShareFetchLimits limits;
    private final DelayedRequest.Scheduler scheduler;
    private final DelayedRequest delay;
    private final @Nullable WorkTime workTime;
    private final List<ShardItems> shards = new ArrayList<>(2);
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    /// The saves in flight, plus one until the last pass has ended.
    private final AtomicInteger pending = new AtomicInteger(1);

    private final boolean mayWait;

    // Accessed only by the thread that runs the current pass.
    private long acquiredRecords;
    private long acquiredBytes;
    private boolean isMeasuring;
    private long measuredBytes;

    ShareJob(
            ShareSession session,
            List<ShareItem> items,
            ShareFetchLimits limits,
            DelayedRequest.Scheduler scheduler,
            @Nullable WorkTime workTime) {
        this.session = session;
        this.items = items;
        this.limits = limits;
        this.scheduler = scheduler;
        this.delay = new DelayedRequest(scheduler, this::endPass);
        this.workTime = workTime;
        this.mayWait = limits.maxWaitMs() > 0 && limits.allowsRecords();
        this.isMeasuring = limits.minBytes() > 1 && mayWait;
    }

    String memberId() {
        return session.memberId();
    }

    boolean isDone() {
        return delay.isDone();
    }

    private boolean isExpired() {
        return !mayWait || delay.isExpired();
    }

    /// Completes when the items hold their results. Never fails.
    public CompletableFuture<Void> result() {
        return result;
    }

    /// Starts when `barrier` completes. If it fails or takes longer than `waitMs`, the job fails
    /// instead of also waiting for saves that the quorum cannot commit.
    void startAfter(
            CompletableFuture<?> barrier, long waitMs, Function<Partition, ShareShard> shardOf) {
        var outcome = new CompletableFuture<Boolean>();
        var cancelTimer = scheduler.schedule(waitMs, () -> outcome.complete(false));
        var _ = barrier.whenComplete((_, failure) -> outcome.complete(failure == null));
        var _ =
                outcome.thenAccept(isReached -> {
                    cancelTimer.run();
                    if (isReached) {
                        start(shardOf);
                    } else {
                        failWithoutQuorum();
                    }
                });
    }

    private void failWithoutQuorum() {
        for (var item : items) {
            if (item.partition() != null) {
                fail(item, NO_QUORUM);
            }
        }
        endPass();
    }

    void start(Function<Partition, ShareShard> shardOf) {
        for (var item : items) {
            var partition = item.partition();
            if (partition != null
                    && (item.hasAcknowledgements()
                            || (item.mayAcquire() && limits.allowsRecords()))) {
                itemsOn(shardOf.apply(partition)).add(item);
            }
        }
        visit(0);
    }

    private List<ShareItem> itemsOn(ShareShard shard) {
        for (var existing : shards) {
            if (existing.shard().equals(shard)) {
                return existing.items();
            }
        }
        shards.add(new ShardItems(shard, new ArrayList<>()));
        return shards.getLast().items();
    }

    /// Ends the wait, because the maximum wait time has elapsed or the client has disconnected.
    public void expire() {
        delay.expire();
    }

    /// Offers a parked job the records of one partition. Must run on that partition's shard thread.
    void wake(ShareItem item, SharePartitionDriver driver) {
        if (delay.claim()) {
            if (isMeasuring) {
                startPass();
            } else {
                runSafely(item, () -> acquire(item, driver));
                endPass();
            }
        }
    }

    private void startPass() {
        measuredBytes = 0;
        visit(0);
    }

    /// Continues the pass with the first shard from `index` on that has work.
    private void visit(int index) {
        for (int i = index; i < shards.size(); i++) {
            var next = shards.get(i);
            if (wantsRecords() || next.items().stream().anyMatch(ShareItem::hasAcknowledgements)) {
                if (next.shard().offer(new ShardVisit(next, i + 1))) {
                    return;
                }
                next.items()
                        .forEach(item -> fail(item, ShareError.of(Errors.NOT_LEADER_OR_FOLLOWER)));
            }
        }
        endPass();
    }

    /// The part of a pass that runs on one shard.
    private final class ShardVisit extends ItemsInTurns<ShareItem> {
        private final ShareShard shard;
        private final int following;

        ShardVisit(ShardItems group, int following) {
            super(
                    Objects.requireNonNull(group.items().getFirst().partition()).shard(),
                    group.items(),
                    PARTITIONS_PER_TURN,
                    workTime);
            this.shard = group.shard();
            this.following = following;
        }

        @Override
        protected Next visit(ShareItem item) {
            var partition = Objects.requireNonNull(item.partition());
            if (partition.mustWaitForLog()) {
                partition.whenReady(this);
                return Next.SUSPEND;
            }
            if (item.hasAcknowledgements() || (item.mayAcquire() && wantsRecords())) {
                runSafely(item, () -> ShareJob.this.visit(item, shard));
            }
            return Next.YIELD;
        }

        @Override
        protected void onVisited() {
            ShareJob.this.visit(following);
        }
    }

    private static void runSafely(ShareItem item, Runnable task) {
        if (!Tasks.runSafely(task, LOGGER, "share request failed")) {
            item.failAcknowledgements(ShareError.of(Errors.UNKNOWN_SERVER_ERROR));
            item.failFetch(ShareError.of(Errors.UNKNOWN_SERVER_ERROR));
        }
    }

    private void visit(ShareItem item, ShareShard shard) {
        var driver =
                shard.driver(
                        session.groupId(),
                        Objects.requireNonNull(item.partition()),
                        error -> fail(item, error));
        if (driver == null) {
            return;
        }
        if (item.hasAcknowledgements()) {
            acknowledge(item, driver);
        }
        if (item.mayAcquire() && wantsRecords()) {
            if (isMeasuring) {
                measuredBytes += driver.measure(memberId(), limits);
            } else {
                acquire(item, driver);
            }
            if (acquiredRecords == 0 && !isExpired()) {
                driver.addWaiter(this, item);
            }
        }
    }

    private static void fail(ShareItem item, ShareError error) {
        if (item.hasAcknowledgements()) {
            item.failAcknowledgements(error);
        }
        item.failFetch(error);
    }

    private void acknowledge(ShareItem item, SharePartitionDriver driver) {
        var error = driver.acknowledge(memberId(), item.takeAcknowledgements());
        if (error != null) {
            item.failAcknowledgements(error);
        } else {
            // Even a repeated acknowledgement waits: the first may not have been saved.
            awaitSave(driver, item::failAcknowledgements);
        }
    }

    private boolean wantsRecords() {
        return acquiredRecords < limits.maxRecords()
                && acquiredBytes < limits.maxBytes()
                && session.isOpen();
    }

    private void acquire(ShareItem item, SharePartitionDriver driver) {
        if (!item.mayAcquire() || !wantsRecords()) {
            return;
        }
        driver.acquire(
                item,
                memberId(),
                (int) (limits.maxRecords() - acquiredRecords),
                limits,
                (int) (limits.maxBytes() - acquiredBytes),
                acquiredRecords == 0);
        var acquired = item.acquired();
        if (!acquired.isEmpty()) {
            acquiredRecords += item.acquiredRecords();
            acquiredBytes += item.sizeBytes();
            awaitSave(
                    driver,
                    error -> {
                        driver.revert(memberId(), acquired);
                        item.failFetch(error);
                    });
        }
    }

    private void awaitSave(SharePartitionDriver driver, Consumer<ShareError> onFailure) {
        pending.incrementAndGet();
        driver.whenSaved(error -> {
            if (error != null) {
                onFailure.accept(error);
            }
            onPartCompleted();
        });
    }

    private void endPass() {
        if (isMeasuring && (isExpired() || measuredBytes >= limits.minBytes())) {
            isMeasuring = false;
            startPass();
        } else if (acquiredRecords > 0
                || isExpired()
                || items.isEmpty()
                || !session.isOpen()
                || (delay.hasWaited() && hasError(Errors.NOT_LEADER_OR_FOLLOWER))) {
            finish();
        } else {
            park();
        }
    }

    /// @param expected null for any error
    private boolean hasError(@Nullable Errors expected) {
        for (var item : items) {
            var error = item.fetchError();
            if (error != null && (expected == null || error.error() == expected)) {
                return true;
            }
        }
        return false;
    }

    private void park() {
        long waitMs = limits.maxWaitMs();
        if (!delay.park(hasError(null) ? Math.min(ERROR_WAIT_MS, waitMs) : waitMs)) {
            startPass();
        }
    }

    private void finish() {
        delay.finish();
        onPartCompleted();
    }

    private void onPartCompleted() {
        if (pending.decrementAndGet() == 0) {
            result.complete(null);
        }
    }
}
