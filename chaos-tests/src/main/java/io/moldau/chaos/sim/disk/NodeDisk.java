package io.moldau.chaos.sim.disk;

import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.partition.RestartFiles;
import io.moldau.broker.partition.SyncedTopicsFile;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.env.PinnedDisk;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.journal.JournalLimits;
import io.moldau.metadata.election.SyncedTopics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A node's simulated disk, and the effects on it of process, machine and disk failures.
public final class NodeDisk {
    private static final Path ROOT = Path.of("/logs");
    private static final Path METADATA = Path.of("/metadata");
    private static final int OPEN_FILES = 64;

    /// A few batches, so that tombstones expire while a replica is away.
    private static final String COMPACTED_SEGMENT_BYTES = "400";

    /// A few frames, so that the journal is often full and its files are often reused.
    private static final JournalLimits JOURNAL =
            new JournalLimits(8 << 10, 16 << 10, 4, 4 * SimBatches.BYTES, 3_000);

    private static final int FIRST_CHECKSUMMED_BYTE = 21;
    private static final DiskSpaceThresholds DEFAULT_THRESHOLDS =
            DiskSpaceThresholds.of(-1, Long.MAX_VALUE);

    private final MutationHooks hooks;
    private final SimRandom random;
    private final UnaryOperator<LogConfig> configOverrides;
    private final DiskSpaceThresholds thresholds;
    private SimDisk disk;
    private Disk visibleDisk;
    private int flips;
    private SimDisk.@Nullable Swap swap;

    public NodeDisk(int nodeId, Scenario scenario, MutationHooks hooks) {
        this.hooks = hooks;
        random = new SimRandom(scenario.seed(), 3000 + nodeId);
        configOverrides = configOverrides(scenario);
        // Without thresholds, a disk becomes full in the middle of a write more often.
        thresholds =
                scenario.has(SimFault.LOW_DISK) ? DEFAULT_THRESHOLDS : DiskSpaceThresholds.NONE;
        replace();
    }

    /// Returns log configuration overrides with small segments, so that files are created and
    /// deleted frequently.
    private UnaryOperator<LogConfig> configOverrides(Scenario scenario) {
        var segmentBytes = Long.toString(random.between(5, 60) * SimBatches.BYTES);
        var intervalBytes = Long.toString(random.between(1, 4) * SimBatches.BYTES);
        var deleteDelayMs = Long.toString(random.between(0, 800));
        return config ->
                withDurability(config, scenario)
                        .with(
                                "segment.bytes",
                                config.compacts() ? COMPACTED_SEGMENT_BYTES : segmentBytes)
                        .with("index.interval.bytes", intervalBytes)
                        .with("file.delete.delay.ms", deleteDelayMs);
    }

    private static LogConfig withDurability(LogConfig config, Scenario scenario) {
        if (scenario.syncsByDefault() || scenario.switchesCaching()) {
            return config;
        }
        var cached = config.with(LogConfig.WRITE_CACHING, "true");
        return scenario.flushesBeforeAck() ? cached.with("flush.messages", "1") : cached;
    }

    /// Returns the configuration for the logs on this disk.
    ///
    /// @param effective the effective topic configuration, to which this disk's overrides are
    ///   applied
    public LogConfig logConfig(LogConfig effective) {
        return configOverrides.apply(effective);
    }

    /// Returns the disk that the node uses, which a mutant may have wrapped.
    public Disk visibleDisk() {
        return visibleDisk;
    }

    /// Opens the log directory at node startup.
    ///
    /// @throws UncheckedIOException if a disk operation fails
    public LogDirectory open(Clock clock) {
        hooks.beforeRecovery(disk, ROOT);
        disk.createDirectories(ROOT);
        visibleDisk =
                hooks.pinsDirectories() ? new PinnedDisk(hooks.disk(disk), ROOT) : hooks.disk(disk);
        var directory = LogDirectory.open(ROOT, visibleDisk, clock, OPEN_FILES);
        directory.journal().setLimits(JOURNAL);
        return directory;
    }

    /// @throws UncheckedIOException if a disk operation fails
    public RestartFiles restartFiles(Executor writer) {
        disk.createDirectories(METADATA);
        disk.syncDirectory(METADATA.getParent());
        return new RestartFiles(disk, METADATA, writer);
    }

    /// Returns true if the node would register all topics as synced after a power failure.
    public boolean hasListedAllAsSynced() {
        return SyncedTopicsFile.read(new RestartFiles(disk, METADATA, Runnable::run), 1)
                .equals(SyncedTopics.ALL);
    }

    /// Leaves an empty mount point or a copy in place of the log directory, until [#endSwap] or the
    /// end of the process.
    public void swap(boolean isCopy) {
        if (swap == null) {
            swap = disk.swap(ROOT, isCopy);
        }
    }

