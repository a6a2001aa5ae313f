package io.moldau.log;

import io.moldau.env.sim.DiskFault;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.CompactionTestUtils.ReadRecord;
import io.moldau.log.LogFixture.ManualClock;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.clean.CleanJob;
import io.moldau.log.clean.CleaningStoppedException;
import io.moldau.log.clean.IoThrottler;
import io.moldau.log.clean.LogCleaner;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.segment.Segment;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// One seeded random history of a compacted log on a faulty disk. Verifies that the last surviving
/// record of each key is present at its offset, and that the log contains only records that were
/// written.
final class CompactedHistory {
    private static final Path ROOT = Path.of("/sim/log");
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final Uuid ID = new Uuid(7, 11);
    private static final int KEYS = 6;

    private record Written(String key, String value) {}

    final List<String> trace = new ArrayList<>();
    private final Random random;
    private final Random backgroundRandom;
    private final Deque<Runnable> backgroundTasks = new ArrayDeque<>();
    private final SimDisk disk;
    private final ManualClock clock = new ManualClock();
    private final LogConfig config;
    private final LogCleaner.Memory memory;
    private final TreeMap<Long, Written> written = new TreeMap<>();

    /// The batch boundaries, which are the valid log end offsets.
    private final List<Long> boundaries = new ArrayList<>(List.of(0L));

    private LogDirectory directory;
    private PartitionLog log;
    private long durableEnd;
    private long stableEnd;

    /// No record at or after this offset was compacted.
    private long cleanEnd;

    private boolean truncationInProgress;

    CompactedHistory(long seed) {
        random = new Random(seed);
        backgroundRandom = new Random(~seed);
        disk = new SimDisk(random.nextLong()).mount(ROOT);
        for (var fault : DiskFault.values()) {
            if (random.nextBoolean()) {
                disk.with(fault);
            }
        }
        config =
                LogConfig.defaults()
                        .with("cleanup.policy", "compact")
                        .with("segment.bytes", Integer.toString(150 + random.nextInt(600)))
                        .with("index.interval.bytes", Integer.toString(40 + random.nextInt(200)))
                        .with("min.cleanable.dirty.ratio", "0")
                        .with("delete.retention.ms", Integer.toString(random.nextInt(5_000)))
                        .with("file.delete.delay.ms", "1000");
        long keys = random.nextBoolean() ? 3 : 1000;
        memory = new LogCleaner.Memory(24 * (keys + 1), 4096, 0.9);
    }

    /// Runs the whole history.
    ///
    /// @throws AssertionError if the log violates a guarantee
    void run() {
        open();
        int steps = 10 + random.nextInt(40);
        for (int i = 0; i < steps; i++) {
            if (random.nextInt(8) == 0) {
                addTrace("schedule power failure");
                disk.failPowerAfter(random.nextInt(40));
            }
            try {
                step();
                while (!backgroundTasks.isEmpty() && backgroundRandom.nextInt(3) != 0) {
                    backgroundTasks.removeFirst().run();
                }
            } catch (UncheckedIOException e) {
                addTrace("failed: " + e.getMessage());
                stop(disk.hasPowerFailed());
            }
            if (disk.hasPowerFailed()) {
                stop(true);
            }
            verify();
        }
    }

    private void addTrace(String event) {
        trace.add(event);
    }

