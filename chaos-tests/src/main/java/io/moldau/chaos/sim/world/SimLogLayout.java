package io.moldau.chaos.sim.world;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// Maps a log index to its topic partition. The partitions of the data topic come first, followed
/// by those of the offsets topic and that of the compacted topic.
public final class SimLogLayout {
    /// The placeholder for a partition whose topic is being recreated.
    private static final PartitionImage MISSING_PARTITION =
            PartitionImage.created(PartitionImage.NO_LEADER, List.of(), List.of());

    private final int dataPartitions;
    private final int compactedLog;
    private final List<TopicPartition> topicPartitions = new ArrayList<>();

    public SimLogLayout(Scenario scenario) {
        dataPartitions = scenario.partitions();
        compactedLog = scenario.compactedLog();
        for (int logIndex = 0; logIndex < scenario.logCount(); logIndex++) {
            topicPartitions.add(new TopicPartition(topicOf(logIndex), partitionOf(logIndex)));
        }
    }

    public List<TopicPartition> topicPartitions() {
        return topicPartitions;
    }

    public String topicOf(int logIndex) {
        if (logIndex == compactedLog) {
            return Scenario.COMPACTED_TOPIC;
        }
        return logIndex < dataPartitions ? Scenario.TOPIC : Scenario.OFFSETS_TOPIC;
    }

    public int partitionOf(int logIndex) {
        if (logIndex == compactedLog) {
            return 0;
        }
        return logIndex < dataPartitions ? logIndex : logIndex - dataPartitions;
    }

    public PartitionImage partition(ClusterImage image, int logIndex) {
        var topic = image.topic(topicOf(logIndex));
        return topic == null ? MISSING_PARTITION : topic.partitions().get(partitionOf(logIndex));
    }
}
