package io.moldau.benchmarks.quorum;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// The CPU time and the TCP payload of a JVM at one moment. CPU time includes the kernel and
/// excludes the JIT compilers. It is kept by thread, and bytes by socket, because both can end
/// between two readings. Needs Linux and `ss`.
@NullMarked
public final class ProcessCounters {
    private static final Pattern SENT = Pattern.compile("bytes_sent:(\\d+)");

    private final Map<String, Long> cpuNanos = new HashMap<>();
    private final Map<String, Long> sent = new HashMap<>();
    private long readAtNanos;

    private ProcessCounters() {}

    /// @param isCounted selects the sockets by their local port
    public static ProcessCounters read(long pid, IntPredicate isCounted) throws IOException {
        var counters = new ProcessCounters();
        counters.readAtNanos = System.nanoTime();
        try (var threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            threads.forEach(counters::addThread);
        }
        var process =
                new ProcessBuilder(
                                "ss",
                                "--tcp",
                                "--info",
                                "--numeric",
                                "--processes",
                                "--oneline",
                                "--no-header",
                                "src",
                                "127.0.0.1",
                                "or",
                                "src",
                                "[::ffff:127.0.0.1]")
                        .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        for (var line : output.lines().filter(line -> line.contains("pid=" + pid + ",")).toList()) {
            var columns = line.split("\\s+", -1);
            var local = columns[3];
            if (isCounted.test(Integer.parseInt(local.substring(local.lastIndexOf(':') + 1)))) {
                counters.sent.put(local + columns[4], counter(SENT, line));
            }
        }
        return counters;
    }

    private void addThread(Path thread) {
        try {
            if (!Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
                var schedstat = Files.readString(thread.resolve("schedstat"));
                cpuNanos.put(thread.toString(), Long.parseLong(schedstat.split(" ", -1)[0]));
            }
        } catch (IOException _) {
            // The thread has ended.
        }
    }

    private static long counter(Pattern pattern, String line) {
        var matcher = pattern.matcher(line);
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    }

    public double secondsSince(ProcessCounters earlier) {
        return (readAtNanos - earlier.readAtNanos) / 1e9;
    }

    public double cpuNanosSince(ProcessCounters earlier) {
        return increase(earlier.cpuNanos, cpuNanos);
    }

    public double sentBytesSince(ProcessCounters earlier) {
        return increase(earlier.sent, sent);
    }

    private static double increase(Map<String, Long> before, Map<String, Long> after) {
        return after.entrySet().stream()
                .mapToDouble(
                        counter -> counter.getValue() - before.getOrDefault(counter.getKey(), 0L))
                .sum();
    }
}
