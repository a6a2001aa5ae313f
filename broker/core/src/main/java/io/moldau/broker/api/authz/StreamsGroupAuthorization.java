package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.all;
import static io.moldau.broker.api.authz.AuthorizationChecks.group;
import static io.moldau.broker.api.authz.AuthorizationChecks.onResponse;
import static io.moldau.broker.api.authz.AuthorizationChecks.require;
import static io.moldau.broker.api.authz.AuthorizationChecks.requireForEach;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;

import io.moldau.broker.api.AuthorizedOperations;
import io.moldau.broker.group.streams.TopologyValidator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The requests of a streams group's members require READ on the group, and StreamsGroupDescribe
/// requires DESCRIBE on it. Joining and describing also require DESCRIBE on the topics of the
/// topology (KIP-1071). Internal topics are created through [CreateTopicsAuthorization].
final class StreamsGroupAuthorization {
    private StreamsGroupAuthorization() {}

    static AuthorizationCheck<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData>
            heartbeat() {
        return all(
                require(READ, group(StreamsGroupHeartbeatRequestData::groupId)),
                (context, request, next) ->
                        Optional.ofNullable(request.topology())
                                .flatMap(
                                        topology -> rejection(context, request, topicsOf(topology)))
                                .map(CompletableFuture::completedFuture)
                                .orElseGet(() -> next.apply(request)));
    }

    /// As in Kafka, an invalid topic name is reported regardless of the client's permissions.
    private static Optional<StreamsGroupHeartbeatResponseData> rejection(
            AuthorizationContext<
                            StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData>
                    context,
            StreamsGroupHeartbeatRequestData request,
            Set<String> topics) {
        var problem = TopologyValidator.topicNameProblem(topics);
        if (problem.isPresent()) {
            return Optional.of(
                    context.handler()
                            .errorResponse(
                                    request, Errors.STREAMS_INVALID_TOPOLOGY, problem.get()));
        }
        return context.mayDescribe(topics, true)
                ? Optional.empty()
                : Optional.of(context.errorResponse(request, Errors.TOPIC_AUTHORIZATION_FAILED));
    }

    private static Set<String> topicsOf(StreamsGroupHeartbeatRequestData.Topology topology) {
        var topics = new TreeSet<String>();
        for (var subtopology : topology.subtopologies()) {
            topics.addAll(subtopology.sourceTopics());
            topics.addAll(subtopology.repartitionSinkTopics());
            subtopology.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
            subtopology.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
        }
        return topics;
    }

    static AuthorizationCheck<
                    StreamsGroupTopologyDescriptionUpdateRequestData,
                    StreamsGroupTopologyDescriptionUpdateResponseData>
            descriptionUpdate() {
        return require(READ, group(StreamsGroupTopologyDescriptionUpdateRequestData::groupId));
    }

    static AuthorizationCheck<StreamsGroupDescribeRequestData, StreamsGroupDescribeResponseData>
            describe() {
        return all(
                requireForEach(
                        DESCRIBE,
                        StreamsGroupDescribeRequestData::groupIds,
                        group(id -> id),
                        StreamsGroupDescribeResponseData::groups),
                onResponse((context, response) ->
                        response.setGroups(
                                response.groups().stream()
                                        .map(group -> filter(context, group))
                                        .toList())));
    }

    private static DescribedGroup filter(AuthorizationContext<?, ?> context, DescribedGroup group) {
        if (!context.mayDescribe(topicsOf(group), false)) {
            return new DescribedGroup()
                    .setGroupId(group.groupId())
                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .setErrorMessage(
                            "The group's topology has topics that the client is not authorized to"
                                    + " describe.");
        }
        return group.authorizedOperations() == AuthorizedOperations.NOT_REQUESTED
                ? group
                : group.setAuthorizedOperations(
                        AuthorizedOperationsFilter.group(context, group.groupId()));
    }

    /// The topology description also names the output topics and the topics of global stores.
    private static Set<String> topicsOf(DescribedGroup group) {
        var topics = new TreeSet<String>();
        var internal = new TreeSet<String>();
        if (group.topology() != null) {
            for (var subtopology : group.topology().subtopologies()) {
                topics.addAll(subtopology.sourceTopics());
                topics.addAll(subtopology.repartitionSinkTopics());
                subtopology.repartitionSourceTopics().forEach(topic -> internal.add(topic.name()));
                subtopology.stateChangelogTopics().forEach(topic -> internal.add(topic.name()));
            }
        }
        var description = group.topologyDescription();
        if (description != null) {
            Stream.concat(
                            description.subtopologies().stream()
                                    .flatMap(subtopology -> subtopology.nodes().stream()),
                            description.globalStores().stream().map(store -> store.source()))
                    .flatMap(node ->
                            Stream.concat(
                                    node.sourceTopics().stream(),
                                    Stream.ofNullable(node.sinkTopic())))
                    // The description names internal topics without the application id.
                    .filter(name -> !internal.contains(group.groupId() + "-" + name))
                    .forEach(topics::add);
        }
        topics.addAll(internal);
        return topics;
    }
}
