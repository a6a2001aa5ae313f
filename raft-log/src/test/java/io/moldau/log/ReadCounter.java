package io.moldau.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// What the calling thread has read from files, including the page cache. Linux only.
public record ReadCounter(long bytes, long calls) {
    public static ReadCounter of(Runnable work) {
        var before = now();
        work.run();
        var after = now();
        return new ReadCounter(after.bytes - before.bytes, after.calls - before.calls);
    }

    private static ReadCounter now() {
        try {
            var fields = Files.readString(Path.of("/proc/thread-self/io")).split("\\s+", -1);
            return new ReadCounter(Long.parseLong(fields[1]), Long.parseLong(fields[5]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
