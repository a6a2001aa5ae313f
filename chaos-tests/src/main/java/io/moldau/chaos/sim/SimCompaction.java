package io.moldau.chaos.sim;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.chaos.sim.client.SimProducer;
import io.moldau.chaos.sim.client.TransactionAtomicityChecker;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.invariant.CompactionChecker;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleanJob;
import io.moldau.log.clean.CleaningStoppedException;
import io.moldau.log.clean.IoThrottler;
import io.moldau.log.clean.LogCleaner;
import io.moldau.log.segment.CorruptLogException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Runs the production cleaner on each replica of the compacted topic, in place of the threads of
/// `LogCleanerManager`. Time passes between the start of a job and its work, so the log and the
/// replica's role can change meanwhile.
final class SimCompaction {
    private static final TopicPartition PARTITION = new TopicPartition(Scenario.COMPACTED_TOPIC, 0);
    private static final int PRODUCER_ID = 50;
    private static final LogCleaner.Memory AMPLE_MEMORY = new LogCleaner.Memory(1 << 16, 4096, 0.9);
    private static final LogCleaner.Memory SMALL_MEMORY = new LogCleaner.Memory(256, 4096, 0.9);

    private final SimCluster cluster;
    private final Scenario scenario;
    private final SimRandom random;
    private final CompactionChecker checker;

    /// Changes when the cleaners stop, so that their timers have no effect after a resumption.
    private int run;

    private boolean isInLastingFault;

    SimCompaction(SimCluster cluster, TransactionAtomicityChecker atomicityChecker) {
        this.cluster = cluster;
        scenario = cluster.scenario();
        random = new SimRandom(scenario.seed(), 4912);
        int logIndex = scenario.compactedLog();
        checker =
                new CompactionChecker(
                        () -> cluster.replicationChecker().hadUncleanElection(logIndex),
                        value -> atomicityChecker.onVisible(logIndex, value));
    }

    /// Starts the cleaners if the scenario has compaction, and returns the producers that it adds.
    List<SimProducer> start() {
        if (!scenario.hasCompaction()) {
            return List.of();
        }
        startCleaners();
        return List.of(new SimProducer(PRODUCER_ID, cluster, scenario.compactedLog()));
    }

    private void startCleaners() {
        cluster.nodes().forEach(node -> schedule(node, random.between(20, 80), run));
    }

    CompactionChecker checker() {
        return checker;
    }

    void stop() {
        run++;
    }

    void resumeForLastingFault() {
        if (scenario.hasCompaction()) {
            isInLastingFault = true;
            startCleaners();
        }
    }

    /// The next job is scheduled when the previous one has ended, so a log has one at a time.
    private void schedule(SimNode node, long intervalMs, int expectedRun) {
        cluster.schedule(
                random.between(intervalMs / 2, intervalMs * 2),
                () -> {
                    if (run != expectedRun) {
                        return;
                    }
                    var work = node.shardsBlockedForMs() > 0 ? null : begin(node);
                    cluster.schedule(
                            random.between(0, intervalMs / 2),
                            () -> {
                                if (work != null) {
                                    work.run();
                                }
                                schedule(node, intervalMs, expectedRun);
                            });
                });
    }

    /// Begins a job and returns its remaining work, or null if there is nothing to compact.
    private @Nullable Runnable begin(SimNode node) {
        var partition = partitionOn(node);
        var log = partition == null ? null : partition.openLog();
        if (log == null) {
            return null;
        }
        try {
            long stableEnd = log.lastStableOffset(partition.highWatermark());
            if (!checker.extendHistory(log, stableEnd)) {
                return null;
            }
            if (random.chance(0.1)) {
                var _ = checker.check(node.id(), log, stableEnd);
            }
            if (!searchTombstones(partition, log, node.nowMs(), stableEnd)) {
                node.drive();
                return null;
            }
            long replicatedEnd =
                    cluster.hooks().replicatedEndOffset(partition.replicatedEndOffset());
            var job = log.cleaning().begin(node.nowMs(), stableEnd, replicatedEnd);
            long incarnation = node.incarnation();
            return job == null
                    ? null
                    : () -> {
                        if (node.isRunning(incarnation)
                                && node.shardsBlockedForMs() <= 0
                                && log.equals(partition.openLog())) {
                            clean(node, partition, log, job);
                            node.drive();
                        }
                    };
        } catch (UncheckedIOException e) {
            partition.fail(e);
            node.drive();
            return null;
        }
    }

