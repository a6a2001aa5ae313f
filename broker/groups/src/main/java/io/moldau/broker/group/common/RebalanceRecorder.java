package io.moldau.broker.group.common;

import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceHistory;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the rebalances of one coordinator shard's groups and adds them to the rebalance history.
public final class RebalanceRecorder {
    private static final Logger LOGGER = LoggerFactory.getLogger(RebalanceRecorder.class);

    private final LongSupplier wallMs;
    private final RebalanceHistory history = new RebalanceHistory();
    private final Map<String, Long> countsByType = new ConcurrentHashMap<>();
    private volatile BiConsumer<String, RebalanceEvent> listener = (_, _) -> {};

    /// @param wallMs replaces the times of the events, because the clock of the groups is monotonic
    public RebalanceRecorder(LongSupplier wallMs) {
        this.wallMs = wallMs;
    }

    /// Sets the receiver of each rebalance and its group id. Thread-safe.
    public void setListener(BiConsumer<String, RebalanceEvent> receiver) {
        listener = receiver;
    }

    /// Returns the rebalances of the groups of a [type][GroupView#type]. Thread-safe.
    public long count(String type) {
        return countsByType.getOrDefault(type, 0L);
    }

    public List<RebalanceEvent> rebalanceHistory(String groupId) {
        return history.of(groupId);
    }

    /// Adds a classic group's rebalance that the caller has already logged.
    public void add(String groupId, RebalanceEvent event) {
        countsByType.merge(GroupView.CLASSIC, 1L, Long::sum);
        listener.accept(groupId, history.add(groupId, event.at(wallMs.getAsLong())));
    }

    /// Records the rebalances of a group whose assignment the coordinator computes.
    public void onReassigned(String type, String groupId, List<RebalanceEvent> events) {
        for (var event : events) {
            countsByType.merge(type, 1L, Long::sum);
            LOGGER.atInfo()
                    .addKeyValue("group", groupId)
                    .addKeyValue("epoch", event.epoch())
                    .addKeyValue("members", event.memberCount())
                    .addKeyValue("partitionsMoved", event.moved().count())
                    .addKeyValue("reason", describeReasons(event.reasons(), event.omittedReasons()))
                    .log(event.memberCount() == 0 ? "group is empty" : "group reassigned");
            listener.accept(groupId, history.add(groupId, event.at(wallMs.getAsLong())));
        }
    }

    /// Records that this node has loaded a group with members, after a coordinator failover or its
    /// own restart. A coordinator never unloads such a group. An empty group is ignored.
    public void onLoaded(String groupId, int epoch, int memberCount) {
        if (memberCount == 0) {
            return;
        }
        var reason =
                RebalanceReason.of(
                        Kind.COORDINATOR,
                        "this node became the coordinator and restored the group's members");
        history.add(
                groupId,
                new RebalanceEvent(
                        wallMs.getAsLong(),
                        epoch,
                        memberCount,
                        0,
                        MovedPartitions.NONE,
                        List.of(reason),
                        0));
    }

    void onDeleted(String groupId) {
        history.remove(groupId);
    }

    /// Formats the reasons for a log message.
    public static String describeReasons(List<RebalanceReason> reasons, int omitted) {
        var text = reasons.stream().map(RebalanceReason::text).collect(Collectors.joining("; "));
        return omitted == 0 ? text : "%s; and %s more".formatted(text, omitted);
    }
}
