package io.moldau.metadata.streams.command;

import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.StreamsGroupChange;
import io.moldau.metadata.streams.StreamsGroupHeader;
import io.moldau.metadata.streams.StreamsGroupImage;
import io.moldau.metadata.streams.StreamsMemberImage;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.Topology;
import io.moldau.metadata.streams.Topology.InternalTopic;
import io.moldau.metadata.streams.Topology.Subtopology;
import io.moldau.proto.metadata.StreamsGroup;
import io.moldau.proto.metadata.StreamsMember;
import io.moldau.proto.metadata.StreamsProperty;
import io.moldau.proto.metadata.StreamsTopology;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Converts streams groups (KIP-1071) to and from their protobuf messages.
public final class StreamsGroupCodec {
    private StreamsGroupCodec() {}

    public static io.moldau.proto.metadata.ChangeStreamsGroup encode(ChangeStreamsGroup command) {
        return io.moldau.proto.metadata.ChangeStreamsGroup.newBuilder()
                .setChange(encode(command.change()))
                .setCoordinatorEpoch(command.coordinatorEpoch())
                .build();
    }

    public static StreamsGroup encode(StreamsGroupImage group) {
        return encode(group.asChange());
    }

    private static StreamsGroup encode(StreamsGroupChange change) {
        var header = change.header();
        var proto =
                StreamsGroup.newBuilder()
                        .setGroupId(change.groupId())
                        .setEpoch(header.epoch())
                        .setAssignmentEpoch(header.assignmentEpoch())
                        .setStateTimestampMs(header.stateTimestampMs())
                        .setInputsHash(header.inputsHash())
                        .setShutdownRequestedBy(header.shutdownRequestedBy())
                        .addAllRemoved(change.removed())
                        .setReplacesAllMembers(change.replacesAllMembers());
        change.changed().forEach(member -> proto.addChanged(encodeMember(member)));
        if (change.topology() != null) {
            proto.setTopology(encodeTopology(change.topology()));
        }
        if (change.description() != null) {
            proto.setDescription(change.description());
        }
        return proto.build();
    }

    public static ChangeStreamsGroup decode(io.moldau.proto.metadata.ChangeStreamsGroup proto) {
        return new ChangeStreamsGroup(decodeChange(proto.getChange()), proto.getCoordinatorEpoch());
    }

    public static StreamsGroupImage decode(StreamsGroup proto) {
        return StreamsGroupImage.empty(proto.getGroupId()).with(decodeChange(proto));
    }

    private static StreamsGroupChange decodeChange(StreamsGroup proto) {
        return new StreamsGroupChange(
                proto.getGroupId(),
                new StreamsGroupHeader(
                        proto.getEpoch(),
                        proto.getAssignmentEpoch(),
                        proto.getStateTimestampMs(),
                        proto.getInputsHash(),
                        proto.getShutdownRequestedBy()),
                proto.hasTopology() ? decodeTopology(proto.getTopology()) : null,
                proto.hasDescription() ? proto.getDescription() : null,
                proto.getChangedList().stream().map(StreamsGroupCodec::decodeMember).toList(),
                List.copyOf(proto.getRemovedList()),
                proto.getReplacesAllMembers());
    }

    // ---- topologies ----

    private static StreamsTopology encodeTopology(Topology topology) {
        var proto = StreamsTopology.newBuilder().setEpoch(topology.epoch());
        for (var subtopology : topology.subtopologies()) {
            var part =
                    proto.addSubtopologiesBuilder()
                            .setId(subtopology.id())
                            .addAllSourceTopics(subtopology.sourceTopics())
                            .addAllRepartitionSinks(subtopology.repartitionSinks());
            subtopology
                    .repartitionSources()
                    .forEach(topic -> part.addRepartitionSources(encodeTopic(topic)));
            subtopology.changelogs().forEach(topic -> part.addChangelogs(encodeTopic(topic)));
            subtopology
                    .copartitionGroups()
                    .forEach(group -> part.addCopartitionGroupsBuilder().addAllTopics(group));
        }
        return proto.build();
    }

    private static Topology decodeTopology(StreamsTopology proto) {
        return new Topology(
                proto.getEpoch(),
                proto.getSubtopologiesList().stream()
                        .map(StreamsGroupCodec::decodeSubtopology)
                        .toList());
    }

    private static Subtopology decodeSubtopology(StreamsTopology.Subtopology proto) {
        return new Subtopology(
                proto.getId(),
                proto.getSourceTopicsList(),
                proto.getRepartitionSourcesList().stream()
                        .map(StreamsGroupCodec::decodeTopic)
                        .toList(),
                proto.getRepartitionSinksList(),
                proto.getChangelogsList().stream().map(StreamsGroupCodec::decodeTopic).toList(),
                proto.getCopartitionGroupsList().stream()
                        .<List<String>>map(StreamsTopology.CopartitionGroup::getTopicsList)
                        .toList());
    }

    private static StreamsTopology.InternalTopic encodeTopic(InternalTopic topic) {
        return StreamsTopology.InternalTopic.newBuilder()
                .setName(topic.name())
                .setPartitions(topic.partitions())
                .setReplicationFactor(topic.replicationFactor())
                .addAllConfigs(encodeProperties(topic.configs()))
                .build();
    }

