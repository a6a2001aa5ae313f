package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
        assertThat(image.configs(CommonSettings.ALL_NODES)).isEmpty();
        var config = nodes.get(1).current();
        assertThat(config.describeClusterDefault())
                .extracting(ConfigEntry::name)
                .containsExactly(MIN_ISR);
        assertThat(config.describeBroker()).noneMatch(entry -> entry.name().contains(":"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aClusterThatHasGrownHasThreeReplicas(int size) {
        bootstrap(size);
        assertDefaults(size, 1);

        start(size + 1, 3);
        start(size + 2, 4);

        assertDefaults(3, 2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "process.roles=broker,controller",
                "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093",
                "controller.quorum.bootstrap.servers=a:9093,b:9093,c:9093",
                "zookeeper.connect=zk:2181"
            })
    void kafkasConfigurationGetsTheSameDefaults(String setting) {
        bootstrap(3, setting);

        assertDefaults(3, 2);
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
    void aNodeOfANewClusterCountsBeforeItHasRegistered() {
        start(1, 3);
        start(2, 3);

        assertDefaults(3, 2);
    }

    @Test
    void theDefaultsFollowAClusterThatShrinks() {
        bootstrap(3);
        nodes.remove(3);

        apply(new MetadataCommand.UnregisterNode(3));

        assertDefaults(2, 1);
    }

    @Test
    void deletingTheClustersMinIsrRestoresTheDefault() {
        bootstrap(3, MIN_ISR + "=1");

        alter(ConfigChange.delete(MIN_ISR));

        assertDefaults(3, 2);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 2", "5, 2"})
    void theMinIsrFollowsTheReplicasUnlessItIsSet(int replicas, int minIsr) {
        bootstrap(3);
        assertThat(ReplicationDefaults.minIsr(replicas, image)).isEqualTo(minIsr);

        setMinIsr(2);

        assertThat(ReplicationDefaults.minIsr(replicas, image)).isEqualTo(2);
    }

    /// The entries are those that 0.5.0 stores. Only a chosen value may remain.
    @ParameterizedTest
    @CsvSource({
        "1, false, false, , 2",
        "2, false, false, 2, 2",
        "2, true, true, , 2",
        "1, true, false, 1, 1",
        "3, true, false, 3, 3"
    })
    void finalizationAndRestoresDeleteTheStoredDefaults(
            int stored, boolean beganWithThree, boolean isMarked, String kept, int minIsr) {
        var entries = new HashMap<>(Map.of(MIN_ISR, Integer.toString(stored)));
        if (beganWithThree) {
            entries.put("started-with:" + FACTOR, "3");
        }
        if (isMarked) {
            entries.put("started-with:" + MIN_ISR, "2");
        }
        upgradeFrom(entries);
        var before = image;
        assertDefaults(3, stored);
        assertThat(image.configs(CommonSettings.ALL_NODES)).isEqualTo(entries);

        raise(FeatureLevel.NEWEST);

        assertDefaults(3, minIsr);
        assertThat(image.configs(CommonSettings.ALL_NODES))
                .isEqualTo(kept == null ? Map.of() : Map.of(MIN_ISR, kept))
                .isEqualTo(ReplicationDefaults.restored(CommonSettings.ALL_NODES, before, image));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void finalizationKeepsTheValueOneIfThisVersionHasSeenItChosen(boolean isInAFile) {
        upgradeFrom(Map.of(MIN_ISR, "1"));
        if (isInAFile) {
            start(2, 3, MIN_ISR + "=1");
        } else {
            setMinIsr(1);
        }

        raise(FeatureLevel.NEWEST);

        assertDefaults(3, 1);
        assertThat(image.configs(CommonSettings.ALL_NODES)).isEqualTo(Map.of(MIN_ISR, "1"));
    }

    /// Starts three nodes in a cluster of the level before the derived defaults.
    private void upgradeFrom(Map<String, String> entries) {
        IntStream.rangeClosed(1, 3).forEach(id -> start(id, 1));
        var changes = new ArrayList<ConfigChange>();
        entries.forEach((name, value) -> changes.add(ConfigChange.set(name, value)));
        apply(new AlterConfigs(CommonSettings.ALL_NODES, changes, true));
        raise(FeatureLevel.DERIVED_REPLICATION.number() - 1);
    }

    private void raise(int level) {
        apply(new MetadataCommand.RaiseFeatureLevel(image.clusterId(), level));
    }

    private void assertDefaults(int factor, int minIsr) {
        int replicas = minIsr == 1 && nodes.size() < 3 ? factor : ReplicationDefaults.REPLICAS;
        assertThat(PartitionRules.of("t", image).minIsr(replicas)).isEqualTo(minIsr);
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
        alter(ConfigChange.set(MIN_ISR, Integer.toString(value)));
    }

    private void alter(ConfigChange change) {
        var all = CommonSettings.ALL_NODES;
        apply(
                new AlterConfigs(
                        all, ReplicationDefaults.withMarks(all, List.of(change), image), false));
    }

    private void bootstrap(int size, String... settings) {
        for (int id = 1; id <= size; id++) {
            start(id, size, settings);
        }
        raise(FeatureLevel.NEWEST);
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
