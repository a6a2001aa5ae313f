package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.sim.DiskFault;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.LogFixture.ManualClock;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.directory.LogName;
import io.moldau.log.directory.StoredLogEnds;
import io.moldau.log.journal.JournalEntry;
import io.moldau.log.journal.JournalLimits;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// One seeded random history of several logs that share a journal on a faulty disk. Verifies that
/// no record below a durable end offset is lost, and that no removed record returns.
final class JournalHistory {
    private static final Path ROOT = Path.of("/sim/log");
    private static final JournalLimits LIMITS = new JournalLimits(8 << 10, 16 << 10, 4, 9000, 500);

    /// The work of a thread other than the shard's, which the history runs at a random time.
    private final List<Runnable> tasks = new ArrayList<>();

    final List<String> trace = new ArrayList<>();
    final SimDisk disk;
    int journaledEntries;

    private final Random random;
    private final ManualClock clock = new ManualClock();
    private final List<Subject> subjects;
    private LogDirectory directory;
    private int nextValue;

    private record Written(String key, String value) {}

    private final class Subject {
        final TopicPartition name;
        final LogConfig config;
        final List<Written> written = new ArrayList<>();
        Uuid topicId = new Uuid(7, ++nextValue);
        PartitionLog log;
        long durableEnd;
        long deletedUpTo;
        int epoch;
        boolean flushing;

        Subject(int number) {
            name = new TopicPartition("topic", number);
            config =
                    LogConfig.defaults()
                            .with("cleanup.policy", number == 0 ? "compact" : "delete")
                            .with("min.cleanable.dirty.ratio", "0")
                            .with("segment.bytes", Integer.toString(6_000 + random.nextInt(20_000)))
                            .with("index.interval.bytes", "100")
                            .with("file.delete.delay.ms", "0");
        }

        void append() {
            var padding = "x".repeat(random.nextInt(8) == 0 ? random.nextInt(5_000) : 10);
            var record = new Written("k" + random.nextInt(3), ++nextValue + padding);
            var batch = TestBatches.batch().record(clock.wallMs(), record.key(), record.value());
            written.add(record);
            log.append(batch.build(), AppendMode.CLIENT, epoch, clock.wallMs());
        }

        /// Like a follower that receives the records of an epoch before one in which it has led.
        void replaceUnusedEpoch() {
            log.startEpoch(epoch + 2);
            log.epochs.store();
            flushNow();
            var record = new Written("k0", Integer.toString(++nextValue));
            var batch = TestBatches.batch().record(clock.wallMs(), record.key(), record.value());
            written.add(record);
            log.append(
                    batch.at(log.logEndOffset(), epoch + 1).build(),
                    AppendMode.REPLICA,
                    epoch + 3,
                    clock.wallMs());
            epoch += 3;
        }

        void flushNow() {
            while (flushing) {
                runTask();
            }
            TestLogs.flush(log);
        }

        void flushLater() {
            if (flushing) {
                return;
            }
            flushing = true;
            var flushed = log;
            var ticket = flushed.beginFlush();
            Runnable complete =
                    () -> {
                        if (flushed.equals(log)) {
                            flushing = false;
                            log.completeFlush(ticket);
                            onDurable();
                        }
                    };
            tasks.add(() -> {
                ticket.sync();
                tasks.add(complete);
            });
        }

        void onDurable() {
            durableEnd = Math.max(durableEnd, log.durableEndOffset());
        }

        void truncate() {
            if (!config.compacts()) {
                long offset = random.nextLong(deletedUpTo, log.logEndOffset() + 1);
                durableEnd = Math.min(durableEnd, offset);
                log.truncateTo(offset);
                written.subList((int) offset, written.size()).clear();
                epoch++;
            }
        }

        void compactOrDelete() {
            if (!config.compacts()) {
                deletedUpTo = Math.max(deletedUpTo, durableEnd);
                log.advanceLogStart(deletedUpTo);
                return;
            }
            var job = log.cleaning().begin(clock.wallMs(), log.logEndOffset(), Long.MAX_VALUE);
            if (job != null) {
                var cleaner =
                        CompactionTestUtils.cleaner(log, job, CompactionTestUtils.AMPLE_MEMORY);
                log.cleaning().finish(job, cleaner.clean().cleanedUpTo());
            }
        }

        void recreate() {
            topicId = new Uuid(7, ++nextValue);
            written.clear();
            durableEnd = 0;
            deletedUpTo = 0;
            directory.deleteLog(log);
            open();
        }

        void open() {
            log = null;
            flushing = false;
            log = directory.openLog(name, topicId, config);
            verify();
            written.subList((int) log.logEndOffset(), written.size()).clear();
            onDurable();
        }

        void verify() {
            assertThat(log.logEndOffset())
                    .as("end of %s", name)
                    .isBetween(durableEnd, (long) written.size());
            var found = new HashMap<Long, Written>();
            CompactionTestUtils.records(log)
                    .forEach(record ->
                            found.put(record.offset(), new Written(record.key(), record.value())));
            found.forEach((offset, record) ->
                    assertThat(record)
                            .as("%s at %s", name, offset)
                            .isEqualTo(written.get(offset.intValue())));
            var required = new HashMap<Object, Long>();
            for (long offset = deletedUpTo; offset < log.logEndOffset(); offset++) {
                required.put(config.compacts() ? written.get((int) offset).key() : offset, offset);
            }
            assertThat(found.keySet()).as("offsets of %s", name).containsAll(required.values());
        }
    }

