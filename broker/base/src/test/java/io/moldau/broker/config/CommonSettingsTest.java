package io.moldau.broker.config;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImportCommand.LoadImportChunk;
import io.moldau.metadata.ImportCommand.OfferImport;
import io.moldau.metadata.ImportOffer;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.ImportFromKafka;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/// Tests several nodes with different static configs that share one metadata image.
class CommonSettingsTest {
    private static final String WITH_AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private final Map<Integer, ConfigService> nodes = new TreeMap<>();
    private ClusterImage image = ClusterImage.empty();

    @Test
    void acknowledgementsAndElectionsUseTheSameMinIsrOnAllNodes() {
        // given
        start(1, "min.insync.replicas=2");
        start(2, "min.insync.replicas=1");
        start(3);

        // when: an earlier version allowed this per-node value
        alter("2", ConfigChange.set("min.insync.replicas", "1"));

        // then
        assertThat(PartitionRules.of("t", image).configuredMinIsr()).isEqualTo(2);
        assertThat(nodes.values()).allMatch(node -> node.minInsyncReplicas("t") == 2);
        assertThat(valuesOnAllNodes("min.insync.replicas")).containsOnly("2");
    }

    @Test
    void electionSettingsFallBackToTheDefaultAndNotToStaticValues() {
        // given
        start(1, "min.insync.replicas=2", "unclean.leader.election.enable=true");
        start(2, "min.insync.replicas=3");

        // when
        alter("", ConfigChange.delete("min.insync.replicas"));
        alter("", ConfigChange.delete("unclean.leader.election.enable"));

        // then
        assertThat(PartitionRules.of("t", image))
                .matches(rules -> rules.configuredMinIsr() == 1 && !rules.uncleanElections());
        assertThat(nodes.values()).allMatch(node -> node.minInsyncReplicas("t") == 1);
        assertThat(valuesOnAllNodes("min.insync.replicas")).containsOnly("1");
        assertThat(valuesOnAllNodes("unclean.leader.election.enable")).containsOnly("false");
    }

    @Test
    void deletesPerNodeMinIsrLeftByAnEarlierVersion() {
        // given
        start(1);
        start(2);
        alter("2", ConfigChange.set("min.insync.replicas", "1"));

        // when
        start(1);

        // then
        assertThat(image.configs(new ConfigResource(ConfigResource.Type.BROKER, "2")))
                .doesNotContainKey("min.insync.replicas");
    }

    @Test
    void onlyTheFirstNodeInitializesElectionSettings() {
        // when
        start(1, "min.insync.replicas=2", "unclean.leader.election.enable=true");
        start(2, "min.insync.replicas=3", "unclean.leader.election.enable=false");

        // then
        assertThat(PartitionRules.of("t", image))
                .matches(rules -> rules.configuredMinIsr() == 2 && rules.uncleanElections());
    }

    @Test
    void majorityOverridesOneDifferingNode() {
        // when
        start(1, "num.partitions=6", "log.retention.hours=24");
        start(2, "num.partitions=6", "log.retention.hours=24");
        start(3, "num.partitions=1", "log.retention.ms=1000");

        // then
        assertThat(valuesOnAllNodes("num.partitions")).containsOnly("6");
        assertThat(nodes.values())
                .allMatch(node -> node.logConfig("t").retentionMs() == 24 * 3_600_000);
    }

    @Test
    void newValueAppliesOnceMostNodesHaveRestartedWithIt() {
        // given
        start(1, "offsets.retention.minutes=60");
        start(2, "offsets.retention.minutes=60");
        start(3, "offsets.retention.minutes=60");

        // when
        start(1, "offsets.retention.minutes=90");
        var after1 = valuesOnAllNodes("offsets.retention.minutes");
        start(2, "offsets.retention.minutes=90");
        var after2 = valuesOnAllNodes("offsets.retention.minutes");

        // then
        assertThat(after1).containsOnly("60");
        assertThat(after2).containsOnly("90");
    }

    @Test
    void nodeWithoutAValueUsesThatOfTheOthers() {
        // when
        start(1, "default.replication.factor=3", "group.max.size=7");
        start(2);
        start(3);

        // then
        assertThat(valuesOnAllNodes("default.replication.factor")).containsOnly("3");
        assertThat(valuesOnAllNodes("group.max.size")).containsOnly("7");
    }

    @Test
    void lowestNodeIdBreaksATie() {
        // when
        start(2, "num.partitions=2");
        start(1, "num.partitions=1");

        // then
        assertThat(valuesOnAllNodes("num.partitions")).containsOnly("1");
    }

    @Test
    void settingsThatAreNotCommonStayPerNode() {
        // when
        start(1, "num.io.threads=1", "log.dirs=/one");
        start(2, "num.io.threads=2", "log.dirs=/two");

        // then
        assertThat(valuesOnAllNodes("num.io.threads")).containsExactly("1", "2");
    }

