package io.moldau.broker.app;

import static org.awaitility.Awaitility.await;

import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/// Joins and leaves groups of every type with single requests, on one node.
final class RawMembers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    enum Type {
        CLASSIC,
        CONSUMER,
        SHARE,
        STREAMS
    }

    private final ClusterClient client;
    private final HostPort broker;

    RawMembers(TestClients clients) throws IOException {
        client = new ClusterClient(clients.settings());
        broker = client.anyBroker();
    }

    /// Repeats a request while the coordinator is not ready.
    <S extends ApiMessage> S send(ApiMessage request, Class<S> type, ToIntFunction<S> errorCode) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(TIMEOUT)
                .until(
                        () -> client.send(broker, request, Short.MAX_VALUE, type),
                        response -> {
                            var error = Errors.forCode((short) errorCode.applyAsInt(response));
                            return !(error.exception() instanceof RetriableException)
                                    || isAtALimit(response, error);
                        });
    }

    /// Only some responses have a message.
    private static boolean isAtALimit(ApiMessage response, Errors error) {
        return switch (response) {
            case JoinGroupResponseData _, SyncGroupResponseData _ ->
                    error == Errors.COORDINATOR_NOT_AVAILABLE;
            case InitProducerIdResponseData _ -> error == Errors.COORDINATOR_LOAD_IN_PROGRESS;
            default -> response.toString().contains("exceed the limit");
        };
    }

    ApiError initTransactions(String transactionalId) {
        send(
                new FindCoordinatorRequestData()
                        .setKeyType(CoordinatorType.TRANSACTION.id())
                        .setCoordinatorKeys(List.of(transactionalId)),
                FindCoordinatorResponseData.class,
                response -> response.coordinators().getFirst().errorCode());
        var response =
                send(
                        new InitProducerIdRequestData()
                                .setTransactionalId(transactionalId)
                                .setTransactionTimeoutMs(60_000),
                        InitProducerIdResponseData.class,
                        InitProducerIdResponseData::errorCode);
        return new ApiError(Errors.forCode(response.errorCode()));
    }

    /// A classic member is static, and so is a consumer group member whose name is its instance id.
    ApiError join(Type type, String group, String name) {
        return switch (type) {
            case CLASSIC -> joinClassic(group, name, 10, 10);
            case CONSUMER -> {
                var response = heartbeat(consumerJoin(group, name, List.of("t0")));
                yield new ApiError(response.errorCode(), response.errorMessage());
            }
            case SHARE -> shareHeartbeat(group, name, 0, List.of("t0"));
            case STREAMS -> streamsHeartbeat(group, name, 0);
        };
    }

    ApiError leave(Type type, String group, String name) {
        return switch (type) {
            case CLASSIC -> {
                var member = new LeaveGroupRequestData.MemberIdentity().setGroupInstanceId(name);
                var response =
                        send(
                                new LeaveGroupRequestData()
                                        .setGroupId(group)
                                        .setMembers(List.of(member)),
                                LeaveGroupResponseData.class,
                                LeaveGroupResponseData::errorCode);
                yield new ApiError(response.members().getFirst().errorCode(), null);
            }
            case CONSUMER -> {
                var response =
                        heartbeat(
                                new ConsumerGroupHeartbeatRequestData()
                                        .setGroupId(group)
                                        .setMemberId(name)
                                        .setMemberEpoch(-1));
                yield new ApiError(response.errorCode(), response.errorMessage());
            }
            case SHARE -> shareHeartbeat(group, name, -1, null);
            case STREAMS -> streamsHeartbeat(group, name, -1);
        };
    }

    static ConsumerGroupHeartbeatRequestData consumerJoin(
            String group, String memberId, List<String> topics) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(topics)
                .setTopicPartitions(List.of());
    }

    ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request) {
        return send(
                request,
                ConsumerGroupHeartbeatResponseData.class,
                ConsumerGroupHeartbeatResponseData::errorCode);
    }

    /// Joins and syncs. The member must be alone in its group, or be rejected.
    ApiError joinClassic(String group, String instanceId, int metadataBytes, int assignmentBytes) {
        var join =
                new JoinGroupRequestData()
                        .setGroupId(group)
                        .setGroupInstanceId(instanceId)
                        .setProtocolType("custom")
                        .setSessionTimeoutMs(600_000)
                        .setRebalanceTimeoutMs(60_000);
        join.protocols()
                .add(
                        new JoinGroupRequestData.JoinGroupRequestProtocol()
                                .setName("p")
                                .setMetadata(new byte[metadataBytes]));
        var joined = send(join, JoinGroupResponseData.class, JoinGroupResponseData::errorCode);
        if (joined.errorCode() != Errors.NONE.code()) {
            return new ApiError(joined.errorCode(), null);
        }
        var assignment =
                new SyncGroupRequestData.SyncGroupRequestAssignment()
                        .setMemberId(joined.memberId())
                        .setAssignment(new byte[assignmentBytes]);
        var sync =
                new SyncGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(joined.memberId())
                        .setGenerationId(joined.generationId())
                        .setProtocolType("custom")
                        .setProtocolName("p")
                        .setAssignments(List.of(assignment));
        return new ApiError(
                send(sync, SyncGroupResponseData.class, SyncGroupResponseData::errorCode)
                        .errorCode(),
                null);
    }

    ApiError shareHeartbeat(
            String group, String memberId, int epoch, @Nullable List<String> topics) {
        var request =
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId(memberId)
                        .setMemberEpoch(epoch)
                        .setSubscribedTopicNames(topics);
        var response =
                send(
                        request,
                        ShareGroupHeartbeatResponseData.class,
                        ShareGroupHeartbeatResponseData::errorCode);
        return new ApiError(response.errorCode(), response.errorMessage());
    }

    private ApiError streamsHeartbeat(String group, String memberId, int epoch) {
        var request =
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId(memberId)
                        .setMemberEpoch(epoch);
        if (epoch == 0) {
            var subtopology =
                    new StreamsGroupHeartbeatRequestData.Subtopology()
                            .setSubtopologyId("0")
                            .setSourceTopics(List.of("t0"));
            request.setRebalanceTimeoutMs(60_000)
                    .setProcessId(memberId)
                    .setActiveTasks(List.of())
                    .setStandbyTasks(List.of())
                    .setWarmupTasks(List.of())
                    .setTopology(
                            new StreamsGroupHeartbeatRequestData.Topology()
                                    .setSubtopologies(List.of(subtopology)));
        }
        var response =
                send(
                        request,
                        StreamsGroupHeartbeatResponseData.class,
                        StreamsGroupHeartbeatResponseData::errorCode);
        return new ApiError(response.errorCode(), response.errorMessage());
    }

    @Override
    public void close() {
        client.close();
    }
}
