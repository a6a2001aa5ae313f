package io.moldau.chaos.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// The resource usage of a process, from `/proc`.
///
/// @param residentBytes the resident set size, including shared pages
/// @param peakResidentBytes the peak resident set size
/// @param threads the number of native threads
/// @param openFiles the number of file descriptors, including sockets
public record ProcessStats(long residentBytes, long peakResidentBytes, int threads, int openFiles) {
    public static ProcessStats of(long pid) {
        var proc = Path.of("/proc", Long.toString(pid));
        try (var descriptors = Files.list(proc.resolve("fd"))) {
            int openFiles = Math.toIntExact(descriptors.count());
            var status = Files.readString(proc.resolve("status"));
            return new ProcessStats(
                    field(status, "VmRSS:") * 1024,
                    field(status, "VmHWM:") * 1024,
                    Math.toIntExact(field(status, "Threads:")),
                    openFiles);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the statistics of process " + pid, e);
        }
    }

    /// Returns the user and system time that a running process has used.
    public static long cpuMs(long pid) {
        return ProcessHandle.of(pid)
                .orElseThrow()
                .info()
                .totalCpuDuration()
                .orElseThrow()
                .toMillis();
    }

    /// Returns true if a signal has stopped every thread, or if the system does not report that.
    static boolean isStopped(long pid) {
        try (var threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return threads.allMatch(ProcessStats::isStopped);
        } catch (IOException | UncheckedIOException _) {
            return true;
        }
    }

    private static boolean isStopped(Path thread) {
        try {
            return Files.readString(thread.resolve("status")).contains("(stopped)");
        } catch (IOException _) {
            return true; // The thread has exited.
        }
    }

    private static long field(String status, String name) {
        return status.lines()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).replace("kB", "").strip())
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "rss %s MiB (peak %s), %s threads, %s open files",
                residentBytes >> 20,
                peakResidentBytes >> 20,
                threads,
                openFiles);
    }
}
