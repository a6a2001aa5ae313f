package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.definition.SettingTable;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConfigServiceTest {
    private static final Uuid TOPIC_ID = Uuid.randomUuid();

    private final ConfigService service =
            new ConfigService(
                    BrokerConfig.load(
                            SettingSources.of(Map.of("node.id", "1", "log.retention.ms", "5000"))));
    private final List<String> notifications = new ArrayList<>();
    private ClusterImage image = ClusterImage.empty();

    @BeforeEach
    void setUp() {
        apply(
                RegisterNode.standalone(
                        1, Uuid.randomUuid(), Uuid.randomUuid(), List.of(), null, -1));
        apply(
                RegisterNode.standalone(
                        2, Uuid.randomUuid(), Uuid.randomUuid(), List.of(), null, -1));
        apply(new CreateTopic("t", TOPIC_ID, 0, (short) 0, List.of(List.of(1)), Map.of(), 1));
        service.onTopicConfigChanged(notifications::add);
        service.onBrokerConfigChanged(config -> notifications.add("broker"));
    }

    @Test
    void topicUsesTheBrokerValueUntilItHasAnOverride() {
        // when
        var before = service.logConfig("t").retentionMs();
        set(ConfigResource.Type.BROKER, "", "log.retention.ms", "6000");
        var byCluster = service.logConfig("t").retentionMs();
        set(ConfigResource.Type.BROKER, "1", "log.retention.ms", "7000");
        var byNode = service.logConfig("t").retentionMs();
        set(ConfigResource.Type.TOPIC, "t", "retention.ms", "8000");
        var byTopic = service.logConfig("t").retentionMs();

        // then
        assertThat(List.of(before, byCluster, byNode, byTopic))
                .containsExactly(5000L, 6000L, 7000L, 8000L);
        assertThat(notifications).containsExactly("broker", "broker", "t");
    }

    @Test
    void deletingAnOverrideRestoresThePreviousValue() {
        // given
        set(ConfigResource.Type.TOPIC, "t", "retention.ms", "8000");
        set(ConfigResource.Type.BROKER, "1", "log.retention.ms", "7000");

        // when
        delete(ConfigResource.Type.TOPIC, "t", "retention.ms");
        delete(ConfigResource.Type.BROKER, "1", "log.retention.ms");

        // then
        assertThat(service.logConfig("t").retentionMs()).isEqualTo(5000);
        assertThat(notifications).containsExactly("t", "broker", "t", "broker");
    }

    @Test
    void ignoresChangesForAnotherNode() {
        // when
        set(ConfigResource.Type.BROKER, "2", "log.retention.ms", "7000");

        // then
        assertThat(notifications).isEmpty();
        assertThat(service.current().getLong(SettingTable.require("log.retention.ms")))
                .isEqualTo(5000);
    }

    @Test
    void deletingATopicRemovesItsOverrides() {
        // given
        set(ConfigResource.Type.TOPIC, "t", "retention.ms", "8000");

        // when
        apply(new DeleteTopic(TOPIC_ID));

        // then
        assertThat(service.overridesOf("t")).isEmpty();
        assertThat(service.logConfig("t").retentionMs()).isEqualTo(5000);
    }

    @Test
    void appliesExistingDynamicConfigsAtStartup() {
        // given
        set(ConfigResource.Type.BROKER, "", "log.retention.ms", "6000");
        set(ConfigResource.Type.TOPIC, "t", "flush.ms", "3");
        var restarted =
                new ConfigService(BrokerConfig.load(SettingSources.of(Map.of("node.id", "1"))));

        // when
        restarted.start(image);

        // then
        assertThat(restarted.logConfig("t").retentionMs()).isEqualTo(6000);
        assertThat(restarted.logConfig("t").flushMs()).isEqualTo(3);
    }

    private void set(ConfigResource.Type type, String name, String setting, String value) {
        alter(type, name, ConfigChange.set(setting, value));
    }

    private void delete(ConfigResource.Type type, String name, String setting) {
        alter(type, name, ConfigChange.delete(setting));
    }

    private void alter(ConfigResource.Type type, String name, ConfigChange change) {
        apply(new AlterConfigs(new ConfigResource(type, name), List.of(change), false));
    }

    private void apply(MetadataCommand command) {
        var before = image;
        image = MetadataMachine.decide(command, before).image();
        assertThat(image).isNotSameAs(before);
        service.onImageChanged(before, image);
    }

    @Test
    void warnsOnceAboutADynamicSettingThatHasNoEffect() {
        var before = new ConfigLayers(Map.of("background.threads", "3"), Map.of(), Map.of());
        var after =
                new ConfigLayers(
                        Map.of("background.threads", "3", "max.connections", "9"),
                        Map.of("remote.fetch.max.wait.ms", "100"),
                        Map.of());

        assertThat(ConfigService.ignoredChanges(before, after))
                .singleElement()
                .asString()
                .startsWith("remote.fetch.max.wait.ms has no effect: ");
    }
}
