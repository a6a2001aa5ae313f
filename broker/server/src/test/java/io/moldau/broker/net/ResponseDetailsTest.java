package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.env.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks details of a node's responses that the Java clients hide.
class ResponseDetailsTest {
    @TempDir static Path directory;
    private static InProcessNodes node;
    private static Admin admin;
    private static RawFrameClient client;

    @BeforeAll
    static void start() throws Exception {
        node =
                TestNodes.monitored(
                        directory,
                        Clock.system(),
                        Map.of(
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "allow.everyone.if.no.acl.found",
                                "true",
                                "group.initial.rebalance.delay.ms",
                                "0",
                                "offsets.topic.num.partitions",
                                "1"));
        admin = node.clients().admin();
        client = RawFrameClient.connect(Utils.getPort(node.bootstrap()));
        create("t", Map.of());
        node.clients().commit("first", "t", 0);
    }

    @AfterAll
    static void stop() {
        client.close();
        admin.close(Duration.ZERO);
        node.close();
    }

    @Test
    void acquiredRangesEndAtTheFirstBatchBoundaryAfterTheBatchSize() throws Exception {
        var topic = pollEmptyTopic("ranges");
        produce("ranges", 2, 2, 3, 1);

        var response = shareFetch("ranges", topic, 500);

        assertThat(response.responses().find(topic).partitions().getFirst().acquiredRecords())
                .extracting(range -> range.firstOffset() + "-" + range.lastOffset())
                .containsExactly("0-3", "4-6", "7-7");
    }

    @Test
    void aShareFetchForNoRecordsListsNoPartitions() throws Exception {
        var topic = pollEmptyTopic("none");

        assertThat(shareFetch("none", topic, 0).responses()).isEmpty();
    }

    @Test
    void everyClientGetsTheStartOffsetOfAnEmptySharePartition() throws Exception {
        pollEmptyTopic("idle");

        await().untilAsserted(
                        () -> assertThat(shareStartOffset("idle", "moldau-link-old")).isZero());
        assertThat(shareStartOffset("idle", "moldau-cli")).isZero();
        assertThat(shareStartOffset("idle", "adminclient-1")).isZero();
    }

    @Test
    void aGroupOutlastsItsOffsets() throws Exception {
        node.clients().commit("manual", "t", 0);

        admin.deleteConsumerGroupOffsets("manual", Set.of(new TopicPartition("t", 0))).all().get();

        assertThat(describeGroup("manual").groupState()).isEqualTo("Empty");
    }

    @Test
    void aRejectedJoinCreatesItsGroup() {
        send(3, join("rejected", "").setProtocolType(""), new JoinGroupResponseData());

        assertThat(describeGroup("rejected").groupState()).isEqualTo("Empty");
    }

    @Test
    void aMarkerHasTheTimestampTypeOfItsTopic() throws Exception {
        create("stamped", Map.of("message.timestamp.type", "LogAppendTime"));
        produce("stamped", "stamper", transactionalRecord(initProducer("stamper")));

        initProducer("stamper");

        var partition = new FetchPartition().setFetchOffset(1).setPartitionMaxBytes(1000);
        var request =
                new FetchRequestData()
                        .setTopics(
                                List.of(
                                        new FetchTopic()
                                                .setTopic("stamped")
                                                .setPartitions(List.of(partition))));
        var records =
                (MemoryRecords)
                        send(12, request, new FetchResponseData())
                                .responses()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .records();
        assertThat(records.batches())
                .singleElement()
                .matches(batch -> batch.isControlBatch() && batch.isValid())
                .matches(batch -> batch.timestampType() == TimestampType.LOG_APPEND_TIME);
    }

