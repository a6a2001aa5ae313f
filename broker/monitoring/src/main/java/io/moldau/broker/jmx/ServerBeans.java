package io.moldau.broker.jmx;

import io.moldau.broker.config.NodeRole;
import io.moldau.broker.jmx.ReadOnlyMBean.Getter;
import io.moldau.broker.jmx.ReadOnlyMBean.Schema;
import io.moldau.env.BuildInfo;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The identity and state of the node, and the disk I/O of its process.
final class ServerBeans {
    private static final Path IO = Path.of("/proc/self/io");

    // The values of Kafka's BrokerState.
    private static final byte STARTING = 1;
    private static final byte RECOVERY = 2;
    private static final byte RUNNING = 3;
    private static final byte PENDING_CONTROLLED_SHUTDOWN = 6;

    private record AppInfo(String version, String commit, long startMs) {}

    private ServerBeans() {}

    static void define(MetricScope scope, MonitoredNode node) {
        appInfo(scope, node.id());
        if (node.config().role() != NodeRole.BROKER) {
            process(scope, "kafka.server:type=ControllerServer,name=", node);
        }
        if (node.config().role() != NodeRole.CONTROLLER) {
            process(scope, "kafka.server:type=KafkaServer,name=", node);
            scope.gauge("kafka.server:type=KafkaServer,name=BrokerState", () -> state(node));
        }
    }

    private static byte state(MonitoredNode node) {
        var self = node.quorum().image().node(node.id());
        if (self == null || self.fenced()) {
            return STARTING;
        }
        if (self.shuttingDown()) {
            return PENDING_CONTROLLED_SHUTDOWN;
        }
        return node.replicas().logManager().recovery().progressMessage().isEmpty()
                ? RUNNING
                : RECOVERY;
    }

    private static void appInfo(MetricScope scope, int nodeId) {
        var info =
                new AppInfo(
                        BuildInfo.version(),
                        BuildInfo.commit(),
                        ManagementFactory.getRuntimeMXBean().getStartTime());
        var schema =
                new Schema<AppInfo>(
                        List.of(
                                new Getter<>("Version", String.class, AppInfo::version),
                                new Getter<>("CommitId", String.class, AppInfo::commit),
                                new Getter<>("StartTimeMs", Long.class, AppInfo::startMs)));
        scope.register(
                "kafka.server:type=app-info,id=" + nodeId, new ReadOnlyMBean<>(schema, info));
        for (var group :
                List.of(
                        scope.group("app-info"),
                        scope.group("app-info", "client-id", Integer.toString(nodeId)))) {
            group.gauge("version", info::version);
            group.gauge("commit-id", info::commit);
            group.gauge("start-time-ms", info::startMs);
        }
    }

    private static void process(MetricScope scope, String prefix, MonitoredNode node) {
        scope.gauge(prefix + "ClusterId", () -> node.quorum().image().clusterId());
        var io = new Cached<>(ServerBeans::readIo);
        for (var field : io.get().keySet()) {
            scope.gauge(
                    prefix + "linux-disk-" + field.replace('_', '-'), () -> io.get().get(field));
        }
    }

    private static Map<String, Long> readIo() {
        try {
            return Files.readAllLines(IO).stream()
                    .map(line -> line.split(": ", 2))
                    .collect(Collectors.toMap(field -> field[0], field -> Long.valueOf(field[1])));
        } catch (IOException _) {
            return Map.of(); // Only Linux has the file.
        }
    }
}
