package io.moldau.broker.link.cut;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.CutResponse;
import io.moldau.proto.link.LinkedTopic.State;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// What a standby has not committed of the records that belong to a snapshot.
@NullMarked
final class MissingRecords {
    private final Set<String> absentTopics = new TreeSet<>();
    private final Set<String> failedTopics = new TreeSet<>();
    private final Set<String> partitions = new TreeSet<>();
    private boolean isCopying;

    MissingRecords(Snapshot snapshot, ClusterImage image) {
        for (var topic : snapshot.topics().values()) {
            for (int i = 0; i < topic.getPartitionCount(); i++) {
                var name = new TopicPartition(topic.getName(), i);
                check(topic, name, snapshot.ends().getOrDefault(name, 0L), image);
            }
        }
    }

    private void check(CutResponse.Topic topic, TopicPartition name, long end, ClusterImage image) {
        var copy = Snapshot.copyOf(topic, image.links());
        if (end == 0) {
            return;
        }
        if (copy == null || image.partition(name.topic(), name.partition()) == null) {
            absentTopics.add(name.topic());
            return;
        }
        var progress = Links.progressOf(copy, name.partition());
        if (copy.getState() == State.FAILED) {
            failedTopics.add(name.topic());
        } else if (!progress.getKnown() || progress.getCopiedOffset() < end) {
            partitions.add(name.toString());
            isCopying |= Links.lagOf(progress) > 0;
        }
    }

    /// Returns true if some of the records are known to exist in the primary.
    boolean isCopying() {
        return isCopying;
    }

    /// Returns the end of a sentence with "waiting for", or an empty string if nothing is missing.
    String describe() {
        if (!failedTopics.isEmpty()) {
            return "the failed topics " + summary(failedTopics);
        }
        if (!absentTopics.isEmpty()) {
            return "the topics %s in this cluster".formatted(summary(absentTopics));
        }
        return partitions.isEmpty() ? "" : "the records of " + summary(partitions);
    }
}
