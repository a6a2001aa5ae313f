package io.moldau.chaos.differential;

import io.moldau.chaos.differential.Step.About;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ResponseHeader;

/// Runs one sequence on one cluster, and holds its connections and client-side state.
final class Session implements AutoCloseable {
    private static final int TIMEOUT_MS = 20_000;
    private static final int PEERS_AGAIN_MS = 50;

    /// The requests whose changes take some time to propagate to all nodes.
    private static final Set<ApiKeys> CHANGES =
            Set.of(
                    ApiKeys.CREATE_TOPICS,
                    ApiKeys.DELETE_TOPICS,
                    ApiKeys.CREATE_PARTITIONS,
                    ApiKeys.ALTER_CONFIGS,
                    ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                    ApiKeys.ELECT_LEADERS,
                    ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                    ApiKeys.CREATE_ACLS,
                    ApiKeys.DELETE_ACLS,
                    ApiKeys.ALTER_CLIENT_QUOTAS);

    /// These changes propagate in the same way, and the users then authenticate again.
    private static final Set<ApiKeys> CREDENTIAL_CHANGES =
            Set.of(
                    ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                    ApiKeys.CREATE_DELEGATION_TOKEN,
                    ApiKeys.RENEW_DELEGATION_TOKEN,
                    ApiKeys.EXPIRE_DELEGATION_TOKEN);

    /// Clients retry after these errors.
    private static final Set<String> RETRIABLE =
            Set.of(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS.name(),
                    Errors.CONCURRENT_TRANSACTIONS.name());

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /// The names of all topics that a sequence may create.
    private static final List<String> TOPICS = List.of("a", "b", "c", "d", "c.d", "c_d", "odd");

    private static final List<String> GROUPS =
            List.of("g", "h", "none", "much", "odd", ConsumerGroupSteps.REGEX_GROUP);

    private final Cluster cluster;
    private final Names names;
    private final Times times;
    private final Memory memory;
    private final ClientConnections connections;
    private final TransactionTracker transactions;
    private boolean hasAcls;

    Session(Cluster cluster, long sequence, Times times) {
        this.cluster = cluster;
        this.names = new Names(sequence, cluster.ports());
        this.times = times;
        this.memory = new Memory(names, times);
        this.connections = new ClientConnections(cluster, memory);
        this.transactions =
                new TransactionTracker(
                        cluster, (topic, index) -> memory.leader(names.plain(topic), index) - 1);
        cluster.saslPorts()
                .forEach(port ->
                        names.learn(
                                port,
                                "(SASL of node %s)"
                                        .formatted(cluster.saslPorts().indexOf(port) + 1)));
    }

    Exchange carryOut(Step step) {
        if (!step.isImmediate()) {
            transactions.awaitSettled();
        }
        var request = step.request().of(memory, step.version());
        var schema = step.key().messageType.requestSchemas()[step.version()];
        var body = MessageUtil.toByteBufferAccessor(request, step.version()).buffer();
        if (step.mutation() != 0) {
            body = Mutation.of(body, schema, step.mutation(), names);
            request = step.key().messageType.newRequest();
            request.read(new ByteBufferAccessor(body.duplicate()), step.version());
        }
        var asked = Fields.of(schema.read(body.duplicate()), names, times);
        var key =
                new ClientConnections.Key(
                        step.client(),
                        step.user(),
                        Math.floorMod(
                                responsible(step.about()) + step.away(), cluster.ports().size()));
        if (request instanceof ConsumerGroupHeartbeatRequestData heartbeat) {
            memory.consumers()
                    .nameOfOldEpoch(step.client(), heartbeat)
                    .ifPresent(name -> asked.put("(epoch)", name));
        }
        var groupState = stateBeforeJoin(step, request);
        groupState.ifPresent(state -> asked.put("(consumer group)", state));
        transactions.beforeSending(request);
        var answer = answerWithRetries(step, key, request, body);
        boolean isDone = answer.containsValue(Errors.NONE.name());
        if (isDone
                && request instanceof ConsumerGroupHeartbeatRequestData join
                && join.subscribedTopicRegex() != null
                && join.memberEpoch() == 0) {
            answer = awaitRegexResolution(step, key, join);
        }
        // The broker mutes a throttled connection for some time, and a handshake starts a
        // re-authentication.
        if (answer.containsValue(Fields.THROTTLED) || step.key() == ApiKeys.SASL_HANDSHAKE) {
            connections.disconnect(key);
        }
        var divergence = transactions.divergenceAfter(request, isDone);
        if (step.key() == ApiKeys.JOIN_GROUP
                && groupState.equals(Optional.of("Empty"))
                && !isDone
                && !answer.containsValue(Errors.MEMBER_ID_REQUIRED.name())) {
            divergence = Optional.of("rejected JoinGroup for an empty consumer group");
        }
        settle(step, request, isDone);
        return new Exchange(step, asked, answer, targets(step), divergence);
    }