    /// Returns false if the log is corrupt.
    private static boolean searchTombstones(
            Partition partition, PartitionLog log, long nowMs, long stableEnd) {
        try {
            var scan = log.cleaning().beginScan(nowMs, stableEnd);
            if (scan != null) {
                log.cleaning().finish(scan, scan.run(4096, IoThrottler.UNLIMITED));
            }
            return true;
        } catch (CorruptLogException e) {
            partition.onCorruption(e.corruption());
            return false;
        }
    }

    private void clean(SimNode node, Partition partition, PartitionLog log, CleanJob job) {
        var cleaning = log.cleaning();
        var memory = random.chance(0.1) ? SMALL_MEMORY : AMPLE_MEMORY;
        var cleaner =
                new LogCleaner(
                        job,
                        memory,
                        random.next(),
                        IoThrottler.UNLIMITED,
                        (group, cleaned) -> cleaning.replace(job, group, cleaned));
        try {
            long end = cleaner.clean().cleanedUpTo();
            cleaning.finish(job, end);
            cluster.context().mark(Mark.COMPACTION_DURING_LASTING_FAULT, isInLastingFault);
            trace(node, end, "compacts up to " + end + ", expired up to " + cleaning.expiredUpTo());
        } catch (CorruptLogException e) {
            trace(node, -1, "cannot compact: " + e.getMessage());
            if (cleaning.isCurrent(job)) {
                partition.onCorruption(e.corruption());
            }
        } catch (UncheckedIOException | CleaningStoppedException e) {
            trace(node, -1, "stops compacting: " + e.getMessage());
        }
    }

    private void trace(SimNode node, long offset, String event) {
        cluster.scheduler()
                .recordEvent(
                        49, node.id(), offset, 0, () -> "node %s %s".formatted(node.id(), event));
    }

    private static @Nullable Partition partitionOn(SimNode node) {
        var broker = node.broker();
        return broker != null
                        && broker.replicaManager().findReplica(PARTITION, -1)
                                instanceof PartitionLookup.Found(var partition)
                ? partition
                : null;
    }

    /// Describes a replica with an open transaction, or returns null if there is none. All replicas
    /// must be in sync.
    @Nullable String unmetCondition() {
        for (int id : checkedReplicas()) {
            var log = logOn(id);
            if (log.lastStableOffset(log.logEndOffset()) < log.logEndOffset()) {
                return "a transaction is open in the compacted topic on node %s: %s"
                        .formatted(id, log.transactions().open());
            }
        }
        return null;
    }

    /// Checks all replicas. Must be called after the cluster has recovered.
    void checkReplicas() {
        for (int id : checkedReplicas()) {
            cluster.context()
                    .mark(
                            Mark.COMPACTION_AFTER_UNCLEAN_ELECTION,
                            cluster.replicationChecker()
                                    .hadUncleanElection(scenario.compactedLog()));
            var log = logOn(id);
            require(
                    checker.check(id, log, log.logEndOffset()),
                    "the compacted topic is unreadable on node %s",
                    id);
        }
    }

    private List<Integer> checkedReplicas() {
        return scenario.hasCompaction()
                ? cluster.partition(scenario.compactedLog()).replicas()
                : List.of();
    }

    private PartitionLog logOn(int nodeId) {
        return cluster.node(nodeId).replica(scenario.compactedLog()).log();
    }
}
