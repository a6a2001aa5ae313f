package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.TopicNames;
import io.moldau.broker.admin.model.UnavailableNode;
import io.moldau.metadata.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The sizes of the replicas of some topics.
record ReplicaSizes(
        Map<Integer, Map<TopicPartition, Long>> byNode, List<UnavailableNode> unavailable) {
    static ReplicaSizes of(ApiCall call, List<TopicImage> topics) {
        var names = new TopicNames(topics.stream().map(TopicImage::name).toList());
        var reports = call.cluster().queryAll(nodesOf(topics, true), NodeQueries.SIZES, names);
        var byNode = new HashMap<Integer, Map<TopicPartition, Long>>();
        for (var report : reports.byNode().entrySet()) {
            var sizes = byNode.computeIfAbsent(report.getKey(), _ -> new HashMap<>());
            for (var size : report.getValue().replicas()) {
                var name = new TopicPartition(size.topic(), size.partition());
                sizes.merge(name, size.bytes(), Math::max);
            }
        }
        return new ReplicaSizes(byNode, reports.unavailable());
    }

    /// Returns the nodes that lead a partition of the topics, and optionally those that follow one.
    static Set<Integer> nodesOf(List<TopicImage> topics, boolean withFollowers) {
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition ->
                        withFollowers
                                ? partition.replicas().stream()
                                : Stream.of(partition.leader()))
                .collect(Collectors.toSet());
    }

    @Nullable Long find(int nodeId, TopicPartition partition) {
        return byNode.getOrDefault(nodeId, Map.of()).get(partition);
    }
}
