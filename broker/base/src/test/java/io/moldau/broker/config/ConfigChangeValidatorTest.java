package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.ConfigAlteration.Accepted;
import io.moldau.broker.config.ConfigAlteration.Operation;
import io.moldau.broker.config.ConfigAlteration.Rejected;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigChangeValidatorTest {
    private final ConfigChangeValidator changes =
            new ConfigChangeValidator(BrokerConfig.load(SettingSources.none()));

    private static Operation operation(OpType op, String name, String value) {
        return new Operation(op, name, value);
    }

    @Test
    void anAcceptedValueWithAControlCharacterCanBeUsed() {
        var config = BrokerConfig.load(SettingSources.of(Map.of()));

        var overrides = Map.of("retention.ms", "\u0001100");

        assertThat(config.topic(overrides).retentionMs()).isEqualTo(100);
        assertThat(config.topicValue("retention.ms", overrides)).isEqualTo("100");
    }

    @Test
    void neverStoresTheMaskOfALogin() {
        var current = Map.of("plugin.url", "https://ann:hunter2@host");
        var writtenBack = List.of(operation(OpType.SET, "plugin.url", "https://[hidden]@host"));

        assertThat(changes.broker(current, writtenBack)).isEqualTo(new Accepted(current));
        assertThat(changes.broker(Map.of(), writtenBack))
                .isInstanceOfSatisfying(
                        ConfigAlteration.Rejected.class,
                        rejected -> assertThat(rejected.toString()).contains("real value"));
    }

    @Test
    void storesValuesInTheFormThatEveryReaderAccepts() {
        var topic =
                Map.of(
                        "min.insync.replicas", "+02",
                        "unclean.leader.election.enable", "\u0001true",
                        "cleanup.policy", "\u0001compact\u0002");
        var metrics = List.of(operation(OpType.SET, "interval.ms", "\u0001500"));

        assertThat(changes.replaceTopic(topic))
                .isEqualTo(
                        new Accepted(
                                Map.of(
                                        "min.insync.replicas", "2",
                                        "unclean.leader.election.enable", "true",
                                        "cleanup.policy", "compact")));
        assertThat(ConfigChangeValidator.clientMetrics(Map.of(), metrics))
                .isEqualTo(new Accepted(Map.of("interval.ms", "500")));
    }

    @Test
    void setsAndDeletes() {
        // given
        var current = Map.of("retention.ms", "1", "segment.ms", "2");

        // when
        var change =
                changes.topic(
                        current,
                        List.of(
                                operation(OpType.SET, "flush.messages", " 3 "),
                                operation(OpType.DELETE, "segment.ms", null)));

        // then
        assertThat(change)
                .isEqualTo(new Accepted(Map.of("retention.ms", "1", "flush.messages", "3")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            emptyValue = "",
            value = {
                "''             | APPEND   | compact        | compact",
                "               | APPEND   | compact        | delete,compact",
                "delete,compact | APPEND   | compact        | delete,compact",
                "delete,compact | SUBTRACT | delete         | compact",
                "               | SUBTRACT | delete         | ''",
                "compact        | SUBTRACT | delete         | compact",
                "compact        | APPEND   | delete,compact | compact,delete",
            })
    void changesListsAsKafkaDoes(String before, OpType op, String value, String after) {
        // given
        Map<String, String> current = new HashMap<>();
        if (before != null) {
            current.put("cleanup.policy", before);
        }

        // when
        var change = changes.topic(current, List.of(operation(op, "cleanup.policy", value)));

        // then
        assertThat(change).isEqualTo(new Accepted(Map.of("cleanup.policy", after)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SET | retention.ms | abc | INVALID_CONFIG"
                        + " | Invalid value abc for configuration retention.ms: Not a number of"
                        + " type LONG",
                "SET | retention.ms | -5 | INVALID_CONFIG"
                        + " | Invalid value -5 for configuration retention.ms: Value must be at"
                        + " least -1",
                "SET | foo | 1 | INVALID_CONFIG | Unknown topic config name: foo",
                "SET | cleanup.policy | keep | INVALID_CONFIG"
                        + " | Invalid value keep for configuration cleanup.policy: String must be"
                        + " one of: compact, delete",
                "SET | min.cleanable.dirty.ratio | 2 | INVALID_CONFIG"
                        + " | Invalid value 2.0 for configuration min.cleanable.dirty.ratio: Value"
                        + " must be no more than 1",
                "SET | leader.replication.throttled.replicas | 1 | INVALID_CONFIG"
                        + " | Invalid value [1] for configuration"
                        + " leader.replication.throttled.replicas: Value must be * or"
                        + " partition:node,partition:node,...",
                "SET | min.compaction.lag.ms | 9223372036854775807 | NONE | ",
                "SET | leader.replication.throttled.replicas | 0:1,1:2 | NONE | ",
                "SET | message.downconversion.enable | true | INVALID_CONFIG"
                        + " | Unknown topic config name: message.downconversion.enable",
                "APPEND | retention.ms | 5 | INVALID_CONFIG | APPEND is not allowed because"
                        + " retention.ms is not a list",
                "SET | retention.ms | | INVALID_REQUEST | retention.ms requires a value",
                "DELETE | foo | | NONE | ",
            })
    void validatesTopicSettings(
            OpType op, String name, String value, Errors error, String message) {
        // when
        var change = changes.topic(Map.of(), List.of(operation(op, name, value)));

        // then
        if (error == Errors.NONE) {
            assertThat(change).isInstanceOf(Accepted.class);
        } else {
            assertThat(change).isEqualTo(new Rejected(error, message));
        }
    }

    /// Matches what Kafka 4.3.1 describes. A list that consists only of commas is rejected.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'compact , delete ' | compact,delete",
                "delete,delete | delete",
                "' ' | ''",
            })
    void listIsStoredWithoutWhiteSpaceAndDuplicates(String given, String stored) {
        // when
        var change =
                changes.topic(Map.of(), List.of(operation(OpType.SET, "cleanup.policy", given)));

        // then
        assertThat(change).isEqualTo(new Accepted(Map.of("cleanup.policy", stored)));
    }

    @Test
    void rejectsTwoOperationsOnOneSetting() {
        // when
        var change =
                changes.topic(
                        Map.of(),
                        List.of(
                                operation(OpType.SET, "retention.ms", "1"),
                                operation(OpType.SET, "retention.ms", "2")));

        // then
        assertThat(change)
                .isEqualTo(
                        new Rejected(
                                Errors.INVALID_REQUEST,
                                "retention.ms is changed twice in one request"));
    }

    @Test
    void rejectsMinCompactionLagAboveMax() {
        // when
        var change =
                changes.replaceTopic(
                        Map.of("min.compaction.lag.ms", "5", "max.compaction.lag.ms", "3"));

        // then
        assertThat(change)
                .isEqualTo(
                        new Rejected(
                                Errors.INVALID_CONFIG,
                                "min.compaction.lag.ms=5 must not exceed max.compaction.lag.ms=3"));
    }

    @Test
    void replacementKeepsOnlyTheListedSettings() {
        assertThat(changes.replaceTopic(Map.of("retention.ms", "10000")))
                .isEqualTo(new Accepted(Map.of("retention.ms", "10000")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "num.partitions  | 3    | num.partitions cannot be changed while the broker runs",
                "message.max.bytes | -1   | Value must be at least 0",
                "alter.log.dirs.replication.quota.window.num | 5 | one at a time",
                "ssl.principal.mapping.rules | secret | cannot be changed while the broker runs",
                "listener.name.x.sasl.server.max.receive.size | 9 | cannot be changed while",
            })
    void rejectsInvalidBrokerChanges(String name, String value, String message) {
        // when
        var change = changes.broker(Map.of(), List.of(operation(OpType.SET, name, value)));

        // then
        assertThat(change)
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> {
                            assertThat(rejected.error()).isEqualTo(Errors.INVALID_REQUEST);
                            assertThat(rejected.message())
                                    .contains(message)
                                    .doesNotContain("secret");
                        });
    }

    @Test
    void appendToAListenerListStartsFromItsEffectiveValue() {
        var mechanisms = "listener.name.x.sasl.enabled.mechanisms";

        var change =
                changes.broker(
                        Map.of(), List.of(operation(OpType.APPEND, mechanisms, "SCRAM-SHA-512")));

        assertThat(change).isEqualTo(new Accepted(Map.of(mechanisms, "GSSAPI,SCRAM-SHA-512")));
    }

    @Test
    void appendToABrokerListStartsFromItsEffectiveValue() {
        // when
        var change =
                changes.broker(
                        Map.of(),
                        List.of(operation(OpType.APPEND, "log.cleanup.policy", "compact")));

        // then
        assertThat(change).isEqualTo(new Accepted(Map.of("log.cleanup.policy", "delete,compact")));
    }
}
