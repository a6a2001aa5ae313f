package io.moldau.broker.api.topic;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static io.moldau.broker.api.HandlerFixture.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.access.PluginExecutor;
import io.moldau.broker.api.AdminPolicies;
import io.moldau.broker.api.HandlerFixture;
import io.moldau.env.Clock;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy.RequestMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CreateTopicsHandlerTest {
    private static final int LATEST = 7;

    @Test
    void theResponseDescribesTheCreatedTopic() {
        // given
        var fixture = new HandlerFixture();

        // when
        var created = create(fixture, topic("t", 3, 1, Map.of("retention.ms", "10000")));

        // then
        assertThat(error(created.errorCode())).isEqualTo(Errors.NONE);
        assertThat(created.errorMessage()).isNull();
        assertThat(created.topicId()).isEqualTo(fixture.image().topic("t").id());
        assertThat(created.numPartitions()).isEqualTo(3);
        assertThat(created.replicationFactor()).isEqualTo((short) 1);
        assertThat(config(created, "retention.ms").value()).isEqualTo("10000");
        assertThat(config(created, "retention.ms").configSource())
                .isEqualTo(ConfigSource.TOPIC_CONFIG.id());
        assertThat(config(created, "segment.bytes").configSource())
                .isEqualTo(ConfigSource.DEFAULT_CONFIG.id());
        assertThat(fixture.overridesOf("t")).isEqualTo(Map.of("retention.ms", "10000"));
    }

    @Test
    void minusOneSelectsTheBrokerDefaults() {
        // given
        var fixture = new HandlerFixture("num.partitions", "4");

        // when
        var created = create(fixture, topic("t", -1, -1, Map.of()));

        // then
        assertThat(created.numPartitions()).isEqualTo(4);
        assertThat(created.replicationFactor()).isEqualTo((short) 1);
    }

    @Test
    void theResponseWaitsUntilTheTopicExists() {
        // given
        var fixture = new HandlerFixture();
        fixture.store.hold();

        // when
        var response = start(handler(fixture), LATEST, request(topic("t", 1, 1, Map.of())));

        // then
        assertThat(response).isNotDone();
        fixture.store.release();
        assertThat(response.join().topics().find("t").errorCode()).isZero();
        assertThat(fixture.image().topic("t")).isNotNull();
    }

    /// After the response, the client may produce to the topic through any node.
    @Test
    void theResponseWaitsUntilEveryNodeHasAppliedTheTopic() {
        // given
        var fixture = new HandlerFixture();
        var propagated = new CompletableFuture<Boolean>();
        var indexes = new ArrayList<Long>();
        fixture.propagation =
                (index, _) -> {
                    indexes.add(index);
                    return propagated;
                };

        // when
        var response = start(handler(fixture), LATEST, request(topic("t", 1, 1, Map.of())));

        // then
        assertThat(response).isNotDone();
        assertThat(indexes).containsExactly(fixture.image().appliedIndex());
        propagated.complete(true);
        assertThat(response.join().topics().find("t").errorCode()).isZero();
    }

    @Test
    void succeedsIfTheWaitForOtherNodesFails() {
        // given
        var fixture = new HandlerFixture();
        fixture.propagation = (_, _) -> CompletableFuture.failedFuture(new IllegalStateException());

        // when
        var created = create(fixture, topic("t", 1, 1, Map.of()));

        // then
        assertThat(error(created.errorCode())).isEqualTo(Errors.NONE);
    }

    @Test
    void validateOnlyCreatesNothing() {
        // given
        var fixture = new HandlerFixture();
        var request =
                request(topic("a.b", 2, 1, Map.of()), topic("a_b", 1, 1, Map.of()))
                        .setValidateOnly(true);

        // when
        var response = call(handler(fixture), LATEST, request);

        // then
        assertThat(response.topics().find("a.b").errorCode()).isZero();
        assertThat(response.topics().find("a.b").numPartitions()).isEqualTo(2);
        assertThat(error(response.topics().find("a_b").errorCode()))
                .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        assertThat(fixture.image().topics()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "taken, 1, 1, TOPIC_ALREADY_EXISTS",
        "a b, 1, 1, INVALID_TOPIC_EXCEPTION",
        "'', 1, 1, INVALID_TOPIC_EXCEPTION",
        "__cluster_metadata, 1, 1, INVALID_REQUEST",
        "t, 0, 1, INVALID_PARTITIONS",
        "t, -2, 1, INVALID_PARTITIONS",
        "t, 1, 0, INVALID_REPLICATION_FACTOR",
        "t, 1, 2, INVALID_REPLICATION_FACTOR",
        "t, 10001, 1, POLICY_VIOLATION",
        "t, 2147483647, 1, POLICY_VIOLATION",
    })
    void rejectsInvalidTopicsWithAMessage(
            String name, int partitions, int replicas, Errors expected) {
        // given
        var fixture = new HandlerFixture();
        fixture.store.withTopic("taken", 1);

        // when
        var rejected = create(fixture, topic(name, partitions, replicas, Map.of()));

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(expected);
        assertThat(rejected.errorMessage()).isNotBlank();
        assertThat(fixture.image().topics()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, abc",
        "retention.ms, ''",
        "cleanup.policy, sometimes",
        "min.insync.replicas, 0",
        "no.such.setting, 1",
        "remote.storage.enable, true",
    })
    void rejectsInvalidConfigs(String name, String value) {
        // given
        var fixture = new HandlerFixture();

        // when
        var rejected = create(fixture, topic("t", 1, 1, Map.of(name, value)));

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(rejected.errorMessage()).contains(name);
        assertThat(fixture.image().topic("t")).isNull();
    }

    @Test
    void rejectsANullConfigValue() {
        // given
        var fixture = new HandlerFixture();
        var topic = topic("t", 1, 1, Map.of());
        topic.configs().add(new CreatableTopicConfig().setName("retention.ms").setValue(null));

        // when
        var rejected = create(fixture, topic);

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(Errors.INVALID_CONFIG);
    }

    @Test
    void rejectsADuplicateTopic() {
        // given
        var fixture = new HandlerFixture();
        var request =
                request(
                        topic("twice", 1, 1, Map.of()),
                        topic("twice", 2, 1, Map.of()),
                        topic("once", 1, 1, Map.of()));

        // when
        var response = call(handler(fixture), LATEST, request);

        // then
        assertThat(response.topics()).hasSize(2);
        assertThat(error(response.topics().find("twice").errorCode()))
                .isEqualTo(Errors.INVALID_REQUEST);
        assertThat(fixture.image().topics())
                .extracting(topic -> topic.name())
                .containsExactly("once");
    }

    @Test
    void acceptsAManualAssignment() {
        // given
        var fixture = new HandlerFixture();

        // when
        var created = create(fixture, assigned("t", -1, -1, List.of(1), List.of(1)));

        // then
        assertThat(error(created.errorCode())).isEqualTo(Errors.NONE);
        assertThat(created.numPartitions()).isEqualTo(2);
    }

    @Test
    void rejectsInvalidManualAssignments() {
        // given
        var fixture = new HandlerFixture();
        var gap = assigned("gap", -1, -1, List.of(1));
        gap.assignments().iterator().next().setPartitionIndex(1);

        // when
        var counted = create(fixture, assigned("counted", 1, -1, List.of(1)));
        var unknownNode = create(fixture, assigned("node", -1, -1, List.of(9)));
        var noReplica = create(fixture, assigned("none", -1, -1, List.of()));
        var withGap = create(fixture, gap);

        // then
        assertThat(error(counted.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(List.of(unknownNode, noReplica, withGap))
                .extracting(rejected -> error(rejected.errorCode()))
                .containsOnly(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(fixture.image().topics()).isEmpty();
    }

    @Test
    void limitsTheTotalPartitionsOfOneRequest() {
        // given
        var fixture = new HandlerFixture();
        var request = request(topic("a", 6_000, 1, Map.of()), topic("b", 6_000, 1, Map.of()));

        // when
        var response = call(handler(fixture), LATEST, request);

        // then
        assertThat(response.topics())
                .extracting(topic -> error(topic.errorCode()))
                .containsOnly(Errors.POLICY_VIOLATION);
        assertThat(fixture.image().topics()).isEmpty();
    }

    @Test
    void createsAtEveryVersion() {
        var fixture = new HandlerFixture();
        for (int version = 2; version <= LATEST; version++) {
            var name = "v" + version;
            var response = call(handler(fixture), version, request(topic(name, 2, 1, Map.of())));
            var created = response.topics().find(name);
            assertThat(error(created.errorCode())).isEqualTo(Errors.NONE);
            assertThat(created.numPartitions()).isEqualTo(version >= 5 ? 2 : -1);
            assertThat(created.topicId().equals(Uuid.ZERO_UUID)).isEqualTo(version < 7);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, NONE", "3, POLICY_VIOLATION"})
    void theTopicPolicyValidatesARestoredTopic(int partitions, Errors expected) throws Exception {
        // given
        var fixture = new HandlerFixture();
        fixture.store.submit(new RaiseFeatureLevel("", FeatureLevel.NEWEST)).get();
        var configs = Map.of("retention.ms", "10000");
        var id = create(fixture, topic("t", partitions, 1, configs)).topicId();
        fixture.store.submit(new TrashTopic(id, 0, Long.MAX_VALUE)).get();
        var policy = new TwoPartitionsPolicy(new ArrayList<>());

        // when
        CreateTopicsResponseData response;
        try (var executor = new PluginExecutor("policy", getClass().getClassLoader(), 1, 30_000)) {
            var policies = new AdminPolicies(new AdminPolicies.Policy<>(policy, executor), null);
            var choice = Map.of("undelete", "true", "undelete.expired", "delete");
            var undelete = request(topic("t", -1, -1, choice));
            response = start(handler(fixture, policies), LATEST, undelete).get();
        }

        // then
        assertThat(error(response.topics().find("t").errorCode())).isEqualTo(expected);
        assertThat(fixture.image().trash().contains(id)).isEqualTo(expected != Errors.NONE);
        assertThat(policy.requests())
                .containsExactly(new RequestMetadata("t", partitions, (short) 1, null, configs));
    }

    private record TwoPartitionsPolicy(List<RequestMetadata> requests)
            implements CreateTopicPolicy {
        @Override
        public void validate(RequestMetadata request) {
            requests.add(request);
            if (request.numPartitions() != 2) {
                throw new PolicyViolationException("A topic must have two partitions.");
            }
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void close() {}
    }

    private static CreateTopicsHandler handler(HandlerFixture fixture) {
        return handler(fixture, AdminPolicies.NONE);
    }

    private static CreateTopicsHandler handler(HandlerFixture fixture, AdminPolicies policies) {
        var topicCreator = new TopicCreator(fixture.metadata, fixture::config, policies);
        return new CreateTopicsHandler(
                fixture.metadata,
                topicCreator,
                fixture::config,
                (_, _) -> CompletableFuture.completedFuture(true),
                Clock.system());
    }

    private static CreatableTopicResult create(HandlerFixture fixture, CreatableTopic topic) {
        CreateTopicsResponseData response = call(handler(fixture), LATEST, request(topic));
        return response.topics().find(topic.name());
    }

    private static CreateTopicsRequestData request(CreatableTopic... topics) {
        var request = new CreateTopicsRequestData();
        Arrays.stream(topics).forEach(request.topics()::add);
        return request;
    }

    private static CreatableTopic topic(
            String name, int partitions, int replicas, Map<String, String> configs) {
        var topic =
                new CreatableTopic()
                        .setName(name)
                        .setNumPartitions(partitions)
                        .setReplicationFactor((short) replicas);
        configs.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
        return topic;
    }

    @SafeVarargs
    private static CreatableTopic assigned(
            String name, int partitions, int replicas, List<Integer>... assignment) {
        var topic = topic(name, partitions, replicas, Map.of());
        for (int i = 0; i < assignment.length; i++) {
            topic.assignments()
                    .add(
                            new CreatableReplicaAssignment()
                                    .setPartitionIndex(i)
                                    .setBrokerIds(assignment[i]));
        }
        return topic;
    }

    private static CreatableTopicConfigs config(CreatableTopicResult result, String name) {
        return result.configs().stream()
                .filter(config -> config.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
