package io.moldau.chaos.differential;

import io.moldau.chaos.differential.Step.About;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// What a cluster told in the course of a sequence that later requests refer to.
///
/// Topics and groups are called as people would; on the wire their names begin with the sequence's
/// own number.
final class Memory {
    /// Of a topic that nobody has made.
    private static final Uuid NO_SUCH_ID = new Uuid(7, 7);

    private final Names names;
    private final Times times;
    private final Map<String, Uuid> topicIds = new HashMap<>();
    private final Map<String, Integer> leaders = new HashMap<>();
    private final Map<String, Producer> producers = new HashMap<>();
    private final Map<About.Partition, Long> appended = new HashMap<>();
    private final Map<String, FetchSession> fetchSessions = new HashMap<>();
    private final Map<String, Map<String, Member>> groups = new HashMap<>();
    private final Map<String, List<String>> abandoned = new HashMap<>();

    private final List<Token> tokens = new ArrayList<>();
    private final ConsumerMembers consumers;

    Memory(Names names, Times times) {
        this.consumers = new ConsumerMembers(names);
        this.names = names;
        this.times = times;
    }

    /// @param next sequence number of each partition, by topic and index
    record Producer(long id, short epoch, Map<String, Integer> next) {
        static final Producer NONE = new Producer(-1, (short) -1, Map.of());
    }

    record Token(String id, ByteBuffer hmac) {
        private static final Token NONE = new Token("none", ByteBuffer.wrap(new byte[] {1}));
    }

    record FetchSession(int id, int epoch) {
        private static final FetchSession NONE = new FetchSession(0, 0);
    }

    /// @param joined the request that made it one
    /// @param others ids of all members, where it is the one that assigns
    record Member(String id, int generation, JoinGroupRequestData joined, List<String> others) {
        private static final Member NONE =
                new Member("", -1, new JoinGroupRequestData(), List.of());
    }

    String onWire(String name) {
        return names.onWire(name);
    }

    ConsumerMembers consumers() {
        return consumers;
    }

    /// @param age 0 for the token that was created last, 1 for the one before, and so on
    Token token(int age) {
        return tokens.isEmpty() ? Token.NONE : tokens.get(Math.max(0, tokens.size() - 1 - age));
    }

    String nameOfMember(String id) {
        return names.ofMember(id);
    }

    Times times() {
        return times;
    }

    Uuid topicId(String topic) {
        return topicIds.getOrDefault(topic, NO_SUCH_ID);
    }

    Producer producer(String client) {
        return producers.getOrDefault(client, Producer.NONE);
    }

    /// The one that this client has; a new one where it has none.
    FetchSession fetchSession(String client) {
        return fetchSessions.getOrDefault(client, FetchSession.NONE);
    }

    Member member(String group, String client) {
        return members(group).getOrDefault(client, Member.NONE);
    }

    /// By client.
    Map<String, Member> members(String group) {
        return groups.getOrDefault(group, Map.of());
    }

    void forget(String group, String client) {
        groups.getOrDefault(group, Map.of()).remove(client);
    }

    void learn(String client, ApiMessage request, ApiMessage answer) {
        switch (answer) {
            case CreateTopicsResponseData created ->
                    created.topics().forEach(topic -> topic(topic.name(), topic.topicId()));
            case MetadataResponseData metadata ->
                    metadata.topics()
                            .forEach(topic -> {
                                topic(topic.name(), topic.topicId());
                                leaders(topic);
                            });
            case InitProducerIdResponseData producer when producer.errorCode() == 0 -> {
                names.learn(producer.producerId(), client);
                producers.put(
                        client,
                        new Producer(
                                producer.producerId(), producer.producerEpoch(), new HashMap<>()));
            }
            case EndTxnResponseData ended when ended.errorCode() == 0 && ended.producerId() >= 0 ->
                    producers.put(
                            client,
                            new Producer(
                                    ended.producerId(), ended.producerEpoch(), new HashMap<>()));
            case ConsumerGroupHeartbeatResponseData heartbeat ->
                    consumers.learn(client, (ConsumerGroupHeartbeatRequestData) request, heartbeat);
            case CreateDelegationTokenResponseData token when token.errorCode() == 0 -> {
                tokens.add(new Token(token.tokenId(), ByteBuffer.wrap(token.hmac())));
                names.learn(token.tokenId(), "(token " + tokens.size() + ")");
                names.learn(HexFormat.of().formatHex(token.hmac()), "(HMAC " + tokens.size() + ")");
            }
            case ProduceResponseData produced ->
                    sequences(client, (ProduceRequestData) request, produced);
            case FetchResponseData fetched when fetched.sessionId() != 0 ->
                    fetchSessions.put(
                            client,
                            new FetchSession(
                                    fetched.sessionId(), fetchSession(client).epoch() + 1));
            case FetchResponseData _ -> fetchSessions.remove(client);
            case JoinGroupResponseData joined ->
                    member(client, (JoinGroupRequestData) request, joined);
            default -> {}
        }
    }

