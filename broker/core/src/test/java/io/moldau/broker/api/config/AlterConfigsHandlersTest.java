package io.moldau.broker.api.config;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.config.definition.SettingTable;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlterConfigsHandlersTest extends ConfigHandlersTestBase {
    @Test
    void aChangeAppliesImmediatelyUntilItIsDeleted() {
        // given
        fixture.store.withTopic("t", 1);

        // when
        var set = set(T, "retention.ms", "10000");
        var during = fixture.overridesOf("t");
        var deleted = alter(T, step(OpType.DELETE, "retention.ms", null));

        // then
        assertThat(error(set.errorCode())).isEqualTo(Errors.NONE);
        assertThat(during).isEqualTo(Map.of("retention.ms", "10000"));
        assertThat(error(deleted.errorCode())).isEqualTo(Errors.NONE);
        assertThat(fixture.overridesOf("t")).isEmpty();
    }

    /// An operator can change them through any node, whether or not the target node is up.
    @Test
    void altersTheConfigOfAnotherRegisteredNode() {
        // given
        fixture.store.withNode(2).fence(2);
        var other = new ConfigResource(ConfigResource.Type.BROKER, "2");
        var unregistered = new ConfigResource(ConfigResource.Type.BROKER, "3");

        // when
        var changed = set(other, "log.retention.ms", "10000");
        var rejected = set(unregistered, "log.retention.ms", "10000");

        // then
        assertThat(error(changed.errorCode())).isEqualTo(Errors.NONE);
        assertThat(fixture.image().configs(other)).isEqualTo(Map.of("log.retention.ms", "10000"));
        assertThat(error(rejected.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void appendAndSubtractStartFromTheDefaultList() {
        // given
        fixture.store.withTopic("t", 1);

        // when
        alter(T, step(OpType.APPEND, "cleanup.policy", "compact"));
        var grown = fixture.overridesOf("t");
        alter(T, step(OpType.SUBTRACT, "cleanup.policy", "delete"));

        // then
        assertThat(grown).isEqualTo(Map.of("cleanup.policy", "delete,compact"));
        assertThat(fixture.overridesOf("t")).isEqualTo(Map.of("cleanup.policy", "compact"));
    }

    @Test
    void concurrentAppendsBothTakeEffect() {
        // given
        fixture.store.withTopic("t", 1);
        var name = "leader.replication.throttled.replicas";
        fixture.store.hold();

        // when
        var handler = new IncrementalAlterConfigsHandler(configManager());
        var first = HandlerFixture.start(handler, 1, request(T, step(OpType.APPEND, name, "0:1")));
        var second = HandlerFixture.start(handler, 1, request(T, step(OpType.APPEND, name, "0:2")));
        fixture.store.release();

        // then
        assertThat(first).isDone();
        assertThat(second).isDone();
        assertThat(fixture.overridesOf("t")).isEqualTo(Map.of(name, "0:1,0:2"));
    }

    @ParameterizedTest
    @CsvSource({
        "SET, retention.ms, abc, INVALID_CONFIG",
        "SET, no.such.setting, 1, INVALID_CONFIG",
        "SET, retention.ms, , INVALID_REQUEST",
        "APPEND, retention.ms, 1, INVALID_CONFIG",
        "APPEND, cleanup.policy, sometimes, INVALID_CONFIG",
    })
    void rejectsInvalidChanges(OpType op, String name, String value, Errors expected) {
        // given
        fixture.store.withTopic("t", 1);

        // when
        var rejected = alter(T, step(OpType.SET, "flush.ms", "5"), step(op, name, value));

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(expected);
        assertThat(rejected.errorMessage()).contains(name);
        assertThat(fixture.overridesOf("t")).isEmpty();
    }

    @Test
    void oneSettingCannotBeChangedTwiceInOneRequest() {
        // given
        fixture.store.withTopic("t", 1);

        // when
        var rejected =
                alter(T, step(OpType.SET, "flush.ms", "5"), step(OpType.DELETE, "flush.ms", null));

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void rejectsAnUnknownOperation() {
        // given
        fixture.store.withTopic("t", 1);
        var unknownOperation =
                new AlterableConfig()
                        .setName("flush.ms")
                        .setConfigOperation((byte) 9)
                        .setValue("5");

        // when
        var rejected = alter(T, unknownOperation);

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
    }

    @ParameterizedTest
    @CsvSource({"num.partitions, 3", "node.id, 3", "log.dirs, /x", "process.roles, broker"})
    void rejectsChangesToReadOnlyBrokerConfigs(String name, String value) {
        // when
        var rejected = set(NODE, name, value);

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(rejected.errorMessage()).contains(name);
        assertThat(fixture.image().configs(NODE)).isEmpty();
    }

    /// The error codes match Kafka 4.3.1, which rejects the second config too unless the node
    /// happens to be the controller.
    @ParameterizedTest
    @CsvSource({"min.insync.replicas, 1", "unclean.leader.election.enable, true"})
    void rejectsLeaderElectionConfigsForASingleBroker(String name, String value) {
        // when
        var rejected = set(NODE, name, value);

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(rejected.errorMessage()).contains(name);
        assertThat(replace(2, NODE, Map.of(name, value))).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(fixture.image().configs(NODE)).isEmpty();
    }

    @Test
    void theClustersMinInsyncReplicasIsNotRemovedBeforeItCanBeDerived() {
        // given
        var name = "min.insync.replicas";
        set(ALL_NODES, name, "2");

        // when
        var deleted = alter(ALL_NODES, step(OpType.DELETE, name, null));
        var omitted = replace(2, ALL_NODES, Map.of("log.retention.ms", "10000"));
        var changed = replace(2, ALL_NODES, Map.of(name, "3"));

        // then
        assertThat(error(deleted.errorCode())).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(omitted).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(changed).isEqualTo(Errors.NONE);
        assertThat(fixture.image().configs(ALL_NODES)).containsEntry(name, "3");
    }

    /// Plug-ins and scripts use custom configs. Kafka 4.3.1 also describes them without the value.
    @ParameterizedTest
    @CsvSource({"custom.plugin.key, secret", "num.replica.fetchers, 4"})
    void anUnknownBrokerConfigIsStoredAndDescribedAsSensitive(String name, String value) {
        // when
        var set = set(NODE, name, value);
        var described = entry(describe(NODE), name);
        var appended = alter(NODE, step(OpType.APPEND, name, "more"));

        // then
        assertThat(error(set.errorCode())).isEqualTo(Errors.NONE);
        assertThat(fixture.image().configs(NODE)).isEqualTo(Map.of(name, value));
        assertThat(described.value()).isNull();
        assertThat(described.isSensitive() && described.readOnly()).isTrue();
        assertThat(described.synonyms())
                .singleElement()
                .matches(synonym -> synonym.value() == null);
        assertThat(error(appended.errorCode())).isEqualTo(Errors.INVALID_CONFIG);
    }

    @Test
    void aThrottleIsDescribedOnlyWhileItIsSet() {
        // given
        var name = "leader.replication.throttled.rate";
        var before = describe(NODE).configs();

        // when
        set(NODE, name, "1000");

        // then
        assertThat(before).noneMatch(entry -> entry.name().equals(name));
        assertThat(entry(describe(NODE), name).value()).isEqualTo("1000");
    }

    @Test
    void aBrokerConfigChangeIsInEffectWhenTheResponseIsSent() {
        // when
        var set = set(ALL_NODES, "message.max.bytes", "2000000");

        // then
        assertThat(error(set.errorCode())).isEqualTo(Errors.NONE);
        assertThat(fixture.config().getInt(SettingTable.require("message.max.bytes")))
                .isEqualTo(2_000_000);
    }

    @Test
    void validateOnlyChangesNothing() {
        // given
        fixture.store.withTopic("t", 1);
        var request = request(T, step(OpType.SET, "flush.ms", "5")).setValidateOnly(true);

        // when
        var response =
                call(new IncrementalAlterConfigsHandler(configManager()), 1, request)
                        .responses()
                        .getFirst();

        // then
        assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
        assertThat(fixture.overridesOf("t")).isEmpty();
    }

    @Test
    void storesGroupAndClientMetricsConfigs() {
        // given
        var group = new ConfigResource(ConfigResource.Type.GROUP, "g");
        var metrics = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "m");

        // when
        var first = set(group, "consumer.session.timeout.ms", "46000");
        var second = set(metrics, "match", "client_id=app-.*");
        var tooShort = set(group, "consumer.session.timeout.ms", "1");
        var noPattern = set(metrics, "match", "colour=red");

        // then
        assertThat(List.of(first, second)).allMatch(response -> response.errorCode() == 0);
        assertThat(List.of(tooShort, noPattern))
                .extracting(rejected -> error(rejected.errorCode()))
                .containsOnly(Errors.INVALID_CONFIG);
        assertThat(entry(describe(group), "consumer.session.timeout.ms").value())
                .isEqualTo("46000");
        assertThat(entry(describe(metrics), "match").configSource())
                .isEqualTo(ConfigSource.CLIENT_METRICS_CONFIG.id());
    }

    @Test
    void aGroupConfigIsBoundedByTheBrokerLimits() {
        var group = new ConfigResource(ConfigResource.Type.GROUP, "g");

        var tooLong = set(group, "consumer.heartbeat.interval.ms", "15001");

        assertThat(error(tooLong.errorCode())).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(tooLong.errorMessage())
                .isEqualTo(
                        "consumer.heartbeat.interval.ms is greater than"
                                + " group.consumer.max.heartbeat.interval.ms, which is 15000.");
        assertThat(error(set(group, "consumer.heartbeat.interval.ms", "15000").errorCode()))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void setsAndDeletesALogLevel() {
        // given
        var loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");

        // when
        var set = set(loggers, "io.moldau.log", "DEBUG");
        var during = entry(describe(loggers), "io.moldau.log").value();
        alter(loggers, step(OpType.DELETE, "io.moldau.log", null));

        // then
        assertThat(error(set.errorCode())).isEqualTo(Errors.NONE);
        assertThat(during).isEqualTo("DEBUG");
        assertThat(entry(describe(loggers), "io.moldau.log").value()).isEqualTo("INFO");
    }

    @ParameterizedTest
    @CsvSource({
        "SET, no.such.logger, DEBUG, INVALID_CONFIG",
        "SET, io.moldau.log, LOUD, INVALID_CONFIG",
        "DELETE, root, , INVALID_REQUEST",
        "APPEND, io.moldau.log, DEBUG, INVALID_REQUEST",
    })
    void rejectsInvalidLogLevelChanges(OpType op, String logger, String level, Errors expected) {
        // given
        var loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");

        // when
        var rejected = alter(loggers, step(OpType.SET, "root", "WARN"), step(op, logger, level));

        // then
        assertThat(error(rejected.errorCode())).isEqualTo(expected);
        assertThat(levels.levels()).containsEntry("root", "INFO");
    }

    /// Matches Kafka 4.3.1: the intended change is ambiguous.
    @Test
    void rejectsADuplicateResource() {
        // given
        fixture.store.withTopic("t", 1);
        var request = request(T, step(OpType.SET, "flush.ms", "5"));
        request.resources()
                .add(
                        request(T, step(OpType.SET, "flush.ms", "6"))
                                .resources()
                                .iterator()
                                .next()
                                .duplicate());

        // when
        var responses =
                call(new IncrementalAlterConfigsHandler(configManager()), 0, request).responses();

        // then
        assertThat(responses)
                .extracting(response -> error(response.errorCode()))
                .containsExactly(Errors.INVALID_REQUEST, Errors.INVALID_REQUEST);
        assertThat(fixture.overridesOf("t")).isEmpty();
    }

    // AlterConfigs

    @Test
    void alterConfigsRemovesEntriesThatAreNotInTheRequest() {
        // given
        fixture.store.withTopic("t", 1);
        set(T, "retention.ms", "10000");
        for (int version = 0; version <= 2; version++) {
            // when
            var flush = Integer.toString(version + 1);
            var response = replace(version, T, Map.of("flush.ms", flush));

            // then
            assertThat(response).isEqualTo(Errors.NONE);
            assertThat(fixture.overridesOf("t")).isEqualTo(Map.of("flush.ms", flush));
        }
    }

    @Test
    void anEmptyAlterConfigsRemovesAllEntries() {
        // given
        fixture.store.withTopic("t", 1);
        set(T, "retention.ms", "10000");

        // when
        var response = replace(2, T, Map.of());

        // then
        assertThat(response).isEqualTo(Errors.NONE);
        assertThat(fixture.overridesOf("t")).isEmpty();
    }

    @Test
    void alterConfigsRejectsInvalidConfigs() {
        // given
        fixture.store.withTopic("t", 1);
        set(T, "retention.ms", "10000");

        // then
        assertThat(replace(2, T, Map.of("retention.ms", "x"))).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(replace(2, NODE, Map.of("node.id", "7"))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(replace(2, new ConfigResource(ConfigResource.Type.TOPIC, "gone"), Map.of()))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(
                        replace(
                                2,
                                new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1"),
                                Map.of("root", "DEBUG")))
                .isEqualTo(Errors.INVALID_REQUEST);
        assertThat(fixture.overridesOf("t")).isEqualTo(Map.of("retention.ms", "10000"));
    }

    private Errors replace(int version, ConfigResource resource, Map<String, String> settings) {
        var requested =
                new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(resource.type().id())
                        .setResourceName(resource.name());
        settings.forEach((name, value) ->
                requested
                        .configs()
                        .add(
                                new AlterConfigsRequestData.AlterableConfig()
                                        .setName(name)
                                        .setValue(value)));
        var request = new AlterConfigsRequestData();
        request.resources().add(requested);
        var response = call(new AlterConfigsHandler(configManager()), version, request);
        return error(response.responses().getFirst().errorCode());
    }
}
