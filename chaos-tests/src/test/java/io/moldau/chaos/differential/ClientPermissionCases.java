package io.moldau.chaos.differential;

import static io.moldau.chaos.differential.AclGrant.cluster;
import static io.moldau.chaos.differential.AclGrant.group;
import static io.moldau.chaos.differential.AclGrant.topic;
import static io.moldau.chaos.differential.AclGrant.transactionalId;
import static io.moldau.chaos.differential.PermissionCase.needs;
import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// The permission cases for producer and consumer requests. They name a resource that the client
/// may access (`open`) and one that it may not (`shut`). An authorized request changes nothing that
/// later cases depend on.
final class ClientPermissionCases {
    private ClientPermissionCases() {}

    static List<PermissionCase> all() {
        return Stream.of(records(), groups(), transactions()).flatMap(List::stream).toList();
    }

    private static List<PermissionCase> records() {
        return List.of(
                needs(9, produce(null), topic(WRITE, "shut")),
                needs(13, ApiKeys.PRODUCE, ClientPermissionCases::produce, topic(WRITE, "shut")),
                needs(
                                9,
                                produceInTransaction(),
                                transactionalId(WRITE, "shut"),
                                topic(WRITE, "shut"))
                        .onlyDenied(),
                needs(12, ApiKeys.FETCH, ids -> fetch(null), topic(READ, "shut")),
                needs(17, ApiKeys.FETCH, ClientPermissionCases::fetch, topic(READ, "shut"))
                        .or(topic(DESCRIBE, "shut")),
                needs(7, listOffsets(), topic(DESCRIBE, "shut")),
                needs(4, offsetForLeaderEpoch(), topic(DESCRIBE, "shut"))
                        .or(cluster(CLUSTER_ACTION)),
                needs(2, deleteRecords(), topic(DELETE, "shut")),
                needs(0, describeProducers(), topic(READ, "shut")));
    }

    private static ProduceRequestData produce(@Nullable Function<String, Uuid> ids) {
        var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(5_000);
        for (var name : AuthorizerTestCluster.NAMES) {
            var topic =
                    new TopicProduceData()
                            .setPartitionData(
                                    records(MemoryRecords.withRecords(Compression.NONE, record())));
            request.topicData()
                    .add(ids == null ? topic.setName(name) : topic.setTopicId(ids.apply(name)));
        }
        return request;
    }