    private void topic(String onWire, Uuid id) {
        if (onWire != null && !id.equals(Uuid.ZERO_UUID) && !names.isForeign(onWire)) {
            topicIds.put(names.plain(onWire), id);
            names.learn(id, "(id of " + names.plain(onWire) + ")");
        }
    }

    private void leaders(MetadataResponseTopic topic) {
        if (topic.name() != null && !names.isForeign(topic.name())) {
            topic.partitions()
                    .forEach(partition ->
                            leaders.put(
                                    names.plain(topic.name()) + "-" + partition.partitionIndex(),
                                    partition.leaderId()));
        }
    }

    /// The node that leads, from 1; the first one where there is no such partition.
    int leader(String topic, int partition) {
        return Math.max(1, leaders.getOrDefault(topic + "-" + partition, 1));
    }

    /// What was appended since the last call: log ends by topic and index.
    Map<About.Partition, Long> takeAppended() {
        var taken = Map.copyOf(appended);
        appended.clear();
        return taken;
    }

    /// What was accepted is followed by the next.
    private void sequences(String client, ProduceRequestData sent, ProduceResponseData answer) {
        var offsets = new HashMap<About.Partition, Long>();
        for (var topic : answer.responses()) {
            for (var partition : topic.partitionResponses()) {
                if (partition.errorCode() == Errors.NONE.code()) {
                    offsets.put(
                            partition(topic.name(), topic.topicId(), partition.index()),
                            partition.baseOffset());
                }
            }
        }
        for (var topic : sent.topicData()) {
            for (var data : topic.partitionData()) {
                var partition = partition(topic.name(), topic.topicId(), data.index());
                if (offsets.containsKey(partition)) {
                    var batch = ((MemoryRecords) data.records()).batches().iterator().next();
                    appended.put(partition, offsets.get(partition) + batch.lastOffset() + 1);
                    if (batch.hasProducerId() && producers.containsKey(client)) {
                        producer(client)
                                .next()
                                .put(
                                        partition.topic() + "-" + partition.index(),
                                        batch.lastSequence() + 1);
                    }
                }
            }
        }
    }

    private About.Partition partition(String onWire, Uuid id, int index) {
        var topic =
                onWire.isEmpty()
                        ? topicIds.entrySet().stream()
                                .filter(each -> each.getValue().equals(id))
                                .map(Map.Entry::getKey)
                                .findFirst()
                                .orElse("")
                        : names.plain(onWire);
        return new About.Partition(topic, index);
    }

    /// Ids that a client was given and does not use any more: a group waits for them.
    List<String> takeAbandoned(String group) {
        var ids = abandoned.remove(group);
        return ids == null ? List.of() : ids;
    }

    private void member(String client, JoinGroupRequestData request, JoinGroupResponseData answer) {
        var group = names.plain(request.groupId());
        var members = groups.computeIfAbsent(group, _ -> new TreeMap<>());
        switch (Errors.forCode(answer.errorCode())) {
            case NONE, MEMBER_ID_REQUIRED -> {
                names.learn(answer.memberId(), "(id of " + client + ")");
                var before = members.put(client, member(request, answer));
                if (before != null && !before.id().equals(answer.memberId())) {
                    abandoned.computeIfAbsent(group, _ -> new ArrayList<>()).add(before.id());
                }
            }
            // As clients do, it comes as a new one the next time. Not after a request without
            // protocols: of its two mistakes, each cluster may have told another.
            case UNKNOWN_MEMBER_ID -> {
                boolean hasProtocols =
                        !request.protocolType().isEmpty() && !request.protocols().isEmpty();
                if (request.groupInstanceId() == null && hasProtocols) {
                    members.values().removeIf(member -> member.id().equals(request.memberId()));
                }
            }
            default -> {} // It stays the member that it was, if it was one.
        }
    }

    private static Member member(JoinGroupRequestData request, JoinGroupResponseData answer) {
        return new Member(
                answer.memberId(),
                answer.generationId(),
                request.duplicate().setMemberId(answer.memberId()),
                answer.members().stream()
                        .map(JoinGroupResponseData.JoinGroupResponseMember::memberId)
                        .toList());
    }
}