    private Map<String, String> answerWithRetries(
            Step step, ClientConnections.Key key, ApiMessage request, ByteBuffer body) {
        long deadlineNs = deadlineNs();
        var answer = answer(step, key, request, body);
        while (answer.values().stream().anyMatch(RETRIABLE::contains)
                && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(RETRY_NS);
            answer = answer(step, key, request, body);
        }
        return answer;
    }

    private static long deadlineNs() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    }

    /// Kafka resolves a regular expression in the background. The member repeats its heartbeat
    /// until the group has partitions, if its user can see a matching topic.
    ///
    /// @return the response to the last heartbeat
    private Map<String, String> awaitRegexResolution(
            Step step, ClientConnections.Key key, ConsumerGroupHeartbeatRequestData join) {
        var visible =
                (MetadataResponseData)
                        connections.get(key).ask(ApiKeys.METADATA, ownTopics(), (short) 12);
        boolean hasMatch =
                visible.topics().stream()
                        .anyMatch(topic ->
                                topic.errorCode() == 0
                                        && topic.name().matches(join.subscribedTopicRegex()));
        long deadlineNs = deadlineNs();
        Map<String, String> answer;
        do {
            LockSupport.parkNanos(RETRY_NS);
            var member = memory.consumers().get(names.plain(join.groupId()), step.client());
            var again =
                    join.duplicate()
                            .setMemberEpoch(member.epoch())
                            .setTopicPartitions(member.assigned());
            answer =
                    answer(
                            step,
                            key,
                            again,
                            MessageUtil.toByteBufferAccessor(again, step.version()).buffer());
        } while (hasMatch
                && targets(step).partitions().isEmpty()
                && System.nanoTime() - deadlineNs < 0);
        return answer;
    }

    /// Returns the state of the group that a request joins, if it has been a consumer group, or
    /// `Former` if it no longer is one.
    private Optional<String> stateBeforeJoin(Step step, ApiMessage request) {
        boolean joins =
                request instanceof JoinGroupRequestData
                        || (request instanceof ConsumerGroupHeartbeatRequestData heartbeat
                                && heartbeat.memberEpoch() == 0);
        if (joins
                && step.about() instanceof About.Group(var group)
                && memory.consumers().hasHadMembers(group)) {
            var state = cluster.describeConsumerGroup(names.onWire(group)).groupState();
            return Optional.of(state.isEmpty() ? "Former" : state);
        }
        return Optional.empty();
    }

    private TargetAssignment targets(Step step) {
        return step.about() instanceof About.Group(var group)
                        && memory.consumers().hasHadMembers(group)
                ? TargetAssignment.of(cluster, names, group)
                : TargetAssignment.NONE;
    }

    private Map<String, String> answer(
            Step step, ClientConnections.Key key, ApiMessage request, ByteBuffer body) {
        var loginError = connections.connect(key);
        if (loginError != Errors.NONE) {
            return Map.of("", "(authentication failed: " + loginError.name() + ")");
        }
        var connection = connections.get(key);
        var peers = peers(step.client(), request, key.node());
        long patienceMs = peers.map(each -> each.patienceMs(request)).orElse(0L);
        int id = connection.send(step.key(), step.version(), body);
        boolean isAnswered = !(request instanceof ProduceRequestData sent && sent.acks() == 0);
        if (!isAnswered) {
            id = connection.send(ApiKeys.API_VERSIONS, new ApiVersionsRequestData(), (short) 0);
        }
        try {
            peers.ifPresent(each -> awaitPeers(each, connection, patienceMs));
            var answer = connection.receive(id, TIMEOUT_MS);
            if (answer.isPresent()) {
                return isAnswered ? read(step, request, answer.get()) : Map.of("", Exchange.NONE);
            }
        } catch (SocketTimeoutException e) {
            connections.disconnect(key);
            return Map.of("", Exchange.SILENT);
        }
        connections.disconnect(key);
        return Map.of("", Exchange.CLOSED);
    }

    /// Returns the index of the leader or coordinator that handles requests about the subject.
    private int responsible(About subject) {
        return switch (subject) {
            case About.Cluster() -> 0;
            case About.Partition(var topic, var index) -> memory.leader(topic, index) - 1;
            case About.Group(var group) ->
                    cluster.coordinator(CoordinatorType.GROUP, names.onWire(group));
            case About.Transaction(var id) ->
                    cluster.coordinator(CoordinatorType.TRANSACTION, names.onWire(id));
        };
    }

    private Map<String, String> read(Step step, ApiMessage request, ByteBuffer answer) {
        var key = step.key();
        short version = step.version();
        ResponseHeader.parse(answer, key.responseHeaderVersion(version));
        var typed =
                AbstractResponse.parseResponse(
                        key, new ByteBufferAccessor(answer.duplicate()), version);
        memory.learn(step.client(), request, typed.data());
        return Fields.of(key.messageType.responseSchemas()[version].read(answer), names, times);
    }

    /// Returns the other members of the group if the request may wait for them.
    private Optional<Peers> peers(String client, ApiMessage request, int node) {
        var group =
                switch (request) {
                    case JoinGroupRequestData join -> join.groupId();
                    case SyncGroupRequestData sync -> sync.groupId();
                    default -> null;
                };
        return Optional.ofNullable(group)
                .map(onWire ->
                        new Peers(
                                memory,
                                each ->
                                        connections.get(
                                                new ClientConnections.Key(
                                                        each, Step.SUPER_USER, node)),
                                each ->
                                        connections.disconnect(
                                                new ClientConnections.Key(
                                                        each, Step.SUPER_USER, node)),
                                names.plain(onWire),
                                client));
    }

    private static void awaitPeers(Peers peers, Connection waiting, long patienceMs) {
        if (waiting.hasAnswer(patienceMs)) {
            return;
        }
        for (int i = 0; i < TIMEOUT_MS / PEERS_AGAIN_MS; i++) {
            peers.act();
            if (waiting.hasAnswer(PEERS_AGAIN_MS)) {
                peers.listen();
                return;
            }
        }
    }

    /// Waits for the request's asynchronous effects, so that the next response does not depend on
    /// timing.
    private void settle(Step step, ApiMessage request, boolean isDone) {
        if (isDone) {
            transactions.onSuccess(request);
            hasAcls |= step.key() == ApiKeys.CREATE_ACLS;
        }
        if (isDone && CREDENTIAL_CHANGES.contains(step.key())) {
            cluster.settle();
            connections.disconnectUsers();
        }
        if (isDone && CHANGES.contains(step.key())) {
            if (step.key() == ApiKeys.ALTER_PARTITION_REASSIGNMENTS) {
                cluster.awaitMoves();
            }
            cluster.settle();
            memory.learn("", request, cluster.ask(ApiKeys.METADATA, ownTopics(), (short) 12));
        }
        if (cluster.ports().size() > 1) {
            memory.takeAppended()
                    .forEach((partition, end) ->
                            cluster.awaitReplicas(
                                    names.onWire(partition.topic()), partition.index(), end));
        }
    }

    private MetadataRequestData ownTopics() {
        return new MetadataRequestData()
                .setTopics(
                        List.of("a", "b", "c", "d").stream()
                                .map(name -> new MetadataRequestTopic().setName(names.onWire(name)))
                                .toList())
                .setAllowAutoTopicCreation(false);
    }

    /// Deletes the sequence's resources, so that later sequences do not run more slowly.
    @Override
    public void close() {
        connections.close();
        transactions.abortAll();
        if (hasAcls) {
            cluster.ask(ApiKeys.DELETE_ACLS, AclSteps.deleteAll(memory), (short) 3);
        }
        cluster.deleteTopics(TOPICS.stream().map(names::onWire).toList());
        for (var group : GROUPS) {
            var members =
                    Stream.concat(
                                    memory.members(group).values().stream().map(Memory.Member::id),
                                    memory.consumers().ids(group).stream())
                            .toList();
            if (!members.isEmpty()) {
                cluster.leaveGroup(names.onWire(group), members);
            }
        }
        cluster.deleteGroups(GROUPS.stream().map(names::onWire).toList());
    }
}
