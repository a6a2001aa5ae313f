package io.moldau.chaos.sim.world;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// Maps a log index to its topic partition. The partitions of the data topic come first, followed
/// by those of the offsets topic.
public final class Layout {
    /// The placeholder for a partition whose topic is being recreated.
    private static final PartitionImage NOWHERE =
            PartitionImage.created(PartitionImage.NO_LEADER, List.of(), List.of());

    private final int written;
    private final List<TopicPartition> names = new ArrayList<>();

    public Layout(Mix mix) {
        written = mix.partitions();
        for (int log = 0; log < mix.logs(); log++) {
            names.add(new TopicPartition(topicOf(log), numberOf(log)));
        }
    }

    public List<TopicPartition> names() {
        return names;
    }

    public String topicOf(int log) {
        return log < written ? Mix.TOPIC : Mix.GROUPS_TOPIC;
    }

    public int numberOf(int log) {
        return log < written ? log : log - written;
    }

    public PartitionImage partition(ClusterImage image, int log) {
        var topic = image.topic(topicOf(log));
        return topic == null ? NOWHERE : topic.partitions().get(numberOf(log));
    }
}
