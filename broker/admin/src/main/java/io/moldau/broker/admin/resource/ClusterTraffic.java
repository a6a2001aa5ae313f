package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.model.ClusterModel.RecentTraffic;
import io.moldau.broker.admin.model.ClusterModel.TrafficSample;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.traffic.TrafficHistory;
import io.moldau.metadata.NodeImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds up the traffic histories of the nodes.
final class ClusterTraffic {
    /// How long a node may take to add a sample before the sample counts as missing.
    private static final long SAMPLE_DELAY_MS = 2_000;

    private ClusterTraffic() {}

    static RecentTraffic read(ApiCall call, long nowMs) {
        long intervalMs = TrafficHistory.INTERVAL_MS;
        long endMs = Math.floorDiv(nowMs - SAMPLE_DELAY_MS, intervalMs) * intervalMs;
        long startMs = endMs - TrafficHistory.SAMPLES_MAX * intervalMs;
        var brokers =
                call.image().nodes().values().stream()
                        .filter(NodeImage::isBroker)
                        .map(NodeImage::id)
                        .sorted()
                        .toList();
        var reports = call.cluster().queryAll(brokers, NodeQueries.TRAFFIC, new Empty());
        var byTime = new TreeMap<Long, Map<Integer, TrafficSample>>();
        reports.byNode()
                .forEach((node, report) -> {
                    for (var sample : report.samples()) {
                        byTime.computeIfAbsent(sample.atMs(), _ -> new HashMap<>())
                                .put(node, sample);
                    }
                });
        var samples = new ArrayList<TrafficSample>();
        byTime.subMap(startMs, false, endMs, true)
                .forEach((atMs, byNode) -> samples.add(sum(atMs, byNode, brokers)));
        return new RecentTraffic(endMs, intervalMs, samples, reports.unavailable());
    }

    private static TrafficSample sum(
            long atMs, Map<Integer, TrafficSample> byNode, List<Integer> brokers) {
        var parts = byNode.values();
        return new TrafficSample(
                atMs,
                parts.stream().mapToDouble(TrafficSample::recordsInPerSecond).sum(),
                parts.stream().mapToDouble(TrafficSample::bytesInPerSecond).sum(),
                parts.stream().mapToDouble(TrafficSample::bytesOutPerSecond).sum(),
                highest(parts.stream().map(TrafficSample::produceP50Ms)),
                highest(parts.stream().map(TrafficSample::produceP99Ms)),
                brokers.stream().filter(node -> !byNode.containsKey(node)).toList());
    }

    private static @Nullable Double highest(Stream<@Nullable Double> values) {
        return values.filter(Objects::nonNull).max(Double::compare).orElse(null);
    }
}
