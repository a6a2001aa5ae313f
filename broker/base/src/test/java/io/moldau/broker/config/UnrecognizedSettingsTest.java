package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.text.EditDistance;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnrecognizedSettingsTest {
    private static List<String> warnings(String... pairs) {
        return BrokerConfig.load(TestSettings.overrides(List.of(pairs))).warnings();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "zookeeper.connect=z:2181/kafka | is not needed: the metadata quorum is built in.",
                "acks=all                  | is a client setting and has no effect on a broker.",
                "inter.broker.protocol.version=3.7 | is obsolete and has no effect: nodes negotiate"
                        + " the version automatically.",
                "port=9093                 | is obsolete and has no effect: set listeners instead.",
                "admin.diagnostics.login.required=false | was removed and has no effect: if the cluster has authentication",
                "num.partition=3           | did you mean num.partitions?",
                "log.roll.horus=3          | did you mean log.roll.hours?",
                "autocreate.topics.enable=true | did you mean auto.create.topics.enable?",
                "confluent.metrics.reporter.topic.replicas=1 | has no effect.",
                "segment.ms=5              | set log.roll.ms instead.",
                "num.replica.fetchers=4    | there are no replica fetchers.",
                "transaction.state.log.min.isr=5 | on a majority of its voters.",
                "listener.name.client.num.partitions=3 | has no effect with a listener prefix.",
            })
    void warnsOnceWithTheReason(String given, String reason) {
        assertThat(warnings(given))
                .singleElement()
                .asString()
                .startsWith(given.substring(0, given.indexOf('=')))
                .contains(reason)
                .doesNotContain("\n");
    }

    @Test
    void doesNotWarnAboutTheDecompressionLimit() {
        assertThat(warnings("max.decompressed.message.bytes=5")).isEmpty();
    }

    @Test
    void warningsNeverContainASecret() {
        assertThat(
                        warnings(
                                "delegation.token.master.key=hunter2",
                                "sasl.kerberos.kinit.cmd=hunter2"))
                .hasSize(2)
                .noneMatch(warning -> warning.contains("hunter2"));
    }

    @Test
    void noNameIsInTwoTables() {
        var obsolete =
                Stream.concat(
                        UnrecognizedSettings.obsolete().stream(), Stream.of("zookeeper.connect"));

        assertThat(obsolete)
                .noneMatch(name -> SettingTable.broker(name).isPresent())
                .noneMatch(name -> UnsupportedKafkaSettings.contains(name));
    }

    @ParameterizedTest
    @CsvSource({"abc,abc,0", "abc,acb,1", "abc,abcd,1", "abc,bc,1", "abc,axc,1", "'',abc,3"})
    void computesTheEditDistance(String a, String b, int distance) {
        assertThat(EditDistance.between(a, b)).isEqualTo(distance);
    }

    @Test
    void correctsANameToTheFirstOfTheClosestCandidates() {
        assertThat(EditDistance.correction("abc", Stream.of("aaa", "abe", "abd"))).contains("abd");
        assertThat(EditDistance.correction("abc", Stream.of("xyz"))).isEmpty();
    }
}
