package io.moldau.chaos.differential;

import io.moldau.chaos.differential.StepGenerator.Versions;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.utils.Utils;

/// The admin connections to a running cluster whose responses are compared. Not thread-safe.
final class ComparedCluster implements AutoCloseable {
    /// The number of partitions of `__consumer_offsets` and of `__transaction_state`.
    static final int COORDINATORS = 4;

    private static final long TIMEOUT_NS = Duration.ofMinutes(5).toNanos();
    private static final short FOLLOWER_FETCH_VERSION = 11;
    private static final byte TOPIC = ConfigResource.Type.TOPIC.id();

    /// A topic whose `retention.ms` is incremented to detect that metadata has propagated. Its name
    /// has the prefix of sequence 0, which is never run, so comparisons ignore it.
    private final String markerTopic = "s0-settled-" + MARKER_TOPIC_IDS.incrementAndGet();

    private static final AtomicInteger MARKER_TOPIC_IDS = new AtomicInteger();

    private static final String MARKER_SETTING = "retention.ms";

    private final String name;
    private final List<Integer> ports;
    private final List<Integer> saslPorts;
    private final List<RawClientConnection> connections;
    private long markerValue = System.currentTimeMillis();

    /// @param name the name of the cluster in error messages
    ComparedCluster(String name, ClusterListenerPorts listeners) {
        this.name = name;
        this.ports = listeners.plaintext();
        this.saslPorts = listeners.sasl();
        this.connections =
                ports.stream().map(port -> new RawClientConnection(port, "settle")).toList();
        var topics = new CreateTopicsRequestData.CreatableTopicCollection();
        topics.add(
                new CreateTopicsRequestData.CreatableTopic()
                        .setName(markerTopic)
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1));
        topics.add(coordinatorTopic(Topic.GROUP_METADATA_TOPIC_NAME));
        topics.add(coordinatorTopic(Topic.TRANSACTION_STATE_TOPIC_NAME));
        connections
                .getFirst()
                .sendAndReceive(
                        ApiKeys.CREATE_TOPICS,
                        new CreateTopicsRequestData().setTopics(topics),
                        (short) 5);
        awaitMetadataPropagation();
        awaitCoordinators();
        awaitTransactions();
    }

    /// Returns an internal topic whose leaders are coordinators, assigned to the same nodes in
    /// every cluster. Creating it again has no effect.
    private CreateTopicsRequestData.CreatableTopic coordinatorTopic(String internalTopic) {
        var topic =
                new CreateTopicsRequestData.CreatableTopic()
                        .setName(internalTopic)
                        .setNumPartitions(-1)
                        .setReplicationFactor((short) -1);
        for (int i = 0; i < COORDINATORS; i++) {
            topic.assignments()
                    .add(
                            new CreateTopicsRequestData.CreatableReplicaAssignment()
                                    .setPartitionIndex(i)
                                    .setBrokerIds(List.of(1 + i % ports.size())));
        }
        return topic;
    }

    /// Waits for the group coordinators, which load some time after their topic is created.
    private void awaitCoordinators() {
        long startNs = System.nanoTime();
        for (var connection : connections) {
            connection.sendAndReceive(
                    ApiKeys.FIND_COORDINATOR,
                    new FindCoordinatorRequestData().setKey("g"),
                    (short) 2);
            while (((ListGroupsResponseData)
                                    connection.sendAndReceive(
                                            ApiKeys.LIST_GROUPS,
                                            new ListGroupsRequestData(),
                                            (short) 2))
                            .errorCode()
                    != 0) {
                backOff(startNs, "timed out loading the group coordinators");
            }
        }
    }

    /// A new Moldau cluster serves transactions, users and consumer groups once it has finalized
    /// its feature level.
    private void awaitTransactions() {
        long startNs = System.nanoTime();
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(markerTopic)
                        .setTransactionTimeoutMs(TransactionTracker.LONG_TIMEOUT_MS);
        while (((InitProducerIdResponseData)
                                sendToCoordinator(
                                        CoordinatorType.TRANSACTION,
                                        markerTopic,
                                        ApiKeys.INIT_PRODUCER_ID,
                                        request,
                                        (short) 4))
                        .errorCode()
                != 0) {
            backOff(startNs, "timed out enabling transactions");
        }
    }

    private void backOff(long startNs, String timeoutMessage) {
        if (System.nanoTime() - startNs > TIMEOUT_NS) {
            throw new IllegalStateException(name + " " + timeoutMessage);
        }
        LockSupport.parkNanos(2_000_000);
    }

    String name() {
        return name;
    }

    List<Integer> ports() {
        return ports;
    }

    List<Integer> saslPorts() {
        return saslPorts;
    }

    /// Returns the advertised version ranges of the APIs that kafka-clients also knows.
    Map<ApiKeys, Versions> versions() {
        var response =
                (ApiVersionsResponseData)
                        connections
                                .getFirst()
                                .sendAndReceive(
                                        ApiKeys.API_VERSIONS,
                                        new ApiVersionsRequestData(),
                                        (short) 0);
        var versions = new EnumMap<ApiKeys, Versions>(ApiKeys.class);
        for (var api : response.apiKeys()) {
            if (ApiKeys.hasId(api.apiKey())) {
                var key = ApiKeys.forId(api.apiKey());
                // Produce is advertised from v0 for compatibility with old clients, but supported
                // only from v3.
                short from = (short) Math.max(api.minVersion(), key.oldestVersion());
                versions.put(key, new Versions(from, api.maxVersion()));
            }
        }
        return versions;
    }

    /// Waits until every node has applied all earlier metadata changes. Kafka responds before that.
    ///
    /// A node applies metadata one batch at a time. If it shows a change that was requested after a
    /// previous change became visible, it has finished applying everything before that previous
    /// change.
    void awaitMetadataPropagation() {
        advanceMarker();
        advanceMarker();
    }

    /// Waits until no partition reassignment is in progress.
    void awaitReassignments() {
        long startNs = System.nanoTime();
        var all = new ListPartitionReassignmentsRequestData().setTimeoutMs(10_000).setTopics(null);
        while (!((ListPartitionReassignmentsResponseData)
                        sendAndReceive(ApiKeys.LIST_PARTITION_REASSIGNMENTS, all, (short) 0))
                .topics()
                .isEmpty()) {
            backOff(startNs, "timed out completing partition reassignments");
        }
    }

    private void advanceMarker() {
        var value = Long.toString(++markerValue);
        var change =
                new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(TOPIC)
                        .setResourceName(markerTopic);
        change.configs()
                .add(
                        new AlterConfigsRequestData.AlterableConfig()
                                .setName(MARKER_SETTING)
                                .setValue(value));
        var changes = new AlterConfigsRequestData.AlterConfigsResourceCollection();
        changes.add(change);
        connections
                .getFirst()
                .sendAndReceive(
                        ApiKeys.ALTER_CONFIGS,
                        new AlterConfigsRequestData().setResources(changes),
                        (short) 2);
        long startNs = System.nanoTime();
        for (var connection : connections) {
            while (!readMarker(connection).equals(value)) {
                backOff(startNs, "timed out propagating metadata");
            }
        }
    }

    private String readMarker(RawClientConnection connection) {
        var resource =
                new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(TOPIC)
                        .setResourceName(markerTopic)
                        .setConfigurationKeys(List.of(MARKER_SETTING));
        var response =
                (DescribeConfigsResponseData)
                        connection.sendAndReceive(
                                ApiKeys.DESCRIBE_CONFIGS,
                                new DescribeConfigsRequestData().setResources(List.of(resource)),
                                (short) 4);
        return response.results().getFirst().configs().stream()
                .map(DescribeConfigsResponseData.DescribeConfigsResourceResult::value)
                .findFirst()
                .orElse("");
    }

    /// Sends a request to the first node, as a super user, and waits for the response.
    ApiMessage sendAndReceive(ApiKeys key, ApiMessage request, short version) {
        return connections.getFirst().sendAndReceive(key, request, version);
    }

    /// Sends a request to the node with this index, as a super user.
    ApiMessage sendAndReceive(int node, ApiKeys key, ApiMessage request, short version) {
        return connections.get(node).sendAndReceive(key, request, version);
    }

    /// Sends a request to the coordinator of a group or a transactional id, as a super user.
    ApiMessage sendToCoordinator(
            CoordinatorType type,
            String keyOnWire,
            ApiKeys key,
            ApiMessage request,
            short version) {
        return sendAndReceive(coordinator(type, keyOnWire), key, request, version);
    }

    /// Returns the index of the node that coordinates a group or a transactional id.
    int coordinator(CoordinatorType type, String keyOnWire) {
        if (ports.size() == 1) {
            return 0;
        }
        var request = new FindCoordinatorRequestData().setKey(keyOnWire).setKeyType(type.id());
        var response =
                (FindCoordinatorResponseData)
                        sendAndReceive(ApiKeys.FIND_COORDINATOR, request, (short) 2);
        return Math.max(0, response.nodeId() - 1);
    }

    ConsumerGroupDescribeResponseData.DescribedGroup describeConsumerGroup(String onWire) {
        var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(onWire));
        var response =
                (ConsumerGroupDescribeResponseData)
                        sendToCoordinator(
                                CoordinatorType.GROUP,
                                onWire,
                                ApiKeys.CONSUMER_GROUP_DESCRIBE,
                                request,
                                (short) 1);
        return response.groups().getFirst();
    }

    void deleteTopics(List<String> onWire) {
        sendAndReceive(
                ApiKeys.DELETE_TOPICS,
                new DeleteTopicsRequestData().setTopicNames(onWire).setTimeoutMs(10_000),
                (short) 5);
    }

    void leaveGroup(String onWire, List<String> members) {
        var leaving = members.stream().map(id -> new MemberIdentity().setMemberId(id)).toList();
        connections
                .get(coordinator(CoordinatorType.GROUP, onWire))
                .sendAndReceive(
                        ApiKeys.LEAVE_GROUP,
                        new LeaveGroupRequestData().setGroupId(onWire).setMembers(leaving),
                        (short) 3);
    }

    /// Sends the request to every node; each deletes the groups that it coordinates.
    void deleteGroups(List<String> onWire) {
        var request = new DeleteGroupsRequestData().setGroupsNames(onWire);
        connections.forEach(node -> node.sendAndReceive(ApiKeys.DELETE_GROUPS, request, (short) 1));
    }

    /// Waits until the coordinator shows a group that a rejected request has created. Kafka does so
    /// only after its next write to the group's partition, which this method causes by creating and
    /// deleting another group.
    void awaitCreatedGroup(String groupOnWire) {
        int partition = Utils.abs(groupOnWire.hashCode()) % COORDINATORS;
        var other =
                IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> markerTopic + "-" + i)
                        .filter(id -> Utils.abs(id.hashCode()) % COORDINATORS == partition)
                        .findFirst()
                        .orElseThrow();
        var join = new JoinGroupRequestData().setGroupId(other).setSessionTimeoutMs(60_000);
        sendToCoordinator(CoordinatorType.GROUP, other, ApiKeys.JOIN_GROUP, join, (short) 3);
        deleteGroups(List.of(other));
    }

    /// Waits until a partition's records up to `end` can be read from all its replicas.
    void awaitReplicas(String topicOnWire, int partition, long end) {
        long startNs = System.nanoTime();
        for (var node : connections) {
            while (isBehind(node, topicOnWire, partition, end)) {
                backOff(startNs, "timed out replicating " + topicOnWire + "-" + partition);
            }
        }
    }

    private static boolean isBehind(
            RawClientConnection node, String topicOnWire, int partition, long end) {
        var fetchPartition = new FetchRequestData.FetchPartition().setPartition(partition);
        var topic =
                new FetchRequestData.FetchTopic()
                        .setTopic(topicOnWire)
                        .setPartitions(List.of(fetchPartition));
        var response =
                (FetchResponseData)
                        node.sendAndReceive(
                                ApiKeys.FETCH,
                                new FetchRequestData().setTopics(List.of(topic)),
                                FOLLOWER_FETCH_VERSION);
        var partitionData = response.responses().getFirst().partitions().getFirst();
        return partitionData.errorCode() == Errors.NONE.code()
                && partitionData.highWatermark() < end;
    }

    @Override
    public void close() {
        connections.forEach(RawClientConnection::close);
    }
}
