package io.moldau.broker.jmx;

import io.moldau.broker.quota.ClientQuotas.TrackedQuota;
import io.moldau.env.Clock;
import io.moldau.metadata.QuotaKey;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.utils.internals.Sanitizer;

/// The usage and the throttle time of each client quota in use.
final class QuotaBeans {
    private static final Map<QuotaKey, String> TYPES =
            Map.of(
                    QuotaKey.PRODUCER_BYTE_RATE,
                    "Produce",
                    QuotaKey.CONSUMER_BYTE_RATE,
                    "Fetch",
                    QuotaKey.REQUEST_PERCENTAGE,
                    "Request",
                    QuotaKey.CONTROLLER_MUTATION_RATE,
                    "ControllerMutation");

    private QuotaBeans() {}

    static void define(MetricScope scope, MonitoredNode node) {
        var tracked = new Cached<>(node.quotas()::tracked);
        TYPES.forEach((key, type) ->
                scope.group(type)
                        .measure(
                                "queue-size",
                                () ->
                                        countExceeded(
                                                tracked.get(),
                                                key,
                                                node.clock().monotonicNanos())));
        scope.forEach(
                "quotas",
                tracked,
                (child, quota) -> {
                    if (MetricGroup.fitsInName(quota.user(), quota.clientId())) {
                        quota(child, quota, node.clock(), node.quotas().windowMs());
                    }
                });
    }

    private static int countExceeded(Set<TrackedQuota> quotas, QuotaKey key, long nowNanos) {
        return (int)
                quotas.stream()
                        .filter(quota ->
                                quota.key() == key && quota.limit().throttleMs(nowNanos) > 0)
                        .count();
    }

    static void quota(MetricScope scope, TrackedQuota quota, Clock clock, long windowMs) {
        var group =
                scope.group(
                        TYPES.get(quota.key()),
                        "user",
                        Sanitizer.sanitize(quota.user()),
                        "client-id",
                        quota.clientId());
        var limit = quota.limit();
        boolean isTime = quota.key() == QuotaKey.REQUEST_PERCENTAGE;
        var usage = scope.rate(() -> limit.totals().amount());
        if (quota.key() == QuotaKey.CONTROLLER_MUTATION_RATE) {
            group.measure("tokens", () -> limit.available(clock.monotonicNanos()));
            group.measure("mutation-rate", usage);
        } else {
            group.measure(isTime ? "request-time" : "byte-rate", usage);
        }
        // As in Kafka, requests that were not throttled do not lower the average.
        var throttleMs =
                scope.average(() -> limit.totals().throttleMs(), () -> limit.totals().throttles());
        double throttleMsMax = isTime ? (double) windowMs : Double.MAX_VALUE;
        group.measure("throttle-time", () -> Math.min(throttleMs.getAsDouble(), throttleMsMax));
    }
}