    private void step() {
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4, 5, 6, 7, 8 -> append();
            case 9, 10 -> flush();
            case 11, 12, 13, 14 -> clean();
            case 15 -> checkpoint();
            case 16 -> truncate();
            case 17 -> stop(false);
            case 18 -> stop(true);
            default -> clock.advance(random.nextInt(4_000));
        }
    }

    private void append() {
        var batch = TestBatches.batch();
        long offset = log.logEndOffset();
        int count = 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            var key = "k" + random.nextInt(KEYS);
            var value = random.nextInt(5) == 0 ? null : "v" + (offset + i) + "-" + trace.size();
            batch.record(clock.wallMs(), key, value);
            written.put(offset + i, new Written(key, value));
        }
        boundaries.add(offset + count);
        addTrace("append at " + offset);
        log.append(batch.build(), AppendMode.CLIENT, 0, clock.wallMs());
    }

    private void flush() {
        addTrace("flush");
        TestLogs.flush(log);
        durableEnd = log.logEndOffset();
    }

    private void checkpoint() {
        addTrace("checkpoint");
        directory.checkpoint();
    }

    /// Truncates only uncommitted records, which are never compacted.
    private void truncate() {
        var possible = boundaries.stream().filter(b -> b >= stableEnd).toList();
        long offset = possible.get(random.nextInt(possible.size()));
        addTrace("truncate to " + offset);
        durableEnd = Math.min(durableEnd, offset);
        truncationInProgress = true;
        log.truncateTo(offset);
        truncateModelTo(offset);
        truncationInProgress = false;
    }

    private void clean() {
        long end = log.logEndOffset();
        stableEnd = Math.max(stableEnd, end - random.nextInt(4));
        stableEnd = Math.min(stableEnd, end);
        addTrace("clean up to stable offset " + stableEnd);
        var job = log.cleaning().begin(clock.wallMs(), stableEnd, Long.MAX_VALUE);
        if (job == null) {
            return;
        }
        cleanEnd = Math.max(cleanEnd, Math.min(stableEnd, log.recoveryPoint()));
        try {
            var cleaner = new LogCleaner(job, memory, 42, IoThrottler.UNLIMITED, swap(job));
            var result = cleaner.clean();
            addTrace("cleaned up to " + result.cleanedUpTo());
            if (random.nextBoolean()) {
                disk.failPowerAfter(random.nextInt(4));
            }
            log.cleaning().finish(job, result.cleanedUpTo());
            directory.checkpoint();
        } catch (CleaningStoppedException e) {
            addTrace("not cleaned: " + e.getMessage());
        }
    }

    private LogCleaner.Swap swap(CleanJob job) {
        return (group, cleaned) -> {
            addTrace("swap " + describeSwap(group.size(), cleaned));
            if (random.nextInt(4) == 0) {
                disk.failPowerAfter(random.nextInt(12));
            }
            return log.cleaning().replace(job, group, cleaned);
        };
    }

    private static String describeSwap(int count, Segment cleaned) {
        return "%s from %s".formatted(count, cleaned.baseOffset());
    }

    private void truncateModelTo(long offset) {
        written.tailMap(offset).clear();
        boundaries.removeIf(boundary -> boundary > offset);
        stableEnd = Math.min(stableEnd, offset);
        cleanEnd = Math.min(cleanEnd, offset);
    }

    private void stop(boolean machineCrash) {
        addTrace(machineCrash ? "machine crash" : "process kill");
        boolean lossless = !machineCrash && !truncationInProgress;
        if (machineCrash) {
            disk.crash();
        } else {
            disk.failPowerAfter(Integer.MAX_VALUE);
            disk.kill();
        }
        open();
        long end = log.logEndOffset();
        addTrace("reopened with log end offset " + end);
        long before = boundaries.getLast();
        expect(
                end <= before && end >= durableEnd,
                "log end offset is " + end + ", flushed up to " + durableEnd);
        expect(boundaries.contains(end), "log ends inside a batch, at offset " + end);
        expect(
                !lossless || end == before,
                "log end offset is %s, expected %s".formatted(end, before));
        truncateModelTo(end);
        truncationInProgress = false;
    }

    private void open() {
        backgroundTasks.clear(); // Pending tasks are lost with the process.
        directory = LogDirectory.open(ROOT, disk, clock, 16);
        directory.setBackgroundExecutor(backgroundTasks::add);
        log = directory.openLog(PARTITION, ID, config);
        directory.checkpoint(); // Like the periodic one. Without it, recovery accepts gaps.
    }

    private void expect(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }

    private void verify() {
        var found = new HashMap<Long, ReadRecord>();
        for (var record : CompactionTestUtils.records(log)) {
            found.put(record.offset(), record);
            var expected = written.get(record.offset());
            expect(
                    expected != null
                            && expected.key().equals(record.key())
                            && (expected.value() == null
                                    ? record.value() == null
                                    : expected.value().equals(record.value())),
                    "read %s, expected %s".formatted(record, expected));
        }
        for (var last : lastOfEachKey().entrySet()) {
            boolean deleted = written.get(last.getValue()).value() == null;
            expect(
                    deleted || found.containsKey(last.getValue()),
                    "last record of key %s is missing at offset %s"
                            .formatted(last.getKey(), last.getValue()));
        }
        for (long offset = cleanEnd; offset < boundaries.getLast(); offset++) {
            expect(found.containsKey(offset), "offset %s is missing".formatted(offset));
        }
    }

    private Map<String, Long> lastOfEachKey() {
        var last = new HashMap<String, Long>();
        written.forEach((offset, record) -> last.put(record.key(), offset));
        return last;
    }
}
