package io.moldau.chaos.fault;

import io.moldau.chaos.run.ClusterMonitor;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/// Dynamic settings that apply during a fault.
record TemporarySettings(
        ClusterMonitor monitor, List<ConfigResource> resources, Map<String, String> settings) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    static TemporarySettings ofAllNodes(ClusterMonitor monitor, Map<String, String> settings) {
        var allNodes = new ConfigResource(ConfigResource.Type.BROKER, "");
        return new TemporarySettings(monitor, List.of(allNodes), settings);
    }

    static TemporarySettings ofWorkloadTopics(
            ClusterMonitor monitor, Map<String, String> settings) {
        var topics =
                monitor.topics().stream()
                        .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                        .toList();
        return new TemporarySettings(monitor, topics, settings);
    }

    void apply() throws InterruptedException {
        alter(OpType.SET);
    }

    void remove() throws InterruptedException {
        alter(OpType.DELETE);
    }

    private void alter(OpType operation) throws InterruptedException {
        var operations =
                settings.entrySet().stream()
                        .map(setting -> new ConfigEntry(setting.getKey(), setting.getValue()))
                        .map(entry -> new AlterConfigOp(entry, operation))
                        .toList();
        var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        resources.forEach(resource -> changes.put(resource, operations));
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            var result = monitor.admin().incrementalAlterConfigs(changes).all();
            if (ClusterMonitor.awaitResult(result.thenApply(_ -> true)).isPresent()) {
                return;
            }
            Thread.sleep(RETRY_INTERVAL);
        }
        throw new IllegalStateException("failed to change the settings " + settings.keySet());
    }
}
