package io.moldau.chaos.cluster;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Runs `moldau dev -n 3` as a process on free ports.
final class DevProcess implements AutoCloseable {
    static final int NODES = 3;
    private static final int CLUSTER_PORT_OFFSET = 100;

    private final Path directory;
    private final int port;
    private Process process;

    /// @param directory the directory for the data and the output
    DevProcess(Path directory) {
        this.directory = directory;
        int candidate = AcceptanceSupport.freePort();
        while (!areFree(candidate)) {
            candidate = AcceptanceSupport.freePort();
        }
        port = candidate;
    }

    private static boolean areFree(int first) {
        return IntStream.range(0, NODES)
                .allMatch(i ->
                        FreePorts.isFree(first + i)
                                && FreePorts.isFree(first + CLUSTER_PORT_OFFSET + i));
    }

    Process start() {
        try {
            Files.createDirectories(directory);
            var builder =
                    new ProcessBuilder(
                            AcceptanceSupport.executable().toString(),
                            "dev",
                            "-n",
                            Integer.toString(NODES),
                            "--port",
                            Integer.toString(port),
                            // A broker of another test could take a default admin port at the same
                            // time.
                            "--override",
                            "admin.listen=none",
                            "--data",
                            directory.resolve("data").toString());
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            builder.redirectErrorStream(true).redirectOutput(outputFile().toFile());
            process = builder.start();
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path outputFile() {
        return directory.resolve("output.txt");
    }

    /// Returns the output so far.
    String readOutput() {
        try {
            return Files.readString(outputFile());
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
