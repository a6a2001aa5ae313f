package io.moldau.quorum.balancer;

import io.moldau.metadata.BalancerCommand.CancelDrain;
import io.moldau.metadata.BalancerCommand.StartDrain;
import io.moldau.metadata.BalancerImage.Drain;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Withdraws a drain's acceptance of data loss once its node is online, so that the acceptance does
/// not apply to a later outage.
///
/// A node that has just failed is not fenced yet. It counts as online only after it has responded
/// to a request that was sent after the acceptance.
final class DataLossAcceptances {
    /// For each unfenced node with such a drain, the time at which that state was first seen.
    private final Map<Integer, Long> unfencedSinceMs = new HashMap<>();

    /// Returns the command that withdraws an acceptance, or null if none is due.
    @Nullable ChangeBalancer update(
            ClusterImage image,
            LoadReports reports,
            long reportIntervalMs,
            long nowMs,
            List<BalancerEffect> effects) {
        var drains = image.balancer().drains();
        unfencedSinceMs
                .keySet()
                .removeIf(id -> !drains.containsKey(id) || !applies(drains.get(id), image));
        for (var drain : drains.values()) {
            if (!applies(drain, image)) {
                continue;
            }
            long sinceMs = unfencedSinceMs.computeIfAbsent(drain.nodeId(), _ -> nowMs);
            if (reports.hasResponded(drain.nodeId(), sinceMs)) {
                unfencedSinceMs.remove(drain.nodeId());
                return withdrawal(drain, image);
            }
            reports.refresh(image, Math.max(sinceMs, nowMs - reportIntervalMs), nowMs, effects);
        }
        return null;
    }

    private static boolean applies(Drain drain, ClusterImage image) {
        var node = image.node(drain.nodeId());
        return drain.acceptDataLoss() && node != null && node.isBroker() && !node.fenced();
    }

    /// The drain is validated again when it is stored. If that would fail, it loses its
    /// replacement, or else is cancelled.
    private static ChangeBalancer withdrawal(Drain drain, ClusterImage image) {
        for (int replacement : List.of(drain.replacement(), Drain.ANY_NODE)) {
            var command =
                    new ChangeBalancer(
                            new StartDrain(
                                    new Drain(drain.nodeId(), replacement, drain.force(), false)));
            if (!(MetadataMachine.decide(command, image).outcome() instanceof Outcome.Rejected)) {
                return command;
            }
        }
        return new ChangeBalancer(new CancelDrain(drain.nodeId()));
    }
}
