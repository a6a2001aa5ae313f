package io.moldau.broker.fetch;

import io.moldau.broker.partition.FetchItem;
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
    private long toldHighWatermark = -1;
    private long toldLogStartOffset = -1;

    FetchTarget(Key key, FetchPartition asked) {
        this.key = key;
        update(asked);
    }

    void update(FetchPartition asked) {
        fetchOffset = asked.fetchOffset();
        bytesMax = asked.partitionMaxBytes();
        // Kafka treats any negative epoch as absent, but only in Fetch.
        currentLeaderEpoch = Math.max(-1, asked.currentLeaderEpoch());
        lastFetchedEpoch = asked.lastFetchedEpoch();
    }

    /// Returns true if an incremental response must include this partition, and records the offsets
    /// that the response returns.
    boolean isNews(FetchItem found, boolean hasRecords) {
        boolean moved =
                found.highWatermark() != toldHighWatermark
                        || found.logStartOffset() != toldLogStartOffset;
        toldHighWatermark = found.highWatermark();
        toldLogStartOffset = found.logStartOffset();
        boolean failed = found.error().code() != 0;
        if (failed) {
            // Include the partition in every response until the error clears.
            toldHighWatermark = -1;
        }
        return moved
                || hasRecords
                || failed
                || found.divergingEpoch() >= 0
                || found.preferredReplica() >= 0;
    }

    Key key() {
        return key;
    }

    public boolean isOfTopicOf(FetchTarget other) {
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
