package io.moldau.cli.compat;

import io.moldau.cli.common.Lookups;
import io.moldau.cli.text.TextOutput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// `kafka-topics --describe`.
final class KafkaTopicDescriptions {
    private static final String UNDER_REPLICATED = "--under-replicated-partitions";
    private static final String UNAVAILABLE = "--unavailable-partitions";
    private static final String UNDER_MIN_ISR = "--under-min-isr-partitions";
    private static final String AT_MIN_ISR = "--at-min-isr-partitions";
    private static final Set<String> FILTERS =
            Set.of(UNDER_REPLICATED, UNAVAILABLE, UNDER_MIN_ISR, AT_MIN_ISR);

    private final TextOutput out;
    private final KafkaToolArgs args;
    private final Admin admin;
    private final boolean filtered;

    private record Partition(
            TopicPartitionInfo info, @Nullable PartitionReassignment reassignment) {
        /// Replicas that a reassignment is adding do not count.
        int replicationFactor() {
            return reassignment == null
                    ? info.replicas().size()
                    : reassignment.replicas().size() - reassignment.addingReplicas().size();
        }

        boolean hasLeader() {
            return info.leader() != null && info.leader().id() >= 0;
        }
    }

    KafkaTopicDescriptions(TextOutput out, KafkaToolArgs args, Admin admin) {
        this.out = out;
        this.args = args;
        this.admin = admin;
        filtered = FILTERS.stream().anyMatch(args::has);
    }

    void print(List<String> names) throws Exception {
        if (names.isEmpty()) {
            return;
        }
        var topics = admin.describeTopics(names).allTopicNames();
        var configs =
                admin.describeConfigs(names.stream().map(KafkaTopicDescriptions::resource).toList())
                        .values();
        var reassignments = Lookups.reassignments(admin);
        for (var topic : topics.get().values()) {
            var partitions =
                    topic.partitions().stream()
                            .sorted(Comparator.comparingInt(TopicPartitionInfo::partition))
                            .map(info ->
                                    new Partition(
                                            info,
                                            reassignments.get(
                                                    new TopicPartition(
                                                            topic.name(), info.partition()))))
                            .toList();
            var config = configs.get(resource(topic.name())).get();
            if (!filtered) {
                printTopic(topic, partitions.getFirst().replicationFactor(), config);
            }
            if (!args.has("--topics-with-overrides")) {
                partitions.stream()
                        .filter(partition -> !filtered || matches(partition, config))
                        .forEach(partition -> printPartition(topic.name(), partition));
            }
        }
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    private boolean matches(Partition partition, Config config) {
        int inSync = partition.info().isr().size();
        int minIsr = Integer.parseInt(config.get("min.insync.replicas").value());
        return (args.has(UNDER_REPLICATED) && inSync < partition.replicationFactor())
                || (args.has(UNAVAILABLE) && !partition.hasLeader())
                || (args.has(UNDER_MIN_ISR) && (!partition.hasLeader() || inSync < minIsr))
                || (args.has(AT_MIN_ISR) && inSync == minIsr);
    }

    private void printTopic(TopicDescription topic, int replicationFactor, Config config) {
        var overrides =
                config.entries().stream()
                        .filter(entry -> !entry.isDefault())
                        .map(entry -> entry.name() + "=" + entry.value())
                        .toList();
        if (!overrides.isEmpty() || !args.has("--topics-with-overrides")) {
            out.printFields(
                    List.of(
                            "Topic: " + topic.name(),
                            "TopicId: " + topic.topicId(),
                            "PartitionCount: " + topic.partitions().size(),
                            "ReplicationFactor: " + replicationFactor,
                            "Configs: " + String.join(",", overrides)));
        }
    }

    private void printPartition(String topic, Partition partition) {
        var info = partition.info();
        var fields = new ArrayList<>(List.of("", "Topic: " + topic));
        fields.add("Partition: " + info.partition());
        fields.add("Leader: " + (partition.hasLeader() ? info.leader().idString() : "none"));
        fields.add("Replicas: " + ids(info.replicas()));
        fields.add("Isr: " + ids(info.isr()));
        if (partition.reassignment() != null) {
            fields.add("Adding Replicas: " + joined(partition.reassignment().addingReplicas()));
            fields.add("Removing Replicas: " + joined(partition.reassignment().removingReplicas()));
        }
        fields.add("Elr: " + ids(info.elr()));
        fields.add("LastKnownElr: " + ids(info.lastKnownElr()));
        out.printFields(fields);
    }

    private static String ids(@Nullable List<Node> nodes) {
        return nodes == null ? "N/A" : joined(nodes.stream().map(Node::id).toList());
    }

    private static String joined(List<Integer> ids) {
        return ids.stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
