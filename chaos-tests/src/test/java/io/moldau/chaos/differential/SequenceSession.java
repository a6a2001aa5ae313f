package io.moldau.chaos.differential;

import io.moldau.chaos.differential.RequestStep.About;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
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
final class SequenceSession implements AutoCloseable {
    private static final int TIMEOUT_MS = 20_000;
    private static final int PEER_POLL_MS = 50;

    /// The requests whose changes take some time to propagate to all nodes.
    private static final Set<ApiKeys> METADATA_CHANGES =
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

    /// A request can get these errors after it has created its group.
    private static final Set<String> ERRORS_AFTER_GROUP_CREATION =
            Set.of(
                    Errors.INCONSISTENT_GROUP_PROTOCOL.name(),
                    Errors.OFFSET_METADATA_TOO_LARGE.name());

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /// Kafka releases the records of a closed share session after its response, and no request
    /// shows when it has.
    private static final long SESSION_RELEASE_NS = TimeUnit.MILLISECONDS.toNanos(150);

    /// The names of all topics that a sequence may create.
    private static final List<String> TOPICS = List.of("a", "b", "c", "d", "c.d", "c_d", "odd");

    private static final List<String> GROUPS =
            List.of("g", "h", "none", "much", "odd", ConsumerGroupSteps.REGEX_GROUP);

    private final ComparedCluster cluster;
    private final SequenceNames names;
    private final SequenceTimestamps times;
    private final SequenceState state;
    private final ClientConnections connections;
    private final TransactionTracker transactions;
    private final StreamsFacts streamsFacts;
    private final boolean isReference;
    private boolean hasAcls;

    /// @param isReference whether the cluster is Apache Kafka
    SequenceSession(
            ComparedCluster cluster, long sequence, SequenceTimestamps times, boolean isReference) {
        this.isReference = isReference;
        this.cluster = cluster;
        this.names = new SequenceNames(sequence, cluster.ports());
        this.times = times;
        this.state = new SequenceState(names, times);
        this.streamsFacts = new StreamsFacts(cluster, names, state.streams());
        this.connections = new ClientConnections(cluster, state);
        this.transactions = new TransactionTracker(cluster);
        cluster.saslPorts()
                .forEach(port ->
                        names.register(
                                port,
                                "(SASL of node %s)"
                                        .formatted(cluster.saslPorts().indexOf(port) + 1)));
    }

