package io.moldau.metadata.tier;

import io.moldau.metadata.collection.HashTrie;
import io.moldau.proto.tiering.CommitSegment;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import io.moldau.proto.tiering.TieringState;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The state of tiered storage. Immutable. `tiering.proto` documents the fields of the values.
public record TieredLogs(HashTrie<Uuid, TieredTopic> topics, TieringState state) {
    public static final TieredLogs EMPTY =
            new TieredLogs(HashTrie.empty(), TieringState.getDefaultInstance());

    /// Returns null unless the topic is tiered.
    public @Nullable TieredLog log(Uuid topicId, int partition) {
        var topic = topics.isEmpty() ? null : topics.get(topicId);
        return topic == null ? null : topic.log(partition);
    }

    /// Returns the first offset that clients can read.
    ///
    /// @param state null unless the topic is tiered
    public static long startOffset(@Nullable TieredLog state, long localStartOffset) {
        if (state == null) {
            return localStartOffset;
        }
        return state.hasOldest() || state.getAdopting()
                ? state.getStartOffset()
                : Math.max(state.getStartOffset(), localStartOffset);
    }

    /// Returns the size of the records in the log's segments, including those of the oldest segment
    /// that are below the start offset.
    public static long sizeBytes(TieredLog log) {
        var oldest = log.getOldest();
        return log.hasOldest()
                ? log.getEndPosition() - oldest.getEndPosition() + oldest.getRecordsBytes()
                : 0;
    }

    /// Returns the size of the segments of all of a topic's partitions; 0 unless it is tiered.
    public long sizeBytes(Uuid topicId) {
        var topic = topics.get(topicId);
        return topic == null
                ? 0
                : topic.logs().values().stream().mapToLong(TieredLogs::sizeBytes).sum();
    }

    public static long segmentCount(TieredLog log) {
        return log.hasOldest() ? log.getNextNumber() - log.getOldest().getNumber() : 0;
    }

    /// Returns the key prefixes of the tiered topics, and those that are being deleted.
    public Set<String> prefixes(String clusterId) {
        var prefixes = new HashSet<>(state.getDroppedPrefixesList());
        topics.forEach((id, topic) ->
                prefixes.add(KeyPrefixes.ofTopic(clusterId, id.toString(), topic.generation())));
        return prefixes;
    }

    public TieredLogs with(TieredTopic topic) {
        return new TieredLogs(topics.plus(topic.id(), topic), state);
    }

    public TieredLogs with(TieringState changed) {
        return new TieredLogs(topics, changed);
    }

    /// Adds a topic in a new generation.
    public TieredLogs withEnabled(Uuid topicId, String clusterId) {
        long generation = state.getLastGeneration() + 1;
        var changed = state.toBuilder().setLastGeneration(generation);
        if (state.getMarkerPrefix().isEmpty()) {
            changed.setMarkerPrefix(
                    KeyPrefixes.ofMarkers(clusterId, topicId.toString(), generation));
        }
        return with(TieredTopic.of(topicId, generation)).with(changed.build());
    }

    /// Removes a topic and queues the deletion of its objects.
    public TieredLogs without(TieredTopic topic, String clusterId) {
        var prefix = KeyPrefixes.ofTopic(clusterId, topic.id().toString(), topic.generation());
        return new TieredLogs(
                topics.minus(topic.id()), state.toBuilder().addDroppedPrefixes(prefix).build());
    }

    /// Ends the deletion of a prefix. When no other objects remain, the markers are deleted too.
    public TieredLogs withoutPrefix(String prefix) {
        var remaining =
                state.getDroppedPrefixesList().stream()
                        .filter(other -> !other.equals(prefix))
                        .toList();
        var changed = state.toBuilder().clearDroppedPrefixes().addAllDroppedPrefixes(remaining);
        if (remaining.isEmpty() && topics.isEmpty() && !state.getMarkerPrefix().isEmpty()) {
            changed.addDroppedPrefixes(state.getMarkerPrefix()).clearMarkerPrefix().clearMarker();
        }
        return with(changed.build());
    }

    /// Returns true if objects that a topic had before its tiered storage was disabled may remain.
    public boolean hasDroppedObjects(String topicId, String clusterId) {
        var prefix = KeyPrefixes.ofTopics(clusterId) + topicId + "/";
        return state.getDroppedPrefixesList().stream().anyMatch(each -> each.startsWith(prefix));
    }

    /// Returns the log with the segments of a commit that continues it.
    public static TieredLog append(TieredLog log, CommitSegment commit) {
        var segment = commit.getSegment();
        var changed =
                log.toBuilder()
                        .setNewest(segment)
                        .setEndOffset(segment.getEndOffset())
                        .setNextNumber(segment.getNumber() + 1)
                        .setEndPosition(segment.getEndPosition())
                        .setMaxTimestampMs(
                                Math.max(
                                        Math.max(
                                                log.getMaxTimestampMs(),
                                                commit.getMaxTimestampMs()),
                                        segment.getMaxTimestampMs()));
        if (!log.hasOldest()) {
            var first = commit.hasFirst() ? commit.getFirst() : segment;
            changed.setOldest(first)
                    .setStartOffset(first.getStartOffset())
                    .setStartEpoch(commit.getFirstEpoch());
        }
        var skipped = commit.getSkipped();
        if (skipped.getEndOffset() > changed.getStartOffset()) {
            changed.setSkipped(
                    log.hasSkipped()
                            ? log.getSkipped().toBuilder()
                                    .setEndOffset(skipped.getEndOffset())
                                    .setCount(log.getSkipped().getCount() + skipped.getCount())
                                    .build()
                            : skipped);
        }
        return changed.build();
    }

    /// Returns the log without the segments after `newest`; without any, it starts again at 0.
    ///
    /// @param leaderEpoch the first one in which the removed offsets can be uploaded again
    public static TieredLog rewind(TieredLog log, @Nullable RemoteSegment newest, int leaderEpoch) {
        var changed = log.toBuilder().setRewoundEpoch(leaderEpoch);
        if (newest == null) {
            changed.clearStartOffset()
                    .clearStartEpoch()
                    .clearEndOffset()
                    .clearOldest()
                    .clearNewest()
                    .clearMaxTimestampMs()
                    .clearDeletedOffset();
        } else {
            changed.setNewest(newest)
                    .setEndOffset(newest.getEndOffset())
                    .setNextNumber(newest.getNumber() + 1)
                    .setEndPosition(newest.getEndPosition());
        }
        if (log.getSkipped().getStartOffset() >= changed.getEndOffset()) {
            changed.clearSkipped();
        }
        return changed.build();
    }
}
