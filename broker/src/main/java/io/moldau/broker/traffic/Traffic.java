package io.moldau.broker.traffic;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// The traffic counters of all topics on this node. Callers keep a reference to a topic's
/// [TopicTraffic], so only topic creation, topic deletion and metric collection take the lock.
public final class Traffic {
    private final Map<String, TopicTraffic> byTopic = new HashMap<>();

    /// The totals of deleted topics, which keep the node's totals monotonic.
    private TrafficFigures gone = TrafficFigures.NONE;

    /// @param all the node's totals, including deleted topics
    public record Reading(TrafficFigures all, Map<String, TrafficFigures> byTopic) {}

    public synchronized TopicTraffic of(String topic) {
        return byTopic.computeIfAbsent(topic, _ -> new TopicTraffic());
    }

    /// Removes the counters of a deleted topic. A new topic with the same name starts at zero.
    public synchronized void forget(String topic) {
        var last = byTopic.remove(topic);
        if (last != null) {
            gone = gone.plus(last.figures());
        }
    }

    public synchronized Reading read() {
        var all = gone;
        var topics = new TreeMap<String, TrafficFigures>();
        for (var topic : byTopic.entrySet()) {
            var figures = topic.getValue().figures();
            all = all.plus(figures);
            topics.put(topic.getKey(), figures);
        }
        return new Reading(all, topics);
    }
}
