package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.proto.backup.PlannedLog;
import io.moldau.proto.backup.RestoredPartition;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a restore takes from its backup, wherever the replicas are placed.
public final class ContentPlan {
    /// @param partitions without their replicas
    record Topic(
            TopicContent content,
            Map<String, String> configs,
            List<RestoredPartition> partitions,
            List<PlannedLog> logs) {}

    private final StoredBackup backup;
    private final List<Topic> topics;
    private final List<String> warnings;

    ContentPlan(StoredBackup backup, List<Topic> topics, List<String> warnings) {
        this.backup = backup;
        this.topics = topics;
        this.warnings = warnings;
    }

    public StoredBackup backup() {
        return backup;
    }

    List<Topic> topics() {
        return topics;
    }

    /// Returns the settings of each topic, by its name in the backup.
    public SortedMap<String, Map<String, String>> configs() {
        var configs = new TreeMap<String, Map<String, String>>();
        topics.forEach(topic -> configs.put(topic.content().topic().name(), topic.configs()));
        return configs;
    }

    public List<PlannedLog> logs() {
        return topics.stream().flatMap(topic -> topic.logs().stream()).toList();
    }

    /// Returns whole sentences about everything that is not restored as it was.
    public List<String> warnings() {
        return warnings;
    }
}
