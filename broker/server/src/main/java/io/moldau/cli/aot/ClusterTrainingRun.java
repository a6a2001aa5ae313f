package io.moldau.cli.aot;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.cli.aot.TrainingClient.Step;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The part of [NodeTrainingRun] that needs three nodes. They run in one process, but exchange the
/// same messages as separate processes.
///
/// After the [TrainingLoad], the controller is stopped twice under client load: by a simulated
/// crash and by a clean shutdown. A node first runs the failover code while clients are waiting for
/// it, regardless of its uptime, and loading and linking that code takes longer than the election.
/// The same applies to the first deletion.
final class ClusterTrainingRun {
    private static final int NODES = 3;
    private static final String MAINTENANCE_INTERVAL_MS = "500";

    private final Path directory;
    private final TrainingClientProcess client;
    private final List<String> addresses = new ArrayList<>();
    private final List<BrokerNode> nodes = new ArrayList<>();

    private ClusterTrainingRun(Path directory, TrainingClientProcess client) {
        this.directory = directory;
        this.client = client;
    }

    static void run(Path directory, TrainingClientProcess client) throws IOException {
        var cluster = new ClusterTrainingRun(directory, client);
        cluster.bootstrap();
        client.run(Step.LOAD, cluster.brokers());
        var crashed = cluster.stopController(Step.BEFORE_CRASH, BrokerNode::closeAbruptly);
        cluster.nodes.add(BrokerNode.start(crashed.config(), Clock.system()));
        cluster.stopController(Step.BEFORE_SHUTDOWN, BrokerNode::close);
        cluster.nodes.forEach(BrokerNode::closeAbruptly);
    }

    private void bootstrap() {
        for (int i = 0; i < NODES; i++) {
            addresses.add("127.0.0.1:" + FreePorts.next());
        }
        var starting = IntStream.range(0, NODES).mapToObj(this::start).toList();
        starting.forEach(node -> nodes.add(node.join()));
    }

    private CompletableFuture<BrokerNode> start(int index) {
        var file =
                Map.of(
                        "log.dir",
                        directory.resolve("node-" + index).toString(),
                        "log.retention.check.interval.ms",
                        MAINTENANCE_INTERVAL_MS,
                        "log.flush.offset.checkpoint.interval.ms",
                        MAINTENANCE_INTERVAL_MS,
                        "log.segment.delete.delay.ms",
                        "0");
        var overrides =
                Map.of(
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0",
                        "admin.listen",
                        "none",
                        "cluster.listen",
                        addresses.get(index),
                        "cluster.join",
                        String.join(",", addresses));
        var config = BrokerConfig.load(new SettingSources(file, Map.of(), overrides));
        return CompletableFuture.supplyAsync(
                () -> BrokerNode.start(config, Clock.system()),
                task -> Thread.ofPlatform().daemon().start(task));
    }

    /// Stops the controller under load, and returns it once all sent records are acknowledged.
    private BrokerNode stopController(Step load, Consumer<BrokerNode> stop) throws IOException {
        int id = Integer.parseInt(client.run(load, brokers()));
        var controller =
                nodes.stream()
                        .filter(node -> node.nodeId() == id)
                        .findAny()
                        .orElseGet(nodes::getFirst);
        stop.accept(controller);
        nodes.remove(controller);
        client.run(Step.AFTER_STOP, brokers());
        return controller;
    }

    private String brokers() {
        return nodes.stream()
                .map(node -> "127.0.0.1:" + node.listeners().getFirst().port())
                .collect(Collectors.joining(","));
    }
}
