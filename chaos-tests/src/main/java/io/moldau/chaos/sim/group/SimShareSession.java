package io.moldau.chaos.sim.group;

import io.moldau.broker.share.ShareSessions;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.group.ShareDeliveryChecker.Position;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// A member's connection and share session with one node. It has one request in flight at a time.
final class SimShareSession {
    private static final long TIMEOUT_MS = 1_200;

    private final SimShareGroup group;
    private final SimShareMember member;
    private final SimShareBroker broker;
    private final SimClientConnection connection;
    private final SimShareBroker.Connection accepted;
    private final SimRandom random;
    private Set<PartitionId> partitions = Set.of();
    private List<Position> held = new ArrayList<>();
    private int epoch = ShareSessions.OPEN_EPOCH;
    private long responses;
    private boolean isClosed;

    SimShareSession(
            SimShareGroup group, SimShareMember member, SimNode node, SimShareBroker broker) {
        this.group = group;
        this.member = member;
        this.broker = broker;
        this.connection = new SimClientConnection(group.cluster(), node);
        this.accepted = broker.accept();
        this.random = group.random();
    }

    boolean isClosed() {
        return isClosed;
    }

    void sendNext() {
        if (isClosed) {
            return;
        }
        var wanted = member.partitionsOn(connection.node());
        if (!connection.isOpen() || (wanted.isEmpty() && epoch == ShareSessions.OPEN_EPOCH)) {
            close();
            return;
        }
        long answered = responses;
        member.schedule(
                TIMEOUT_MS,
                () -> {
                    if (responses == answered) {
                        close();
                    }
                });
        var acknowledgements = processRecords();
        if (wanted.isEmpty()) {
            acknowledge(ShareSessions.CLOSE_EPOCH, acknowledgements);
        } else if (acknowledgements.containsValue(AcknowledgeType.RENEW)
                || (!acknowledgements.isEmpty() && random.chance(0.3))) {
            acknowledge(epoch++, acknowledgements);
        } else {
            fetch(wanted, acknowledgements);
        }
    }

    /// Chooses an acknowledgement for most of the held records. The locks of the others expire.
    private Map<Position, AcknowledgeType> processRecords() {
        var acknowledgements = new LinkedHashMap<Position, AcknowledgeType>();
        var processed = held;
        held = new ArrayList<>();
        boolean hasFailures = random.chance(0.4);
        for (var position : processed) {
            int draw = hasFailures ? random.below(20) : Integer.MAX_VALUE;
            var type =
                    draw < 8
                            ? AcknowledgeType.RELEASE
                            : draw < 10
                                    ? AcknowledgeType.REJECT
                                    : draw == 10 ? AcknowledgeType.RENEW : AcknowledgeType.ACCEPT;
            if (draw != 11 || group.isHealed()) {
                acknowledgements.put(position, type);
                if (type == AcknowledgeType.RENEW) {
                    held.add(position);
                }
            }
        }
        return acknowledgements;
    }

    private static Map<PartitionId, SortedMap<Long, List<Byte>>> byPartition(
            Map<Position, AcknowledgeType> acknowledgements) {
        var result = new LinkedHashMap<PartitionId, SortedMap<Long, List<Byte>>>();
        acknowledgements.forEach((position, type) ->
                result.computeIfAbsent(position.partition(), _ -> new TreeMap<>())
                        .put(position.offset(), List.of(type.id)));
        return result;
    }

    private void fetch(Set<PartitionId> wanted, Map<Position, AcknowledgeType> acknowledgements) {
        var request =
                new ShareFetchRequestData()
                        .setGroupId(SimShareGroup.NAME)
                        .setMemberId(member.id())
                        .setShareSessionEpoch(epoch++)
                        .setMaxWaitMs(random.below(150))
                        .setMinBytes(random.chance(0.1) ? 300 : 1)
                        .setMaxBytes(random.chance(0.2) ? 200 : 100_000)
                        .setMaxRecords(1 + random.below(random.chance(0.2) ? 3 : 60))
                        .setShareAcquireMode((byte) random.below(2));
        var named = byPartition(acknowledgements);
        wanted.stream()
                .filter(id -> !partitions.contains(id))
                .forEach(id -> named.putIfAbsent(id, new TreeMap<>()));
        named.forEach((id, types) -> {
            var partition = new FetchPartition().setPartitionIndex(id.partition());
            types.forEach((offset, type) ->
                    partition
                            .acknowledgementBatches()
                            .add(
                                    new ShareFetchRequestData.AcknowledgementBatch()
                                            .setFirstOffset(offset)
                                            .setLastOffset(offset)
                                            .setAcknowledgeTypes(type)));
            if (request.topics().find(id.topicId()) == null) {
                request.topics().add(new FetchTopic().setTopicId(id.topicId()));
            }
            request.topics().find(id.topicId()).partitions().add(partition);
        });
        partitions.stream()
                .filter(id -> !wanted.contains(id))
                .forEach(id ->
                        request.forgottenTopicsData()
                                .add(
                                        new ForgottenTopic()
                                                .setTopicId(id.topicId())
                                                .setPartitions(List.of(id.partition()))));
        partitions = wanted;
        connection.sendRequest(() -> {
            var arrival =
                    group.checker().onRequest(member.id(), connection.node(), acknowledgements);
            broker.fetch(
                    accepted, request, response -> onFetched(arrival, acknowledgements, response));
        });
    }

