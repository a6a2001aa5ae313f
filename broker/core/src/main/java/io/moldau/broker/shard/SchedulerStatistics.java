package io.moldau.broker.shard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Reads the Linux scheduler's statistics of one thread. Thread-safe.
final class SchedulerStatistics {
    static final SchedulerStatistics UNAVAILABLE = new SchedulerStatistics(null);

    private static final long UNKNOWN = -1;

    private final @Nullable Path file;

    private SchedulerStatistics(@Nullable Path file) {
        this.file = file;
    }

    static SchedulerStatistics ofCurrentThread() {
        try {
            return new SchedulerStatistics(Path.of("/proc/thread-self/schedstat").toRealPath());
        } catch (IOException _) {
            return UNAVAILABLE;
        }
    }

    /// Returns the time for which the thread has run or waited for a CPU, or -1 if it is unknown.
    long runnableNanos() {
        if (file == null) {
            return UNKNOWN;
        }
        try {
            var fields = Files.readString(file).split(" ", -1);
            long nanos = Long.parseLong(fields[0]) + Long.parseLong(fields[1]);
            return nanos > 0 ? nanos : UNKNOWN; // A kernel that does not collect them reports 0.
        } catch (IOException _) {
            return UNKNOWN; // The thread has exited, or no file descriptor is free.
        }
    }
}