    RecordedExchange execute(RequestStep step) {
        if (!step.isImmediate()) {
            transactions.awaitSettled();
        }
        var request = step.request().of(state, step.version());
        var schema = step.key().messageType.requestSchemas()[step.version()];
        var body = MessageUtil.toByteBufferAccessor(request, step.version()).buffer();
        if (step.mutation().kind() != Mutation.Kind.NONE) {
            body = RequestMutator.mutate(body, schema, step.mutation(), names);
            request = step.key().messageType.newRequest();
            request.read(new ByteBufferAccessor(body.duplicate()), step.version());
        }
        var requestFields = MessageFields.of(schema.read(body.duplicate()), names, times);
        var key =
                new ClientConnections.Key(
                        step.client(),
                        step.user(),
                        Math.floorMod(
                                responsibleNode(step.about()) + step.nodeOffset(),
                                cluster.ports().size()));
        if (request instanceof ConsumerGroupHeartbeatRequestData heartbeat) {
            state.consumers()
                    .nameOfOldEpoch(step.client(), heartbeat)
                    .ifPresent(name -> requestFields.put("(epoch)", name));
        }
        var groupState = stateBeforeJoin(step, request);
        groupState.ifPresent(value -> requestFields.put("(consumer group)", value));
        var thread = state.streams().get(step.client());
        state.streams().addContext(step, request, cluster, requestFields);
        if (transactions.precedesVersion1End(request)) {
            requestFields.put("(epoch before an end in version 1)", "true");
        }
        if (ProtocolChanges.replacesOtherProtocol(request, cluster)) {
            requestFields.put("(replaces a member of the other protocol)", "true");
        }
        if (ProtocolChanges.convertsEmptyClassicGroup(request, cluster)) {
            requestFields.put("(empty classic group)", "true");
        }
        var facts = new RequestFacts(cluster, names, state, requestFields);
        facts.addBefore(step, request);
        facts.add("(ended epoch)", transactions.repeatsEnd(request));
        transactions.beforeSending(request);
        if (requestFields.keySet().stream().anyMatch(field -> field.endsWith("transactional_id"))) {
            connections.disconnectOthers(key); // A producer never returns to an older connection.
        }
        var response = sendWithRetries(step, key, request, body);
        boolean succeeded = response.containsValue(Errors.NONE.name());
        if (succeeded
                && request instanceof ConsumerGroupHeartbeatRequestData join
                && join.subscribedTopicRegex() != null
                && join.memberEpoch() == 0) {
            response = awaitRegexResolution(step, key, join);
        }
        if (succeeded && request instanceof ShareGroupHeartbeatRequestData) {
            var received = state.shares().assignments().get(step.client());
            response = awaitSharePartitions(step, key, response);
            if (Objects.equals(received, state.shares().assignments().get(step.client()))) {
                requestFields.put("(final assignment)", "true");
            }
        }
        state.shares().addFacts(step.key(), requestFields);
        facts.addAfter(step.client(), request, response, key.node());
        facts.add(
                "(unchanged tasks)",
                step.key() == ApiKeys.STREAMS_GROUP_HEARTBEAT
                        && thread.assigned().equals(state.streams().get(step.client()).assigned()));
        facts.add(
                "(second revocation)",
                step.key() == ApiKeys.STREAMS_GROUP_HEARTBEAT
                        && thread.assigned().lacksAnyOf(thread.owned())
                        && state.streams()
                                .get(step.client())
                                .assigned()
                                .lacksAnyOf(thread.assigned()));
        // The broker mutes a throttled connection for some time, and a handshake starts a
        // re-authentication.
        if (response.containsValue(MessageFields.THROTTLED)
                || step.key() == ApiKeys.SASL_HANDSHAKE) {
            connections.disconnect(key);
        } else if (isReference
                && (OtherErrors.hasError(response)
                        || (succeeded && step.key() == ApiKeys.DELETE_TOPICS))) {
            new OtherErrors(facts, connections.get(key), key.node()).addFor(request, response);
            facts.add("(also PRODUCER_FENCED)", transactions.endsInOtherEpoch(request));
        }
        var divergence =
                transactions
                        .divergenceAfter(request, succeeded)
                        .or(() -> state.shares().divergenceAfter(step.key()))
                        .or(() -> state.streams().divergenceAfter(step.key()));
        if (isReference && ShareClients.endedBeforeLoading(request, response)) {
            divergence = Optional.of("slower than a share fetch's wait");
        }
        if (step.key() == ApiKeys.JOIN_GROUP
                && groupState.equals(Optional.of("Empty"))
                && !succeeded
                && !response.containsValue(Errors.MEMBER_ID_REQUIRED.name())) {
            divergence = Optional.of("rejected JoinGroup for an empty consumer group");
        }
        if (succeeded
                && request instanceof AlterPartitionReassignmentsRequestData reassignments
                && repeatsPartition(reassignments)) {
            divergence = Optional.of("a partition is reassigned twice in one request");
        }
        awaitEffects(step, request, succeeded);
        if (request instanceof MetadataRequestData metadata && metadata.allowAutoTopicCreation()) {
            response = new LinkedHashMap<>(response);
            response.put("(topics afterwards)", awaitAutoCreation(request).toString());
        }
        if (state.streams().hasSkippedSecondCreation()) {
            response = new LinkedHashMap<>(response);
            response.put("(not created again)", "true");
        }
        if (requestFields.containsKey("group_id")
                && response.values().stream().anyMatch(ERRORS_AFTER_GROUP_CREATION::contains)) {
            cluster.awaitCreatedGroup(names.onWire(requestFields.get("group_id")));
        }
        var targets = targets(step);
        if (succeeded && request instanceof StreamsGroupHeartbeatRequestData heartbeat) {
            streamsFacts.onHeartbeat(step.client(), heartbeat, targets, facts);
        } else if (!succeeded
                && state.streams().hasHadMembers()
                && (step.key() == ApiKeys.OFFSET_COMMIT
                        || step.key() == ApiKeys.TXN_OFFSET_COMMIT)) {
            streamsFacts.onRejectedCommit(facts);
        }
        return new RecordedExchange(step, requestFields, response, targets, divergence);
    }

