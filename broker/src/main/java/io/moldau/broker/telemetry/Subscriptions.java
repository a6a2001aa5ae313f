package io.moldau.broker.telemetry;

import io.moldau.metadata.ClusterImage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.config.ConfigResource;

/// An immutable snapshot of the cluster's client metrics subscriptions.
final class Subscriptions {
    static final Subscriptions NONE = new Subscriptions(Map.of());

    private final List<Subscription> all;
    private final int checksum;

    /// @param settings the configs by subscription name
    Subscriptions(Map<String, Map<String, String>> settings) {
        var ordered = new TreeMap<String, Map<String, String>>();
        settings.forEach((name, values) -> ordered.put(name, new TreeMap<>(values)));
        all = ordered.values().stream().map(Subscription::of).toList();
        var sum = new CRC32C();
        sum.update(ordered.toString().getBytes(StandardCharsets.UTF_8));
        checksum = (int) sum.getValue();
    }

    static Subscriptions of(ClusterImage image) {
        var settings = new TreeMap<String, Map<String, String>>();
        for (var resource : image.configResources()) {
            if (resource.type() == ConfigResource.Type.CLIENT_METRICS) {
                settings.put(resource.name(), image.configs(resource));
            }
        }
        return settings.isEmpty() ? NONE : new Subscriptions(settings);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    Wish of(Sender sender) {
        var matching = all.stream().filter(each -> each.isFor(sender)).toList();
        var metrics =
                matching.stream().flatMap(each -> each.metrics().stream()).distinct().toList();
        return new Wish(
                checksum ^ sender.instance().hashCode(),
                metrics.contains(Subscription.ALL) ? List.of(Subscription.ALL) : metrics,
                matching.stream()
                        .mapToInt(Subscription::intervalMs)
                        .min()
                        .orElse(Subscription.DEFAULT_INTERVAL_MS));
    }
}
