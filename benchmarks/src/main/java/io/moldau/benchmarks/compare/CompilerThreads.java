package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds a JVM's JIT compilers in `/proc`, reads their CPU time and sets their priority.
final class CompilerThreads {
    /// By default HotSpot ends idle compiler threads, and their CPU time leaves `/proc/PID/task`
    /// with them. This option keeps all of them.
    static final String JVM_OPTION = "-XX:-UseDynamicNumberOfCompilerThreads";

    static final double TICKS_PER_SECOND = 100;

    // Indexes among the fields that follow the thread's name; see proc_pid_stat(5).
    private static final int USER_TIME = 11;
    private static final int SYSTEM_TIME = 12;

    private CompilerThreads() {}

    /// @param tasks `/proc/PID/task` of a JVM that was started with [#JVM_OPTION]
    static double cpuSeconds(Path tasks) {
        try (var threads = Files.list(tasks)) {
            long ticks =
                    threads.flatMap(thread -> readStat(thread).stream())
                            .filter(CompilerThreads::isCompiler)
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

    /// Returns false if that failed, as it does for a negative value without `CAP_SYS_NICE`.
    static boolean setNice(long pid, int nice) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("renice", "-n", Integer.toString(nice), "-p"));
        try (var threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            threads.filter(thread ->
                            readStat(thread).filter(CompilerThreads::isCompiler).isPresent())
                    .forEach(thread -> command.add(thread.getFileName().toString()));
        }
        var renice =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(Redirect.DISCARD);
        return renice.start().waitFor() == 0;
    }

    private static boolean isCompiler(String stat) {
        return stat.contains("(C1 CompilerThre") || stat.contains("(C2 CompilerThre");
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
