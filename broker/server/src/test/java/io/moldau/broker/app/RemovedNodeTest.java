package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.consume;
import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.produce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.PartitionImage;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.common.QuorumConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Node 2 is removed while it has the only replica of `single`.
class RemovedNodeTest {
    @TempDir Path root;

    private final InProcessNodes nodes = new InProcessNodes();

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void anEmptyNodeWithItsIdReplacesTheLogsOnlyInAnUncleanElection() throws Exception {
        // given
        startBoth();
        nodes.start(3, settings(3, "third"));
        eventually(() -> nodes.areReady(3));
        createTopic(nodes.node(1), new NewTopic("pair", Map.of(0, List.of(2, 3))));
        produce(nodes.node(2), "pair", 0, "record");
        nodes.stop(3);
        eventually(() -> partition("pair").isr().equals(List.of(2)));
        produce(nodes.node(2), "pair", 0, "only on node 2");
        nodes.stop(2);
        nodes.start(3, settings(3, "third"));
        removeNode2("pair-0, single-0");

        // when
        nodes.start(2, settings(2, "empty"));

        // then
        eventually(() -> nodes.areReady(3));
        eventually(
                () -> hasAnswered("single", 2) && hasAnswered("pair", 2) && hasAnswered("pair", 3));
        assertThat(List.of("single", "pair"))
                .allMatch(topic -> partition(topic).awaitsMissingLog());
        run("partitions elect single --unclean").assertSuccess();
        run("partitions elect pair --unclean").assertSuccess();
        eventually(() -> partition("single").leader() >= 0 && partition("pair").leader() >= 0);
        assertThat(consume(nodes.node(1), "pair", 0)).containsExactly("record");
    }

    @Test
    void anEmptyNodeCannotTakeItsIdAtTheMinimumLevelButItsOwnDirectoryCan() throws Exception {
        // given
        var quorumDir = InProcessNodes.config(settings(1, "first")).quorumDir();
        try (var quorum = MetadataQuorum.start(QuorumConfig.of(quorumDir, 1))) {
            for (int start = 0; start < 2; start++) { // After a restart, the cluster is not new.
                quorum.submit(MinimumLevelTest.registration(1, FeatureLevel.MINIMUM)).join();
            }
            quorum.submit(new RaiseFeatureLevel(quorum.image().clusterId(), FeatureLevel.MINIMUM))
                    .join();
        }
        startBoth();
        assertThat(nodes.node(1).image().featureLevel()).isEqualTo(FeatureLevel.MINIMUM);
        nodes.stop(2);
        removeNode2("single-0");

        // when, then
        assertThatThrownBy(() -> nodes.start(2, settings(2, "empty")))
                .hasMessageContainingAll("(single-0)", "upgrade finalize", "--unclean");
        assertThatThrownBy(() -> nodes.start(2, settings(2, "second")))
                .hasMessageContainingAll("keep its data directory", "recover --rejoin");
        CommandResult.of("recover --rejoin --yes --data " + root.resolve("second")).assertSuccess();
        nodes.start(2, settings(2, "second"));
        eventually(() -> partition("single").leader() == 2);
        assertThat(consume(nodes.node(2), "single", 0)).containsExactly("record");
    }

    private void startBoth() throws Exception {
        nodes.start(1, settings(1, "first"));
        nodes.start(2, settings(2, "second"));
        eventually(() -> nodes.node(1).image().node(2) != null);
        eventually(() -> nodes.node(1).image().node(2).eligible());
        createTopic(nodes.node(1), new NewTopic("single", Map.of(0, List.of(2))));
        produce(nodes.node(2), "single", 0, "record");
    }

    private void removeNode2(String offline) {
        eventually(() -> nodes.node(1).image().node(2).fenced());
        var removal = run("nodes remove 2 --force");
        removal.assertSuccess();
        assertThat(removal.text()).contains("stay offline: " + offline + ".", "recover --rejoin");
        for (var command : List.of("describe", "explain")) {
            assertThat(run("topics " + command + " single").text())
                    .contains("Node 2 was removed")
                    .doesNotContain("start it");
        }
    }

    private Map<String, String> settings(int node, String directory) {
        var settings = new HashMap<>(nodes.joinSettings(node, 1));
        if (node == 1) {
            settings.remove("cluster.join");
        } else {
            // As voters, the stopped nodes could take the majority with them.
            settings.put("process.roles", "broker");
        }
        settings.put("node.id", Integer.toString(node));
        settings.put("cluster.upgrade.finalize.after.ms", "-1");
        return DataFixture.settings(settings, root.resolve(directory));
    }

    private CommandResult run(String command) {
        return CommandResult.of(command + " -b " + nodes.bootstrap());
    }

    private PartitionImage partition(String topic) {
        return nodes.node(1).image().partition(topic, 0);
    }

    /// Also true after an election, which ends the comparison.
    private boolean hasAnswered(String topic, int node) {
        var partition = partition(topic);
        return partition.leader() != PartitionImage.NO_LEADER
                || (partition.comparison() != null && partition.comparison().hasAnswered(node));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(TestNodes.TIMEOUT).until(condition);
    }
}
