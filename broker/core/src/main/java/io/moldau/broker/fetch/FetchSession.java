package io.moldau.broker.fetch;

import io.moldau.broker.partition.FetchItem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.requests.FetchMetadata;

/// One fetch session: the partitions that a consumer fetches, and the offsets last returned for
/// each.
///
/// A client has at most one request per session in flight. The methods are synchronized to guard
/// against clients that violate this rule.
public final class FetchSession {
    private final int id;
    private final boolean usesTopicIds;
    private final Map<FetchTarget.Key, FetchTarget> targets = new LinkedHashMap<>();
    private int epoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);
    private volatile long lastUsedNanos;

    /// The number of partitions that the cache has counted for this session.
    private int countedPartitions;

    private boolean closed;

    FetchSession(int id, boolean usesTopicIds, long nowNanos) {
        this.id = id;
        this.usesTopicIds = usesTopicIds;
        this.lastUsedNanos = nowNanos;
    }

    int id() {
        return id;
    }

    boolean usesTopicIds() {
        return usesTopicIds;
    }

    long lastUsedNanos() {
        return lastUsedNanos;
    }

    /// Increments the session epoch if `requestEpoch` matches it. Returns false otherwise.
    synchronized boolean advance(int requestEpoch, long nowNanos) {
        if (requestEpoch != epoch) {
            return false;
        }
        epoch = FetchMetadata.nextEpoch(epoch);
        lastUsedNanos = nowNanos;
        return true;
    }

    /// Applies the added, changed and forgotten partitions of the request. Returns all partitions
    /// of the session.
    synchronized List<FetchTarget> update(FetchRequestData request) {
        for (var topic : request.topics()) {
            for (var fetchPartition : topic.partitions()) {
                put(topic.topicId(), topic.topic(), fetchPartition);
            }
        }
        for (var topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                targets.remove(new FetchTarget.Key(topic.topicId(), topic.topic(), partition));
            }
        }
        return List.copyOf(targets.values());
    }

    /// Returns the change in the number of partitions since the last call; 0 once closed.
    synchronized int recount() {
        int change = closed ? 0 : targets.size() - countedPartitions;
        countedPartitions += change;
        return change;
    }

    /// Returns the number of partitions that were counted for this session.
    synchronized int close() {
        closed = true;
        return countedPartitions;
    }

    private void put(Uuid topicId, String topic, FetchPartition fetchPartition) {
        var key = new FetchTarget.Key(topicId, topic, fetchPartition.partition());
        var existing = targets.get(key);
        if (existing == null) {
            targets.put(key, new FetchTarget(key, fetchPartition));
        } else {
            existing.update(fetchPartition);
        }
    }

    /// Returns true if an incremental response must include the partition. A partition that
    /// returned records moves to the end of the read order, so that it cannot starve the others.
    synchronized boolean mustInclude(FetchTarget target, FetchItem item, boolean hasRecords) {
        if (hasRecords && targets.remove(target.key(), target)) {
            targets.put(target.key(), target);
        }
        return target.updateAndCheckChanged(item, hasRecords);
    }
}