    private static InternalTopic decodeTopic(StreamsTopology.InternalTopic proto) {
        return new InternalTopic(
                proto.getName(),
                proto.getPartitions(),
                (short) proto.getReplicationFactor(),
                decodeProperties(proto.getConfigsList()));
    }

    private static List<StreamsProperty> encodeProperties(Map<String, String> properties) {
        var protos = new ArrayList<StreamsProperty>();
        properties.forEach((key, value) ->
                protos.add(StreamsProperty.newBuilder().setKey(key).setValue(value).build()));
        return protos;
    }

    private static Map<String, String> decodeProperties(List<StreamsProperty> protos) {
        var properties = new HashMap<String, String>();
        protos.forEach(proto -> properties.put(proto.getKey(), proto.getValue()));
        return properties;
    }

    // ---- members ----

    private static StreamsMember encodeMember(StreamsMemberImage member) {
        var metadata = member.metadata();
        var proto =
                StreamsMember.newBuilder()
                        .setMemberId(member.memberId())
                        .setClientId(metadata.clientId())
                        .setClientHost(metadata.clientHost())
                        .setRebalanceTimeoutMs(metadata.rebalanceTimeoutMs())
                        .setTopologyEpoch(metadata.topologyEpoch())
                        .setProcessId(metadata.processId())
                        .addAllTags(encodeProperties(metadata.tags()))
                        .setReportsTaskOffsets(metadata.reportsTaskOffsets())
                        .setEpoch(member.epoch())
                        .setPreviousEpoch(member.previousEpoch())
                        .setAssigned(encodeTasks(member.assigned()))
                        .setRevoking(encodeTasks(member.revoking()))
                        .setPlanned(encodeTasks(member.planned()))
                        .setTarget(encodeTasks(member.target()));
        for (var task : activeTasks(member.assigned(), member.revoking())) {
            proto.addAssignmentEpochs(member.assignmentEpochs().get(task));
        }
        if (metadata.instanceId() != null) {
            proto.setInstanceId(metadata.instanceId());
        }
        if (metadata.rackId() != null) {
            proto.setRackId(metadata.rackId());
        }
        if (metadata.endpoint() != null) {
            proto.setEndpointHost(metadata.endpoint().host())
                    .setEndpointPort(metadata.endpoint().port());
        }
        return proto.build();
    }

    private static StreamsMemberImage decodeMember(StreamsMember proto) {
        var assigned = decodeTasks(proto.getAssigned());
        var revoking = decodeTasks(proto.getRevoking());
        var active = activeTasks(assigned, revoking);
        var assignmentEpochs = new HashMap<TaskId, Integer>();
        for (int i = 0; i < active.size(); i++) {
            assignmentEpochs.put(active.get(i), proto.getAssignmentEpochs(i));
        }
        return new StreamsMemberImage(
                proto.getMemberId(),
                decodeMetadata(proto),
                proto.getEpoch(),
                proto.getPreviousEpoch(),
                assigned,
                revoking,
                Collections.unmodifiableMap(assignmentEpochs),
                decodeTasks(proto.getPlanned()),
                decodeTasks(proto.getTarget()));
    }

    private static MemberMetadata decodeMetadata(StreamsMember proto) {
        return new MemberMetadata(
                proto.hasInstanceId() ? proto.getInstanceId() : null,
                proto.hasRackId() ? proto.getRackId() : null,
                proto.getClientId(),
                proto.getClientHost(),
                proto.getRebalanceTimeoutMs(),
                proto.getTopologyEpoch(),
                proto.getProcessId(),
                proto.hasEndpointHost()
                        ? new MemberMetadata.Endpoint(
                                proto.getEndpointHost(), proto.getEndpointPort())
                        : null,
                decodeProperties(proto.getTagsList()),
                proto.getReportsTaskOffsets());
    }

    private static List<TaskId> activeTasks(MemberTasks assigned, MemberTasks revoking) {
        var tasks = new ArrayList<>(assigned.active());
        tasks.addAll(revoking.active());
        return tasks;
    }

    private static StreamsMember.Tasks encodeTasks(MemberTasks tasks) {
        return StreamsMember.Tasks.newBuilder()
                .addAllActive(encodeTaskIds(tasks.active()))
                .addAllStandby(encodeTaskIds(tasks.standby()))
                .addAllWarmup(encodeTaskIds(tasks.warmup()))
                .build();
    }

    private static MemberTasks decodeTasks(StreamsMember.Tasks proto) {
        return new MemberTasks(
                decodeTaskIds(proto.getActiveList()),
                decodeTaskIds(proto.getStandbyList()),
                decodeTaskIds(proto.getWarmupList()));
    }

    private static List<StreamsMember.TaskIds> encodeTaskIds(Set<TaskId> tasks) {
        return MemberTasks.bySubtopology(tasks).entrySet().stream()
                .map(entry ->
                        StreamsMember.TaskIds.newBuilder()
                                .setSubtopology(entry.getKey())
                                .addAllPartitions(entry.getValue())
                                .build())
                .toList();
    }

    private static Set<TaskId> decodeTaskIds(List<StreamsMember.TaskIds> protos) {
        var tasks = new HashSet<TaskId>();
        for (var proto : protos) {
            proto.getPartitionsList()
                    .forEach(partition -> tasks.add(new TaskId(proto.getSubtopology(), partition)));
        }
        return tasks;
    }
}
