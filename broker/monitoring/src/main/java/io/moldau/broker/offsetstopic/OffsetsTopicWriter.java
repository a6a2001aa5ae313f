package io.moldau.broker.offsetstopic;

import io.moldau.broker.partition.OffsetsTopicCopy;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.env.Clock;
import io.moldau.env.RepetitionLimiter;
import io.moldau.env.Tasks;
import io.moldau.metadata.MetadataStore;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Updates the partitions of `__consumer_offsets` that this node leads and that clients ask for.
/// Its thread exists only while there are such partitions. Thread-safe.
public final class OffsetsTopicWriter implements OffsetsTopicCopy, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(OffsetsTopicWriter.class);

    static final String THREAD_NAME = "offsets-topic";
    private static final long COMMIT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private final ReplicaManager replicas;
    private final MetadataStore store;
    private final Clock clock;
    private final Map<Partition, ActiveCopy> copies = new ConcurrentHashMap<>();
    private final Semaphore wakeUps = new Semaphore(0);

    private @Nullable Thread thread;
    private volatile boolean closed;

    public OffsetsTopicWriter(ReplicaManager replicas, MetadataStore store, Clock clock) {
        this.replicas = replicas;
        this.store = store;
        this.clock = clock;
    }

    @Override
    public boolean onFetch(Partition partition) {
        var active = copies.get(partition);
        if (active == null && leads(partition)) {
            active = start(partition);
        }
        return active == null || active.onFetch(clock.monotonicNanos());
    }

    @Override
    public synchronized CompletableFuture<Boolean> update(Partition partition) {
        if (closed || !leads(partition)) {
            return CompletableFuture.completedFuture(false);
        }
        var result = start(partition).request(clock.monotonicNanos());
        wakeUps.release();
        return result;
    }

    private boolean leads(Partition partition) {
        return partition.leadership().leader() == replicas.nodeId()
                && partition.equals(replicas.partition(partition.name()));
    }

    private synchronized ActiveCopy start(Partition partition) {
        var active = copies.computeIfAbsent(partition, this::newCopy);
        if (thread == null && !closed) {
            thread = Thread.ofPlatform().name(THREAD_NAME).daemon(true).start(this::run);
        }
        return active;
    }

    private ActiveCopy newCopy(Partition partition) {
        return new ActiveCopy(
                new PartitionCopy(new LeaderLog(partition, () -> closed), store, clock),
                partition.name().partition(),
                clock.monotonicNanos());
    }

    private void run() {
        LOGGER.atInfo().log("a client reads __consumer_offsets; copying offsets and groups to it");
        long dueNanos = clock.monotonicNanos() + INTERVAL_NANOS;
        while (!stopIfIdle()) {
            long nowNanos = clock.monotonicNanos();
            if (nowNanos - dueNanos >= 0) {
                dueNanos = nowNanos + INTERVAL_NANOS;
                copies.values().forEach(active -> active.onInterval(nowNanos));
            }
            boolean succeeded =
                    Tasks.runSafely(this::stepAll, LOGGER, "failed to update __consumer_offsets");
            if (!succeeded || copies.values().stream().noneMatch(ActiveCopy::isDue)) {
                awaitWakeUp(
                        succeeded && copies.values().stream().anyMatch(ActiveCopy::hasRequests)
                                ? COMMIT_POLL_NANOS
                                : dueNanos - clock.monotonicNanos());
            }
        }
        LOGGER.atInfo().log("stopped copying offsets and groups to __consumer_offsets");
    }

    private synchronized boolean stopIfIdle() {
        long nowNanos = clock.monotonicNanos();
        copies.keySet().removeIf(partition -> closed || !leads(partition));
        copies.values().removeIf(active -> active.isIdle(nowNanos));
        if (copies.isEmpty()) {
            thread = null;
        }
        return thread == null;
    }

    /// A partition with a long log remains due, so that the others are updated between its reads.
    private void stepAll() {
        long nowNanos = clock.monotonicNanos();
        var groups = new GroupsByPartition(store);
        copies.forEach((partition, active) -> {
            try {
                active.step(groups, nowNanos);
            } catch (NotLeaderOrFollowerException e) {
                active.onFailure();
                LOGGER.atDebug().setCause(e).log("update of __consumer_offsets was interrupted");
            } catch (RuntimeException e) {
                active.onFailure();
                RepetitionLimiter.atWarn(
                                LOGGER,
                                "cannot update __consumer_offsets; its readers get errors until a retry succeeds, and groups are not affected",
                                e.getClass().getName())
                        .addKeyValue("partition", partition.name())
                        .addKeyValue("reason", e.toString())
                        .log();
            }
        });
    }

    private void awaitWakeUp(long timeoutNanos) {
        try {
            if (wakeUps.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS)) {
                wakeUps.drainPermits();
            }
        } catch (InterruptedException _) {
            closed = true;
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            closed = true;
            running = thread;
        }
        wakeUps.release();
        try {
            if (running != null) {
                running.join(CLOSE_TIMEOUT_MS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
