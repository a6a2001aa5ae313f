package io.moldau.log;

import io.moldau.env.sim.DiskFault;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendResult.Appended;
import io.moldau.log.AppendResult.Duplicate;
import io.moldau.log.LogFixture.ManualClock;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.layout.PartitionMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// One seeded random history of a log on a faulty disk, verified by [DiskHistoryChecker] after
/// every step.
final class DiskHistory {
    static final Path ROOT = Path.of("/sim/log");
    static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    static final Path PARTITION_DIRECTORY = ROOT.resolve("orders-0");
    private static final Uuid ID = new Uuid(7, 11);

    final Random random;
    private final Random backgroundRandom;
    private final Deque<Runnable> backgroundTasks = new ArrayDeque<>();
    final SimDisk disk;
    final ManualClock clock = new ManualClock();
    final DiskModel model = new DiskModel();
    final PlantedLogBug bug;
    final List<String> trace = new ArrayList<>();
    private final DiskHistoryChecker checker = new DiskHistoryChecker(this);
    private final LogConfig config;

    LogDirectory directory;
    PartitionLog log;
    FlushTicket ticket;
    long highestWatermark;
    private int epoch;
    private long value;
    int truncations;
    boolean syncFailed;

    DiskHistory(long seed, PlantedLogBug bug) {
        this.random = new Random(seed);
        this.backgroundRandom = new Random(~seed);
        this.bug = bug;
        this.disk = new SimDisk(random.nextLong()).mount(ROOT);
        for (var fault : DiskFault.values()) {
            if (random.nextBoolean()) {
                disk.with(fault);
            }
        }
        this.config =
                LogConfig.defaults()
                        .with("segment.bytes", Integer.toString(200 + random.nextInt(900)))
                        .with("index.interval.bytes", Integer.toString(40 + random.nextInt(200)))
                        .with("segment.index.bytes", Integer.toString(24 + random.nextInt(120)))
                        .with("retention.ms", random.nextBoolean() ? "60000" : "-1")
                        .with("retention.bytes", random.nextBoolean() ? "1500" : "-1")
                        .with("file.delete.delay.ms", "1000");
        bug.plant(this);
    }

    /// Runs the whole history.
    ///
    /// @throws AssertionError if the log violates a guarantee
    void run() {
        open();
        int steps = 8 + random.nextInt(40);
        for (int i = 0; i < steps; i++) {
            if (random.nextInt(14) == 0) {
                addTrace("schedule power failure");
                disk.failPowerAfter(random.nextInt(14));
            }
            step();
            runBackgroundTasks();
            if (disk.hasPowerFailed()) {
                addTrace("power failure");
                reopenAfter(DiskHistoryChecker.Stop.CRASH);
            }
            checker.check();
        }
        if (random.nextInt(3) == 0) {
            disk.failPowerAfter(Integer.MAX_VALUE);
            backgroundTasks.forEach(Runnable::run); // So that only live files are corrupted.
            new CorruptionInjector(this, checker).inject();
        }
    }

    void addTrace(String event) {
        trace.add(event);
    }

    /// Simulates the background thread by running a random number of the pending tasks.
    private void runBackgroundTasks() {
        while (!backgroundTasks.isEmpty() && backgroundRandom.nextInt(3) != 0) {
            backgroundTasks.removeFirst().run();
        }
    }

    private void step() {
        switch (random.nextInt(40)) {
            case 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 -> appendAsLeader();
            case 10, 11, 12, 13, 14 -> appendAsFollower();
            case 15, 16 -> beginFlush();
            case 17, 18, 19 -> finishFlush();
            case 20, 21 -> {
                beginFlush();
                finishFlush();
            }
            case 22 -> newEpoch();
            case 23, 24 -> checkpoint();
            case 25, 26 -> truncate();
            case 27 -> truncateFully();
            case 28 -> advanceStart();
            case 29 -> maintain();
            case 30, 31 -> stop(DiskHistoryChecker.Stop.KILL);
            case 32, 33, 34 -> stop(DiskHistoryChecker.Stop.CRASH);
            case 35 -> stop(DiskHistoryChecker.Stop.CLEAN);
            case 36 -> fillDisk();
            case 37 -> failSync();
            case 38 -> resend();
            default -> clock.advance(random.nextInt(20_000));
        }
    }