    JournalHistory(long seed) {
        random = new Random(seed);
        disk = new SimDisk(random.nextLong()).mount(ROOT);
        for (var fault : DiskFault.values()) {
            if (random.nextBoolean()) {
                disk.with(fault);
            }
        }
        subjects = IntStream.range(0, 2 + random.nextInt(3)).mapToObj(Subject::new).toList();
    }

    /// @throws AssertionError if a log violates a guarantee
    void run() {
        start();
        for (int i = 0; i < 150; i++) {
            try {
                step(subjects.get(random.nextInt(subjects.size())));
                while (!tasks.isEmpty() && random.nextInt(4) != 0) {
                    runTask();
                }
            } catch (UncheckedIOException e) {
                trace.add("failed: " + e.getMessage());
                restart(random.nextBoolean());
            }
            if (disk.hasPowerFailed()) {
                restart(true);
            }
        }
        restart(true);
    }

    private void runTask() {
        tasks.remove(random.nextInt(tasks.size())).run();
    }

    private void step(Subject subject) {
        clock.advance(random.nextInt(20));
        int choice = random.nextInt(100);
        trace.add(
                "step %s on %s at %s".formatted(choice, subject.name, subject.log.logEndOffset()));
        switch (choice) {
            case 0, 1, 2, 3 -> subject.truncate();
            case 4, 5, 6 -> subject.compactOrDelete();
            case 7, 8 -> subject.log.roll();
            case 9, 10 -> subject.flushLater();
            case 11 -> subject.recreate();
            case 12 -> {
                directory.moveToTrash(subject.name, subject.topicId);
                disk.failPowerAfter(random.nextBoolean() ? random.nextInt(10) : Integer.MAX_VALUE);
                subject.open();
            }
            case 13 -> {
                directory.abandonLog(subject.log);
                subject.open();
            }
            case 14, 15 -> disk.failPowerAfter(random.nextInt(30));
            case 16 -> disk.failSyncs(1, random.nextBoolean() ? ".journal" : ".log");
            case 17 -> restart(random.nextBoolean());
            case 18 -> subject.replaceUnusedEpoch();
            case 19, 20 -> directory.checkpoint();
            case 21, 22, 23 -> {
                directory.maintainJournal();
                directory.sweepAll();
            }
            default -> {
                subject.append();
                if (random.nextBoolean()) {
                    syncAll();
                }
            }
        }
    }

    /// Does what a shard does after a request.
    private void syncAll() {
        var entries = new ArrayList<JournalEntry>();
        var completions = new ArrayList<Runnable>();
        for (var subject : subjects) {
            var entry = subject.log.journaling().nextEntry(subject.flushing);
            if (entry != null) {
                entries.add(entry);
                completions.add(() -> {
                    journaledEntries += entry.hasFailed() ? 0 : 1;
                    subject.log.journaling().complete(entry);
                    subject.onDurable();
                });
            } else if (subject.log.durableEndOffset() < subject.log.logEndOffset()
                    && !subject.log.journaling().hasSubmittedAll()) {
                subject.flushLater();
            }
        }
        directory.journal().submit(entries, () -> tasks.addAll(completions));
    }

    private void restart(boolean losesPower) {
        stop(losesPower);
        var stored = new StoredLogEnds(disk, List.of(ROOT));
        for (var subject : subjects) {
            if (disk.exists(ROOT.resolve(subject.name.toString())) && !subject.config.compacts()) {
                var end =
                        stored.endOffset(
                                new LogName(subject.name, subject.topicId), Long.MAX_VALUE);
                assertThat(end.orElseThrow()).isGreaterThanOrEqualTo(subject.durableEnd);
            }
        }
        if (random.nextInt(3) == 0) {
            disk.failPowerAfter(random.nextInt(40));
        }
        try {
            start();
        } catch (UncheckedIOException e) {
            assertThat(disk.hasPowerFailed()).as("%s", e).isTrue();
            restart(true);
        }
    }

    private void stop(boolean losesPower) {
        boolean crashes = losesPower || disk.hasPowerFailed();
        trace.add(crashes ? "power failure" : "kill");
        tasks.clear();
        if (directory != null) {
            directory.abandon();
            directory = null;
        }
        disk.failSyncs(0);
        if (crashes) {
            disk.crash();
        } else {
            disk.failPowerAfter(Integer.MAX_VALUE);
            disk.kill();
        }
    }

    private void start() {
        directory = LogDirectory.open(ROOT, disk, clock, 8);
        assertThat(directory.journal().wasIntact()).as("the journal was intact").isTrue();
        directory.expectLostRecords();
        directory.setBackgroundExecutor(tasks::add);
        directory.journal().setLimits(LIMITS);
        directory.journal().enable(tasks::add, (_, _) -> {});
        subjects.forEach(Subject::open);
    }
}
