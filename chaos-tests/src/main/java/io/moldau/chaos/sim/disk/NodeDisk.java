package io.moldau.chaos.sim.disk;

import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Rules;
import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.LogConfig;
import io.moldau.log.LogDirectory;
import io.moldau.log.PartitionLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// A node's disk, and what becomes of it when the node, its machine or the disk itself fails.
public final class NodeDisk {
    private static final Path ROOT = Path.of("/logs");
    private static final int OPEN_FILES = 64;

    private final Rules rules;
    private final Luck luck;
    private final UnaryOperator<LogConfig> sizes;
    private SimDisk disk;
    private Disk seen;
    private int flips;

    public NodeDisk(int nodeId, Mix mix, Rules rules) {
        this.rules = rules;
        luck = new Luck(mix.seed(), 3000 + nodeId);
        sizes = sizes(mix);
        replace();
    }

    /// Small segments: files are made and dropped all the time.
    private UnaryOperator<LogConfig> sizes(Mix mix) {
        var segmentBytes = Long.toString(luck.between(5, 60) * Batches.BYTES);
        var intervalBytes = Long.toString(luck.between(1, 4) * Batches.BYTES);
        var flushMessages = mix.flushes() ? "1" : Long.toString(Long.MAX_VALUE);
        var deleteDelayMs = Long.toString(luck.between(0, 800));
        return config ->
                config.with("segment.bytes", segmentBytes)
                        .with("index.interval.bytes", intervalBytes)
                        .with("flush.messages", flushMessages)
                        .with("file.delete.delay.ms", deleteDelayMs);
    }

    /// What the logs on it follow.
    ///
    /// @param inForce by the settings
    public LogConfig logConfig(LogConfig inForce) {
        return sizes.apply(inForce);
    }

    /// As the node sees it.
    public Disk seen() {
        return seen;
    }

    /// The node starts.
    ///
    /// @throws UncheckedIOException the disk refused
    public LogDirectory open(Clock clock) {
        rules.beforeRecovery(disk, ROOT);
        return LogDirectory.open(ROOT, seen, clock, OPEN_FILES);
    }

    /// There is a new and empty disk.
    public void replace() {
        disk = new SimDisk(luck.next());
        seen = rules.disk(disk);
    }

    /// The next syncs fail, and what they were about may be lost.
    public void failSyncs(int count) {
        disk.failSyncs(count);
    }

    /// So much more can be written.
    public void fill(long freeBytes) {
        disk.setFreeBytes(freeBytes);
    }

    /// A bit flips below the recovery point, as it is written down: what recovery and scrub are to
    /// tell from a torn tail.
    ///
    /// @param log an open one on this disk
    public void rot(LogDirectory directory, PartitionLog log) {
        directory.checkpoint();
        long durable = log.recoveryPoint();
        var folder = ROOT.resolve(log.partition().toString());
        var segments = disk.list(folder).stream().filter(name -> name.endsWith(".log")).sorted();
        var files = segments.map(folder::resolve).toList();
        if (files.isEmpty()) {
            return;
        }
        var file = files.get(luck.below(files.size()));
        long bytes = Math.min(disk.size(file), (durable - baseOffset(file)) * Batches.RECORD_BYTES);
        if (bytes > 0) {
            disk.flip(file, luck.below((int) bytes), 1 << luck.below(8));
            flips++;
        }
    }

    /// How many bits have rotted so far.
    public int flips() {
        return flips;
    }

    private static long baseOffset(Path segment) {
        var name = segment.getFileName().toString();
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }

    /// Whatever was wrong with the disk is no more.
    public void repair() {
        disk.failSyncs(0);
        disk.clean();
    }

    /// The process is gone; what it wrote is there.
    public void kill() {
        disk.kill();
    }

    /// The machine is gone, and some or all of what was not synced.
    public void losePower() {
        disk.crash();
    }

    /// The machine is gone, and segments are cut anywhere; those behind are gone, and all other
    /// files say what they said.
    public void damage(Luck when) {
        disk.crash();
        disk.failSyncs(0);
        if (disk.exists(ROOT)) {
            for (var name : disk.list(ROOT)) {
                var folder = ROOT.resolve(name);
                if (disk.isDirectory(folder)) {
                    cut(folder, when);
                }
            }
        }
    }

    private void cut(Path folder, Luck when) {
        var segments = new ArrayList<Path>();
        for (var name : disk.list(folder)) {
            if (name.endsWith(".log")) {
                segments.add(folder.resolve(name));
            }
        }
        if (segments.isEmpty()) {
            return;
        }
        int first = when.below(segments.size());
        try (var channel = disk.open(segments.get(first))) {
            channel.truncate(when.between(0, channel.size()));
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List.copyOf(segments.subList(first + 1, segments.size())).forEach(disk::delete);
        disk.syncDirectory(folder);
    }
}
