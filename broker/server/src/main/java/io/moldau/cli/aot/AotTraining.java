package io.moldau.cli.aot;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.logging.Logging;
import io.moldau.cli.Main;
import io.moldau.cli.common.ExitStatus;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// The training run for the AOT cache. It runs a typical workload, so that the JVM records which
/// classes it loads and links and which methods are hot. Only the launcher's `--train FILE` starts
/// it, with a temporary directory.
///
/// It runs the common commands against one broker on an ephemeral port, with enough records to make
/// the main code paths hot. Then it runs a failover in a cluster of three nodes
/// ([ClusterTrainingRun]).
///
/// Source: JEP 483, JEP 514 and JEP 515.
public final class AotTraining {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private AotTraining() {}

    public static void main(String[] args) throws Exception {
        Logging.setLevels("error,org.apache.kafka=off,org.apache.ratis=off");
        var directory = Path.of(args[0]);
        var file = Map.of("log.dir", directory.toString());
        var overrides = Map.of("listeners", "PLAINTEXT://127.0.0.1:0");
        var config = BrokerConfig.load(new SettingSources(file, Map.of(), overrides));
        try (var node = BrokerNode.start(config, Clock.system())) {
            TrainingCommands.runAll("127.0.0.1:" + node.listeners().getFirst().port());
        }
        ClusterTrainingRun.run(directory.resolve("cluster"));
        // Start again through the command line, on existing data, to cover option parsing, the
        // banner, recovery and shutdown.
        var port = FreePorts.next();
        Thread.ofPlatform().daemon().start(() -> start(directory, port));
        awaitListening(port);
        TrainingCommands.runAll("127.0.0.1:" + port);
        System.exit(ExitStatus.OK); // Runs the shutdown hook, as a signal would.
    }

    private static void start(Path directory, int port) {
        var session = TrainingCommands.terminalSession();
        var line = "start --listen 127.0.0.1:%s --data %s".formatted(port, directory);
        int status = Main.run(session, line.split(" ", -1));
        Runtime.getRuntime().halt(status);
    }

    private static void awaitListening(int port) throws InterruptedException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            try (var socket = new Socket()) {
                socket.connect(address);
                return;
            } catch (IOException notYet) {
                Thread.sleep(POLL_INTERVAL);
            }
        }
        throw new IllegalStateException("the broker did not start in time");
    }
}
