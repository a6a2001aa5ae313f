package io.moldau.broker.telemetry;

import io.moldau.metadata.ClusterImage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.config.ConfigResource;

/// An immutable snapshot of the cluster's client metrics subscriptions.
final class ClientMetricsSubscriptions {
    static final ClientMetricsSubscriptions NONE = new ClientMetricsSubscriptions(Map.of());

    private final List<ClientMetricsSubscription> all;
    private final int checksum;

    /// @param settings the configs by subscription name
    ClientMetricsSubscriptions(Map<String, Map<String, String>> settings) {
        var ordered = new TreeMap<String, Map<String, String>>();
        settings.forEach((name, values) -> ordered.put(name, new TreeMap<>(values)));
        all = ordered.values().stream().map(ClientMetricsSubscription::of).toList();
        var sum = new CRC32C();
        sum.update(ordered.toString().getBytes(StandardCharsets.UTF_8));
        checksum = (int) sum.getValue();
    }

    static ClientMetricsSubscriptions of(ClusterImage image) {
        var settings = new TreeMap<String, Map<String, String>>();
        for (var resource : image.configResources()) {
            if (resource.type() == ConfigResource.Type.CLIENT_METRICS) {
                settings.put(resource.name(), image.configs(resource));
            }
        }
        return settings.isEmpty() ? NONE : new ClientMetricsSubscriptions(settings);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    ResolvedSubscription of(TelemetrySender sender) {
        var matching = all.stream().filter(each -> each.matches(sender)).toList();
        var metrics =
                matching.stream().flatMap(each -> each.metrics().stream()).distinct().toList();
        return new ResolvedSubscription(
                checksum ^ sender.instanceId().hashCode(),
                metrics.contains(ClientMetricsSubscription.ALL)
                        ? List.of(ClientMetricsSubscription.ALL)
                        : metrics,
                matching.stream()
                        .mapToInt(ClientMetricsSubscription::intervalMs)
                        .min()
                        .orElse(ClientMetricsSubscription.DEFAULT_INTERVAL_MS));
    }
}
