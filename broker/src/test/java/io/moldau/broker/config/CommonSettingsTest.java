package io.moldau.broker.config;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataMachine;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/// Tests several nodes with different static configs that share one metadata image.
class CommonSettingsTest {
    private static final String WITH_RULES =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private final Map<Integer, ConfigService> nodes = new TreeMap<>();
    private ClusterImage image = ClusterImage.empty();

    @Test
    void noNodeAcknowledgesByAnotherNumberThanLeadersAreElectedBy() {
        // given
        start(1, "min.insync.replicas=2");
        start(2, "min.insync.replicas=1");
        start(3);

        // when: an earlier version allowed this per-node value
        alter("2", ConfigChange.set("min.insync.replicas", "1"));

        // then
        assertThat(PartitionRules.of("t", image).minIsr()).isEqualTo(2);
        assertThat(nodes.values()).allMatch(node -> node.minInsyncReplicas("t") == 2);
        assertThat(ofAll("min.insync.replicas")).containsOnly("2");
    }

    @Test
    void withoutAValueForTheClusterTheDefaultHoldsAndNoFile() {
        // given
        start(1, "min.insync.replicas=2", "unclean.leader.election.enable=true");
        start(2, "min.insync.replicas=3");

        // when
        alter("", ConfigChange.delete("min.insync.replicas"));
        alter("", ConfigChange.delete("unclean.leader.election.enable"));

        // then
        assertThat(PartitionRules.of("t", image))
                .matches(rules -> rules.minIsr() == 1 && !rules.uncleanElections());
        assertThat(nodes.values()).allMatch(node -> node.minInsyncReplicas("t") == 1);
        assertThat(ofAll("min.insync.replicas")).containsOnly("1");
        assertThat(ofAll("unclean.leader.election.enable")).containsOnly("false");
    }

    @Test
    void whatWasSetForSingleNodesOfAnEarlierVersionIsTakenBack() {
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
    void theFirstNodeGivesElectionsTheirRulesAndLaterOnesDoNot() {
        // when
        start(1, "min.insync.replicas=2", "unclean.leader.election.enable=true");
        start(2, "min.insync.replicas=3", "unclean.leader.election.enable=false");

        // then
        assertThat(PartitionRules.of("t", image))
                .matches(rules -> rules.minIsr() == 2 && rules.uncleanElections());
    }

    @Test
    void oneFileThatDiffersChangesNothing() {
        // when
        start(1, "num.partitions=6", "log.retention.hours=24");
        start(2, "num.partitions=6", "log.retention.hours=24");
        start(3, "num.partitions=1", "log.retention.ms=1000");

        // then
        assertThat(ofAll("num.partitions")).containsOnly("6");
        assertThat(nodes.values())
                .allMatch(node -> node.logConfig("t").retentionMs() == 24 * 3_600_000);
    }

    @Test
    void newValuesHoldOnceMostNodesWereStartedWithThem() {
        // given
        start(1, "offsets.retention.minutes=60");
        start(2, "offsets.retention.minutes=60");
        start(3, "offsets.retention.minutes=60");

        // when
        start(1, "offsets.retention.minutes=90");
        var after1 = ofAll("offsets.retention.minutes");
        start(2, "offsets.retention.minutes=90");
        var after2 = ofAll("offsets.retention.minutes");

        // then
        assertThat(after1).containsOnly("60");
        assertThat(after2).containsOnly("90");
    }

    @Test
    void aNodeThatSaysNothingFollowsTheOthers() {
        // when
        start(1, "default.replication.factor=3", "group.max.size=7");
        start(2);
        start(3);

        // then
        assertThat(ofAll("default.replication.factor")).containsOnly("3");
        assertThat(ofAll("group.max.size")).containsOnly("7");
    }

    @Test
    void whereAsManySayOneThingAsAnotherTheLowestNodeDecides() {
        // when
        start(2, "num.partitions=2");
        start(1, "num.partitions=1");

        // then
        assertThat(ofAll("num.partitions")).containsOnly("1");
    }

    @Test
    void aSingleNodesOwnAffairsStayItsOwn() {
        // when
        start(1, "num.io.threads=1", "log.dirs=/one");
        start(2, "num.io.threads=2", "log.dirs=/two");

        // then
        assertThat(ofAll("num.io.threads")).containsExactly("1", "2");
    }

    @Test
    void saysWhichOfItsOwnValuesDoNotHold() {
        // given
        start(1, "min.insync.replicas=2", "log.retention.hours=24", "num.partitions=6");
        start(2, "min.insync.replicas=2", "log.retention.hours=24", "num.partitions=6");

        // when
        var overruled =
                CommonSettings.overruled(
                        3,
                        Map.of(
                                "min.insync.replicas", "1",
                                "log.retention.ms", "1000",
                                "num.partitions", "6"),
                        image);

        // then
        assertThat(overruled)
                .containsOnly(
                        Map.entry("min.insync.replicas=1", "min.insync.replicas=2"),
                        Map.entry("log.retention.ms=1000", "log.retention.hours=24"));
    }

    @Test
    void aNodeTellsItsSettingsOnce() {
        // given
        start(1, "num.partitions=6");

        // when
        var again = nodes.get(1).reports();

        // then
        assertThat(again).isEmpty();
    }

    @Test
    void aNodeThatWasStartedWithoutAccessRulesKnowsWhoHasThem() {
        // given
        start(1, WITH_RULES);
        start(2);
        start(3, WITH_RULES);

        // when
        var beside =
                nodes.keySet().stream()
                        .collect(
                                toMap(
                                        id -> id,
                                        id ->
                                                CommonSettings.guardedBeside(
                                                        id,
                                                        nodes.get(id).current().startedWith(),
                                                        image)));

        // then
        assertThat(beside).isEqualTo(Map.of(1, List.of(), 2, List.of(1, 3), 3, List.of()));
        assertThat(shown(nodes.get(2), "authorizer.class.name")).isEmpty();
    }

    private List<String> ofAll(String setting) {
        return nodes.values().stream().map(node -> shown(node, setting)).toList();
    }

    /// Returns the value that DescribeConfigs reports.
    private static String shown(ConfigService node, String setting) {
        return node.current().describeBroker().stream()
                .filter(entry -> entry.name().equals(setting))
                .findFirst()
                .flatMap(ConfigEntry::value)
                .orElseThrow();
    }

    /// Starts or restarts a node as `BrokerNode` does.
    private void start(int id, String... settings) {
        var given = new HashMap<>(Map.of("node.id", "" + id));
        for (var setting : settings) {
            int equals = setting.indexOf('=');
            given.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        var node = new ConfigService(BrokerConfig.load(Sources.of(given)));
        node.start(image);
        nodes.put(id, node);
        if (image.nodes().isEmpty()) {
            apply(node.founding());
        }
        var known = image.node(id);
        apply(
                RegisterNode.lone(
                        id,
                        Uuid.randomUuid(),
                        known == null ? Uuid.randomUuid() : known.directoryId(),
                        List.of(),
                        null,
                        known == null ? -1 : known.nodeEpoch()));
        node.reports().forEach(this::apply);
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
        nodes.values().forEach(node -> node.published(before, image));
    }
}