    /// Lets a checker read the original log directory during a swap. It also has free space, which
    /// a read needs if it rebuilds an index.
    public void inspect(Runnable check) {
        var current = swap;
        long freeBytes = disk.usableBytes(ROOT);
        disk.resetFreeBytes();
        if (current != null) {
            current.undo().run();
        }
        try {
            check.run();
        } finally {
            if (current != null) {
                current.redo().run();
            }
            disk.setFreeBytes(freeBytes);
        }
    }

    public boolean isSwapped() {
        return swap != null;
    }

    /// Mounts the original log directory again.
    public void endSwap() {
        if (swap != null) {
            swap.undo().run();
            swap = null;
        }
    }

    /// Replaces the disk with an empty one.
    public void replace() {
        endSwap();
        disk = new SimDisk(random.next());
        visibleDisk = hooks.disk(disk);
    }

    /// Makes the next `count` syncs fail. The data that they cover may be lost.
    public void failSyncs(int count) {
        disk.failSyncs(count);
    }

    /// Limits the free space to `freeBytes`.
    public void fill(long freeBytes) {
        disk.setFreeBytes(freeBytes);
    }

    public DiskSpaceThresholds thresholds() {
        return thresholds;
    }

    /// Leaves enough free space for replication, but not for producers.
    public void fillToLowLevel() {
        fill((thresholds.low() + thresholds.critical()) / 2);
    }

    /// Flips a bit below the checkpointed recovery point. Recovery and the scrub must distinguish
    /// such corruption from a torn tail.
    ///
    /// @param log an open log on this disk
    public void injectBitRot(LogDirectory directory, PartitionLog log) {
        directory.checkpoint();
        long durable = log.recoveryPoint();
        var partitionDirectory = ROOT.resolve(log.partition().toString());
        var segments =
                disk.list(partitionDirectory).stream()
                        .filter(name -> name.endsWith(".log"))
                        .sorted();
        var files = segments.map(partitionDirectory::resolve).toList();
        if (files.isEmpty()) {
            return;
        }
        var file = files.get(random.below(files.size()));
        long bytes =
                Math.min(disk.size(file), (durable - baseOffset(file)) * SimBatches.RECORD_BYTES);
        if (bytes > 0) {
            // In a compacted log, a base offset that has moved within a gap cannot be detected.
            long position =
                    log.config().compacts()
                            ? random.between(FIRST_CHECKSUMMED_BYTE, BatchLayout.HEADER_BYTES - 1)
                            : random.below((int) bytes);
            disk.flip(file, position, 1 << random.below(8));
            // Reads see a change on the disk only after the cached pages have expired.
            log.prefetcher().invalidate();
            flips++;
        }
    }

    /// Returns the number of bits flipped so far.
    public int flips() {
        return flips;
    }

    private static long baseOffset(Path segment) {
        var name = segment.getFileName().toString();
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }

    /// Ends sync failures and restores the free space.
    public void repair() {
        disk.failSyncs(0);
        disk.resetFreeBytes();
    }

    /// Simulates a process crash, which keeps all written data.
    public void kill() {
        endSwap();
        disk.kill();
    }

    /// Simulates a power loss, which drops some or all unsynced data.
    public void losePower() {
        endSwap();
        disk.crash();
    }

    /// Simulates a power loss after which each log is truncated at a random position and its later
    /// segments are deleted. Checkpoints and other files stay unchanged.
    public void truncateLogs(SimRandom faultRandom) {
        losePower();
        disk.failSyncs(0);
        if (disk.exists(ROOT)) {
            for (var name : disk.list(ROOT)) {
                var partitionDirectory = ROOT.resolve(name);
                if (disk.isDirectory(partitionDirectory)) {
                    truncateLog(partitionDirectory, faultRandom);
                }
            }
        }
    }

    /// Recovery turns a `.swap` file into a segment, so those after the cut are deleted too.
    private void truncateLog(Path partitionDirectory, SimRandom faultRandom) {
        var segments = new ArrayList<Path>();
        for (var name : disk.list(partitionDirectory)) {
            if (name.endsWith(".log")) {
                segments.add(partitionDirectory.resolve(name));
            }
        }
        if (segments.isEmpty()) {
            return;
        }
        int first = faultRandom.below(segments.size());
        try (var channel = disk.open(segments.get(first))) {
            channel.truncate(faultRandom.between(0, channel.size()));
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List.copyOf(segments.subList(first + 1, segments.size())).forEach(disk::delete);
        for (var name : disk.list(partitionDirectory)) {
            var file = partitionDirectory.resolve(name);
            if (name.endsWith(".log.swap") && file.compareTo(segments.get(first)) > 0) {
                disk.delete(file);
            }
        }
        disk.syncDirectory(partitionDirectory);
    }
}
