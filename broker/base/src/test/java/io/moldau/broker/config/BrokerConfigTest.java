package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.setting.InvalidSettingException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerConfigTest {
    private static BrokerConfig load(String... pairs) {
        return BrokerConfig.load(TestSettings.overrides(List.of(pairs)));
    }

    @Test
    void loadsWithDefaultsOnly() {
        // when
        var config = BrokerConfig.load(SettingSources.none());

        // then
        assertThat(config.warnings()).isEmpty();
        assertThat(config.nodeId()).isEqualTo(-1);
        assertThat(config.logDirs()).containsExactly(Path.of("/tmp/kafka-logs"));
        assertThat(config.metadataDir()).isEqualTo(Path.of("/tmp/kafka-logs"));
        assertThat(config.listeners()).hasSize(1);
    }

    @Test
    void laterSourcesWinOverEarlierOnes() {
        // given
        var file = Map.of("num.partitions", "2", "message.max.bytes", "2000", "log.dirs", "/a");
        var environment = Map.of("KAFKA_NUM_PARTITIONS", "3", "KAFKA_MESSAGE_MAX_BYTES", "3000");
        var overrides = Map.of("num.partitions", "4");

        // when
        var config = BrokerConfig.load(new SettingSources(file, environment, overrides));

        // then
        assertThat(config.getInt(LogSettings.NUM_PARTITIONS)).isEqualTo(4);
        assertThat(config.getInt(SettingTable.require("message.max.bytes"))).isEqualTo(3000);
        assertThat(config.logDirs()).containsExactly(Path.of("/a"));
    }

    @Test
    void acceptsBrokerIdAsNodeId() {
        assertThat(load("broker.id=7").nodeId()).isEqualTo(7);
        assertThat(load("node.id=7", "broker.id=7").nodeId()).isEqualTo(7);
        assertThat(load("broker.id=-1").nodeId()).isEqualTo(-1);
    }

    @Test
    void rejectsTwoDifferentNodeIds() {
        assertThatThrownBy(() -> load("node.id=1", "broker.id=2"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessage(
                        "node.id=1 and broker.id=2 are the same setting and must be equal; remove"
                                + " one of them.");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "num.partitions=many  | num.partitions  | many  | Not a number of type INT",
                "num.partitions=0     | num.partitions  | 0     | Value must be at least 1",
                "log.segment.bytes=10 | log.segment.bytes | 10  | Value must be at least 1048576",
                "delete.topic.enable=ja | delete.topic.enable | ja | either true or false",
                "compression.type=rar | compression.type | rar  | String must be one of",
                "log.cleanup.policy=keep | log.cleanup.policy | keep | compact, delete",
                "max.connections.per.ip.overrides=1.2.3.4 | overrides | 1.2.3.4 | host:count",
                "socket.request.max.bytes= | socket.request.max.bytes | value | INT",
            })
    void errorNamesSettingValueAndValidValues(
            String given, String setting, String value, String allowed) {
        assertThatThrownBy(() -> load(given))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(setting, value, allowed, "(from --override).");
    }

    @Test
    void rejectsAnEmptySessionTimeoutRange() {
        assertThatThrownBy(() -> load("group.max.session.timeout.ms=5000"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("6000 must not exceed group.max.session.timeout.ms=5000");
    }

    @Test
    void dynamicConfigsOverrideTheStaticConfig() {
        // given
        var config = load("message.max.bytes=1000");

        // when
        var changed =
                config.withDynamicConfigs(
                        Map.of("message.max.bytes", "2000", "log.retention.ms", "5000"),
                        Map.of("message.max.bytes", "3000"));

        // then
        assertThat(changed.getInt(SettingTable.require("message.max.bytes"))).isEqualTo(3000);
        assertThat(changed.topicDefaults().maxMessageBytes()).isEqualTo(3000);
        assertThat(changed.topicDefaults().retentionMs()).isEqualTo(5000);
        assertThat(
                        changed.withDynamicConfigs(Map.of(), Map.of())
                                .getInt(SettingTable.require("message.max.bytes")))
                .isEqualTo(1000);
    }

    @Test
    void skipsAnInvalidDynamicValue() {
        // given
        var config = load("message.max.bytes=1000");

        // when
        var changed = config.withDynamicConfigs(Map.of(), Map.of("message.max.bytes", "a lot"));

        // then
        assertThat(changed.getInt(SettingTable.require("message.max.bytes"))).isEqualTo(1000);
    }

    @Test
    void ignoresADynamicValueOfAReadOnlySetting() {
        // when
        var changed = load().withDynamicConfigs(Map.of("num.partitions", "9"), Map.of());

        // then
        assertThat(changed.getInt(LogSettings.NUM_PARTITIONS)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours=2, 7200000",
        "log.retention.minutes=3, 180000",
        "log.retention.ms=4, 4",
        "log.retention.hours=-1, -1",
        "log.retention.ms=-1, -1",
    })
    void takesRetentionFromTheFinestUnitThatIsSet(String given, long retentionMs) {
        assertThat(load("log.retention.hours=100", given).topicDefaults().retentionMs())
                .isEqualTo(retentionMs);
    }

    @Test
    void prefersTopicOverrides() {
        // given
        var config = load("log.retention.hours=2", "log.roll.hours=1");
        var overrides = Map.of("retention.ms", "10000", "cleanup.policy", "compact,delete");

        // when
        var topic = config.topic(overrides);

        // then
        assertThat(topic.retentionMs()).isEqualTo(10_000);
        assertThat(topic.segmentMs()).isEqualTo(3_600_000);
        assertThat(topic.compacts()).isTrue();
    }

    @Test
    void readsIntegersOfEveryWidth() {
        // when
        var config = load();

        // then
        assertThat(config.getLong(GroupSettings.MAX_SIZE)).isEqualTo(Integer.MAX_VALUE);
        assertThat(config.getInt(GroupSettings.OFFSETS_TOPIC_REPLICATION_FACTOR)).isEqualTo(3);
        assertThat(config.getInt(NetworkSettings.CONNECTIONS_MAX_IDLE_MS)).isEqualTo(600_000);
    }

    @Test
    void parsesPerIpConnectionOverrides() {
        assertThat(
                        load("max.connections.per.ip.overrides=127.0.0.1:5, ::1:7")
                                .connectionsPerIpOverrides())
                .containsExactlyInAnyOrderEntriesOf(Map.of("127.0.0.1", 5, "::1", 7));
    }

    @Test
    void exposesTheAssignedNodeId() {
        // when
        var config = load().withNodeId(4);

        // then
        assertThat(config.nodeId()).isEqualTo(4);
        assertThat(config.getInt(SettingTable.require("broker.id"))).isEqualTo(4);
    }
}
