package io.moldau.benchmarks.groups;

import io.moldau.chaos.run.ProcessStats;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Reads the CPU and memory usage of the broker's process. Linux only.
///
/// @param pid the process id; if 0, all methods return 0
public record BrokerResourceUsage(long pid) {
    private static final long MIB = 1 << 20;

    /// Returns the CPU time that the process has used since it started.
    long cpuMs() {
        return pid == 0 ? 0 : ProcessStats.cpuMs(pid);
    }

    long residentMib() throws IOException {
        return pid == 0 ? 0 : ProcessStats.residentBytesOf(pid) / MIB;
    }

    /// Triggers a full garbage collection and returns the size of the live objects.
    public double liveHeapMib() throws IOException, InterruptedException {
        if (pid == 0) {
            return 0;
        }
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var process =
                new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram")
                        .redirectErrorStream(true)
                        .start();
        var lines =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                        .strip()
                        .split("\n", -1);
        process.waitFor(1, TimeUnit.MINUTES);
        var total = lines[lines.length - 1].strip().split("\\s+", -1);
        return total[0].equals("Total") ? Long.parseLong(total[2]) / (double) MIB : Double.NaN;
    }
}