    @Test
    void aRebalancingMemberKeepsItsFirstClientIdAndItsAssignment() {
        var joined = send(3, join("classic", ""), new JoinGroupResponseData());
        var assignment =
                new SyncGroupRequestAssignment()
                        .setMemberId(joined.memberId())
                        .setAssignment(new byte[] {7});
        send(
                3,
                new SyncGroupRequestData()
                        .setGroupId("classic")
                        .setMemberId(joined.memberId())
                        .setGenerationId(joined.generationId())
                        .setAssignments(List.of(assignment)),
                new SyncGroupResponseData());

        var header = new RequestHeader(ApiKeys.JOIN_GROUP, (short) 3, "renamed", 1);
        client.send(
                Frames.withLength(
                        Utils.toArray(
                                new JoinGroupRequest(join("classic", joined.memberId()), (short) 3)
                                        .serializeWithHeader(header))));
        client.receiveCorrelationId();

        var group = describeGroup("classic");
        assertThat(group.groupState()).isEqualTo("CompletingRebalance");
        assertThat(group.members().getFirst().clientId()).isNotEqualTo("renamed");
        assertThat(group.members().getFirst().memberAssignment()).containsExactly(7);
    }

    @Test
    void aConsumerThatIsNamedTwiceLeavesTwice() {
        joinAsConsumer("twice");
        var member = new MemberIdentity().setMemberId("m");

        var response =
                send(
                        5,
                        new LeaveGroupRequestData()
                                .setGroupId("twice")
                                .setMembers(List.of(member, member)),
                        new LeaveGroupResponseData());

        assertThat(response.members()).hasSize(2).allMatch(each -> each.errorCode() == 0);
    }

