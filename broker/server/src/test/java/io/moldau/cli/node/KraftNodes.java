package io.moldau.cli.node;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.env.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Nodes in this process with Kafka's KRaft settings, each on its own loopback address.
final class KraftNodes implements AutoCloseable {
    static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qk";

    private final Path directory;
    private final int clientPort = FreePorts.next();
    private final int controllerPort = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final Map<Integer, Map<String, String>> settings = new HashMap<>();
    private final InProcessNodes nodes = new InProcessNodes();

    KraftNodes(Path directory) {
        this.directory = directory;
    }

    static String host(int id) {
        return "127.0.12." + (100 + id);
    }

    String clientAddress(int id) {
        return host(id) + ":" + clientPort;
    }

    String controllerAddress(int id) {
        return host(id) + ":" + controllerPort;
    }

    String adminAddress(int id) {
        return host(id) + ":" + adminPort;
    }

    String voters(int... ids) {
        return "controller.quorum.voters="
                + IntStream.of(ids)
                        .mapToObj(id -> id + "@" + controllerAddress(id))
                        .collect(Collectors.joining(","));
    }

    String bootstrapServers(int... ids) {
        return "controller.quorum.bootstrap.servers="
                + IntStream.of(ids)
                        .mapToObj(this::controllerAddress)
                        .collect(Collectors.joining(","));
    }

    /// @param lines further settings, as `key=value`
    void configure(int id, String roles, String... lines) {
        var client = "PLAINTEXT://" + clientAddress(id);
        var controller = "CONTROLLER://" + controllerAddress(id);
        var nodeSettings = new HashMap<String, String>();
        nodeSettings.put("node.id", Integer.toString(id));
        nodeSettings.put("moldau.cluster.id", CLUSTER_ID);
        nodeSettings.put("process.roles", roles);
        nodeSettings.put("controller.listener.names", "CONTROLLER");
        nodeSettings.put(
                "listeners",
                switch (roles) {
                    case "broker" -> client;
                    case "controller" -> controller;
                    default -> client + "," + controller;
                });
        nodeSettings.put("log.dirs", directory.resolve("node" + id).toString());
        nodeSettings.put("admin.listen", adminAddress(id));
        nodeSettings.put("offsets.topic.num.partitions", "2");
        for (var line : lines) {
            var parts = line.split("=", 2);
            nodeSettings.put(parts[0], parts[1]);
        }
        settings.put(id, nodeSettings);
    }

    /// Starts the nodes concurrently and returns when all of them are ready.
    void start(int... ids) {
        nodes.startAll(IntStream.of(ids), settings::get);
    }

    BrokerNode node(int id) {
        return nodes.node(id);
    }

    void stop(int id) {
        nodes.stop(id);
    }

    void kill(int id) {
        nodes.kill(id);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
