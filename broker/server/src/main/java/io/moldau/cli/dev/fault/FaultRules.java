package io.moldau.cli.dev.fault;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.ApiKeys;

/// The request faults of one cluster. The oldest rule that matches a request applies. Thread-safe.
public final class FaultRules {
    /// The client id of the control endpoint's own requests, which no rule matches.
    public static final String EXEMPT_CLIENT_ID = "moldau-test-control";

    /// How often a rule has been applied, and how often it still will be.
    public record Progress(int applied, int remaining) {}

    private final Map<Integer, FaultRule> active = new TreeMap<>();
    private final Map<Integer, Integer> appliedById = new TreeMap<>();
    private List<Integer> pausedNodeIds = List.of();

    /// Returns the id of the rule.
    public synchronized int add(FaultRule rule) {
        int id = appliedById.size() + 1;
        appliedById.put(id, 0);
        active.put(id, rule);
        return id;
    }

    /// Omits these nodes when the control endpoint's client asks for the brokers. A paused node
    /// accepts connections, and Kafka's admin client can wait for its response without a time
    /// limit.
    public synchronized void setPausedNodes(List<Integer> nodeIds) {
        pausedNodeIds = List.copyOf(nodeIds);
    }

    /// Returns the fault for a request, and counts it.
    public synchronized RequestFault apply(RequestSummary request) {
        if (request.clientId().equals(EXEMPT_CLIENT_ID)) {
            boolean listsBrokers = request.api() == ApiKeys.METADATA && request.topics().isEmpty();
            return listsBrokers && !pausedNodeIds.isEmpty()
                    ? new RequestFault.OmitBrokers(pausedNodeIds)
                    : new RequestFault.None();
        }
        for (int id : List.copyOf(active.keySet())) {
            var rule = active.get(id);
            if (rule.matches(request)) {
                if (appliedById.merge(id, 1, Integer::sum) == rule.count()) {
                    active.remove(id);
                }
                return rule.fault();
            }
        }
        return new RequestFault.None();
    }

    /// @throws IllegalArgumentException if no rule has had this id
    public synchronized Progress progress(int id) {
        var applied = appliedById.get(id);
        if (applied == null) {
            throw new IllegalArgumentException("There is no request fault %s.".formatted(id));
        }
        var rule = active.get(id);
        return new Progress(applied, rule == null ? 0 : rule.count() - applied);
    }

    /// Stops applying a rule. Its progress stays available.
    public synchronized void cancel(int id) {
        active.remove(id);
    }

    public synchronized void cancelAll() {
        active.clear();
    }
}