    @Test
    void aJoinThatAConsumerGroupRejectsGetsNoMemberId() {
        joinAsConsumer("mixed");

        var response = send(9, join("mixed", "other"), new JoinGroupResponseData());

        assertThat(response.errorCode()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL.code());
        assertThat(response.memberId()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"-1, NONE", "-2, UNKNOWN_MEMBER_ID"})
    void onlyGenerationMinusOneCommitsToAConsumerGroupWithoutAMember(
            int generation, Errors expected) {
        joinAsConsumer("commits");
        var producer = initProducer("committer");
        var topic =
                new TxnOffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()));
        var request =
                new TxnOffsetCommitRequestData()
                        .setTransactionalId("committer")
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.producerEpoch())
                        .setGroupId("commits")
                        .setGenerationIdOrMemberEpoch(generation)
                        .setTopics(List.of(topic));

        var response = send(5, request, new TxnOffsetCommitResponseData());

        assertThat(response.topics().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(expected.code());
    }

    @Test
    void anUnknownTransactionalIdHasOnlyAnError() {
        var response =
                send(
                        0,
                        new DescribeTransactionsRequestData().setTransactionalIds(List.of("none")),
                        new DescribeTransactionsResponseData());

        assertThat(response.transactionStates())
                .containsExactly(
                        new TransactionState()
                                .setTransactionalId("none")
                                .setErrorCode(Errors.TRANSACTIONAL_ID_NOT_FOUND.code()));
    }

    @Test
    void rejectedTokenRequestsNameThePrincipalAndHaveNoTimestamps() {
        var created =
                send(
                        3,
                        new CreateDelegationTokenRequestData(),
                        new CreateDelegationTokenResponseData());
        var renewed =
                send(
                        2,
                        new RenewDelegationTokenRequestData(),
                        new RenewDelegationTokenResponseData());

        assertThat(created.principalName()).isEqualTo("ANONYMOUS");
        assertThat(created.expiryTimestampMs()).isEqualTo(-1);
        assertThat(renewed.expiryTimestampMs()).isEqualTo(-1);
    }

    @Test
    void aZeroTopicIdIsUnknownToAClientThatMayReadNoTopic() throws Exception {
        var topic =
                new OffsetCommitRequestTopic()
                        .setPartitions(List.of(new OffsetCommitRequestPartition()));

        var response =
                sendWithoutRead(
                        10,
                        new OffsetCommitRequestData().setGroupId("zero").setTopics(List.of(topic)),
                        new OffsetCommitResponseData());

        assertThat(response.topics().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
    }

    @Test
    void anOffsetDeleteThatFailsAsAWholeListsNoDeniedTopics() throws Exception {
        var request = new OffsetDeleteRequestData().setGroupId("missing");
        request.topics().add(new OffsetDeleteRequestTopic().setName("t"));

        var response = sendWithoutRead(0, request, new OffsetDeleteResponseData());

        assertThat(response)
                .isEqualTo(
                        new OffsetDeleteResponseData()
                                .setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()));
    }

    @Test
    void onlyTheLastEntryOfAPartitionDeletesRecords() throws Exception {
        create("trimmed", Map.of());
        produce("trimmed", 5);
        var request = new DeleteRecordsRequestData().setTimeoutMs(10_000);
        for (long offset : List.of(4L, 2L)) {
            request.topics()
                    .add(
                            new DeleteRecordsTopic()
                                    .setName("trimmed")
                                    .setPartitions(
                                            List.of(
                                                    new DeleteRecordsPartition()
                                                            .setOffset(offset))));
        }

        var response = send(2, request, new DeleteRecordsResponseData());

        assertThat(response.topics()).hasSize(1);
        assertThat(response.topics().find("trimmed").partitions())
                .extracting(each -> each.lowWatermark())
                .containsExactly(2L);
    }

    @ParameterizedTest
    @CsvSource({"t, 2", "missing, 1"})
    void aCommitListsARepeatedTopicOnceIfItIsUnknown(String name, int entries) {
        var topic =
                new OffsetCommitRequestTopic()
                        .setName(name)
                        .setPartitions(List.of(new OffsetCommitRequestPartition()));

        var response =
                send(
                        8,
                        new OffsetCommitRequestData()
                                .setGroupId("repeats")
                                .setTopics(List.of(topic, topic)),
                        new OffsetCommitResponseData());

        assertThat(response.topics())
                .hasSize(entries)
                .flatMap(each -> each.partitions())
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"false, NONE", "true, INVALID_TXN_STATE"})
    void anOldVersionMayRepeatOnlyTheLastOutcome(boolean commits, Errors expected) {
        var producer = initProducer("ender");
        var request =
                new EndTxnRequestData()
                        .setTransactionalId("ender")
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.producerEpoch());
        short epoch = send(5, request, new EndTxnResponseData()).producerEpoch();

        var response =
                send(
                        4,
                        request.setProducerEpoch(epoch).setCommitted(commits),
                        new EndTxnResponseData());

        assertThat(response.errorCode()).isEqualTo(expected.code());
    }

    @Test
    void aFencedProducerIsReportedBeforeAnUnknownMember() {
        var fenced = initProducer("replaced");
        initProducer("replaced");
        var topic =
                new TxnOffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()));
        var request =
                new TxnOffsetCommitRequestData()
                        .setTransactionalId("replaced")
                        .setProducerId(fenced.producerId())
                        .setProducerEpoch(fenced.producerEpoch())
                        .setGroupId("first")
                        .setMemberId("gone")
                        .setGenerationIdOrMemberEpoch(3)
                        .setTopics(List.of(topic));

        var response = send(3, request, new TxnOffsetCommitResponseData());

        assertThat(response.topics().getFirst().partitions().getFirst().errorCode())
                .isEqualTo(Errors.INVALID_PRODUCER_EPOCH.code());
    }

    private static <S extends ApiMessage> S send(int version, ApiMessage request, S response) {
        client.send(Frames.frame(ApiKeys.forId(request.apiKey()), version, 1, request));
        return Frames.parseResponse(response, version, client.receive().orElseThrow());
    }

    private static <S extends ApiMessage> S sendWithoutRead(
            int version, ApiMessage request, S response) throws Exception {
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:*", "*", AclOperation.READ, AclPermissionType.DENY));
        admin.createAcls(List.of(acl)).all().get();
        try {
            return send(version, request, response);
        } finally {
            admin.deleteAcls(List.of(acl.toFilter())).all().get();
        }
    }

    private static Uuid create(String topic, Map<String, String> configs) throws Exception {
        return admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                .topicId(topic)
                .get();
    }

    private static void produce(String topic, int... batchSizes) {
        for (int size : batchSizes) {
            var records = Collections.nCopies(size, new SimpleRecord(new byte[1]));
            produce(
                    topic,
                    null,
                    MemoryRecords.withRecords(
                            Compression.NONE, records.toArray(SimpleRecord[]::new)));
        }
    }

    private static void produce(String topic, String transactionalId, MemoryRecords records) {
        var request =
                new ProduceRequestData()
                        .setTransactionalId(transactionalId)
                        .setAcks((short) -1)
                        .setTimeoutMs(10_000);
        request.topicData()
                .add(
                        new TopicProduceData()
                                .setName(topic)
                                .setPartitionData(
                                        List.of(new PartitionProduceData().setRecords(records))));
        assertThat(send(12, request, new ProduceResponseData()).responses())
                .allMatch(each -> each.partitionResponses().getFirst().errorCode() == 0);
    }

    private static MemoryRecords transactionalRecord(InitProducerIdResponseData producer) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producer.producerId(),
                producer.producerEpoch(),
                0,
                new SimpleRecord(new byte[1]));
    }

    private static InitProducerIdResponseData initProducer(String id) {
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(id)
                        .setTransactionTimeoutMs(60_000);
        return await().until(
                        () -> send(5, request, new InitProducerIdResponseData()),
                        response -> response.errorCode() == 0);
    }

    private static JoinGroupRequestData join(String group, String memberId) {
        var request =
                new JoinGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(memberId)
                        .setProtocolType("custom")
                        .setSessionTimeoutMs(60_000)
                        .setRebalanceTimeoutMs(60_000);
        request.protocols().add(new JoinGroupRequestProtocol().setName("p"));
        return request;
    }

    private static void joinAsConsumer(String group) {
        var request =
                new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId("m")
                        .setRebalanceTimeoutMs(60_000)
                        .setSubscribedTopicNames(List.of("t"))
                        .setTopicPartitions(List.of());
        assertThat(send(1, request, new ConsumerGroupHeartbeatResponseData()).errorCode()).isZero();
    }

    /// Creates a topic and a share group with this name, and waits until the group's start is
    /// saved.
    private static Uuid pollEmptyTopic(String name) throws Exception {
        var topic = create(name, Map.of());
        send(
                1,
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(name)
                        .setMemberId("m")
                        .setSubscribedTopicNames(List.of(name)),
                new ShareGroupHeartbeatResponseData());
        await().until(() ->
                shareFetch(name, topic, 1)
                                .responses()
                                .find(topic)
                                .partitions()
                                .getFirst()
                                .errorCode()
                        == 0);
        // Commands are applied in order.
        node.clients().commit("first", "t", 0);
        return topic;
    }

    private static ShareFetchResponseData shareFetch(String group, Uuid topicId, int maxRecords) {
        var request =
                new ShareFetchRequestData()
                        .setGroupId(group)
                        .setMemberId("m")
                        .setMaxRecords(maxRecords)
                        .setBatchSize(3)
                        .setMinBytes(1)
                        .setMaxWaitMs(maxRecords > 1 ? 5_000 : 0);
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
        topic.partitions().add(new ShareFetchRequestData.FetchPartition());
        request.topics().add(topic);
        return send(1, request, new ShareFetchResponseData());
    }

    private static DescribeGroupsResponseData.DescribedGroup describeGroup(String group) {
        return send(
                        5,
                        new DescribeGroupsRequestData().setGroups(List.of(group)),
                        new DescribeGroupsResponseData())
                .groups()
                .getFirst();
    }

    private static long shareStartOffset(String group, String clientId) {
        var request =
                new DescribeShareGroupOffsetsRequestData()
                        .setGroups(
                                List.of(
                                        new DescribeShareGroupOffsetsRequestGroup()
                                                .setGroupId(group)
                                                .setTopics(null)));
        var header =
                new RequestHeader(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, (short) 1, clientId, 1);
        client.send(
                Frames.withLength(
                        Utils.toArray(
                                RequestUtils.serialize(
                                        header.data(),
                                        header.headerVersion(),
                                        request,
                                        (short) 1))));
        return Frames.parseResponse(
                        new DescribeShareGroupOffsetsResponseData(),
                        1,
                        client.receive().orElseThrow())
                .groups()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .startOffset();
    }
}
