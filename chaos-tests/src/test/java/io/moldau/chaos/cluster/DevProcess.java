package io.moldau.chaos.cluster;

import io.moldau.chaos.proxy.FreePorts;
import io.moldau.chaos.run.Acceptance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Runs `moldau dev -n 3` as a process on free ports.
final class DevProcess implements AutoCloseable {
    static final int NODES = 3;
    private static final int PORT_DISTANCE = 100;

    private final Path folder;
    private final int port;
    private Process process;

    /// @param folder the directory for the data and the output
    DevProcess(Path folder) {
        this.folder = folder;
        int candidate = Acceptance.freePort();
        while (!areFree(candidate)) {
            candidate = Acceptance.freePort();
        }
        port = candidate;
    }

    private static boolean areFree(int first) {
        return IntStream.range(0, NODES)
                .allMatch(i ->
                        FreePorts.isFree(first + i) && FreePorts.isFree(first + PORT_DISTANCE + i));
    }

    Process start() {
        try {
            Files.createDirectories(folder);
            var builder =
                    new ProcessBuilder(
                            Acceptance.executable().toString(),
                            "dev",
                            "-n",
                            Integer.toString(NODES),
                            "--port",
                            Integer.toString(port),
                            "--data",
                            folder.resolve("data").toString());
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            builder.redirectErrorStream(true).redirectOutput(output().toFile());
            process = builder.start();
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path output() {
        return folder.resolve("output.txt");
    }

    /// Returns the output so far.
    String text() {
        try {
            return Files.readString(output());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the client port of the first node.
    int port() {
        return port;
    }

    @Override
    public void close() {
        if (process == null || !process.isAlive()) {
            return;
        }
        process.toHandle().destroy();
        try {
            if (process.waitFor(1, TimeUnit.MINUTES)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
