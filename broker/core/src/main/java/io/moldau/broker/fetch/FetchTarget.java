package io.moldau.broker.fetch;

import io.moldau.broker.partition.fetch.FetchItem;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;

/// The fetch parameters that the client last sent for one partition. In a session, it outlives the
/// request.
public final class FetchTarget {
    /// @param topicId zero if the request identifies topics by name
    /// @param topic empty if the request identifies topics by id
    record Key(Uuid topicId, String topic, int partition) {}

    private final Key key;
    private long fetchOffset;
    private int bytesMax;
    private int currentLeaderEpoch;
    private int lastFetchedEpoch;
    private long sentHighWatermark = -1;
    private long sentLogStartOffset = -1;

    FetchTarget(Key key, FetchPartition fetchPartition) {
        this.key = key;
        update(fetchPartition);
    }

    void update(FetchPartition fetchPartition) {
        fetchOffset = fetchPartition.fetchOffset();
        bytesMax = fetchPartition.partitionMaxBytes();
        // Kafka treats any negative epoch as absent, but only in Fetch.
        currentLeaderEpoch = Math.max(-1, fetchPartition.currentLeaderEpoch());
        lastFetchedEpoch = fetchPartition.lastFetchedEpoch();
    }

    /// Returns true if an incremental response must include this partition, and records the offsets
    /// that the response returns.
    boolean updateAndCheckChanged(FetchItem item, boolean hasRecords) {
        boolean offsetsChanged =
                item.highWatermark() != sentHighWatermark
                        || item.logStartOffset() != sentLogStartOffset;
        sentHighWatermark = item.highWatermark();
        sentLogStartOffset = item.logStartOffset();
        boolean failed = item.error().code() != 0;
        if (failed) {
            // Include the partition in every response until the error clears.
            sentHighWatermark = -1;
        }
        return offsetsChanged
                || hasRecords
                || failed
                || item.divergingEpoch() >= 0
                || item.preferredReplica() >= 0;
    }

    Key key() {
        return key;
    }

    public boolean hasSameTopicAs(FetchTarget other) {
        return key.topic().equals(other.key.topic()) && key.topicId().equals(other.key.topicId());
    }

    public Uuid topicId() {
        return key.topicId();
    }

    public String topic() {
        return key.topic();
    }

    public int partition() {
        return key.partition();
    }

    public long fetchOffset() {
        return fetchOffset;
    }

    public int bytesMax() {
        return bytesMax;
    }

    public int currentLeaderEpoch() {
        return currentLeaderEpoch;
    }

    public int lastFetchedEpoch() {
        return lastFetchedEpoch;
    }
}