    @Test
    void listsOverriddenStaticValues() {
        // given
        start(1, "min.insync.replicas=2", "log.retention.hours=24", "num.partitions=6");
        start(2, "min.insync.replicas=2", "log.retention.hours=24", "num.partitions=6");

        // when
        var overridden =
                CommonSettings.overriddenValues(
                        3,
                        Map.of(
                                "min.insync.replicas", "1",
                                "log.retention.ms", "1000",
                                "num.partitions", "6"),
                        image);

        // then
        assertThat(overridden)
                .containsOnly(
                        Map.entry("min.insync.replicas=1", "min.insync.replicas=2"),
                        Map.entry("log.retention.ms=1000", "log.retention.hours=24"));
    }

    @Test
    void nodeReportsItsStaticConfigOnlyOnce() {
        // given
        start(1, "num.partitions=6");

        // when
        var again = nodes.get(1).reportCommands();

        // then
        assertThat(again).isEmpty();
    }

    @Test
    void nodeWithoutAuthorizerListsTheNodesThatHaveOne() {
        // given
        start(1, WITH_AUTHORIZER);
        start(2);
        start(3, WITH_AUTHORIZER);

        // when
        var withAuthorizer =
                nodes.keySet().stream()
                        .collect(
                                toMap(
                                        id -> id,
                                        id ->
                                                CommonSettings.otherNodesWithAuthorizer(
                                                        id,
                                                        nodes.get(id).current().staticConfig(),
                                                        image)));

        // then
        assertThat(withAuthorizer).isEqualTo(Map.of(1, List.of(), 2, List.of(1, 3), 3, List.of()));
        assertThat(describedValue(nodes.get(2), "authorizer.class.name")).isEmpty();
    }

    @Test
    void anImportedClusterTakesTheMinIsrOfABrokerAndNotOfTheController() {
        // given
        var offer = new ImportOffer(1, true, Map.of(), List.of(), Map.of(), Map.of(), null);
        apply(new ImportFromKafka(new OfferImport(offer)));
        apply(new ImportFromKafka(new LoadImportChunk(ImportOffer.METADATA, List.of(), true)));
        var controller =
                new ConfigService(
                        BrokerConfig.load(
                                SettingSources.of(
                                        Map.of(
                                                "process.roles",
                                                "controller",
                                                "controller.listener.names",
                                                "CONTROLLER",
                                                "listeners",
                                                "CONTROLLER://127.0.0.1:9093",
                                                "min.insync.replicas",
                                                "1"))));
        controller.start(image);
        apply(controller.bootstrapCommand(1));

        // when
        start(2, "min.insync.replicas=2");

        // then
        assertThat(PartitionRules.of("t", image).configuredMinIsr()).isEqualTo(2);
    }

    private List<String> valuesOnAllNodes(String setting) {
        return nodes.values().stream().map(node -> describedValue(node, setting)).toList();
    }

    /// Returns the value that DescribeConfigs reports.
    private static String describedValue(ConfigService node, String setting) {
        return node.current().describeBroker().stream()
                .filter(entry -> entry.name().equals(setting))
                .findFirst()
                .flatMap(ConfigEntry::value)
                .orElseThrow();
    }

    @Test
    void theAdminApiRequiresALoginWhileAnotherNodeRequiresACertificate() {
        var tls = "listeners=SSL://127.0.0.1:0";
        start(1, tls);
        start(2, tls, "listener.name.ssl.ssl.client.auth=required");
        assertThat(AdminSecurity.isLoginRequired(nodes.get(1).current(), image)).isTrue();

        start(2, tls);
        assertThat(AdminSecurity.isLoginRequired(nodes.get(1).current(), image)).isFalse();

        alter("2", ConfigChange.set("listener.name.ssl.ssl.client.auth", "required"));
        assertThat(AdminSecurity.isLoginRequired(nodes.get(1).current(), image)).isTrue();
    }

    /// Starts or restarts a node as `BrokerNode` does.
    private void start(int id, String... settings) {
        var staticConfig = new HashMap<>(Map.of("node.id", "" + id));
        for (var setting : settings) {
            int equals = setting.indexOf('=');
            staticConfig.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        var node = new ConfigService(BrokerConfig.load(SettingSources.of(staticConfig)));
        node.start(image);
        nodes.put(id, node);
        if (image.nodes().isEmpty()) {
            apply(node.bootstrapCommand(1));
        }
        var registered = image.node(id);
        apply(
                RegisterNode.standalone(
                        id,
                        Uuid.randomUuid(),
                        registered == null ? Uuid.randomUuid() : registered.directoryId(),
                        List.of(),
                        null,
                        registered == null ? -1 : registered.nodeEpoch()));
        node.reportCommands().forEach(this::apply);
    }

    private void alter(String node, ConfigChange change) {
        apply(
                new AlterConfigs(
                        new ConfigResource(ConfigResource.Type.BROKER, node),
                        List.of(change),
                        false));
    }

    private void apply(MetadataCommand command) {
        var before = image;
        var decision = MetadataMachine.decide(command, before);
        assertThat(decision.outcome()).isInstanceOf(Outcome.Accepted.class);
        image = decision.image();
        nodes.values().forEach(node -> node.onImageChanged(before, image));
    }
}
