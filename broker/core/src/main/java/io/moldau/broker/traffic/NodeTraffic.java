package io.moldau.broker.traffic;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// The traffic counters of all topics on this node. Callers keep a reference to a topic's
/// [TopicTraffic], so only topic creation, topic deletion and metric collection take the lock.
public final class NodeTraffic {
    private final Map<String, TopicTraffic> byTopic = new HashMap<>();

    private final TopicTraffic total = new TopicTraffic(null);

    /// @param all the node's totals, including deleted topics
    public record Snapshot(TrafficStats all, Map<String, TrafficStats> byTopic) {}

    public synchronized TopicTraffic of(String topic) {
        return byTopic.computeIfAbsent(topic, _ -> new TopicTraffic(total));
    }

    /// Removes the counters of a deleted topic. A new topic with the same name starts at zero.
    public synchronized void remove(String topic) {
        byTopic.remove(topic);
    }

    /// Returns the node's totals, including deleted topics.
    public TrafficStats totals() {
        return total.snapshot();
    }

    public synchronized Snapshot snapshot() {
        var topics = new TreeMap<String, TrafficStats>();
        byTopic.forEach((topic, traffic) -> topics.put(topic, traffic.snapshot()));
        return new Snapshot(totals(), topics);
    }
}
