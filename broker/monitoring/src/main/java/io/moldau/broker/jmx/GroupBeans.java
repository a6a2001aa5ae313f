package io.moldau.broker.jmx;

import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.share.core.Acknowledgement;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The groups that this node coordinates, and the acknowledgements of its share partitions.
final class GroupBeans {
    private static final String COORDINATOR = "group-coordinator-metrics";
    private static final String MANAGER = "kafka.coordinator.group:type=GroupMetadataManager,name=";
    private static final Map<String, List<String>> STATES_BY_TYPE =
            Map.of(
                    GroupView.CLASSIC,
                    List.of("Empty", "PreparingRebalance", "CompletingRebalance", "Stable", "Dead"),
                    "consumer",
                    List.of("Empty", "Assigning", "Reconciling", "Stable", "Dead"),
                    "streams",
                    List.of("Empty", "NotReady", "Assigning", "Reconciling", "Stable", "Dead"),
                    "share",
                    List.of("Empty", "Stable", "Dead"));

    private GroupBeans() {}

    static void define(MetricScope scope, MonitoredNode node, ClientCounters counters) {
        var counts = new Cached<>(() -> countGroups(node.groups()));
        STATES_BY_TYPE.forEach((type, states) -> {
            boolean isClassic = type.equals(GroupView.CLASSIC);
            Function<String, Supplier<?>> count =
                    state ->
                            () ->
                                    counts.get()
                                            .map(known -> known.getOrDefault(type + state, 0L))
                                            .orElse(null);
            scope.group(COORDINATOR, "protocol", type).gauge("group-count", count.apply(""));
            states.forEach(state ->
                    scope.group(COORDINATOR, "state", state)
                            .gauge(type + "-group-count", count.apply(state)));
            if (isClassic) {
                scope.gauge(MANAGER + "NumGroups", count.apply(""));
                states.forEach(
                        state -> scope.gauge(MANAGER + "NumGroups" + state, count.apply(state)));
            }
            events(
                    scope,
                    isClassic ? "group-completed-rebalance" : type + "-group-rebalance",
                    () -> node.groups().rebalanceCount(type));
        });
        offsets(scope, node, counters);
        shares(scope, node);
    }

    /// Counts by type, and by type followed by state. Empty if the coordinator does not respond.
    private static Optional<Map<String, Long>> countGroups(GroupCoordinator groups) {
        var views =
                groups.list()
                        .completeOnTimeout(null, Cached.READ_TIMEOUT_S, TimeUnit.SECONDS)
                        .join();
        if (views == null) {
            return Optional.empty();
        }
        var counts = new HashMap<String, Long>();
        for (var view : views) {
            counts.merge(view.type(), 1L, Long::sum);
            counts.merge(view.type() + view.state(), 1L, Long::sum);
        }
        return Optional.of(counts);
    }

    private static void offsets(MetricScope scope, MonitoredNode node, ClientCounters counters) {
        var count = new Cached<>(() -> countOffsets(node));
        scope.gauge(MANAGER + "NumOffsets", count);
        scope.group(COORDINATOR).gauge("offset-count", count);
        // These responses have one error code per offset.
        var plain = ClientCounters.counter(counters.of(ApiKeys.OFFSET_COMMIT).errors, Errors.NONE);
        var transactional =
                ClientCounters.counter(counters.of(ApiKeys.TXN_OFFSET_COMMIT).errors, Errors.NONE);
        events(scope, "offset-commit", () -> plain.doubleValue() + transactional.doubleValue());
    }

    private static long countOffsets(MonitoredNode node) {
        var offsets = node.quorum().offsets();
        var count = new LongAdder();
        offsets.groups().stream()
                .filter(node.groups()::coordinates)
                .forEach(group -> offsets.forEach(group, (_, _, _) -> count.increment()));
        return count.sum();
    }

    private static void events(MetricScope scope, String name, DoubleSupplier count) {
        var group = scope.group(COORDINATOR);
        group.measure(name + "-count", count);
        group.measure(name + "-rate", scope.rate(count));
    }

    private static void shares(MetricScope scope, MonitoredNode node) {
        scope.gauge(
                "kafka.server:type=ShareSessionCache,name=ShareSessionsCount",
                node.shareSessions()::size);
        for (var name : List.of("Accept", "Release", "Reject", "Renew")) {
            var type = Acknowledgement.Type.valueOf(name.toUpperCase(Locale.ROOT));
            scope.meter(
                    "kafka.server:type=ShareGroupMetrics,name=RecordAcknowledgementsPerSec,ackType="
                            + name,
                    "records",
                    () -> node.shareStats().acknowledged(type));
        }
    }
}
