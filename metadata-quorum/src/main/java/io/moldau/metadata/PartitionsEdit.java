package io.moldau.metadata;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Accumulates changes to partitions of several topics and builds one new image from them.
final class PartitionsEdit {
    private record Part(TopicEdit topic, PartitionRules rules) {}

    private final ClusterImage image;
    private final Map<Uuid, Part> parts = new LinkedHashMap<>();

    PartitionsEdit(ClusterImage image) {
        this.image = image;
    }

    private Part part(TopicImage topic) {
        return parts.computeIfAbsent(
                topic.id(),
                _ -> new Part(new TopicEdit(topic), PartitionRules.of(topic.name(), image)));
    }

    /// Returns the partition including the edits so far.
    ///
    /// @param topic a topic of the base image
    PartitionImage get(TopicImage topic, int partition) {
        return part(topic).topic().get(partition);
    }

    PartitionRules rules(TopicImage topic) {
        return part(topic).rules();
    }

    void set(TopicImage topic, int partition, PartitionImage changed) {
        part(topic).topic().set(partition, changed);
    }

    /// Returns the new image, or the original instance if nothing changed.
    ClusterImage done() {
        ImageEdit edit = null;
        for (var part : parts.values()) {
            if (part.topic().differs()) {
                edit = edit == null ? new ImageEdit(image) : edit;
                edit.put(part.topic().done());
            }
        }
        return edit == null ? image : edit.done();
    }
}
