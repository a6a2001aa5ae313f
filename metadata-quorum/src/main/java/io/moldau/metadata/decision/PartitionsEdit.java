package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Accumulates changes to partitions of several topics and builds one new image from them.
public final class PartitionsEdit {
    private record EditedTopic(TopicEdit topic, PartitionRules rules) {}

    private final ClusterImage image;
    private final Map<Uuid, EditedTopic> editedTopics = new LinkedHashMap<>();

    public PartitionsEdit(ClusterImage image) {
        this.image = image;
    }

    private EditedTopic editOf(TopicImage topic) {
        return editedTopics.computeIfAbsent(
                topic.id(),
                _ -> new EditedTopic(new TopicEdit(topic), PartitionRules.of(topic.name(), image)));
    }

    /// Returns the partition including the edits so far.
    ///
    /// @param topic a topic of the base image
    public PartitionImage get(TopicImage topic, int partition) {
        return editOf(topic).topic().get(partition);
    }

    public PartitionRules rules(TopicImage topic) {
        return editOf(topic).rules();
    }

    public void set(TopicImage topic, int partition, PartitionImage changed) {
        editOf(topic).topic().set(partition, changed);
    }

    /// Returns the new image, or the original instance if nothing changed.
    public ClusterImage build() {
        ImageEdit edit = null;
        for (var edited : editedTopics.values()) {
            if (edited.topic().isChanged()) {
                edit = edit == null ? new ImageEdit(image) : edit;
                edit.put(edited.topic().build());
            }
        }
        return edit == null ? image : edit.build();
    }
}
