package io.moldau.log;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.directory.LogDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// A log directory with one log and a manually advanced clock.
public final class LogFixture implements AutoCloseable {
    public static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    public static final Uuid ORDERS_ID = new Uuid(7, 11);
    static final int EPOCH = 3;

    final ManualClock clock = new ManualClock();
    private final Path root;
    private final Disk disk;
    private LogDirectory directory;
    private LogConfig config;
    public PartitionLog log;

    public LogFixture(Path root, Disk disk, LogConfig config) {
        this.root = root;
        this.disk = disk;
        this.config = config;
        open();
    }

    public static LogFixture on(Path root) {
        return new LogFixture(root, Disk.system(), LogConfig.defaults());
    }

    static LogFixture on(Path root, LogConfig config) {
        return new LogFixture(root, Disk.system(), config);
    }

    public void open() {
        directory = LogDirectory.open(root, disk, clock, 16);
        log = directory.openLog(ORDERS, ORDERS_ID, config);
    }

    public LogDirectory directory() {
        return directory;
    }

    Path partitionDirectory() {
        return root.resolve("orders-0");
    }

    /// Returns the sorted names of the files in the partition directory that end with `suffix`.
    List<String> files(String suffix) throws IOException {
        try (var files = Files.list(partitionDirectory())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    public void reopenCleanly() {
        directory.close();
        open();
    }

    /// Reopens the log as after `kill -9`: written data is present, but no shutdown work was done.
    public void reopenAfterKill() {
        directory.abandon();
        open();
    }

    AppendResult append(ByteBuffer batch) {
        return log.append(batch, AppendMode.CLIENT, EPOCH, clock.wallMs());
    }

    public void append(int batches, int recordsEach) {
        for (int i = 0; i < batches; i++) {
            append(TestBatches.batch().timestamps(clock.wallMs()).records(recordsEach).build());
        }
    }

    /// Returns all records from `offset`, as `offset=value`.
    public List<String> values(long offset) {
        var all = new ArrayList<String>();
        long next = offset;
        while (next < log.logEndOffset()) {
            var bytes = bytes(log.read(next, Long.MAX_VALUE, 1 << 20, true));
            var values = TestBatches.values(bytes);
            for (var value : values) {
                long at = Long.parseLong(value.substring(0, value.indexOf('=')));
                if (at >= next) {
                    all.add(value);
                    next = at + 1;
                }
            }
        }
        return all;
    }

    /// Reads the slice and releases it.
    public static ByteBuffer bytes(LogRead read) {
        var buffer = ByteBuffer.allocate(read.sizeBytes());
        if (read.slice() != null) {
            read.slice().readFully(buffer);
            read.slice().release();
        }
        return buffer.flip();
    }

    @Override
    public void close() {
        directory.close();
    }

    public static final class ManualClock implements Clock {
        private long nowMs = 1_700_000_000_000L;

        private long wallOffsetMs;

        /// Sets the system time without any time passing.
        void jump(long ms) {
            wallOffsetMs += ms;
        }

        public void advance(long ms) {
            nowMs += ms;
        }

        @Override
        public long wallMs() {
            return nowMs + wallOffsetMs;
        }

        @Override
        public long monotonicNanos() {
            return nowMs * 1_000_000;
        }
    }
}
