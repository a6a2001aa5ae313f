package io.moldau.broker.api.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.client.ClusterClient;
import io.moldau.env.Clock;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests streams groups on a node, in combination with ACLs, quotas, settings and the command line.
/// Everything is allowed on resources without ACLs, except CREATE on the cluster.
class StreamsHandlersTest {
    @TempDir static Path directory;
    private static InProcessNodes node;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        var settings =
                Map.of(
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found",
                        "true",
                        "offsets.topic.num.partitions",
                        "1",
                        "max.group.member.bytes.per.node",
                        "1000000",
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "group.streams.initial.rebalance.delay.ms",
                        "0",
                        "group.streams.assignment.interval.ms",
                        "0",
                        "group.streams.acceptable.recovery.lag",
                        "5");
        node = TestNodes.monitored(directory, Clock.system(), settings);
        admin = node.clients().admin();
        admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1))).all().get();
        allow(AclOperation.ALTER, ResourceType.CLUSTER, "kafka-cluster");
        allow(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, "kafka-cluster");
    }

    @AfterAll
    static void stop() {
        admin.close(Duration.ZERO);
        node.close();
    }

    private static void allow(AclOperation operation, ResourceType type, String name)
            throws Exception {
        var entry =
                new AccessControlEntry("User:ANONYMOUS", "*", operation, AclPermissionType.ALLOW);
        admin.createAcls(
                        List.of(
                                new AclBinding(
                                        new ResourcePattern(type, name, PatternType.LITERAL),
                                        entry)))
                .all()
                .get();
    }

    /// With an authorizer, the admin endpoint names no group to an anonymous client.
    private static List<String> metrics() throws IOException {
        var page = PageRequest.newBuilder().setTarget("/metrics").build();
        var request = new EnvelopeRequestData().setRequestData(ByteBuffer.wrap(page.toByteArray()));
        try (var client = new ClusterClient(node.clients().settings())) {
            var response =
                    (EnvelopeResponseData) client.sendUnadvertised(client.anyBroker(), request);
            return PageResponse.parseFrom(response.responseData())
                    .getBody()
                    .toStringUtf8()
                    .lines()
                    .toList();
        }
    }

    private static StreamsTestMember member(String group, String id) throws IOException {
        return new StreamsTestMember(node.bootstrap(), group, id, "orders");
    }

    @Test
    void internalTopicIsCreatedOnlyOnceTheClientMayCreateIt() throws Exception {
        allow(AclOperation.DESCRIBE, ResourceType.TOPIC, "guarded-changelog");
        try (var member = member("guarded", "m")) {
            var denied = member.join();
            assertThat(denied.status().getFirst().statusDetail())
                    .contains("guarded-changelog (the client needs CREATE");
            assertThat(denied.heartbeatIntervalMs()).isEqualTo(5_000);
            assertThat(node.commands().output("groups", "describe", "guarded"))
                    .containsPattern("guarded-changelog +changelog +0 +-");
            assertThat(metrics())
                    .contains("moldau_streams_group_ready{consumergroup=\"guarded\"} 0.0");

            allow(AclOperation.ALL, ResourceType.TOPIC, "guarded-changelog");
            member.heartbeat();

            assertThat(member.heartbeat().activeTasks().getFirst().partitions())
                    .containsExactly(0, 1);
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, "guarded-changelog");
            assertThat(
                            admin.describeConfigs(List.of(topic))
                                    .all()
                                    .get()
                                    .get(topic)
                                    .get("cleanup.policy")
                                    .value())
                    .isEqualTo("compact");
        }
    }

    @Test
    void invalidInternalTopicIsReportedInTheStatus() throws Exception {
        try (var member = member("replicated", "m")) {
            var join = member.joinRequest();
            join.topology()
                    .subtopologies()
                    .getFirst()
                    .stateChangelogTopics()
                    .getFirst()
                    .setReplicationFactor((short) 3);

            assertThat(member.heartbeat(join).status().getFirst().statusDetail())
                    .contains("Their creation failed: replicated-changelog (");
        }
    }

    @Test
    void internalTopicIsNotCreatedDuringTheBackoffAfterAFailure() throws Exception {
        try (var member = member("backoff", "m")) {
            var invalid = member.joinRequest();
            invalid.topology()
                    .subtopologies()
                    .getFirst()
                    .stateChangelogTopics()
                    .getFirst()
                    .setReplicationFactor((short) 3);
            member.heartbeat(invalid);
            member.heartbeat(
                    new StreamsGroupHeartbeatRequestData()
                            .setGroupId("backoff")
                            .setMemberId("m")
                            .setMemberEpoch(-1));

            var valid = member.join();

            assertThat(valid.status().getFirst().statusDetail())
                    .contains("Their creation failed: backoff-changelog (");
        }
    }

    @Test
    void invalidTopicNameIsReportedBeforeAMissingPermission() throws Exception {
        allow(AclOperation.CREATE, ResourceType.TOPIC, "hidden-changelog");
        try (var member = member("hidden", "m")) {
            var join = member.joinRequest();
            assertThat(member.heartbeat(join).errorCode())
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());

            join.topology().subtopologies().getFirst().setSourceTopics(List.of(".."));

            var rejected = member.heartbeat(join);
            assertThat(rejected.errorCode()).isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY.code());
            assertThat(rejected.errorMessage()).contains("invalid topic name '..'");
        }
    }

    @Test
    void assignorOfAGroupDefaultsToTheBrokersAssignor() throws Exception {
        var group = new ConfigResource(ConfigResource.Type.GROUP, "untuned");

        var assignor =
                admin.describeConfigs(
                                List.of(group), new DescribeConfigsOptions().includeSynonyms(true))
                        .all()
                        .get()
                        .get(group)
                        .get("streams.assignor.name");

        assertThat(assignor.value()).isEqualTo("sticky");
        assertThat(assignor.synonyms())
                .map(ConfigEntry.ConfigSynonym::name)
                .containsExactly("group.streams.assignors");
    }

    @Test
    void internalTopicsCountAgainstTheClientsMutationQuota() throws Exception {
        var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "limited"));
        admin.alterClientQuotas(
                        List.of(
                                new ClientQuotaAlteration(
                                        client,
                                        List.of(
                                                new ClientQuotaAlteration.Op(
                                                        "controller_mutation_rate", 0.001)))))
                .all()
                .get();
        try (var first = member("first", "limited");
                var second = member("second", "limited")) {
            first.join();

            assertThat(second.join().status().getFirst().statusDetail()).contains("quota");
        }
    }

    @Test
    void topologiesBeyondTheLimitAreRejectedWithoutAffectingOtherGroups() throws Exception {
        try (var stored = member("stored", "m");
                var excess = member("excess", "m")) {
            assertThat(stored.heartbeat(largeJoin(stored, 750_000)).errorCode()).isZero();
            stored.leave();

            var rejected = excess.heartbeat(largeJoin(excess, 300_000));

            assertThat(rejected.errorCode()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
            assertThat(rejected.errorMessage())
                    .contains("max.group.member.bytes.per.node=1000000", "Delete unused groups");
            assertThat(stored.heartbeat(largeJoin(stored, 750_000)).errorCode())
                    .as("an unchanged application")
                    .isZero();
            var classic = classicJoin("unrelated");
            classic.protocols().iterator().next().setMetadata(new byte[300_000]);
            assertThat(((JoinGroupResponseData) excess.send(classic, 3)).errorCode()).isZero();
        }
    }

    private static StreamsGroupHeartbeatRequestData largeJoin(StreamsTestMember member, int bytes) {
        var join = member.joinRequest();
        var configs =
                IntStream.range(0, bytes / 1_000)
                        .mapToObj(number ->
                                new StreamsGroupHeartbeatRequestData.KeyValue()
                                        .setKey("k" + number)
                                        .setValue("x".repeat(900)))
                        .toList();
        join.topology()
                .subtopologies()
                .getFirst()
                .stateChangelogTopics()
                .getFirst()
                .setTopicConfigs(configs);
        return join;
    }

    private static JoinGroupRequestData classicJoin(String group) {
        var join =
                new JoinGroupRequestData()
                        .setGroupId(group)
                        .setProtocolType("consumer")
                        .setSessionTimeoutMs(10_000)
                        .setRebalanceTimeoutMs(60_000);
        join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("stream"));
        return join;
    }

    @Test
    void commandsShowAWarmupAndItsCompletion() throws Exception {
        try (var owner = member("growing", "owner");
                var added = member("growing", "added")) {
            owner.join();
            owner.heartbeat();
            added.join();
            added.reportLag(6);

            assertThat(node.commands().output("groups", "describe", "growing"))
                    .contains("Streams, Reconciling, 2 members")
                    .containsPattern("orders +1 .* owner")
                    .containsPattern("0_1 +owner +added +warming up +6");
            assertThat(node.commands().output("groups", "describe", "growing", "--format", "json"))
                    .contains("\"pendingMoves\"", "\"warmup\"");
            assertThat(metrics())
                    .contains("moldau_streams_group_warmup_lag{consumergroup=\"growing\"} 6.0");

            added.reportLag(5);

            assertThat(node.commands().output("groups", "explain", "growing"))
                    .contains(
                            "starts to warm up task 0_1", "1 task moved (0_1)", "with a lag of 5");
        }
    }

    @Test
    void topologyDescriptionIsShownOnlyToClientsThatMayDescribeItsTopics() throws Exception {
        try (var member = member("described", "m")) {
            assertThat(member.join().topologyDescriptionRequired()).isTrue();
            assertThat(member.sendDescription("totals")).isEqualTo(Errors.NONE);
            assertThat(node.commands().output("groups", "topology", "described"))
                    .containsPattern("0 +read +source +orders +write")
                    .containsPattern("write +sink +totals");

            allow(AclOperation.CREATE, ResourceType.TOPIC, "totals");

            var described =
                    admin.describeStreamsGroups(
                            List.of("described"),
                            new DescribeStreamsGroupsOptions().includeTopologyDescription(true));
            assertThatThrownBy(() -> described.all().get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void emptyGroupKeepsItsOffsetsWhenItChangesBetweenTheClassicAndTheStreamsProtocol()
            throws Exception {
        node.clients().commit("migrating", "orders", 7);
        var classicJoin = classicJoin("migrating");
        try (var member = member("migrating", "m")) {
            assertThat(member.join().errorCode()).isZero();
            assertThat(((JoinGroupResponseData) member.send(classicJoin, 3)).errorCode())
                    .isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL.code());

            member.leave();

            assertThat(((JoinGroupResponseData) member.send(classicJoin, 3)).errorCode()).isZero();
            assertThat(member.heartbeat(member.joinRequest()).errorMessage())
                    .contains("classic protocol");
            assertThat(
                            admin.listConsumerGroupOffsets("migrating")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                    .hasSize(1);
        }
    }

    @Test
    void groupOverridesAreBoundedByTheBrokersSettings() throws Exception {
        var group = new ConfigResource(ConfigResource.Type.GROUP, "tuned");
        Function<String, Map<ConfigResource, Collection<AlterConfigOp>>> standbys =
                count ->
                        Map.of(
                                group,
                                List.of(
                                        new AlterConfigOp(
                                                new ConfigEntry(
                                                        "streams.num.standby.replicas", count),
                                                AlterConfigOp.OpType.SET)));

        admin.incrementalAlterConfigs(standbys.apply("2")).all().get();

        assertThatThrownBy(() -> admin.incrementalAlterConfigs(standbys.apply("3")).all().get())
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("group.streams.max.standby.replicas, which is 2");
        assertThat(
                        admin.describeConfigs(List.of(group))
                                .all()
                                .get()
                                .get(group)
                                .get("streams.acceptable.recovery.lag")
                                .value())
                .isEqualTo("5");
    }
}