    private static boolean repeatsPartition(AlterPartitionReassignmentsRequestData request) {
        var partitions =
                request.topics().stream()
                        .flatMap(topic ->
                                topic.partitions().stream()
                                        .map(partition ->
                                                new TopicPartition(
                                                        topic.name(), partition.partitionIndex())))
                        .toList();
        return Set.copyOf(partitions).size() < partitions.size();
    }

    private Map<String, String> sendWithRetries(
            RequestStep step, ClientConnections.Key key, ApiMessage request, ByteBuffer body) {
        long deadlineNs = deadlineNs();
        var response = sendAndReceive(step, key, request, body);
        while (response.values().stream().anyMatch(RETRIABLE::contains)
                && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(RETRY_NS);
            response = sendAndReceive(step, key, request, body);
        }
        return response;
    }

    private static long deadlineNs() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    }

    /// Kafka resolves a regular expression in the background. The member repeats its heartbeat
    /// until the group has partitions, if its user can see a matching topic.
    ///
    /// @return the response to the last heartbeat
    private Map<String, String> awaitRegexResolution(
            RequestStep step, ClientConnections.Key key, ConsumerGroupHeartbeatRequestData join) {
        var visible =
                (MetadataResponseData)
                        connections
                                .get(key)
                                .sendAndReceive(ApiKeys.METADATA, ownTopics(), (short) 12);
        boolean hasMatch =
                visible.topics().stream()
                        .anyMatch(topic ->
                                topic.errorCode() == 0
                                        && topic.name().matches(join.subscribedTopicRegex()));
        long deadlineNs = deadlineNs();
        Map<String, String> response;
        do {
            LockSupport.parkNanos(RETRY_NS);
            var member = state.consumers().get(names.withoutPrefix(join.groupId()), step.client());
            var repeated =
                    join.duplicate()
                            .setMemberEpoch(member.epoch())
                            .setTopicPartitions(member.assigned());
            response =
                    sendAndReceive(
                            step,
                            key,
                            repeated,
                            MessageUtil.toByteBufferAccessor(repeated, step.version()).buffer());
        } while (hasMatch
                && targets(step).partitions().isEmpty()
                && System.nanoTime() - deadlineNs < 0);
        return response;
    }

    /// Repeats the heartbeat of a share group's member until it has its assignment.
    private Map<String, String> awaitSharePartitions(
            RequestStep step, ClientConnections.Key key, Map<String, String> response) {
        long deadlineNs = deadlineNs();
        boolean isInitialized;
        do {
            LockSupport.parkNanos(RETRY_NS);
            isInitialized = state.shares().isInitialized(step.client(), cluster);
            state.shares()
                    .nextHeartbeat(step.client())
                    .ifPresent(next ->
                            sendAndReceive(
                                    step,
                                    key,
                                    next,
                                    MessageUtil.toByteBufferAccessor(next, step.version())
                                            .buffer()));
        } while (!isInitialized && System.nanoTime() - deadlineNs < 0);
        state.shares()
                .refreshAssignments((client, next) ->
                        connections
                                .get(new ClientConnections.Key(client, key.user(), key.node()))
                                .sendAndReceive(step.key(), next, step.version()));
        var result = new LinkedHashMap<>(response);
        result.put("(assigned partitions)", state.shares().assignedPartitions().toString());
        return result;
    }

    /// Returns the state of the group that a request joins, if it has been a consumer group, or
    /// `Former` if it no longer is one.
    private Optional<String> stateBeforeJoin(RequestStep step, ApiMessage request) {
        boolean joins =
                request instanceof JoinGroupRequestData
                        || (request instanceof ConsumerGroupHeartbeatRequestData heartbeat
                                && heartbeat.memberEpoch() == 0);
        if (joins
                && step.about() instanceof About.Group(var group)
                && state.consumers().hasHadMembers(group)) {
            var groupState = cluster.describeConsumerGroup(names.onWire(group)).groupState();
            return Optional.of(groupState.isEmpty() ? "Former" : groupState);
        }
        return Optional.empty();
    }

    private DescribedTargetAssignment targets(RequestStep step) {
        if (step.key() == ApiKeys.STREAMS_GROUP_HEARTBEAT) {
            return state.streams().targets(cluster);
        }
        return step.about() instanceof About.Group(var group)
                        && state.consumers().hasHadMembers(group)
                ? DescribedTargetAssignment.of(cluster, names, group)
                : DescribedTargetAssignment.NONE;
    }

    private Map<String, String> sendAndReceive(
            RequestStep step, ClientConnections.Key key, ApiMessage request, ByteBuffer body) {
        var authenticationError = connections.connect(key);
        if (authenticationError != Errors.NONE) {
            return Map.of("", "(authentication failed: " + authenticationError.name() + ")");
        }
        var connection = connections.get(key);
        var peers = peers(step.client(), request, key.node());
        long initialWaitMs = peers.map(each -> each.initialWaitMs(request)).orElse(0L);
        int id = connection.send(step.key(), step.version(), body);
        boolean expectsResponse = !(request instanceof ProduceRequestData sent && sent.acks() == 0);
        if (!expectsResponse) {
            id = connection.send(ApiKeys.API_VERSIONS, new ApiVersionsRequestData(), (short) 0);
        }
        try {
            peers.ifPresent(each -> awaitPeers(each, connection, initialWaitMs));
            var response = connection.receive(id, TIMEOUT_MS);
            if (response.isPresent()) {
                return expectsResponse
                        ? readResponse(step, request, response.get())
                        : Map.of("", RecordedExchange.NO_RESPONSE_EXPECTED);
            }
        } catch (SocketTimeoutException e) {
            connections.disconnect(key);
            return Map.of("", RecordedExchange.TIMED_OUT);
        }
        connections.disconnect(key);
        return Map.of("", RecordedExchange.CLOSED);
    }

    /// Returns the index of the leader or coordinator that handles requests about the subject.
    private int responsibleNode(About subject) {
        return switch (subject) {
            case About.Cluster() -> 0;
            case About.Partition(var topic, var index) -> state.leader(topic, index) - 1;
            case About.Group(var group) ->
                    cluster.coordinator(CoordinatorType.GROUP, names.onWire(group));
            case About.Transaction(var id) ->
                    cluster.coordinator(CoordinatorType.TRANSACTION, names.onWire(id));
        };
    }

    private Map<String, String> readResponse(
            RequestStep step, ApiMessage request, ByteBuffer response) {
        var key = step.key();
        short version = step.version();
        ResponseHeader.parse(response, key.responseHeaderVersion(version));
        var typed =
                AbstractResponse.parseResponse(
                        key, new ByteBufferAccessor(response.duplicate()), version);
        state.onResponse(step.client(), request, typed.data());
        return MessageFields.of(
                key.messageType.responseSchemas()[version].read(response), names, times);
    }

    /// Returns the other members of the group if the request may wait for them.
    private Optional<ClassicGroupPeers> peers(String client, ApiMessage request, int node) {
        var group =
                switch (request) {
                    case JoinGroupRequestData join -> join.groupId();
                    case SyncGroupRequestData sync -> sync.groupId();
                    default -> null;
                };
        return Optional.ofNullable(group)
                .map(onWire ->
                        new ClassicGroupPeers(
                                state,
                                each ->
                                        connections.get(
                                                new ClientConnections.Key(
                                                        each, RequestStep.SUPER_USER, node)),
                                each ->
                                        connections.disconnect(
                                                new ClientConnections.Key(
                                                        each, RequestStep.SUPER_USER, node)),
                                names.withoutPrefix(onWire),
                                client));
    }

    private static void awaitPeers(
            ClassicGroupPeers peers, RawClientConnection waiting, long initialWaitMs) {
        if (waiting.hasResponse(initialWaitMs)) {
            return;
        }
        for (int i = 0; i < TIMEOUT_MS / PEER_POLL_MS; i++) {
            peers.advanceRebalance();
            if (waiting.hasResponse(PEER_POLL_MS)) {
                peers.readRemainingResponses();
                return;
            }
        }
    }

    /// Waits for the request's asynchronous effects, so that the next response does not depend on
    /// timing.
    private void awaitEffects(RequestStep step, ApiMessage request, boolean succeeded) {
        if (succeeded) {
            transactions.onSuccess(request, step.version());
            hasAcls |= step.key() == ApiKeys.CREATE_ACLS;
        }
        if (succeeded && ShareClients.closesSession(request)) {
            LockSupport.parkNanos(SESSION_RELEASE_NS);
        }
        // A request that fails for one user can still change another.
        if (CREDENTIAL_CHANGES.contains(step.key())) {
            cluster.awaitMetadataPropagation();
            connections.disconnectUsers();
        }
        if (state.streams().awaitInternalTopics(cluster)
                || (succeeded && METADATA_CHANGES.contains(step.key()))) {
            if (step.key() == ApiKeys.ALTER_PARTITION_REASSIGNMENTS) {
                cluster.awaitReassignments();
            }
            cluster.awaitMetadataPropagation();
            state.onResponse(
                    "", request, cluster.sendAndReceive(ApiKeys.METADATA, ownTopics(), (short) 12));
        }
        state.takeAppended()
                .forEach((partition, end) ->
                        cluster.awaitReplicas(
                                names.onWire(partition.topic()), partition.index(), end));
    }

    /// Kafka creates topics after its response. Returns the partition counts of the sequence's
    /// topics once it has.
    private Map<String, Integer> awaitAutoCreation(ApiMessage request) {
        cluster.awaitMetadataPropagation();
        var response =
                (MetadataResponseData)
                        cluster.sendAndReceive(ApiKeys.METADATA, ownTopics(), (short) 12);
        state.onResponse("", request, response);
        var counts = new TreeMap<String, Integer>();
        response.topics()
                .forEach(topic ->
                        counts.put(names.withoutPrefix(topic.name()), topic.partitions().size()));
        return counts;
    }

    private MetadataRequestData ownTopics() {
        return new MetadataRequestData()
                .setTopics(
                        TOPICS.stream()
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
            cluster.sendAndReceive(ApiKeys.DELETE_ACLS, AclSteps.deleteAll(state), (short) 3);
        }
        cluster.deleteTopics(TOPICS.stream().map(names::onWire).toList());
        for (var group : GROUPS) {
            var members =
                    Stream.concat(
                                    state.members(group).values().stream()
                                            .map(SequenceState.Member::id),
                                    state.consumers().ids(group).stream())
                            .toList();
            if (!members.isEmpty()) {
                cluster.leaveGroup(names.onWire(group), members);
            }
        }
        state.streams().leaveAll(cluster);
        state.shares().leaveAll(cluster);
        cluster.deleteGroups(GROUPS.stream().map(names::onWire).toList());
    }
}
