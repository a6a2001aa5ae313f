package io.moldau.broker.shard;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Reads the Linux scheduler's statistics of one thread. Thread-safe.
final class SchedulerStatistics {
    static final SchedulerStatistics UNAVAILABLE = new SchedulerStatistics(null, null);

    private static final long UNKNOWN = -1;

    /// The thread's directory in `/proc`, or null if there is none.
    private final @Nullable Path directory;

    /// Stays open, because opening a file in `/proc` costs several times as much as reading it.
    private final @Nullable RandomAccessFile times;

    private final byte[] line = new byte[64];

    private SchedulerStatistics(@Nullable Path directory, @Nullable RandomAccessFile times) {
        this.times = times;
        this.directory = directory;
    }

    static SchedulerStatistics ofCurrentThread() {
        try {
            var directory = Path.of("/proc/thread-self").toRealPath();
            var times = directory.resolve("schedstat").toFile();
            return new SchedulerStatistics(
                    directory, times.exists() ? new RandomAccessFile(times, "r") : null);
        } catch (IOException _) {
            return UNAVAILABLE;
        }
    }

    /// Returns the time for which the thread has run or waited for a CPU, or -1 if it is unknown.
    synchronized long runnableNanos() {
        if (times == null) {
            return UNKNOWN;
        }
        try {
            times.seek(0);
            var fields =
                    new String(line, 0, Math.max(0, times.read(line)), ISO_8859_1).split(" ", -1);
            if (fields.length < 2) {
                return UNKNOWN;
            }
            long nanos = Long.parseLong(fields[0]) + Long.parseLong(fields[1]);
            return nanos > 0 ? nanos : UNKNOWN; // A kernel that does not collect them reports 0.
        } catch (IOException _) {
            return UNKNOWN; // The thread has exited.
        }
    }

    /// Returns true if the thread is known to be running or waiting for a CPU.
    boolean isRunnable() {
        try {
            return directory != null
                    && Files.readString(directory.resolve("stat"), ISO_8859_1).contains(") R ");
        } catch (IOException _) {
            return false; // The thread has exited, or no file descriptor is free.
        }
    }

    synchronized void close() {
        try {
            if (times != null) {
                times.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
