package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.testing.TestClients;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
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

/// Tests consumer groups in combination with transactions, ACLs and settings, using real clients.
class ConsumerGroupClientsTest {
    @TempDir static Path directory;

    private static ExamplePlugins plugins;
    private static BrokerNode node;
    private static Admin root;

    @BeforeAll
    static void start() throws Exception {
        plugins = ExamplePlugins.compile(directory, Map.of());
        node =
                start(
                        "shared",
                        Map.of(
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users",
                                "User:root"));
        root = Admin.create(as(node, "root"));
        root.createTopics(List.of(new NewTopic("orders", 4, (short) 1))).all().get();
    }

    @AfterAll
    static void stop() {
        root.close(Duration.ZERO);
        node.close();
    }

    private static BrokerNode start(String name, Map<String, String> overrides) {
        var settings = new HashMap<>(overrides);
        settings.put("group.consumer.heartbeat.interval.ms", "100");
        settings.put("group.consumer.min.heartbeat.interval.ms", "100");
        settings.put("group.consumer.assignment.interval.ms", "0");
        return InProcessNodes.startNode(plugins.settings(directory.resolve(name), settings));
    }

    private static Map<String, Object> as(BrokerNode broker, String user) {
        return ExamplePlugins.client(broker.listeners().getFirst().port(), user);
    }

    private static KafkaConsumer<String, String> consumer(
            BrokerNode broker, String user, String group, Map<String, Object> overrides) {
        var settings = as(broker, user);
        settings.putAll(
                Map.of(
                        "group.id",
                        group,
                        "group.protocol",
                        "consumer",
                        "enable.auto.commit",
                        false,
                        "fetch.max.wait.ms",
                        50));
        settings.putAll(overrides);
        return TestClients.of(settings).consumer();
    }

    private static KafkaConsumer<String, String> member(
            String group, Map<String, Object> overrides) {
        var member = consumer(node, "root", group, overrides);
        member.subscribe(List.of("orders"));
        return member;
    }

    private static void pollUntil(Callable<Boolean> condition, KafkaConsumer<?, ?>... consumers) {
        await().pollInSameThread()
                .atMost(Duration.ofSeconds(30))
                .until(() -> {
                    for (var consumer : consumers) {
                        consumer.poll(Duration.ofMillis(20));
                    }
                    return condition.call();
                });
    }

