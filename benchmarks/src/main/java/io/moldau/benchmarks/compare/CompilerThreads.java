package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Reads the CPU time of a JVM's JIT compilers from `/proc`.
final class CompilerThreads {
    /// By default HotSpot ends idle compiler threads, and their CPU time leaves `/proc/PID/task`
    /// with them. This option keeps all of them.
    static final String JVM_OPTION = "-XX:-UseDynamicNumberOfCompilerThreads";

    private static final double TICKS_PER_SECOND = 100;

    // Indexes among the fields that follow the thread's name; see proc_pid_stat(5).
    private static final int USER_TIME = 11;
    private static final int SYSTEM_TIME = 12;

    private CompilerThreads() {}

    /// @param tasks `/proc/PID/task` of a JVM that was started with [#JVM_OPTION]
    static double cpuSeconds(Path tasks) {
        try (var threads = Files.list(tasks)) {
            long ticks =
                    threads.flatMap(thread -> readStat(thread).stream())
                            .filter(stat ->
                                    stat.contains("(C1 CompilerThre")
                                            || stat.contains("(C2 CompilerThre"))
                            .mapToLong(CompilerThreads::ticks)
                            .reduce(Long::sum)
                            .orElseThrow(() ->
                                    new IllegalStateException(
                                            "no JIT compiler thread in "
                                                    + tasks
                                                    + "; --steady needs a HotSpot JVM as the broker's process"));
            return ticks / TICKS_PER_SECOND;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<String> readStat(Path thread) {
        try {
            return Optional.of(
                    Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1));
        } catch (IOException _) {
            // The thread has ended, so it was not a compiler thread.
            return Optional.empty();
        }
    }

    private static long ticks(String stat) {
        var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[SYSTEM_TIME]);
    }
}
