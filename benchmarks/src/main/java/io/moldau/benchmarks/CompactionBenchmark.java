package io.moldau.benchmarks;

import io.moldau.log.LogConfig;
import io.moldau.log.clean.IoThrottler;
import io.moldau.log.clean.LogCleaner;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.Cleaner;
import org.apache.kafka.storage.internals.log.LogToClean;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/// Compacts all but the active segment of a 400 MB log that has never been compacted. Segments are
/// 100 MB, keys 16 bytes and values 100 bytes. Both implementations use Kafka's default memory: a
/// 128 MB offset map and 256 KB I/O buffers.
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 3)
@Measurement(iterations = 5)
@Fork(
        value = 1,
        jvmArgsAppend = {"-Xms2g", "-Xmx2g"})
@State(Scope.Thread)
public class CompactionBenchmark {
    private static final long LOG_BYTES = 400L << 20;
    private static final int SEGMENT_BYTES = 100 << 20;
    private static final int VALUE_BYTES = 100;
    private static final int RECORDS_PER_BATCH = 130;
    private static final int MAP_BYTES = 128 << 20;
    private static final int IO_BYTES = 256 << 10;
    private static final double LOAD_FACTOR = 0.9;
    private static final long SEED = 42;

    /// The number of distinct keys. With 500,000, one record in seven is retained; with 4,000,000,
    /// most records are.
    @Param({"500000", "4000000"})
    public int keys;

    private Path templateDirectory;
    private Path directory;
    private MoldauLog moldauLog;
    private KafkaLog kafkaLog;
    private SkimpyOffsetMap offsetMap;

    @Setup(Level.Trial)
    public void fill() throws Exception {
        templateDirectory = BenchmarkDirectories.create("compaction");
        var random = new Random(SEED);
        var log = MoldauLog.open(templateDirectory, config());
        long nowMs = System.currentTimeMillis();
        for (long written = 0; written < LOG_BYTES; ) {
            var batch =
                    BenchmarkBatches.buildKeyed(
                            random, keys, RECORDS_PER_BATCH, VALUE_BYTES, nowMs);
            written += batch.remaining();
            log.append(batch, nowMs);
        }
        log.directory().close();
        offsetMap = new SkimpyOffsetMap(MAP_BYTES);
    }

    private static LogConfig config() {
        return LogConfig.defaults()
                .with("cleanup.policy", "compact")
                .with("segment.bytes", Integer.toString(SEGMENT_BYTES))
                .with("min.cleanable.dirty.ratio", "0");
    }

    @Setup(Level.Invocation)
    public void copy() {
        directory = BenchmarkDirectories.create("compacting");
        CpuProfiler.exclude(() -> BenchmarkDirectories.copy(templateDirectory, directory));
    }

    @TearDown(Level.Invocation)
    public void close() {
        CpuProfiler.exclude(() -> {
            if (moldauLog != null) {
                moldauLog.close();
            }
            if (kafkaLog != null) {
                kafkaLog.close();
            }
            BenchmarkDirectories.delete(directory);
        });
    }

    @TearDown(Level.Trial)
    public void remove() {
        BenchmarkDirectories.delete(templateDirectory);
    }

    @Benchmark
    public Object moldau() {
        moldauLog = MoldauLog.open(directory, config());
        var log = moldauLog.log();
        var job =
                log.cleaning()
                        .begin(System.currentTimeMillis(), log.logEndOffset(), Long.MAX_VALUE);
        try (var syncer = Executors.newSingleThreadExecutor()) {
            return new LogCleaner(
                            job,
                            new LogCleaner.Memory(MAP_BYTES, IO_BYTES, LOAD_FACTOR),
                            SEED,
                            IoThrottler.UNLIMITED,
                            (group, cleaned) -> log.cleaning().replace(job, group, cleaned),
                            syncer)
                    .clean();
        }
    }

    @Benchmark
    public Object kafka() throws Exception {
        kafkaLog =
                KafkaLog.open(
                        directory,
                        Map.of(
                                "cleanup.policy",
                                "compact",
                                "segment.bytes",
                                Integer.toString(SEGMENT_BYTES)),
                        true);
        var log = kafkaLog.log();
        var _ = log.updateHighWatermark(log.logEndOffset());
        var cleaner =
                new Cleaner(
                        0,
                        offsetMap,
                        IO_BYTES,
                        Integer.MAX_VALUE,
                        LOAD_FACTOR,
                        new Throttler(Double.MAX_VALUE, 300, "cleaner-io", "bytes", Time.SYSTEM),
                        Time.SYSTEM,
                        _ -> {});
        return cleaner.clean(new LogToClean(log, 0, log.activeSegment().baseOffset(), true));
    }
}
