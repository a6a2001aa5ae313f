package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.shard.Shard;
import io.moldau.env.DaemonThreads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures [DataDir#stalledMs()] for each directory, and the overload of the shards, on a thread
/// that never uses a disk.
///
/// It samples each shard, and sends a small write to each directory; see [ShardWaits] and
/// [DiskProbe]. Time is counted in intervals of this thread, so a pause of the whole process is not
/// attributed to a disk.
///
/// Every few seconds, and when the directory's sync times need it, it also syncs the small write. A
/// working disk can take seconds for that, so only the time after a grace period counts.
public final class DiskWatchdog implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DiskWatchdog.class);
    private static final long INTERVAL_MS = DiskProbe.INTERVAL_MS;
    private static final long QUEUED_MS_MAX = 2_000;
    private static final long INTERVALS_PER_WRITE = 3;
    private static final long INTERVALS_PER_SYNC = 25;
    private static final int SYNC_GRACE_STALL_TIMEOUTS = 6;

    private final Map<DataDir, List<ShardWaits>> shardWaits = new LinkedHashMap<>();
    private final BooleanSupplier writesProbes;
    private final Map<Shard, ShardSampler> samplers = new LinkedHashMap<>();
    private final List<DiskProbe> writeProbes = new ArrayList<>();
    private final Map<DataDir, DiskProbe> syncProbes = new LinkedHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = DaemonThreads.scheduler("disk-watchdog");
    private final ExecutorService writers =
            Executors.newCachedThreadPool(DaemonThreads.named("disk-probe").factory());
    private final List<WatchedQueue> queues = new CopyOnWriteArrayList<>();
    private long intervals;
    private volatile @Nullable OverloadCause overload;

    private static final class WatchedQueue {
        final OverloadCause cause;
        final BooleanSupplier hasWaiters;
        long waitedMs;

        WatchedQueue(OverloadCause cause, BooleanSupplier hasWaiters) {
            this.cause = cause;
            this.hasWaiters = hasWaiters;
        }
    }

    private DiskWatchdog(
            List<DataDir> directories,
            List<Shard> shards,
            Function<DataDir, List<Shard>> shardsOf,
            BooleanSupplier writesProbes,
            long stallTimeoutMs) {
        long syncGraceMs = SYNC_GRACE_STALL_TIMEOUTS * stallTimeoutMs;

        this.writesProbes = writesProbes;
        for (var shard : shards) {
            samplers.put(
                    shard,
                    new ShardSampler(
                            shard,
                            new ShardWaits(stallTimeoutMs / 4, ShardSampler::isDirectMemoryFull)));
        }
        for (var directory : directories) {
            writeProbes.add(new DiskProbe(directory, writers, directory::touch, 0));
            syncProbes.put(
                    directory,
                    new DiskProbe(directory, writers, directory::touchAndSync, syncGraceMs));
            shardWaits.put(
                    directory,
                    shardsOf.apply(directory).stream()
                            .map(shard -> samplers.get(shard).waits())
                            .toList());
        }
    }

    /// @param shards all shards of the node
    /// @param shardsOf returns the shards that own a directory's partitions
    /// @param writesProbes returns false while an idle disk should not be written
    /// @param stallTimeoutMs `broker.stall.timeout.ms`
    public static DiskWatchdog start(
            List<DataDir> directories,
            List<Shard> shards,
            Function<DataDir, List<Shard>> shardsOf,
            BooleanSupplier writesProbes,
            long stallTimeoutMs) {
        var watchdog =
                new DiskWatchdog(directories, shards, shardsOf, writesProbes, stallTimeoutMs);
        DaemonThreads.repeat(
                watchdog.timer, INTERVAL_MS, watchdog::measure, LOGGER, "disk watchdog failed");
        return watchdog;
    }

    /// Calls `listener` after each measurement. It must not block.
    public void onMeasured(Runnable listener) {
        listeners.add(listener);
    }

    /// Also reports overload when `hasWaiters`, which must not block, has held for a while.
    public void watchQueue(OverloadCause cause, BooleanSupplier hasWaiters) {
        queues.add(new WatchedQueue(cause, hasWaiters));
    }

    /// Returns why the node is overloaded, if it is. Thread-safe.
    public Optional<OverloadCause> overload() {
        return Optional.ofNullable(overload);
    }

    private void measure() {
        OverloadCause queued = null;
        for (var queue : queues) {
            queue.waitedMs = queue.hasWaiters.getAsBoolean() ? queue.waitedMs + INTERVAL_MS : 0;
            if (queued == null && queue.waitedMs >= QUEUED_MS_MAX) {
                queued = queue.cause;
            }
        }
        long collectingMs = ShardSampler.collectingMs();
        samplers.values().forEach(sampler -> sampler.sample(collectingMs));
        overload =
                samplers.values().stream()
                        .map(sampler -> sampler.waits().overload())
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(queued);
        boolean isSyncDue = intervals % INTERVALS_PER_SYNC == 0 && writesProbes.getAsBoolean();
        syncProbes.forEach((directory, probe) -> {
            directory.syncTimes().advance(INTERVAL_MS);
            if (isSyncDue || directory.syncTimes().needsProbe()) {
                probe.send();
            }
        });
        if (intervals++ % INTERVALS_PER_WRITE == 0 && writesProbes.getAsBoolean()) {
            writeProbes.forEach(DiskProbe::send);
        }
        shardWaits.forEach((directory, waits) ->
                directory
                        .progress()
                        .advance(
                                INTERVAL_MS,
                                waits.stream().mapToLong(ShardWaits::diskWaitMs).max().orElse(0)));
        listeners.forEach(Runnable::run);
    }

    @Override
    public void close() {
        timer.shutdown();
        writers.shutdown();
    }
}
