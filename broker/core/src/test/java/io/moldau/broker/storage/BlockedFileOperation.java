package io.moldau.broker.storage;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;

/// Holds the calling thread inside a file operation of the JDK, as a slow or hung disk does.
public final class BlockedFileOperation {
    private BlockedFileOperation() {}

    /// Returns when `wait` does.
    public static void during(Runnable wait) {
        var source =
                new InputStream() {
                    @Override
                    public int read() {
                        wait.run();
                        return -1;
                    }

                    @Override
                    public int read(byte[] bytes, int offset, int length) {
                        return read();
                    }
                };
        try (var file =
                FileChannel.open(Files.createTempFile("blocked", null), WRITE, DELETE_ON_CLOSE)) {
            file.transferFrom(Channels.newChannel(source), 0, 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
