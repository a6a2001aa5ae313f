package io.moldau.broker.link.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicConfigsTest {
    private static final BrokerConfig LOCAL =
            BrokerConfig.load(
                    new SettingSources(
                            Map.of("log.dir", "data"),
                            Map.of(),
                            Map.of("min.insync.replicas", "2")));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "min.insync.replicas | 3 | {min.insync.replicas=3}",
                "min.insync.replicas | 1 | {}",
                "unclean.leader.election.enable | true | {}",
                "flush.messages | 1 | {flush.messages=1}",
                "segment.ms | 5000 | {}",
                "message.timestamp.difference.max.ms | 5 | {message.timestamp.after.max.ms=5, message.timestamp.before.max.ms=5}"
            })
    void copiesAnInheritedValueThatProtectsRecords(String name, String value, String expected) {
        var source = new Config(List.of(new ConfigEntry(name, value)));

        assertThat(TopicConfigs.of(source, LOCAL, Map.of()).overrides()).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, {}", "2, {min.insync.replicas=2}"})
    void aDerivedMinIsrIsOverriddenOnlyIfItIsBelowTheSources(String inherited, String expected) {
        var source = new Config(List.of(new ConfigEntry(TopicConfigs.MIN_ISR, inherited)));

        var configs = TopicConfigs.of(source, LOCAL, Map.of(TopicConfigs.MIN_ISR, "1"));

        assertThat(configs.overrides()).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "true, cleanup.policy, compact, true",
        "true, retention.ms, 999, true",
        "true, retention.ms, 1000, false",
        "false, cleanup.policy, compact, false"
    })
    void findsTheSettingsThatATieredCopyCannotHave(
            String isTiered, String name, String value, boolean conflicts) {
        var current = Map.of("remote.storage.enable", isTiered, "local.retention.ms", "1000");

        var conflict = TopicConfigs.tieringConflict(Map.of(name, value), current, LOCAL);

        assertThat(conflict.isPresent()).isEqualTo(conflicts);
    }
}
