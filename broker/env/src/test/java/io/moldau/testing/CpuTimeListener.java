package io.moldau.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Records the CPU time of each test class for `.ci/cpu-report`, with that of the processes that it
/// has started and ended. A JVM runs one class at a time, and its start counts for the first one.
public final class CpuTimeListener implements TestExecutionListener {
    private static final Path STAT = Path.of("/proc/self/stat");
    private static final AtomicLong RECORDED_TICKS = new AtomicLong();

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        var directory = System.getenv("CI_CPU_TIMES");
        if (directory == null
                || !(test.getSource().orElse(null) instanceof ClassSource source)
                || !Files.exists(STAT)) {
            return;
        }
        try {
            long ticks = ticksOf(Files.readString(STAT));
            var name = source.getClassName().replaceAll(".*\\.|\\$.*", "");
            Files.writeString(
                    Path.of(directory, ProcessHandle.current().pid() + ".classes"),
                    "%s %s\n".formatted(name, (ticks - RECORDED_TICKS.getAndSet(ticks)) / 100.0),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Adds the fields 14 to 17 of proc_pid_stat(5), which count hundredths of a second.
    private static long ticksOf(String stat) {
        var fromThirdField = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long ticks = 0;
        for (int field = 14; field <= 17; field++) {
            ticks += Long.parseLong(fromThirdField[field - 3]);
        }
        return ticks;
    }
}
