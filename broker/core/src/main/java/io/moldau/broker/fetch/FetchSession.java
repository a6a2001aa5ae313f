package io.moldau.broker.fetch;

import io.moldau.broker.partition.fetch.FetchItem;
import io.moldau.env.MemoryAccount;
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
    /// The heap of a session, and that of one of its partitions without the topic's name.
    static final int SESSION_BYTES = 256;

    private static final int PARTITION_BYTES = 224;

    private final int id;
    private final boolean usesTopicIds;
    private final Map<FetchTarget.Key, FetchTarget> targets = new LinkedHashMap<>();
    private int epoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);
    private volatile long lastUsedNanos;

    /// The number of partitions that the cache has counted for this session.
    private int countedPartitions;

    private final MemoryAccount account;
    private long bytes = SESSION_BYTES;
    private long countedBytes;
    private boolean closed;

    FetchSession(int id, boolean usesTopicIds, MemoryAccount account, long nowNanos) {
        this.id = id;
        this.account = account;
        this.usesTopicIds = usesTopicIds;
        this.lastUsedNanos = nowNanos;
    }

    static long partitionBytes(String topic) {
        return (long) PARTITION_BYTES + topic.length();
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
                var key = new FetchTarget.Key(topic.topicId(), topic.topic(), partition);
                bytes -= targets.remove(key) == null ? 0 : partitionBytes(topic.topic());
            }
        }
        return List.copyOf(targets.values());
    }

    /// Updates the account. Returns the change in the number of partitions since the last call; 0
    /// once closed.
    synchronized int recount() {
        int change = closed ? 0 : targets.size() - countedPartitions;
        countedPartitions += change;
        if (!closed && bytes != countedBytes) {
            account.reserve(bytes - countedBytes);
            countedBytes = bytes;
        }
        return change;
    }

    synchronized long bytes() {
        return bytes;
    }

    /// Returns the number of partitions that were counted for this session.
    synchronized int close() {
        closed = true;
        account.release(countedBytes);
        return countedPartitions;
    }

    private void put(Uuid topicId, String topic, FetchPartition fetchPartition) {
        var key = new FetchTarget.Key(topicId, topic, fetchPartition.partition());
        var existing = targets.get(key);
        if (existing == null) {
            targets.put(key, new FetchTarget(key, fetchPartition));
            bytes += partitionBytes(topic);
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