    // Operations of the shard thread.

    private ByteBuffer batch(long offset, int leaderEpoch, int producer, int sequence) {
        var batch = TestBatches.batch().at(offset, leaderEpoch);
        if (producer >= 0) {
            batch.producer(producer, 0, sequence);
        }
        int count = 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            value++;
            batch.record(clock.wallMs() + random.nextInt(50) - 25, "k", "v" + value);
        }
        return batch.build();
    }

    private ByteBuffer nextBatch(long offset, int leaderEpoch) {
        if (random.nextInt(3) > 0) {
            return batch(offset, leaderEpoch, -1, -1);
        }
        int producer = 100 + random.nextInt(2);
        var last = model.sequences(0).get((long) producer);
        return batch(offset, leaderEpoch, producer, last == null ? 0 : last + 1);
    }

    void appendAsLeader() {
        epoch = Math.max(epoch, log.latestEpoch());
        var batch = nextBatch(0, 0);
        addTrace("append at " + log.logEndOffset() + " in epoch " + epoch);
        append(batch, AppendMode.CLIENT);
    }

    private void appendAsFollower() {
        epoch = Math.max(epoch, log.latestEpoch()) + (random.nextInt(6) == 0 ? 1 : 0);
        long offset = log.logEndOffset();
        addTrace("append as follower at " + offset + " in epoch " + epoch);
        append(nextBatch(offset, epoch), AppendMode.REPLICA);
    }

    private void append(ByteBuffer records, AppendMode mode) {
        clock.advance(random.nextInt(30));
        try {
            var result = log.append(records, mode, epoch, clock.wallMs());
            checker.expect(result instanceof Appended, "append rejected: %s", result);
            model.add(parsed(records));
        } catch (UncheckedIOException e) {
            addTrace("append failed: " + e.getMessage());
            if (disk.hasPowerFailed()) { // The batch may or may not have been written.
                model.add(parsed(stamped(records, mode)));
            } else if (syncFailed || random.nextBoolean()) {
                disk.resetFreeBytes();
                reopenAfter(DiskHistoryChecker.Stop.KILL);
            } else {
                disk.resetFreeBytes();
            }
        }
    }

    private ByteBuffer stamped(ByteBuffer records, AppendMode mode) {
        if (mode == AppendMode.CLIENT) {
            BatchLayout.putOffsetAndEpoch(records, 0, model.end, epoch);
        }
        return records;
    }

    private static DiskModel.Batch parsed(ByteBuffer records) {
        int count = BatchLayout.recordCount(records, 0);
        var timestamps = new long[count];
        int i = 0;
        for (var record : MemoryRecords.readableRecords(records.duplicate()).records()) {
            timestamps[i++] = record.timestamp();
        }
        var bytes = new byte[records.remaining()];
        records.duplicate().get(bytes);
        return new DiskModel.Batch(
                BatchLayout.baseOffset(records, 0),
                BatchLayout.lastOffset(records, 0),
                BatchLayout.leaderEpoch(records, 0),
                bytes,
                timestamps,
                BatchLayout.producerId(records, 0),
                BatchLayout.baseSequence(records, 0));
    }

    private void resend() {
        var known = model.from(model.start).stream().filter(b -> b.producer() >= 0).toList();
        if (known.isEmpty() || syncFailed) {
            return;
        }
        var last = known.getLast();
        addTrace("retry batch at " + last.base());
        var result =
                log.append(
                        ByteBuffer.wrap(last.bytes().clone()),
                        AppendMode.CLIENT,
                        Math.max(epoch, log.latestEpoch()),
                        clock.wallMs());
        checker.expect(
                result instanceof Duplicate duplicate && duplicate.baseOffset() == last.base(),
                "retry was not detected as a duplicate: %s",
                result);
    }

    private void newEpoch() {
        epoch = Math.max(epoch, log.latestEpoch()) + 1;
        addTrace("epoch " + epoch);
        log.startEpoch(epoch);
    }

    private void beginFlush() {
        if (ticket == null && !syncFailed) {
            addTrace("begin flush");
            ticket = log.beginFlush();
        }
    }

    private void finishFlush() {
        if (ticket == null) {
            return;
        }
        addTrace("finish flush to " + ((FlushState.Ticket) ticket).endOffset());
        var flushed = ticket;
        ticket = null;
        try {
            bug.sync(this, flushed);
            long durable = log.completeFlush(bug.ticketToComplete(this, flushed));
            model.durableEnd = Math.max(model.durableEnd, Math.min(durable, model.end));
        } catch (UncheckedIOException e) {
            addTrace("flush failed: " + e.getMessage());
            syncFailed = true;
            if (!disk.hasPowerFailed()) {
                stop(
                        random.nextBoolean()
                                ? DiskHistoryChecker.Stop.KILL
                                : DiskHistoryChecker.Stop.CRASH);
            }
        }
    }

    private void checkpoint() {
        addTrace("checkpoint");
        if (random.nextBoolean()) {
            long highWatermark = model.start + random.nextLong(model.end - model.start + 1);
            highestWatermark = Math.max(highestWatermark, highWatermark);
            log.updateHighWatermark(highWatermark);
        }
        try {
            directory.checkpoint();
            model.durableStart = model.start;
        } catch (UncheckedIOException e) {
            addTrace("checkpoint failed: " + e.getMessage());
        }
    }

    private void truncate() {
        long offset = model.boundary(random.nextInt(101));
        addTrace("truncate to " + offset);
        model.durableEnd = Math.min(model.durableEnd, offset);
        truncations++;
        try {
            log.truncateTo(offset);
            model.truncateTo(offset);
        } catch (UncheckedIOException e) {
            onIoFailure(e);
        }
    }

    private void truncateFully() {
        long offset = random.nextInt((int) model.end + 6);
        addTrace("truncate fully and start at " + offset);
        checker.startMax = Math.max(checker.startMax, model.end);
        model.durableEnd = 0;
        model.durableStart = 0;
        truncations++;
        try {
            log.truncateFullyAndStartAt(offset);
            model.restartAt(offset);
        } catch (UncheckedIOException e) {
            checker.pendingRestartOffset = offset;
            onIoFailure(e);
        }
    }

    private void advanceStart() {
        long offset = model.boundary(random.nextInt(101));
        addTrace("advance start to " + offset);
        checker.startMax = Math.max(checker.startMax, offset);
        try {
            log.advanceLogStart(offset);
            model.start = Math.max(model.start, offset);
        } catch (UncheckedIOException e) {
            onIoFailure(e);
        }
    }

    private void maintain() {
        clock.advance(random.nextInt(90_000));
        checker.startMax = Math.max(checker.startMax, model.end);
        try {
            log.maintain(clock.wallMs(), model.boundary(random.nextInt(101)));
            addTrace("retention to " + log.logStartOffset());
            checker.expect(log.logStartOffset() >= model.start, "log start offset decreased");
            model.start = log.logStartOffset();
        } catch (UncheckedIOException e) {
            onIoFailure(e);
        }
    }

    /// Reopens the log after an I/O failure, as the broker does.
    private void onIoFailure(UncheckedIOException e) {
        addTrace("failed: " + e.getMessage());
        checker.outcomeUnknown = true;
        if (!disk.hasPowerFailed()) {
            disk.resetFreeBytes();
            reopenAfter(DiskHistoryChecker.Stop.KILL);
        }
    }

    private void fillDisk() {
        long freeBytes = random.nextInt(400);
        addTrace("limit free space to " + freeBytes + " bytes");
        disk.setFreeBytes(freeBytes);
    }

    private void failSync() {
        addTrace("inject fsync failure");
        disk.failSyncs(1 + random.nextInt(2));
        beginFlush();
        finishFlush();
        disk.failSyncs(0);
    }

    // Process and machine failures.

    private void stop(DiskHistoryChecker.Stop stopKind) {
        var done = stopKind;
        if (stopKind == DiskHistoryChecker.Stop.CLEAN) {
            done =
                    tryCleanShutdown()
                            ? DiskHistoryChecker.Stop.CLEAN
                            : DiskHistoryChecker.Stop.KILL;
        }
        if (!disk.hasPowerFailed()) {
            reopenAfter(done);
        }
    }

    private boolean tryCleanShutdown() {
        addTrace("close");
        try {
            directory.close();
        } catch (UncheckedIOException e) {
            addTrace("close failed: " + e.getMessage());
            return false;
        }
        if (!disk.exists(ROOT.resolve(".kafka_cleanshutdown"))) {
            return false;
        }
        model.durableEnd = model.end;
        model.durableStart = model.start;
        return true;
    }

    private void reopenAfter(DiskHistoryChecker.Stop stopKind) {
        addTrace("stop: " + stopKind);
        var stop = stopKind;
        disk.resetFreeBytes();
        disk.failSyncs(0);
        if (stopKind == DiskHistoryChecker.Stop.CLEAN && random.nextBoolean()) {
            addTrace("machine crash after the shutdown");
            stop = DiskHistoryChecker.Stop.CRASH;
        }
        if (stop == DiskHistoryChecker.Stop.CRASH) {
            disk.crash();
        } else {
            disk.failPowerAfter(Integer.MAX_VALUE);
            disk.kill();
            if (!checker.outcomeUnknown && random.nextInt(4) == 0) {
                tearRandomSmallFile();
            }
        }
        reopen(stop);
    }

    private void reopen(DiskHistoryChecker.Stop stop) {
        if (random.nextInt(20) == 0) {
            disk.failPowerAfter(random.nextInt(10));
        }
        try {
            open();
            checker.expect(!disk.hasPowerFailed(), "power failure");
        } catch (UncheckedIOException | AssertionError e) {
            checker.expect(disk.hasPowerFailed(), "cannot open: %s", e);
            addTrace("power failure while opening");
            checker.outcomeUnknown |= stop != DiskHistoryChecker.Stop.CRASH;
            disk.crash();
            open();
            checker.afterStop(DiskHistoryChecker.Stop.CRASH);
            return;
        }
        disk.failPowerAfter(Integer.MAX_VALUE);
        checker.afterStop(stop);
    }

    void open() {
        ticket = null;
        syncFailed = false;
        backgroundTasks.clear(); // Pending tasks are lost with the process.
        directory = LogDirectory.open(ROOT, disk, clock, 16);
        directory.setBackgroundExecutor(backgroundTasks::add);
        log = directory.openLog(PARTITION, ID, config);
    }

    /// Truncates a random file other than a segment, as a file system fault might.
    private void tearRandomSmallFile() {
        var files = new ArrayList<Path>();
        disk.list(ROOT).stream().map(ROOT::resolve).forEach(files::add);
        disk.list(PARTITION_DIRECTORY).stream()
                .map(PARTITION_DIRECTORY::resolve)
                .forEach(files::add);
        // Also exclude segments that await deletion, because a machine crash may restore them.
        files.removeIf(file -> file.toString().contains(".log") || disk.isDirectory(file));
        // Without the topic id, the records would belong to no topic.
        files.remove(PARTITION_DIRECTORY.resolve(PartitionMetadata.FILE));
        files.remove(PARTITION_DIRECTORY.resolve(SyncFailure.FILE));
        var file = files.get(random.nextInt(files.size()));
        long size = random.nextInt((int) disk.size(file) + 1);
        if (file.toString().endsWith("index")) { // The loss of whole entries is undetectable.
            size = size % 4 == 0 ? 0 : size;
            checker.hasTornIndex = true;
        }
        addTrace("torn: " + file.getFileName() + " to " + size);
        try (FileChannel channel = disk.open(file)) {
            channel.truncate(size);
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (file.toString().contains("log-start")) {
            model.durableStart = 0;
        }
    }
}