    private static ProduceRequestData produceInTransaction() {
        var records =
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, 77, (short) 0, 0, record());
        var request = new ProduceRequestData().setTransactionalId("shut").setAcks((short) -1);
        request.topicData()
                .add(new TopicProduceData().setName("shut").setPartitionData(records(records)));
        return request;
    }

    private static SimpleRecord record() {
        return new SimpleRecord("x".getBytes(StandardCharsets.UTF_8));
    }

    private static List<PartitionProduceData> records(MemoryRecords records) {
        return List.of(new PartitionProduceData().setRecords(records));
    }

    private static FetchRequestData fetch(@Nullable Function<String, Uuid> ids) {
        return new FetchRequestData()
                .setSessionEpoch(-1)
                .setMaxBytes(1_000_000)
                .setTopics(
                        PermissionCase.forBoth(name -> {
                            var topic =
                                    new FetchTopic()
                                            .setPartitions(
                                                    List.of(
                                                            new FetchPartition()
                                                                    .setPartitionMaxBytes(
                                                                            100_000)));
                            return ids == null
                                    ? topic.setTopic(name)
                                    : topic.setTopicId(ids.apply(name));
                        }));
    }

    private static ListOffsetsRequestData listOffsets() {
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(
                        PermissionCase.forBoth(name ->
                                new ListOffsetsTopic()
                                        .setName(name)
                                        .setPartitions(
                                                List.of(
                                                        new ListOffsetsPartition()
                                                                .setTimestamp(-2)))));
    }

    private static OffsetForLeaderEpochRequestData offsetForLeaderEpoch() {
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        AuthorizerTestCluster.NAMES.forEach(name ->
                request.topics()
                        .add(
                                new OffsetForLeaderTopic()
                                        .setTopic(name)
                                        .setPartitions(List.of(new OffsetForLeaderPartition()))));
        return request;
    }

    private static DeleteRecordsRequestData deleteRecords() {
        return new DeleteRecordsRequestData()
                .setTopics(
                        PermissionCase.forBoth(name ->
                                new DeleteRecordsTopic()
                                        .setName(name)
                                        .setPartitions(List.of(new DeleteRecordsPartition()))))
                .setTimeoutMs(5_000);
    }

    private static DescribeProducersRequestData describeProducers() {
        var request = new DescribeProducersRequestData();
        AuthorizerTestCluster.NAMES.forEach(name ->
                request.topics()
                        .add(
                                new DescribeProducersRequestData.TopicRequest()
                                        .setName(name)
                                        .setPartitionIndexes(List.of(0))));
        return request;
    }

    private static List<PermissionCase> groups() {
        return List.of(
                needs(3, new FindCoordinatorRequestData().setKey("shut"), group(DESCRIBE, "shut")),
                needs(
                        4,
                        new FindCoordinatorRequestData()
                                .setCoordinatorKeys(PermissionCase.forBoth(id -> id)),
                        group(DESCRIBE, "shut")),
                needs(
                        4,
                        new FindCoordinatorRequestData()
                                .setKeyType((byte) 1)
                                .setCoordinatorKeys(PermissionCase.forBoth(id -> id)),
                        transactionalId(DESCRIBE, "shut")),
                needs(5, joinGroup(), group(READ, "shut")),
                needs(
                        5,
                        new SyncGroupRequestData()
                                .setGroupId("shut")
                                .setMemberId("m")
                                .setProtocolType("consumer")
                                .setProtocolName("range"),
                        group(READ, "shut")),
                needs(
                        4,
                        new HeartbeatRequestData().setGroupId("shut").setMemberId("m"),
                        group(READ, "shut")),
                needs(
                        4,
                        new LeaveGroupRequestData()
                                .setGroupId("shut")
                                .setMembers(List.of(new MemberIdentity().setMemberId("m"))),
                        group(READ, "shut")),
                needs(
                        8,
                        ApiKeys.OFFSET_COMMIT,
                        _ -> commit(null),
                        group(READ, "shut"),
                        topic(READ, "shut")),
                needs(
                        10,
                        ApiKeys.OFFSET_COMMIT,
                        ids -> commit(ids),
                        group(READ, "shut"),
                        topic(READ, "shut")),
                needs(7, fetchOffsets(true), group(DESCRIBE, "shut"), topic(DESCRIBE, "shut")),
                needs(7, fetchOffsets(false), group(DESCRIBE, "shut"), topic(DESCRIBE, "shut")),
                needs(8, fetchOffsets(null), group(DESCRIBE, "shut"), topic(DESCRIBE, "shut")),
                needs(
                        10,
                        ApiKeys.OFFSET_FETCH,
                        ids -> fetchOffsets(ids),
                        group(DESCRIBE, "shut"),
                        topic(DESCRIBE, "shut")),
                needs(
                        0,
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId("shut")
                                .setMemberId("m")
                                .setMemberEpoch(1)
                                .setSubscribedTopicNames(PermissionCase.forBoth(name -> name)),
                        group(READ, "shut"),
                        topic(DESCRIBE, "shut")),
                needs(
                        0,
                        new ConsumerGroupDescribeRequestData()
                                .setGroupIds(List.of("none", "open"))
                                .setIncludeAuthorizedOperations(true),
                        group(DESCRIBE, "none")),
                needs(0, deleteOffsets(), group(DELETE, "shut"), topic(READ, "shut")).onlyDenied(),
                needs(4, new ListGroupsRequestData(), group(DESCRIBE, "shut"))
                        .or(cluster(DESCRIBE)),
                needs(
                                5,
                                new DescribeGroupsRequestData()
                                        .setGroups(PermissionCase.forBoth(id -> id))
                                        .setIncludeAuthorizedOperations(true),
                                group(DESCRIBE, "shut"))
                        .or(group(ALL, "shut")),
                needs(
                                2,
                                new DeleteGroupsRequestData()
                                        .setGroupsNames(List.of("shut", "none")),
                                group(DELETE, "none"),
                                group(DELETE, "shut"))
                        .onlyDenied());
    }

    private static JoinGroupRequestData joinGroup() {
        var request =
                new JoinGroupRequestData()
                        .setGroupId("shut")
                        .setSessionTimeoutMs(10_000)
                        .setRebalanceTimeoutMs(10_000)
                        .setProtocolType("consumer");
        request.protocols().add(new JoinGroupRequestProtocol().setName("range"));
        return request;
    }

    private static OffsetCommitRequestData commit(@Nullable Function<String, Uuid> ids) {
        return new OffsetCommitRequestData()
                .setGroupId("shut")
                .setTopics(
                        PermissionCase.forBoth(name -> {
                            var topic =
                                    new OffsetCommitRequestTopic()
                                            .setPartitions(
                                                    List.of(
                                                            new OffsetCommitRequestPartition()
                                                                    .setCommittedMetadata("")));
                            return ids == null
                                    ? topic.setName(name)
                                    : topic.setTopicId(ids.apply(name));
                        }));
    }

    private static OffsetFetchRequestData fetchOffsets(boolean named) {
        return new OffsetFetchRequestData()
                .setGroupId("shut")
                .setTopics(
                        named
                                ? PermissionCase.forBoth(name ->
                                        new OffsetFetchRequestTopic()
                                                .setName(name)
                                                .setPartitionIndexes(List.of(0)))
                                : null);
    }

    /// Fetches all offsets of the group `open`, and the offsets of the named topics for the group
    /// `shut`.
    private static OffsetFetchRequestData fetchOffsets(@Nullable Function<String, Uuid> ids) {
        return new OffsetFetchRequestData()
                .setGroups(
                        List.of(
                                new OffsetFetchRequestGroup().setGroupId("open").setTopics(null),
                                new OffsetFetchRequestGroup()
                                        .setGroupId("shut")
                                        .setTopics(
                                                PermissionCase.forBoth(name -> {
                                                    var topic =
                                                            new OffsetFetchRequestTopics()
                                                                    .setPartitionIndexes(
                                                                            List.of(0));
                                                    return ids == null
                                                            ? topic.setName(name)
                                                            : topic.setTopicId(ids.apply(name));
                                                }))));
    }

    private static OffsetDeleteRequestData deleteOffsets() {
        var request = new OffsetDeleteRequestData().setGroupId("shut");
        AuthorizerTestCluster.NAMES.forEach(name ->
                request.topics()
                        .add(
                                new OffsetDeleteRequestTopic()
                                        .setName(name)
                                        .setPartitions(
                                                List.of(new OffsetDeleteRequestPartition()))));
        return request;
    }

    private static List<PermissionCase> transactions() {
        return List.of(
                needs(
                        4,
                        new InitProducerIdRequestData()
                                .setTransactionalId("shut")
                                .setTransactionTimeoutMs(10_000),
                        transactionalId(WRITE, "shut")),
                needs(4, new InitProducerIdRequestData().setTransactionalId(null))
                        .or(topic(WRITE, "*").denied())
                        .or(topic(WRITE, "open").denied())
                        .or(topic(WRITE, "*").denied(), cluster(IDEMPOTENT_WRITE)),
                needs(3, addPartitions(), transactionalId(WRITE, "shut"), topic(WRITE, "shut"))
                        .onlyDenied(),
                needs(
                                3,
                                new AddOffsetsToTxnRequestData()
                                        .setTransactionalId("shut")
                                        .setGroupId("shut"),
                                transactionalId(WRITE, "shut"),
                                group(READ, "shut"))
                        .onlyDenied(),
                needs(
                                3,
                                commitInTransaction(),
                                transactionalId(WRITE, "shut"),
                                group(READ, "shut"),
                                topic(READ, "shut"))
                        .onlyDenied(),
                needs(
                                3,
                                new EndTxnRequestData().setTransactionalId("shut"),
                                transactionalId(WRITE, "shut"))
                        .onlyDenied(),
                needs(1, writeMarkers(), cluster(CLUSTER_ACTION)).onlyDenied(),
                needs(
                        0,
                        new DescribeTransactionsRequestData()
                                .setTransactionalIds(PermissionCase.forBoth(id -> id)),
                        transactionalId(DESCRIBE, "shut")),
                needs(0, new ListTransactionsRequestData(), transactionalId(DESCRIBE, "shut")));
    }

    private static AddPartitionsToTxnRequestData addPartitions() {
        var request = new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId("shut");
        AuthorizerTestCluster.NAMES.forEach(name ->
                request.v3AndBelowTopics()
                        .add(
                                new AddPartitionsToTxnTopic()
                                        .setName(name)
                                        .setPartitions(List.of(0))));
        return request;
    }

    private static TxnOffsetCommitRequestData commitInTransaction() {
        return new TxnOffsetCommitRequestData()
                .setTransactionalId("shut")
                .setGroupId("shut")
                .setTopics(
                        PermissionCase.forBoth(name ->
                                new TxnOffsetCommitRequestTopic()
                                        .setName(name)
                                        .setPartitions(
                                                List.of(
                                                        new TxnOffsetCommitRequestPartition()
                                                                .setCommittedMetadata("")))));
    }

    private static WriteTxnMarkersRequestData writeMarkers() {
        return new WriteTxnMarkersRequestData()
                .setMarkers(
                        List.of(
                                new WritableTxnMarker()
                                        .setProducerId(77)
                                        .setTopics(
                                                PermissionCase.forBoth(name ->
                                                        new WritableTxnMarkerTopic()
                                                                .setName(name)
                                                                .setPartitionIndexes(
                                                                        List.of(0))))));
    }
}
