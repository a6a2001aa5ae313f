package io.moldau.cli.admin;

import io.moldau.cli.common.Lookups;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/// Removes the replicas that reassignments are adding from topic descriptions, so that a moving
/// partition does not appear to be under-replicated.
public final class AddingReplicas {
    private AddingReplicas() {}

    /// Returns the topics unchanged if the client may not list reassignments.
    public static Collection<TopicDescription> removeFrom(
            Collection<TopicDescription> topics, Admin admin)
            throws ExecutionException, InterruptedException {
        if (topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .noneMatch(ClusterState::isUnderReplicated)) {
            return topics;
        }
        var reassignments = Lookups.reassignments(admin);
        return topics.stream().map(topic -> removeFrom(topic, reassignments)).toList();
    }

    private static TopicDescription removeFrom(
            TopicDescription topic, Map<TopicPartition, PartitionReassignment> reassignments) {
        var partitions =
                topic.partitions().stream()
                        .map(info -> {
                            var running =
                                    reassignments.get(
                                            new TopicPartition(topic.name(), info.partition()));
                            return running == null ? info : without(info, running.addingReplicas());
                        })
                        .toList();
        return new TopicDescription(
                topic.name(),
                topic.isInternal(),
                partitions,
                topic.authorizedOperations(),
                topic.topicId());
    }

    private static TopicPartitionInfo without(TopicPartitionInfo info, List<Integer> adding) {
        var replicas =
                info.replicas().stream().filter(node -> !adding.contains(node.id())).toList();
        return new TopicPartitionInfo(info.partition(), info.leader(), replicas, info.isr());
    }
}
