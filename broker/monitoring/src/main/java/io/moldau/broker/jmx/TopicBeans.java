package io.moldau.broker.jmx;

import io.moldau.broker.traffic.NodeTraffic;
import io.moldau.broker.traffic.TrafficStats;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// The traffic of the node, and of each topic that clients have used on it.
final class TopicBeans {
    private static final String TOPIC = "kafka.server:type=BrokerTopicMetrics,name=";

    private record Counter(String name, String eventType, ToLongFunction<TrafficStats> value) {}

    private static final List<Counter> COUNTERS =
            List.of(
                    new Counter("MessagesInPerSec", "messages", TrafficStats::recordsIn),
                    new Counter("BytesInPerSec", "bytes", TrafficStats::bytesIn),
                    new Counter("BytesOutPerSec", "bytes", TrafficStats::bytesOut),
                    new Counter("BytesRejectedPerSec", "bytes", TrafficStats::bytesRejected),
                    new Counter("TotalProduceRequestsPerSec", "requests", TrafficStats::appends),
                    new Counter(
                            "FailedProduceRequestsPerSec", "requests", TrafficStats::failedAppends),
                    new Counter("TotalFetchRequestsPerSec", "requests", TrafficStats::reads),
                    new Counter(
                            "FailedFetchRequestsPerSec", "requests", TrafficStats::failedReads));

    private TopicBeans() {}

    static void define(MetricScope scope, MonitoredNode node) {
        var traffic = new Cached<>(node.replicas().traffic()::snapshot);
        meters(scope, "", () -> traffic.get().all());
        scope.meter(
                TOPIC + "ReplicationBytesInPerSec",
                "bytes",
                () -> traffic.get().all().replicationBytesIn());
        scope.meter(
                TOPIC + "ReplicationBytesOutPerSec",
                "bytes",
                () -> traffic.get().all().replicationBytesOut());
        scope.forEach(
                "topics",
                () -> usedTopics(traffic.get()),
                (child, topic) ->
                        meters(
                                child,
                                ",topic=" + topic,
                                () ->
                                        traffic.get()
                                                .byTopic()
                                                .getOrDefault(topic, TrafficStats.NONE)));
    }

    private static Set<String> usedTopics(NodeTraffic.Snapshot traffic) {
        var used = new HashSet<String>();
        traffic.byTopic()
                .forEach((topic, stats) -> {
                    if (stats.appends() > 0 || stats.reads() > 0 || stats.bytesOut() > 0) {
                        used.add(topic);
                    }
                });
        return used;
    }

    private static void meters(MetricScope scope, String tags, Supplier<TrafficStats> stats) {
        for (var counter : COUNTERS) {
            scope.meter(
                    TOPIC + counter.name() + tags,
                    counter.eventType(),
                    () -> counter.value().applyAsLong(stats.get()));
        }
    }
}
