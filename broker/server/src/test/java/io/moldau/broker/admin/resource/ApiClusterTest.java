package io.moldau.broker.admin.resource;

import static io.moldau.broker.admin.resource.ApiTestClient.FIRST_PAGE;
import static io.moldau.broker.app.TestNodes.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.model.ClusterModel.ClientUsageRequest;
import io.moldau.broker.admin.model.ClusterModel.NodeRequest;
import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.GroupModel.AssignedPartitions;
import io.moldau.broker.admin.model.GroupModel.GroupListRequest;
import io.moldau.broker.admin.model.GroupModel.GroupMember;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.broker.admin.model.GroupModel.GroupsRequest;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.GroupModel.RebalanceCause;
import io.moldau.broker.admin.model.GroupModel.ResetOffsetsRequest;
import io.moldau.broker.admin.model.GroupModel.ResetTarget;
import io.moldau.broker.admin.model.RecordModel.ExportRequest;
import io.moldau.broker.admin.model.RecordModel.NewData;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.ReadFrom;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordPage;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.model.RecordModel.StopReason;
import io.moldau.broker.admin.model.TopicModel.SegmentsRequest;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.model.TopicModel.TopicPartitionState;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.model.UnavailableNode;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Any of three secured nodes responds for the whole cluster.
@Tag(Tier.FULL)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ApiClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final RecordQuery OLDEST =
            new RecordQuery(
                    null,
                    ReadFrom.OLDEST,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    false);

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static List<ApiTestClient> all;
    private static ApiTestClient api;

    @BeforeAll
    static void start() throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("audit.log.file", directory.resolve("audit.jsonl").toString());
        nodes = TestNodes.withApi(directory, 3, settings);
        all = Stream.of(1, 2, 3).map(id -> nodes.api(id).login("root", PASSWORD)).toList();
        api = all.getFirst();
        await().atMost(TIMEOUT)
                .until(() ->
                        all.stream()
                                .map(client -> client.call(ApiRoutes.OVERVIEW, new Empty()))
                                .allMatch(overview ->
                                        overview.nodes().size() == 3
                                                && overview.unavailableNodes().isEmpty()));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    /// Creates a topic with one partition on each node, and two records in each.
    private static void createFilled(String topic) {
        api.createTopic(topic, 3, 1, Map.of());
        for (int i = 0; i < 6; i++) {
            api.call(
                    ApiRoutes.PRODUCE,
                    new ProduceRecordRequest(
                            topic, i % 3, null, new NewData("v" + i, null, null), List.of()));
        }
    }

    private static RecordPage read(ApiTestClient client, String topic) {
        return client.call(ApiRoutes.RECORDS, new ReadRecordsRequest(topic, OLDEST, null, null));
    }

    @Test
    void everyNodeShowsAllPartitions() {
        createFilled("spread");

        for (var client : all) {
            assertThat(read(client, "spread").records())
                    .extracting(record -> record.value().text())
                    .containsExactly("v0", "v1", "v2", "v3", "v4", "v5");
            var partitions =
                    client.call(ApiRoutes.PARTITIONS, new TopicListRequest("spread", FIRST_PAGE))
                            .items();
            assertThat(partitions)
                    .allMatch(partition -> partition.endOffset() == 2)
                    .extracting(TopicPartitionState::leader)
                    .containsExactlyInAnyOrder(1, 2, 3);
            long sizeBytes = partitions.stream().mapToLong(TopicPartitionState::sizeBytes).sum();
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            client.call(ApiRoutes.TOPIC, new TopicRequest("spread"))
                                                    .sizeBytes())
                                    .isPositive()
                                    .isEqualTo(sizeBytes));
            assertThat(
                            client.call(
                                            ApiRoutes.SEGMENTS,
                                            new SegmentsRequest("spread", false, FIRST_PAGE))
                                    .items())
                    .hasSize(3);
            assertThat(client.call(ApiRoutes.NODE_METRICS, new NodeRequest(2)).text())
                    .contains("kafka_server_replicamanager_leadercount");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void everyNodeDescribesAndResetsAGroup(String type) {
        createFilled(type);
        var reset =
                new ResetOffsetsRequest(type, ResetTarget.SHIFT, -1L, null, null, List.of(), true);
        try (var consumer =
                nodes.clients()
                        .with(
                                Map.of(
                                        "group.id",
                                        type,
                                        "group.protocol",
                                        type,
                                        "client.id",
                                        "reader",
                                        "auto.offset.reset",
                                        "earliest"))
                        .consumer()) {
            consumer.subscribe(List.of(type));
            var received = new AtomicInteger();
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() ->
                            received.addAndGet(consumer.poll(Duration.ofMillis(100)).count()) == 6);
            consumer.commitSync();

            for (var client : all) {
                var group = client.call(ApiRoutes.GROUP, new GroupRequest(type));
                assertThat(group.summary().type()).isEqualTo(type);
                assertThat(group.members())
                        .singleElement()
                        .extracting(GroupMember::assignment)
                        .isEqualTo(List.of(new AssignedPartitions(type, List.of(0, 1, 2))));
                assertThat(
                                client.call(
                                                ApiRoutes.REBALANCES,
                                                new GroupListRequest(type, FIRST_PAGE))
                                        .items())
                        .flatExtracting(Rebalance::causes)
                        .extracting(RebalanceCause::type)
                        .contains("joined");
                assertThat(
                                client.call(ApiRoutes.CLIENTS, FIRST_PAGE).items().stream()
                                        .filter(each -> each.clientId().equals("reader"))
                                        .map(Client::node))
                        .contains(1, 2, 3);
                assertThat(
                                client.call(
                                                ApiRoutes.CLIENT_USAGE,
                                                new ClientUsageRequest(null, FIRST_PAGE))
                                        .unavailableNodes())
                        .isEmpty();
                assertThat(
                                client.call(
                                                ApiRoutes.CLIENT_USAGE,
                                                new ClientUsageRequest(2, FIRST_PAGE))
                                        .items())
                        .extracting(ClientUsage::node)
                        .containsOnly(2);
                assertThat(client.send(ApiRoutes.RESET_OFFSETS, reset).code())
                        .isEqualTo("NON_EMPTY_GROUP");
            }
        }

        assertThat(
                        api.call(
                                        ApiRoutes.RESET_OFFSETS,
                                        new ResetOffsetsRequest(
                                                type,
                                                ResetTarget.EARLIEST,
                                                null,
                                                null,
                                                null,
                                                List.of(),
                                                false))
                                .changes())
                .allMatch(change -> change.before() == 2 && change.after() == 0);
        api.call(ApiRoutes.RESET_OFFSETS, reset);

        assertThat(
                        api.call(ApiRoutes.GROUP_OFFSETS, new GroupListRequest(type, FIRST_PAGE))
                                .items())
                .hasSize(3)
                .allMatch(offset -> offset.offset() == 1);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        all.getLast()
                                                .call(
                                                        ApiRoutes.GROUPS,
                                                        new GroupsRequest(
                                                                FIRST_PAGE, null, "empty", type))
                                                .items())
                                .singleElement()
                                .matches(group ->
                                        Long.valueOf(3).equals(group.lagRecords())
                                                && group.lagSeconds() > 0));
    }

    @Test
    void onlyTheCoordinatorAuditsAForwardedChange() throws Exception {
        createFilled("audited");
        nodes.clients().commit("audited", new TopicPartition("audited", 0), 0);
        var audit = new AuditLogReader(directory.resolve("audit.jsonl"), all);
        audit.next();
        var reset =
                new ResetOffsetsRequest(
                        "audited", ResetTarget.LATEST, null, null, null, List.of(), true);

        all.forEach(client -> client.call(ApiRoutes.RESET_OFFSETS, reset));

        var lines = audit.next("request", "result", "principal", "host", "channel", "nodeId");
        assertThat(lines).hasSize(3).containsOnly(lines.getFirst());
        assertThat(lines.getFirst()).startsWith("OffsetCommit SUCCESS User:root 127.0.0.1 HTTP");
    }

    @Test
    void describesAndResetsAShareGroup() {
        createFilled("queue");
        try (var consumer = nodes.clients().with("group.id", "workers").shareConsumer()) {
            consumer.subscribe(List.of("queue"));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .untilAsserted(() -> {
                        consumer.poll(Duration.ofMillis(100));
                        assertThat(
                                        api.call(
                                                        ApiRoutes.GROUP_OFFSETS,
                                                        new GroupListRequest("workers", FIRST_PAGE))
                                                .items())
                                .hasSize(3)
                                .allMatch(offset -> offset.offset() == 2);
                    });
            assertThat(api.call(ApiRoutes.GROUP, new GroupRequest("workers")).members()).hasSize(1);
        }

        api.call(
                ApiRoutes.RESET_OFFSETS,
                new ResetOffsetsRequest(
                        "workers", ResetTarget.EARLIEST, null, null, null, List.of(), true));

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        api.call(
                                                        ApiRoutes.GROUPS,
                                                        new GroupsRequest(
                                                                FIRST_PAGE, "share", null, null))
                                                .items())
                                .extracting(GroupSummary::lagRecords)
                                .containsExactly(6L));
    }

    @Test
    void theUsersQuotaLimitsReadsOnEveryNode() {
        api.createTopic("limited", 1, 1, Map.of());
        for (int i = 0; i < 5; i++) {
            api.call(
                    ApiRoutes.PRODUCE,
                    new ProduceRecordRequest(
                            "limited",
                            0,
                            null,
                            new NewData("x".repeat(100_000), null, null),
                            List.of()));
        }
        api.call(
                ApiRoutes.CREATE_ACL,
                new AclEntry(
                        "User:guest",
                        "127.0.0.1",
                        AclOperation.READ,
                        AclPermissionType.ALLOW,
                        ResourceType.TOPIC,
                        "limited",
                        PatternType.LITERAL));
        api.call(
                ApiRoutes.ALTER_QUOTA,
                new AlterQuotaRequest(
                        "guest", null, null, Map.of("consumer_byte_rate", 100.0), List.of()));
        int leader =
                api.call(ApiRoutes.PARTITIONS, new TopicListRequest("limited", FIRST_PAGE))
                        .items()
                        .getFirst()
                        .leader();

        var page = read(nodes.api(leader % 3 + 1).login("guest", PASSWORD), "limited");

        assertThat(page.records()).hasSize(1);
        assertThat(page.stoppedBy()).isEqualTo(StopReason.BYTES);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void namesADeadNodeAndShowsTheRest() {
        createFilled("partial");

        nodes.kill(3);

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(api.call(ApiRoutes.OVERVIEW, new Empty()).problems())
                                .extracting(Problem::kind)
                                .contains("node_fenced", "offline_partitions"));
        assertThat(api.call(ApiRoutes.CLIENTS, FIRST_PAGE).unavailableNodes())
                .containsExactly(new UnavailableNode(3, "Node 3 is offline."));
        var page = read(api, "partial");
        assertThat(page.records()).hasSize(4);
        assertThat(page.notices()).hasSize(1);
        assertThat(
                        api.send(
                                        ApiRoutes.EXPORT,
                                        new ExportRequest("partial", OLDEST, null, null, false))
                                .status())
                .isEqualTo(503);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(api.call(ApiRoutes.TOPIC, new TopicRequest("partial")))
                                .matches(topic ->
                                        topic.offlinePartitions() == 1
                                                && topic.sizeBytes() == null));
    }
}
