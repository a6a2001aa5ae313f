package io.moldau.benchmarks;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/// Measures a leader append: a 16 KB batch in memory is validated, assigned its offsets and written
/// to the page cache.
///
/// Each iteration uses a new log, so the result includes allocating page cache pages, as on a
/// broker. Freeing them is not measured.
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 4, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(
        value = 1,
        jvmArgsAppend = {"-Xms1g", "-Xmx1g"})
@State(Scope.Thread)
public class AppendBenchmark {
    private static final int BATCHES = 256;

    @Param public LogImplementation side;

    @Param({"100", "1000"})
    public int recordBytes;

    @Param({"false", "true"})
    public boolean idempotent;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer[] batches = new ByteBuffer[BATCHES];
    private int records;
    private int sequence;
    private Path directory;
    private MeasuredLog log;

    @Setup(Level.Trial)
    public void buildBatches() {
        records = BenchmarkBatches.recordsPerBatch(recordBytes);
        long nowMs = System.currentTimeMillis();
        for (int i = 0; i < BATCHES; i++) {
            var batch = BenchmarkBatches.build(records, recordBytes, idempotent, nowMs);
            batches[i] = MeasuredLog.copyFor(side, batch);
        }
    }

    @Setup(Level.Iteration)
    public void open() {
        CpuProfiler.exclude(() -> {
            directory = BenchmarkDirectories.create("append");
            sequence = 0;
            log = MeasuredLog.open(side, directory);
        });
    }

    /// Resets the batches to what a producer sends: base offset 0 and the next sequence numbers.
    @Setup(Level.Invocation)
    public void resetBatches() {
        CpuProfiler.exclude(() -> {
            for (var batch : batches) {
                batch.putLong(0, 0);
                if (idempotent) {
                    BenchmarkBatches.setBaseSequence(batch, sequence, crc);
                    sequence += records;
                }
            }
        });
    }

    @TearDown(Level.Iteration)
    public void close() {
        CpuProfiler.exclude(() -> {
            log.close();
            BenchmarkDirectories.delete(directory);
        });
    }

    @Benchmark
    @OperationsPerInvocation(BATCHES)
    public void append() {
        long nowMs = System.currentTimeMillis();
        for (var batch : batches) {
            log.append(batch, nowMs);
        }
    }
}
