package io.moldau.broker.storage;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.env.Tasks;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the time-based maintenance of logs: segment rolling, retention and flushing. Each shard
/// processes its logs in small steps, so that requests can run in between. Data directory
/// maintenance runs on separate threads.
///
/// The segments of a topic's partitions tend to expire together. Deleting them costs each log
/// several file operations and fsyncs, and doing so for many logs at once would take CPU time from
/// requests. The scheduler therefore pauses after each log that deleted segments.
public final class Maintenance implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Maintenance.class);
    private static final int LOGS_PER_STEP = 16;
    private static final long REST_MS_MAX = 50;

    private final Collection<? extends ManagedLog> logs;
    private final long checkEveryMs;
    private final List<DirectoryUpkeep> directories;
    private volatile boolean stopped;

    private Maintenance(
            Collection<? extends ManagedLog> logs,
            long checkEveryMs,
            List<DirectoryUpkeep> directories) {
        this.logs = logs;
        this.checkEveryMs = checkEveryMs;
        this.directories = directories;
    }

    /// @param logs a live view of this node's logs
    /// @param checkEveryMs `log.retention.check.interval.ms`
    /// @param checkpointEveryMs `log.flush.offset.checkpoint.interval.ms`
    public static Maintenance start(
            Collection<? extends ManagedLog> logs,
            LogStore store,
            Shards shards,
            Clock clock,
            long checkEveryMs,
            long checkpointEveryMs) {
        var directories =
                store.directories().stream()
                        .filter(directory -> directory.logs() != null)
                        .map(directory ->
                                new DirectoryUpkeep(store, directory, clock, checkpointEveryMs))
                        .toList();
        var maintenance = new Maintenance(logs, checkEveryMs, directories);
        // The first round opens the logs that no client has used yet, and recovers them after a
        // crash.
        shards.all().forEach(shard -> shard.execute(() -> maintenance.round(shard)));
        return maintenance;
    }

    private void round(Shard shard) {
        var due = new ArrayDeque<ManagedLog>();
        logs.stream().filter(log -> log.shard().equals(shard)).forEach(due::add);
        // The pauses together delay a round by at most half an interval.
        long restMs = Math.min(REST_MS_MAX, checkEveryMs / 2 / Math.max(1, due.size()));
        step(shard, due, restMs);
    }

    private void step(Shard shard, Queue<ManagedLog> due, long restMs) {
        for (int i = 0; i < LOGS_PER_STEP && !stopped; i++) {
            var log = due.poll();
            if (log == null) {
                shard.schedule(checkEveryMs, () -> round(shard));
                return;
            }
            if (maintain(log) && restMs > 0) {
                shard.schedule(restMs, () -> step(shard, due, restMs));
                return;
            }
        }
        if (!stopped) {
            shard.execute(() -> step(shard, due, restMs));
        }
    }

    /// Returns true if segments were deleted.
    private static boolean maintain(ManagedLog log) {
        var went = new AtomicBoolean();
        Tasks.runSafely(() -> went.set(log.maintain()), LOGGER, "log maintenance failed");
        return went.get();
    }

    @Override
    public void close() {
        stopped = true;
        directories.forEach(DirectoryUpkeep::close);
    }
}
