package io.moldau.broker.api.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

/// A member of a streams group that sends raw requests to a single node. Its topology reads one
/// topic and has the changelog `GROUP-changelog`.
public final class StreamsTestMember implements AutoCloseable {
    private final Socket socket;
    private final String group;
    private final String id;
    private final String source;
    private int epoch;
    private List<TaskIds> active = List.of();
    private List<TaskIds> warmup = List.of();

    /// @param broker `host:port`
    public StreamsTestMember(String broker, String group, String id, String source)
            throws IOException {
        this.socket = new Socket(Utils.getHost(broker), Utils.getPort(broker));
        this.group = group;
        this.id = id;
        this.source = source;
        var lookup = new FindCoordinatorRequestData().setKey(group);
        await().pollDelay(Duration.ZERO)
                .until(() -> ((FindCoordinatorResponseData) send(lookup, 3)).errorCode() == 0);
    }

    StreamsGroupHeartbeatRequestData joinRequest() {
        var config =
                new StreamsGroupHeartbeatRequestData.KeyValue()
                        .setKey("cleanup.policy")
                        .setValue("compact");
        var subtopology =
                new StreamsGroupHeartbeatRequestData.Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(List.of(source))
                        .setStateChangelogTopics(
                                List.of(
                                        new TopicInfo()
                                                .setName(group + "-changelog")
                                                .setTopicConfigs(List.of(config))));
        return request()
                .setMemberEpoch(0)
                .setProcessId("process-" + id)
                .setRebalanceTimeoutMs(60_000)
                .setTaskOffsets(List.of())
                .setTopology(
                        new StreamsGroupHeartbeatRequestData.Topology()
                                .setSubtopologies(List.of(subtopology)));
    }

    private StreamsGroupHeartbeatRequestData request() {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(epoch)
                .setActiveTasks(active)
                .setStandbyTasks(List.of())
                .setWarmupTasks(warmup);
    }

    public StreamsGroupHeartbeatResponseData join() {
        return heartbeat(joinRequest());
    }

    public StreamsGroupHeartbeatResponseData heartbeat() {
        return heartbeat(request());
    }

    /// Reports the same lag for all warm-up tasks.
    public StreamsGroupHeartbeatResponseData reportLag(long lag) {
        return heartbeat(
                request().setTaskOffsets(warmupOffsets(0)).setTaskEndOffsets(warmupOffsets(lag)));
    }

    private List<TaskOffset> warmupOffsets(long offset) {
        return warmup.stream()
                .flatMap(ids -> ids.partitions().stream())
                .map(partition ->
                        new TaskOffset()
                                .setSubtopologyId("0")
                                .setPartition(partition)
                                .setOffset(offset))
                .toList();
    }

    public void leave() {
        assertThat(heartbeat(request().setMemberEpoch(-1)).errorCode()).isZero();
    }

    /// Retries while a new node finalizes its feature level and becomes the coordinator.
    StreamsGroupHeartbeatResponseData heartbeat(StreamsGroupHeartbeatRequestData request) {
        var retriable =
                Set.of(Errors.COORDINATOR_LOAD_IN_PROGRESS.code(), Errors.NOT_COORDINATOR.code());
        var response =
                await().pollDelay(Duration.ZERO)
                        .pollInSameThread()
                        .until(
                                () -> (StreamsGroupHeartbeatResponseData) send(request, 1),
                                each ->
                                        !retriable.contains(each.errorCode())
                                                || String.valueOf(each.errorMessage())
                                                        .contains("exceed the limit"));
        if (response.errorCode() == 0) {
            epoch = response.memberEpoch();
            active = response.activeTasks() == null ? active : owned(response.activeTasks());
            warmup = response.warmupTasks() == null ? warmup : owned(response.warmupTasks());
        }
        return response;
    }

    private static List<TaskIds> owned(List<StreamsGroupHeartbeatResponseData.TaskIds> assigned) {
        return assigned.stream()
                .map(ids ->
                        new TaskIds()
                                .setSubtopologyId(ids.subtopologyId())
                                .setPartitions(ids.partitions()))
                .toList();
    }

    /// Sends a description of a source node and a sink node.
    public Errors sendDescription(String sinkTopic) throws IOException {
        var nodes =
                List.of(
                        new StreamsGroupTopologyDescriptionUpdateRequestData
                                        .TopologyDescriptionNode()
                                .setName("read")
                                .setNodeType((byte) 1)
                                .setSourceTopics(List.of(source))
                                .setSuccessors(List.of("write")),
                        new StreamsGroupTopologyDescriptionUpdateRequestData
                                        .TopologyDescriptionNode()
                                .setName("write")
                                .setNodeType((byte) 3)
                                .setSinkTopic(sinkTopic));
        var request =
                new StreamsGroupTopologyDescriptionUpdateRequestData()
                        .setGroupId(group)
                        .setMemberId(id);
        request.topologyDescription()
                .subtopologies()
                .add(
                        new StreamsGroupTopologyDescriptionUpdateRequestData
                                        .TopologyDescriptionSubtopology()
                                .setSubtopologyId("0")
                                .setNodes(nodes));
        return Errors.forCode(
                ((StreamsGroupTopologyDescriptionUpdateResponseData) send(request, 0)).errorCode());
    }

    ApiMessage send(ApiMessage request, int version) throws IOException {
        var header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, id, 1);
        var frame =
                Utils.toArray(
                        RequestUtils.serialize(
                                header.data(), header.headerVersion(), request, (short) version));
        new DataOutputStream(socket.getOutputStream())
                .write(
                        ByteBuffer.allocate(4 + frame.length)
                                .putInt(frame.length)
                                .put(frame)
                                .array());
        var in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
                .data();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
