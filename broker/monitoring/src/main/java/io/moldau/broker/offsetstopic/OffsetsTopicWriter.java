package io.moldau.broker.offsetstopic;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.env.Clock;
import io.moldau.env.RateLimitedLogger;
import io.moldau.env.Tasks;
import io.moldau.metadata.MetadataStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Updates the partitions of `__consumer_offsets` that this node leads and that clients fetch from.
/// Its thread exists only while there are such partitions. Thread-safe.
public final class OffsetsTopicWriter implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(OffsetsTopicWriter.class);
    private static final RateLimitedLogger FAILURES = new RateLimitedLogger(LOGGER, Level.WARN);

    static final String THREAD_NAME = "offsets-topic";
    static final long IDLE_TIMEOUT_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private final ReplicaManager replicas;
    private final MetadataStore store;
    private final Clock clock;
    private final Map<Partition, ActiveCopy> copies = new ConcurrentHashMap<>();
    private final Semaphore wakeUps = new Semaphore(0);

    private @Nullable Thread thread;
    private volatile boolean closed;

    private final class ActiveCopy {
        final PartitionCopy copy;
        volatile long fetchedNanos = clock.monotonicNanos();
        boolean isDue = true;

        ActiveCopy(Partition partition) {
            copy = new PartitionCopy(new LeaderLog(partition, () -> closed), store, clock);
        }
    }

    public OffsetsTopicWriter(ReplicaManager replicas, MetadataStore store, Clock clock) {
        this.replicas = replicas;
        this.store = store;
        this.clock = clock;
    }

    /// Starts or prolongs the copy to a partition that a client is authorized to read. Does not
    /// block.
    public void onFetch(Partition partition) {
        var active = copies.get(partition);
        if (active != null) {
            active.fetchedNanos = clock.monotonicNanos();
        } else if (leads(partition)) {
            start(partition);
        }
    }

    private boolean leads(Partition partition) {
        return partition.leadership().leader() == replicas.nodeId()
                && partition.equals(replicas.partition(partition.name()));
    }

    private synchronized void start(Partition partition) {
        copies.computeIfAbsent(partition, ActiveCopy::new);
        if (thread == null && !closed) {
            thread = Thread.ofPlatform().name(THREAD_NAME).daemon(true).start(this::run);
        }
        wakeUps.release();
    }

    private void run() {
        LOGGER.atInfo().log("a client reads __consumer_offsets; copying offsets and groups to it");
        long dueNanos = clock.monotonicNanos() + INTERVAL_NANOS;
        while (!stopIfIdle()) {
            if (clock.monotonicNanos() - dueNanos >= 0) {
                dueNanos = clock.monotonicNanos() + INTERVAL_NANOS;
                copies.values().forEach(active -> active.isDue = true);
            }
            boolean succeeded =
                    Tasks.runSafely(this::updateDue, LOGGER, "failed to update __consumer_offsets");
            if (!succeeded || copies.values().stream().noneMatch(active -> active.isDue)) {
                awaitWakeUp(dueNanos - clock.monotonicNanos());
            }
        }
        LOGGER.atInfo().log("stopped copying offsets and groups to __consumer_offsets");
    }

    private synchronized boolean stopIfIdle() {
        long nowNanos = clock.monotonicNanos();
        copies.keySet().removeIf(partition -> closed || !leads(partition));
        copies.values().removeIf(active -> nowNanos - active.fetchedNanos >= IDLE_TIMEOUT_NANOS);
        if (copies.isEmpty()) {
            thread = null;
        }
        return thread == null;
    }

    /// A partition with a long log remains due, so that the others are updated between its reads.
    private void updateDue() {
        var groups = new GroupsByPartition(store);
        copies.forEach((partition, active) -> {
            if (active.isDue) {
                active.isDue = !update(partition, active.copy, groups);
            }
        });
    }

    private boolean update(Partition partition, PartitionCopy copy, GroupsByPartition groups) {
        try {
            return copy.update(groups, partition.name().partition());
        } catch (NotLeaderOrFollowerException e) {
            LOGGER.atDebug().setCause(e).log("update of __consumer_offsets was interrupted");
        } catch (RuntimeException e) {
            FAILURES.event(e.getClass().getName())
                    .addKeyValue("partition", partition.name())
                    .addKeyValue("reason", e.toString())
                    .log(
                            "cannot update __consumer_offsets; its readers see old offsets until a retry succeeds, and groups are not affected");
        }
        return true;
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
