package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.ConfigAlteration.Operation;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicationDefaultsTest {
    private static final String FACTOR = "default.replication.factor";
    private static final String MIN_ISR = "min.insync.replicas";

    private final Map<Integer, ConfigService> nodes = new TreeMap<>();
    private ClusterImage image = ClusterImage.empty();

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aNewClusterOfThreeOrMoreNodesHasThreeReplicas(int size) {
        bootstrap(size);

        assertDefaults(3, 2);
        var config = nodes.get(1).current();
        assertThat(config.describeClusterDefault())
                .extracting(ConfigEntry::name)
                .containsExactly(MIN_ISR);
        assertThat(config.describeBroker()).noneMatch(entry -> entry.name().contains(":"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aClusterThatHasGrownKeepsItsDefaults(int size) {
        bootstrap(size);

        start(size + 1, 3);
        start(size + 2, 4);

        assertDefaults(1, 1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "process.roles=broker,controller",
                "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093",
                "controller.quorum.bootstrap.servers=a:9093,b:9093,c:9093",
                "zookeeper.connect=zk:2181"
            })
    void kafkasConfigurationGetsKafkasDefaults(String setting) {
        bootstrap(3, setting);

        assertDefaults(1, 1);
    }

    @Test
    void settingsAtTheFirstStartWin() {
        bootstrap(3, FACTOR + "=2", MIN_ISR + "=1");

        assertDefaults(2, 1);
    }

    @Test
    void aSettingOfOneNodeWinsBeforeTheFirstTopic() {
        bootstrap(3);

        start(3, 3, FACTOR + "=1", MIN_ISR + "=3");

        assertDefaults(1, 3);
    }

    @Test
    void aLateNodeDoesNotLowerTheMinIsrOfExistingTopics() {
        bootstrap(3);
        apply(
                new CreateTopic(
                        "orders",
                        Uuid.randomUuid(),
                        -1,
                        (short) -1,
                        List.of(List.of(1, 2, 3)),
                        Map.of(),
                        1));

        start(4, 3, MIN_ISR + "=1");

        assertDefaults(3, 2);
    }

    @Test
    void anOperatorsMinIsrIsNotReplacedByAFile() {
        bootstrap(3);
        setMinIsr(2);

        start(3, 3, MIN_ISR + "=1");

        assertDefaults(3, 2);
    }

    @Test
    void theFactorIsAtMostTheNumberOfBrokers() {
        start(1, 3);
        start(2, 3);

        assertDefaults(2, 2);
    }

    @Test
    void replacingTheClusterWideConfigKeepsTheFactor() {
        bootstrap(3);

        var result =
                new ConfigChangeValidator(nodes.get(1).current())
                        .replaceAllBrokers(
                                image.configs(CommonSettings.ALL_NODES),
                                List.of(new Operation(OpType.SET, MIN_ISR, "2")));
        var changes =
                ((ConfigAlteration.Accepted) result)
                        .overrides().entrySet().stream()
                                .map(entry -> ConfigChange.set(entry.getKey(), entry.getValue()))
                                .toList();
        apply(new AlterConfigs(CommonSettings.ALL_NODES, changes, true));

        assertDefaults(3, 2);
        assertThat(ReplicationDefaults.topicOverrides(2, Map.of(), image)).isEmpty();
    }

    @Test
    void twoReplicasNeedOnlyOneInSyncUnlessSomeoneHasChosenAValue() {
        bootstrap(3);
        var chosen = Map.of(MIN_ISR, "2");

        assertThat(ReplicationDefaults.topicOverrides(2, Map.of(), image))
                .isEqualTo(Map.of(MIN_ISR, "1"));
        assertThat(ReplicationDefaults.topicOverrides(2, chosen, image)).isEqualTo(chosen);
        assertThat(ReplicationDefaults.topicOverrides(1, Map.of(), image)).isEmpty();
        assertThat(ReplicationDefaults.topicOverrides(3, Map.of(), image)).isEmpty();
        setMinIsr(2);
        assertThat(ReplicationDefaults.topicOverrides(2, Map.of(), image)).isEmpty();
    }

    private void assertDefaults(int factor, int minIsr) {
        assertThat(PartitionRules.of("t", image).configuredMinIsr()).isEqualTo(minIsr);
        for (var node : nodes.values()) {
            var described = new HashMap<String, String>();
            node.current()
                    .describeBroker()
                    .forEach(entry -> described.put(entry.name(), entry.value().orElse("")));
            assertThat(described)
                    .containsEntry(FACTOR, Integer.toString(factor))
                    .containsEntry(MIN_ISR, Integer.toString(minIsr));
        }
    }

    private void setMinIsr(int value) {
        var changes = List.of(ConfigChange.set(MIN_ISR, Integer.toString(value)));
        var all = CommonSettings.ALL_NODES;
        apply(new AlterConfigs(all, ReplicationDefaults.withMarks(all, changes), false));
    }

    private void bootstrap(int size, String... settings) {
        for (int id = 1; id <= size; id++) {
            start(id, size, settings);
        }
    }

    /// Starts or restarts a node as `BrokerNode` does.
    private void start(int id, int members, String... settings) {
        var staticConfig = new HashMap<>(Map.of("node.id", "" + id));
        for (var setting : settings) {
            var parts = setting.split("=", 2);
            staticConfig.put(parts[0], parts[1]);
        }
        var node = new ConfigService(BrokerConfig.load(SettingSources.of(staticConfig)));
        node.start(image);
        nodes.put(id, node);
        if (image.nodes().isEmpty()) {
            apply(node.bootstrapCommand(members));
        }
        node.minIsrCommand().ifPresent(this::apply);
        var old = image.node(id);
        apply(
                RegisterNode.standalone(
                        id,
                        Uuid.randomUuid(),
                        old == null ? Uuid.randomUuid() : old.directoryId(),
                        List.of(),
                        null,
                        old == null ? -1 : old.nodeEpoch()));
        node.reportCommands().forEach(this::apply);
    }

    private void apply(MetadataCommand command) {
        var before = image;
        var decision = MetadataMachine.decide(command, before);
        assertThat(decision.outcome()).isInstanceOf(Outcome.Accepted.class);
        image = decision.image();
        nodes.values().forEach(node -> node.onImageChanged(before, image));
    }
}
