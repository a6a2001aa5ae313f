package io.moldau.broker.jmx;

import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.metrics.RemoteStats.Counters;
import io.moldau.broker.metrics.RemoteStats.Led;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// Kafka's MBeans of tiered storage, for the node and for each tiered topic.
final class TieringBeans {
    private static final String TOPIC = "kafka.server:type=BrokerTopicMetrics,name=";

    private record Counter(String name, String eventType, ToLongFunction<Counters> value) {}

    private static final List<Counter> COUNTERS =
            List.of(
                    new Counter("RemoteCopyBytesPerSec", "bytes", Counters::uploadedBytes),
                    new Counter("RemoteCopyRequestsPerSec", "requests", Counters::uploads),
                    new Counter("RemoteCopyErrorsPerSec", "requests", Counters::uploadErrors),
                    new Counter("RemoteFetchBytesPerSec", "bytes", Counters::fetchedBytes),
                    new Counter("RemoteFetchRequestsPerSec", "requests", Counters::fetches),
                    new Counter("RemoteFetchErrorsPerSec", "requests", Counters::fetchErrors),
                    new Counter("RemoteDeleteRequestsPerSec", "requests", Counters::deletions),
                    new Counter("RemoteDeleteErrorsPerSec", "requests", Counters::deletionErrors));

    private static final Map<String, ToLongFunction<Led>> GAUGES =
            Map.of(
                    "RemoteCopyLagBytes",
                    Led::lagBytes,
                    "RemoteCopyLagSegments",
                    Led::lagSegments,
                    "RemoteLogSizeBytes",
                    Led::remoteBytes,
                    "RemoteLogMetadataCount",
                    Led::remoteSegments);

    private TieringBeans() {}

    static void define(MetricScope scope, Supplier<RemoteStats> source) {
        var stats = new Cached<>(source);
        var byTopic = new Cached<>(() -> stats.get().byTopic());
        define(scope, "", () -> stats.get().topics().values(), () -> stats.get().partitions());
        scope.gauge(
                "org.apache.kafka.storage.internals.log:type=RemoteStorageThreadPool,name=RemoteLogReaderTaskQueueSize",
                () -> stats.get().pendingReads());
        scope.forEach(
                "tiered topics",
                () -> stats.get().topics().keySet(),
                (child, topic) ->
                        define(
                                child,
                                ",topic=" + topic,
                                () ->
                                        List.of(
                                                stats.get()
                                                        .topics()
                                                        .getOrDefault(topic, Counters.NONE)),
                                () -> byTopic.get().getOrDefault(topic, List.of())));
    }

    private static void define(
            MetricScope scope,
            String tags,
            Supplier<Collection<Counters>> counters,
            Supplier<List<Led>> partitions) {
        for (var counter : COUNTERS) {
            scope.meter(
                    TOPIC + counter.name() + tags,
                    counter.eventType(),
                    () -> counters.get().stream().mapToLong(counter.value()).sum());
        }
        GAUGES.forEach((name, value) ->
                scope.gauge(
                        TOPIC + name + tags,
                        () -> partitions.get().stream().mapToLong(value).sum()));
    }
}