    private static Set<String> topicsOf(KafkaConsumer<?, ?> consumer) {
        return consumer.assignment().stream()
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    private static AclBinding allowAlice(AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:alice", "*", operation, AclPermissionType.ALLOW));
    }

    private static Set<String> assignedTopics(Admin admin, String group) throws Exception {
        return admin
                .describeConsumerGroups(List.of(group))
                .all()
                .get()
                .get(group)
                .members()
                .stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    private static void assertRegexFollowsAcls(BrokerNode broker) throws Exception {
        var theirs = allowAlice(AclOperation.DESCRIBE, ResourceType.TOPIC, "log-theirs");
        try (var admin = Admin.create(as(broker, "root"))) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("log-mine", 1, (short) 1),
                                    new NewTopic("log-theirs", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(
                            List.of(
                                    allowAlice(AclOperation.READ, ResourceType.GROUP, "logs"),
                                            allowAlice(
                                                    AclOperation.DESCRIBE,
                                                    ResourceType.GROUP,
                                                    "logs"),
                                    allowAlice(AclOperation.READ, ResourceType.TOPIC, "log-mine"),
                                            allowAlice(
                                                    AclOperation.DESCRIBE,
                                                    ResourceType.TOPIC,
                                                    "log-mine")))
                    .all()
                    .get();

            try (var alice = consumer(broker, "alice", "logs", Map.of())) {
                alice.subscribe(new SubscriptionPattern("log-.*"));
                pollUntil(() -> topicsOf(alice).contains("log-mine"), alice);
                assertThat(assignedTopics(admin, "logs")).containsOnly("log-mine");

                // The consumer does not poll here: it may describe the topic, but not read it.
                admin.createAcls(List.of(theirs)).all().get();
                pollUntil(() -> assignedTopics(admin, "logs").contains("log-theirs"));
            }
            assertRegexLosesTopic(broker, admin, theirs);
        }
    }

    /// Sends the heartbeats itself. If the Java consumer of 4.4.0 asks for the id of a topic that
    /// it may no longer describe, it fails to read the Metadata response, drops the other responses
    /// of the same poll, and can wait for that of a heartbeat until its session expires.
    private static void assertRegexLosesTopic(BrokerNode broker, Admin admin, AclBinding acl)
            throws Exception {
        admin.createAcls(List.of(allowAlice(AclOperation.READ, ResourceType.GROUP, "revoked")))
                .all()
                .get();
        var mine = admin.describeTopics(List.of("log-mine")).allTopicNames().get().get("log-mine");
        var request =
                join("revoked").setSubscribedTopicNames(null).setSubscribedTopicRegex("log-.*");
        var joined = heartbeatOfAlice(broker, request);
        assertThat(joined.assignment().topicPartitions()).hasSize(2);

        admin.deleteAcls(List.of(acl.toFilter())).all().get();

        var next =
                new ConsumerGroupHeartbeatRequestData()
                        .setGroupId("revoked")
                        .setMemberId(joined.memberId())
                        .setMemberEpoch(joined.memberEpoch());
        assertThat(heartbeatOfAlice(broker, next).assignment().topicPartitions())
                .extracting(ConsumerGroupHeartbeatResponseData.TopicPartitions::topicId)
                .containsOnly(mine.topicId());
    }

    private static ConsumerGroupHeartbeatResponseData heartbeatOfAlice(
            BrokerNode broker, ConsumerGroupHeartbeatRequestData request) throws IOException {
        return (ConsumerGroupHeartbeatResponseData) sendAs("alice", broker, request, 1).data();
    }

    @Test
    void aRegexSubscriptionFollowsTheAcls() throws Exception {
        assertRegexFollowsAcls(node);
    }

    @Test
    void aRegexSubscriptionFollowsAnAuthorizerPluginOnItsOwnThreads() throws Exception {
        try (var other =
                start("plugin", Map.of("authorizer.class.name", ExamplePlugins.AUTHORIZER))) {
            assertRegexFollowsAcls(other);
        }
        assertThat(plugins.events(ExamplePlugins.AUTHORIZER))
                .noneMatch(event -> event.startsWith("wrong thread"));
    }

    @Test
    void aTransactionalProducerSurvivesRebalances() throws Exception {
        var settings = as(node, "root");
        settings.put("transactional.id", "copier");
        try (var producer = TestClients.of(settings).producer();
                var first = member("copiers", Map.of())) {
            producer.initTransactions();
            pollUntil(() -> first.assignment().size() == 4, first);
            var old = first.groupMetadata();
            TopicPartition kept;
            TopicPartition regained;
            try (var second = member("copiers", Map.of())) {
                pollUntil(() -> second.assignment().size() == 2, first, second);
                kept = first.assignment().iterator().next();
                regained = second.assignment().iterator().next();
            }
            pollUntil(() -> first.assignment().size() == 4, first);
            assertThat(first.groupMetadata().generationId()).isEqualTo(old.generationId() + 2);

            producer.beginTransaction();
            assertThatThrownBy(() ->
                            producer.sendOffsetsToTransaction(
                                    Map.of(regained, new OffsetAndMetadata(3)), old))
                    .isInstanceOf(CommitFailedException.class);
            producer.abortTransaction();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(kept, new OffsetAndMetadata(7)), old);
            producer.commitTransaction();

            assertThat(first.committed(Set.of(kept)).get(kept).offset()).isEqualTo(7);
            assertThat(old.generationId()).isEqualTo(2);
        }
    }

    @Test
    void oldRequestVersionsDoNotReceiveStaleMemberEpoch() throws Exception {
        try (var member = member("versions", Map.of())) {
            pollUntil(() -> !member.assignment().isEmpty(), member);
            var id = member.groupMetadata().memberId();
            var commit =
                    new OffsetCommitRequestData()
                            .setGroupId("versions")
                            .setMemberId(id)
                            .setGenerationIdOrMemberEpoch(99)
                            .setTopics(
                                    List.of(
                                            new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                                    .setName("orders")
                                                    .setPartitions(
                                                            List.of(
                                                                    new OffsetCommitRequestData
                                                                            .OffsetCommitRequestPartition()))));
            var producer = root.fenceProducers(List.of("versions"));
            var transactional =
                    new TxnOffsetCommitRequestData()
                            .setTransactionalId("versions")
                            .setProducerId(producer.producerId("versions").get())
                            .setProducerEpoch(producer.epochId("versions").get())
                            .setGroupId("versions")
                            .setMemberId(id)
                            .setGenerationIdOrMemberEpoch(99)
                            .setTopics(
                                    List.of(
                                            new TxnOffsetCommitRequestData
                                                            .TxnOffsetCommitRequestTopic()
                                                    .setName("orders")
                                                    .setPartitions(
                                                            List.of(
                                                                    new TxnOffsetCommitRequestData
                                                                            .TxnOffsetCommitRequestPartition()))));

            assertThat(errors(node, transactional, 5)).containsOnly(Errors.ILLEGAL_GENERATION);
            assertThat(errors(node, commit, 8)).containsOnly(Errors.UNSUPPORTED_VERSION);
            assertThat(errors(node, commit, 9)).containsOnly(Errors.STALE_MEMBER_EPOCH);
        }
    }

    @Test
    void aTransactionalBatchNeedsATransactionalId() throws Exception {
        assertThat(errors(node, transactionalBatches(1), 11))
                .containsOnly(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }

    @Test
    void aTransactionalIdDoesNotCoverTheBatchesOfAnotherProducer() throws Exception {
        var request = transactionalBatches(1, 2).setTransactionalId("first");

        assertThat(errors(node, request, 11)).containsOnly(Errors.INVALID_PRODUCER_ID_MAPPING);
    }

    private static ProduceRequestData transactionalBatches(long... producerIds) {
        var topic = new ProduceRequestData.TopicProduceData().setName("orders");
        for (int i = 0; i < producerIds.length; i++) {
            var records =
                    MemoryRecords.withTransactionalRecords(
                            Compression.NONE,
                            producerIds[i],
                            (short) 0,
                            0,
                            new SimpleRecord(new byte[1]));
            topic.partitionData()
                    .add(
                            new ProduceRequestData.PartitionProduceData()
                                    .setIndex(i)
                                    .setRecords(records));
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(10_000);
        request.topicData().add(topic);
        return request;
    }

    /// Adds user data to the assignments, as Kafka Streams does.
    public static final class UserDataAssignor implements ConsumerPartitionAssignor {
        @Override
        public GroupAssignment assign(Cluster cluster, GroupSubscription subscriptions) {
            var assignments =
                    new HashMap<>(
                            new RangeAssignor().assign(cluster, subscriptions).groupAssignment());
            assignments.replaceAll((_, assignment) ->
                    new Assignment(assignment.partitions(), ByteBuffer.allocate(4)));
            return new GroupAssignment(assignments);
        }

        @Override
        public String name() {
            return "user-data";
        }
    }

    private static ConsumerGroupHeartbeatRequestData join(String group) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("newcomer")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of("orders"))
                .setTopicPartitions(List.of());
    }

    @Test
    void aClassicGroupWithAssignmentUserDataIsNotConverted() throws Exception {
        try (var classic =
                member(
                        "custom",
                        Map.of(
                                "group.protocol",
                                "classic",
                                "partition.assignment.strategy",
                                UserDataAssignor.class.getName()))) {
            pollUntil(() -> !classic.assignment().isEmpty(), classic);

            assertThat(errors(node, join("custom"), 1)).containsOnly(Errors.GROUP_ID_NOT_FOUND);

            assertThat(
                            root.describeConsumerGroups(List.of("custom"))
                                    .all()
                                    .get()
                                    .get("custom")
                                    .type())
                    .isEqualTo(GroupType.CLASSIC);
        }
    }

    @Test
    void theConsumerProtocolCanBeDisabled() throws Exception {
        try (var other =
                        start(
                                "classic",
                                Map.of("group.coordinator.rebalance.protocols", "classic"));
                var admin = Admin.create(as(other, "root"));
                var classic = consumer(other, "root", "old", Map.of("group.protocol", "classic"))) {
            classic.subscribe(List.of("orders"));
            pollUntil(() -> !classic.assignment().isEmpty(), classic);

            assertThat(errors(other, join("new"), 1)).containsOnly(Errors.UNSUPPORTED_VERSION);
            assertThat(assignedTopics(admin, "old")).containsOnly("orders");
        }
    }

    @Test
    void aCustomServerAssignorStopsTheStartByName() {
        assertThatThrownBy(() ->
                        InProcessNodes.config(
                                plugins.settings(
                                        directory,
                                        Map.of("group.consumer.assignors", "uniform,example.Own"))))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("group.consumer.assignors", "example.Own");
    }

    private static Set<Errors> errors(BrokerNode broker, ApiMessage request, int version)
            throws IOException {
        return sendAs("root", broker, request, version).errorCounts().keySet();
    }

    private static AbstractResponse sendAs(
            String user, BrokerNode broker, ApiMessage request, int version) throws IOException {
        try (var socket =
                new Socket(
                        InetAddress.getLoopbackAddress(), broker.listeners().getFirst().port())) {
            send(socket, new SaslHandshakeRequestData().setMechanism("PLAIN"), (short) 1);
            send(
                    socket,
                    new SaslAuthenticateRequestData()
                            .setAuthBytes(("\0" + user + "\0pw").getBytes(StandardCharsets.UTF_8)),
                    (short) 1);
            return send(socket, request, (short) version);
        }
    }

    private static AbstractResponse send(Socket socket, ApiMessage request, short version)
            throws IOException {
        var header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, "test", 1);
        var frame = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        var out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(frame.remaining());
        out.write(Utils.toArray(frame));
        var in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }
}
