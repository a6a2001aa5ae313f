package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.setting.InvalidSettingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingClassifierTest {
    private static SettingSources sources(String... pairs) {
        var all = new ArrayList<>(List.of(pairs));
        if (!pairs[0].startsWith("host.name")) {
            all.add("listeners=EXTERNAL://:9092");
            all.add("listener.security.protocol.map=EXTERNAL:PLAINTEXT");
        }
        return TestSettings.overrides(all);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "client.quota.callback.class=com.example.Quotas | would not be enforced",
                "remote.log.storage.system.enable=true | requires remote.storage.url",
                "zookeeper.metadata.migration.enable=true | would not be migrated",
                "host.name=127.0.0.1 | would listen on every interface",
                "ssl.client.auht=required | did you mean ssl.client.auth?",
                "retention.ms=-1 | set log.retention.ms instead",
                "cleanup.policy=compact | set log.cleanup.policy instead",
                "min.compaction.lag.ms=5 | set log.cleaner.min.compaction.lag.ms instead",
                "log.retention.hour=-1 | did you mean log.retention.hours?",
                "log.cleaner.policy=compact | did you mean log.cleanup.policy?",
                "log.retention.days=30 | did you mean log.retention.",
                "retention.hours=-1 | did you mean log.retention.hours?",
                "log.delete.retention.ms=5 | did you mean log.cleaner.delete.retention.ms?",
                "min.insync.replica=2 | did you mean min.insync.replicas?",
                "logs.dirs=/data | did you mean log.dirs?",
                "metadata.log.dirs=/data | did you mean metadata.log.dir?",
                "cluster.joins=a,b,c | did you mean cluster.join?",
                "controller.quorum.voter=1@a:9093 | did you mean controller.quorum.voters?",
                "SSL.CLIENT.AUTH=required | did you mean ssl.client.auth?",
                "authoriser.class.name=x | did you mean authorizer.class.name?",
                "listener.name.EXTERNAL.ssl.client.auth=required | name.external.ssl.client.auth?",
                "listener.name.extenal.ssl.client.auth=required | name.external.ssl.client.auth?",
                "listener.name.external.ssl.client.auht=required | did you mean ssl.client.auth?",
                "listener.name.external.authorizer.class.name=x | cannot be set for one listener",
            })
    void refusesAProtectiveSettingUnlessItIsListedAsIgnored(String pair, String reason) {
        String key = pair.substring(0, pair.indexOf('='));

        assertThatThrownBy(() -> BrokerConfig.load(sources(pair)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith(key)
                .hasMessageContaining(reason)
                .hasMessageEndingWith("set ignored.settings=" + key + ".");
        var config = BrokerConfig.load(sources(pair, "ignored.settings=" + key));
        assertThat(config.originals()).doesNotContainKey(key);
        assertThat(config.warnings())
                .containsExactly(key + " has no effect: it is listed in ignored.settings.");
    }

    @Test
    void acceptsKafkasSwitchForTieredStorageWithAStoreAndExplainsItsPlugInSettings() {
        var config =
                BrokerConfig.load(
                        sources(
                                "remote.log.storage.system.enable=true",
                                "remote.storage.url=s3://logs",
                                "rsm.config.storage.s3.bucket.name=logs"));

        assertThat(config.warnings())
                .singleElement()
                .asString()
                .startsWith("rsm.config.")
                .contains("name the store with remote.storage.url");
    }

    @Test
    void namesAllRefusedSettingsAtOnce() {
        var sources =
                sources("remote.log.storage.system.enable=true", "client.quota.callback.class=a.B");

        assertThatThrownBy(() -> BrokerConfig.load(sources))
                .hasMessageEndingWith(
                        "ignored.settings=client.quota.callback.class,remote.log.storage.system.enable.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "remote.log.storage.system.enable=false",
                "client.quota.callback.class=",
                "log.retention.check.interval=5",
                "log.cleanup.interval.mins=1",
                "listener.name.unused.ssl.client.auth=required",
                "listener.name.external.sasl.login.refresh.window.factor=0.5"
            })
    void startsWithAWarningWhereNothingIsLeftUnprotected(String pair) {
        assertThat(BrokerConfig.load(sources(pair)).warnings())
                .singleElement()
                .asString()
                .contains("has no effect");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "client.quota.callback.class",
                "config.providers",
                "config.providers.file.class",
                "ssl.client.auht",
                "retention.ms",
                "listener.name.external.super.users"
            })
    void rejectsTheSameSettingsAsADynamicChange(String key) {
        var changes = new ConfigChangeValidator(BrokerConfig.load(SettingSources.none()));

        var change =
                changes.broker(
                        Map.of(), List.of(new ConfigAlteration.Operation(OpType.SET, key, "x")));

        assertThat(change).isInstanceOf(ConfigAlteration.Rejected.class);
    }

    @Test
    void showsNoValueThatMayBeASecret() {
        var lines =
                BrokerConfig.classify(
                        sources(
                                "ssl.key.password=hunter2",
                                "my.plugin.token=hunter2",
                                "num.partitions=3"));

        assertThat(lines.toString()).doesNotContain("hunter2");
        assertThat(lines)
                .filteredOn(line -> line.name().equals("num.partitions"))
                .extracting(ClassifiedSetting::value)
                .containsExactly(Optional.of("3"));
    }
}
