package io.moldau.broker.audit;

import java.util.List;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;

/// Describes changes of replicas, leaders, features and nodes.
final class ClusterEvents {
    private ClusterEvents() {}

    static List<AuditEvent> reassign(
            AlterPartitionReassignmentsRequestData request,
            AlterPartitionReassignmentsResponseData response) {
        var events = new PartitionEvents(response.errorCode());
        for (var topic : response.responses()) {
            topic.partitions()
                    .forEach(each ->
                            events.addResult(
                                    topic.name(), each.partitionIndex(), each.errorCode()));
        }
        for (var topic : request.topics()) {
            topic.partitions()
                    .forEach(each ->
                            events.addChange(topic.name(), each.partitionIndex(), each.replicas()));
        }
        return events.ofTopics();
    }

    static List<AuditEvent> moveReplicas(
            AlterReplicaLogDirsRequestData request, AlterReplicaLogDirsResponseData response) {
        var events = new PartitionEvents();
        for (var topic : response.results()) {
            topic.partitions()
                    .forEach(each ->
                            events.addResult(
                                    topic.topicName(), each.partitionIndex(), each.errorCode()));
        }
        for (var directory : request.dirs()) {
            for (var topic : directory.topics()) {
                topic.partitions()
                        .forEach(index -> events.addChange(topic.name(), index, directory.path()));
            }
        }
        return events.ofTopics();
    }

    /// A request for all partitions names none, so they are taken from the response.
    static List<AuditEvent> elect(
            ElectLeadersRequestData request, ElectLeadersResponseData response) {
        var type =
                switch (request.electionType()) {
                    case 0 -> "PREFERRED";
                    case 1 -> "UNCLEAN";
                    default -> "UNKNOWN";
                };
        var topics = response.replicaElectionResults();
        if (topics.isEmpty()) {
            return List.of(
                    AuditEvent.of("CLUSTER", null, response.errorCode()).with("election", type));
        }
        var events = new PartitionEvents(response.errorCode());
        for (var topic : topics) {
            topic.partitionResult()
                    .forEach(each ->
                            events.addResult(topic.topic(), each.partitionId(), each.errorCode()));
        }
        for (var topic : topics) {
            topic.partitionResult()
                    .forEach(each -> events.addChange(topic.topic(), each.partitionId(), type));
        }
        return events.ofTopics();
    }

    static List<AuditEvent> updateFeatures(
            UpdateFeaturesRequestData request, UpdateFeaturesResponseData response) {
        // Of a repeated feature, the handler applies only the entry that `find` returns.
        return request.featureUpdates().stream()
                .map(update -> update.feature())
                .distinct()
                .map(feature -> request.featureUpdates().find(feature))
                .map(update ->
                        AuditEvent.of("FEATURE", update.feature(), response.errorCode())
                                .with("level", update.maxVersionLevel())
                                .validateOnly(request.validateOnly()))
                .toList();
    }

    static List<AuditEvent> unregister(
            UnregisterBrokerRequestData request, UnregisterBrokerResponseData response) {
        return List.of(AuditEvent.of("NODE", request.brokerId(), response.errorCode()));
    }

    static List<AuditEvent> addVoter(
            AddRaftVoterRequestData request, AddRaftVoterResponseData response) {
        return List.of(
                AuditEvent.of("NODE", request.voterId(), response.errorCode())
                        .with("directoryId", request.voterDirectoryId()));
    }

    static List<AuditEvent> removeVoter(
            RemoveRaftVoterRequestData request, RemoveRaftVoterResponseData response) {
        return List.of(
                AuditEvent.of("NODE", request.voterId(), response.errorCode())
                        .with("directoryId", request.voterDirectoryId()));
    }
}
