package io.moldau.benchmarks;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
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

/// Measures sequential reads that cycle through a 256 MB log. Each read resolves an offset to a
/// file slice, as a fetch does. With `copied`, it also copies the bytes from the page cache to
/// memory.
///
/// Multiple `readers` alternate, each at a different offset, so few of them benefit from the log's
/// cached read positions.
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(
        value = 1,
        jvmArgsAppend = {"-Xms1g", "-Xmx1g"})
@State(Scope.Thread)
public class ReadBenchmark {
    private static final long LOG_BYTES = 256 << 20;
    private static final int RECORD_BYTES = 1000;

    @Param public LogImplementation side;

    @Param({"65536", "1048576"})
    public int fetchBytes;

    @Param({"false", "true"})
    public boolean copied;

    @Param({"1", "100"})
    public int readers;

    private FilledLog filled;
    private MeasuredLog log;
    private @Nullable ByteBuffer target;
    private long[] offsets;
    private int readerIndex;

    @Setup(Level.Trial)
    public void open() {
        filled = FilledLog.write("read", LOG_BYTES, RECORD_BYTES);
        target = copied ? ByteBuffer.allocateDirect(fetchBytes) : null;
        log = MeasuredLog.open(side, filled.root());
        offsets = new long[readers];
        for (int i = 0; i < readers; i++) {
            offsets[i] = filled.endOffset() * i / readers;
        }
    }

    @TearDown(Level.Trial)
    public void close() {
        log.close();
        filled.remove();
    }

    /// Reads once. The reader's next read starts at the first batch that was not returned
    /// completely.
    @Benchmark
    public long read() {
        readerIndex = readerIndex + 1 < readers ? readerIndex + 1 : 0;
        long offset = offsets[readerIndex];
        int bytes = log.read(offset, fetchBytes, copied ? target.clear() : null);
        offset = nextOffset(offset, bytes / filled.batchBytes());
        offsets[readerIndex] = offset;
        return offset;
    }

    private long nextOffset(long offset, int batches) {
        long batch = offset / filled.records() + batches;
        return batches == 0 || batch * filled.records() >= filled.endOffset()
                ? 0
                : batch * filled.records();
    }
}