    private void onFetched(
            ShareDeliveryChecker.Arrival arrival,
            Map<Position, AcknowledgeType> acknowledgements,
            ShareFetchResponseData response) {
        var delivered = new ArrayList<Position>();
        for (var topic : response.responses()) {
            for (var data : topic.partitions()) {
                var id = new PartitionId(topic.topicId(), data.partitionIndex());
                onAcknowledged(id, data.acknowledgeErrorCode(), acknowledgements);
                InvariantViolation.require(
                        data.errorCode() != Errors.UNKNOWN_SERVER_ERROR.code(),
                        "a share fetch failed unexpectedly");
                for (var range : data.acquiredRecords()) {
                    group.checker().onDelivered(arrival, id, range);
                    LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                            .forEach(offset -> delivered.add(new Position(id, offset)));
                }
            }
        }
        respond(response.errorCode() == Errors.NONE.code(), delivered);
    }

    private void acknowledge(int requestEpoch, Map<Position, AcknowledgeType> acknowledgements) {
        var request =
                new ShareAcknowledgeRequestData()
                        .setGroupId(SimShareGroup.NAME)
                        .setMemberId(member.id())
                        .setShareSessionEpoch(requestEpoch)
                        .setIsRenewAck(acknowledgements.containsValue(AcknowledgeType.RENEW));
        byPartition(acknowledgements)
                .forEach((id, types) -> {
                    var partition = new AcknowledgePartition().setPartitionIndex(id.partition());
                    types.forEach((offset, type) ->
                            partition
                                    .acknowledgementBatches()
                                    .add(
                                            new ShareAcknowledgeRequestData.AcknowledgementBatch()
                                                    .setFirstOffset(offset)
                                                    .setLastOffset(offset)
                                                    .setAcknowledgeTypes(type)));
                    if (request.topics().find(id.topicId()) == null) {
                        request.topics().add(new AcknowledgeTopic().setTopicId(id.topicId()));
                    }
                    request.topics().find(id.topicId()).partitions().add(partition);
                });
        boolean isClosing = requestEpoch == ShareSessions.CLOSE_EPOCH;
        connection.sendRequest(() -> {
            var _ = group.checker().onRequest(member.id(), connection.node(), acknowledgements);
            if (isClosing) {
                group.checker().onRelease(member.id());
            }
            broker.acknowledge(
                    accepted,
                    request,
                    response -> {
                        for (var topic : response.responses()) {
                            for (var data : topic.partitions()) {
                                var id = new PartitionId(topic.topicId(), data.partitionIndex());
                                onAcknowledged(id, data.errorCode(), acknowledgements);
                            }
                        }
                        if (isClosing) {
                            group.checker().onRelease(member.id());
                        }
                        respond(
                                response.errorCode() == Errors.NONE.code() && !isClosing,
                                List.of());
                    });
        });
    }

    private void onAcknowledged(
            PartitionId id, short errorCode, Map<Position, AcknowledgeType> acknowledgements) {
        InvariantViolation.require(
                errorCode != Errors.UNKNOWN_SERVER_ERROR.code(),
                "an acknowledgement failed unexpectedly");
        if (errorCode == Errors.NONE.code()) {
            group.checker().onAcknowledged(id, acknowledgements);
        }
    }

    private void respond(boolean isSessionOpen, List<Position> delivered) {
        connection.sendResponse(() ->
                member.runWhenResumed(() -> {
                    responses++;
                    held.addAll(delivered);
                    if (isSessionOpen) {
                        // Sometimes the processing takes longer than the lock lasts.
                        member.schedule(
                                !group.isHealed() && random.chance(0.03)
                                        ? random.between(50, 600)
                                        : 1 + random.below(10),
                                this::sendNext);
                    } else {
                        close();
                    }
                }));
    }

    /// Closes the connection. The node notices this after a delay.
    void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        connection.close();
        var node = connection.node();
        long incarnation = node.incarnation();
        long delayMs = random.chance(0.2) ? random.between(100, 2_000) : random.below(10);
        group.cluster()
                .schedule(delayMs, () -> node.deliverRequest(incarnation, this::closeOnNode));
    }

    private void closeOnNode() {
        if (broker.isRunning()) {
            group.checker().onRelease(member.id());
            accepted.close();
        }
    }
}
