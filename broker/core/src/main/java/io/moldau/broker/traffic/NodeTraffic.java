package io.moldau.broker.traffic;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// The traffic counters of all topics on this node. Callers keep a reference to a topic's
/// [TopicTraffic], so only topic creation, topic deletion and metric collection take the lock.
public final class NodeTraffic {
    private final Map<String, TopicTraffic> byTopic = new HashMap<>();

    /// The totals of deleted topics, which keep the node's totals monotonic.
    private TrafficStats deletedTopics = TrafficStats.NONE;

    /// @param all the node's totals, including deleted topics
    public record Snapshot(TrafficStats all, Map<String, TrafficStats> byTopic) {}

    public synchronized TopicTraffic of(String topic) {
        return byTopic.computeIfAbsent(topic, _ -> new TopicTraffic());
    }

    /// Removes the counters of a deleted topic. A new topic with the same name starts at zero.
    public synchronized void remove(String topic) {
        var removed = byTopic.remove(topic);
        if (removed != null) {
            deletedTopics = deletedTopics.plus(removed.snapshot());
        }
    }

    /// Returns the node's totals, including deleted topics.
    public synchronized TrafficStats totals() {
        var all = deletedTopics;
        for (var topic : byTopic.values()) {
            all = all.plus(topic.snapshot());
        }
        return all;
    }

    public synchronized Snapshot snapshot() {
        var all = deletedTopics;
        var topics = new TreeMap<String, TrafficStats>();
        for (var topic : byTopic.entrySet()) {
            var stats = topic.getValue().snapshot();
            all = all.plus(stats);
            topics.put(topic.getKey(), stats);
        }
        return new Snapshot(all, topics);
    }
}
