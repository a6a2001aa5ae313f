package io.moldau.benchmarks;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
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

/// Measures the lookup of a file position by offset or timestamp in a 512 MB segment. The target is
/// anywhere in the segment, or in the last 200 batches, where most consumers read.
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(
        value = 1,
        jvmArgsAppend = {"-Xms1g", "-Xmx1g"})
@State(Scope.Thread)
public class LookupBenchmark {
    private static final long LOG_BYTES = 512 << 20;
    private static final int RECORD_BYTES = 100;
    private static final int TAIL_BATCHES = 200;

    @Param public LogImplementation side;

    @Param({"anywhere", "nearEnd"})
    public String where;

    private final SplittableRandom random = new SplittableRandom(42);
    private FilledLog filled;
    private MeasuredLog log;
    private long minOffset;

    @Setup(Level.Trial)
    public void open() {
        filled = FilledLog.write("lookup", LOG_BYTES, RECORD_BYTES);
        minOffset =
                where.equals("nearEnd")
                        ? filled.endOffset() - (long) TAIL_BATCHES * filled.records()
                        : 0;
        log = MeasuredLog.open(side, filled.root());
    }

    @TearDown(Level.Trial)
    public void close() {
        log.close();
        filled.remove();
    }

    private long randomOffset() {
        return random.nextLong(minOffset, filled.endOffset());
    }

    @Benchmark
    public int offset() {
        return log.read(randomOffset(), BenchmarkBatches.BATCH_BYTES, null);
    }

    @Benchmark
    public Object timestamp() {
        return log.offsetForTimestamp(
                filled.firstTimestampMs() + randomOffset() / filled.records());
    }
}
