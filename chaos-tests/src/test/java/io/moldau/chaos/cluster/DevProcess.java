package io.moldau.chaos.cluster;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.env.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Runs `moldau dev -n 3` as a process on free ports.
final class DevProcess implements AutoCloseable {
    static final int NODES = 3;
    private static final int CLUSTER_PORT_OFFSET = 100;

    private final Path directory;
    private final int port;
    private final BrokerProcess process;

    /// @param directory the directory for the data and the output
    DevProcess(Path directory) {
        this.directory = directory;
        int candidate = AcceptanceSupport.freePort();
        while (!areFree(candidate)) {
            candidate = AcceptanceSupport.freePort();
        }
        port = candidate;
        process = BrokerProcess.of(Launch.of(AcceptanceSupport.executable(), directory, port));
    }

    private static boolean areFree(int first) {
        return IntStream.range(0, NODES)
                .allMatch(i ->
                        FreePorts.isFree(first + i)
                                && FreePorts.isFree(first + CLUSTER_PORT_OFFSET + i));
    }

    Process start() {
        var command =
                List.of(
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
        process.launch(command, Map.of());
        return process.process();
    }

    /// Returns the output so far.
    String readOutput() {
        return process.logText();
    }

    /// Returns the client port of the first node.
    int port() {
        return port;
    }

    @Override
    public void close() {
        process.close();
    }
}
