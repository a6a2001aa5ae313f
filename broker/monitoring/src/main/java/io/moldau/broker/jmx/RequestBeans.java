package io.moldau.broker.jmx;

import io.moldau.broker.jmx.ClientCounters.ApiCounters;
import io.moldau.broker.traffic.DurationHistogram;
import io.moldau.broker.traffic.DurationStats;
import io.moldau.broker.traffic.RequestTimes.ApiStats;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/// The rates, errors and latencies of requests, the requests that wait, and the fetch sessions.
final class RequestBeans {
    private static final String REQUEST = "kafka.network:type=RequestMetrics,name=%s,request=%s";
    private static final String PURGATORY = "kafka.server:type=DelayedOperationPurgatory,name=";
    private static final String SESSIONS = "kafka.server:type=FetchSessionCache,name=";
    private static final DurationStats EMPTY = new DurationHistogram().snapshot();
    private static final ApiStats UNUSED = new ApiStats(EMPTY, EMPTY, EMPTY, EMPTY);
    private static final Map<String, Function<ApiStats, DurationStats>> PHASES =
            Map.of(
                    "RequestQueueTimeMs",
                    ApiStats::queued,
                    "LocalTimeMs",
                    ApiStats::handled,
                    "ResponseQueueTimeMs",
                    ApiStats::responded,
                    "TotalTimeMs",
                    ApiStats::total);

    private RequestBeans() {}

    static void define(MetricScope scope, MonitoredNode node, ClientCounters counters) {
        for (var api :
                List.of(
                        ApiKeys.PRODUCE,
                        ApiKeys.FETCH,
                        ApiKeys.SHARE_FETCH,
                        ApiKeys.DELETE_RECORDS)) {
            var inProgress = counters.of(api).inProgress;
            for (var name : List.of("PurgatorySize", "NumDelayedOperations")) {
                scope.gauge(
                        PURGATORY + name + ",delayedOperation=" + api.name, inProgress::intValue);
            }
        }
        var times = new Cached<>(node.server().requestTimes()::snapshot);
        scope.forEach(
                "APIs",
                counters.apis::keySet,
                (child, api) -> {
                    Supplier<ApiStats> stats = () -> times.get().getOrDefault(api, UNUSED);
                    request(child, api.name, counters.of(api), stats);
                    if (api == ApiKeys.FETCH) {
                        request(child, "FetchConsumer", counters.of(api), stats);
                    }
                    errors(child, api.name, counters.of(api));
                });
        var sessions = node.fetchSessions();
        scope.gauge(SESSIONS + "NumIncrementalFetchSessions", sessions::size);
        scope.gauge(SESSIONS + "NumIncrementalFetchPartitionsCached", sessions::partitionCount);
        scope.meter(
                SESSIONS + "IncrementalFetchSessionEvictionsPerSec",
                "evictions",
                sessions::evictionCount);
    }

    private static void request(
            MetricScope scope, String request, ApiCounters counters, Supplier<ApiStats> stats) {
        PHASES.forEach((name, phase) ->
                scope.histogram(
                        REQUEST.formatted(name, request),
                        Histogram.MILLISECONDS,
                        () -> phase.apply(stats.get())));
        scope.histogram(
                REQUEST.formatted("ThrottleTimeMs", request),
                Histogram.MILLISECONDS,
                counters.throttleTimes::snapshot);
        scope.histogram(
                REQUEST.formatted("RequestBytes", request),
                ClientCounters.BYTES_PER_SECOND,
                counters.sizes::snapshot);
        var prefix = REQUEST.formatted("RequestsPerSec", request) + ",version=";
        scope.forEach(
                "versions",
                counters.versions::keySet,
                (child, version) ->
                        child.meter(
                                prefix + version, "requests", counters.versions.get(version)::sum));
    }

    private static void errors(MetricScope scope, String request, ApiCounters counters) {
        var prefix = REQUEST.formatted("ErrorsPerSec", request) + ",error=";
        scope.forEach(
                "errors",
                counters.errors::keySet,
                (child, error) ->
                        child.meter(
                                prefix + error.name(),
                                "requests",
                                counters.errors.get(error)::sum));
    }
}
