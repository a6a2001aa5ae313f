package io.moldau.benchmarks.features;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.NullMarked;

/// The floors that several suites use.
@NullMarked
final class Floors {
    private interface FileWork {
        void run(FileChannel channel, int size) throws IOException;
    }

    private Floors() {}

    static Peer emptyJvm() {
        return Peer.floor("empty JVM", trial -> trial.time(trial.fixture().java("-version")));
    }

    /// Returns a kcat that reads a topic to its end. By default, it would pause for a second
    /// whenever its queue is full, and wait half a second for the end.
    static ProcessBuilder kcatReader(String bootstrap, String topic) {
        var command = new ProcessBuilder("kcat", "-C", "-e", "-q", "-b", bootstrap, "-t", topic);
        for (var setting :
                List.of(
                        "queued.min.messages=10000000",
                        "queued.max.messages.kbytes=1000000",
                        "fetch.wait.max.ms=10")) {
            command.command().addAll(List.of("-X", setting));
        }
        return command;
    }

    /// Writes one file and syncs it.
    ///
    /// @param bytesOfSize converts the size of a case to bytes
    static Peer disk(IntToLongFunction bytesOfSize) {
        return onFile(
                "disk",
                (channel, size) -> {
                    write(channel, bytesOfSize.applyAsLong(size));
                    channel.force(true);
                });
    }

    /// Appends 1 KB to a file and syncs it, once for each unit of work.
    static Peer syncs() {
        return onFile(
                "one sync each",
                (channel, size) -> {
                    for (int i = 0; i < size; i++) {
                        write(channel, 1000);
                        channel.force(false);
                    }
                });
    }

    private static Peer onFile(String name, FileWork work) {
        return Peer.floor(
                name,
                trial -> {
                    var file = trial.fixture().file("floor");
                    try (var channel = FileChannel.open(file, CREATE_NEW, WRITE, DELETE_ON_CLOSE)) {
                        trial.time(() -> work.run(channel, trial.size()));
                    }
                });
    }

    private static void write(WritableByteChannel channel, long bytes) throws IOException {
        var buffer = ByteBuffer.allocateDirect((int) Math.min(bytes, 1 << 20));
        for (long left = bytes; left > 0; ) {
            left -= channel.write(buffer.clear().limit((int) Math.min(left, buffer.capacity())));
        }
    }
}
