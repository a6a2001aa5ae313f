package io.moldau.chaos.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.metadata.FeatureLevel;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the [StoredCluster] of each release. `-Dmoldau.cluster.level=7` selects one.
class StoredClusterIT {
    /// The feature levels of the commits e2bd9eb and 45460381, and of the versions from 0.2.0 on.
    private static final List<Integer> LEVELS = List.of(1, 4, 7, 10, 14, 19, 20);

    /// The default tier opens the newest cluster that needs a full stop.
    static List<Integer> levels() {
        var selected = Integer.getInteger("moldau.cluster.level");
        if (selected != null) {
            return List.of(selected);
        }
        return Tier.runsWholeMatrices() ? LEVELS : List.of(14);
    }

    @ParameterizedTest(name = "level {0}")
    @MethodSource("levels")
    void aKilledClusterOpensWhole(int level) throws Exception {
        try (var cluster = StoredCluster.unpack("stored", level)) {
            assertOpensWhole(cluster, level);
        }
    }

    @ParameterizedTest(name = "level {0}")
    @MethodSource("levels")
    @Tag(Tier.FULL)
    void aKilledClusterOpensWholeWithoutALostNode(int level) throws Exception {
        try (var cluster = StoredCluster.unpack("stored-lost", level)) {
            cluster.startWithoutNode3();

            cluster.run("nodes remove 3 --force" + (level < 19 ? "" : " --accept-data-loss"))
                    .assertSuccess();

            cluster.awaitServing(1, 2);
            cluster.undelete();
            electWithoutTheLostNode(cluster);
            cluster.assertIsWhole();
        }
    }

    /// `-Dmoldau.cluster.write` stores the cluster for a release.
    @Test
    @Tag(Tier.FULL)
    void aKilledClusterOfThisVersionOpensWhole(@TempDir Path temporary) throws Exception {
        int level = FeatureLevel.NEWEST;
        var archive =
                System.getProperty("moldau.cluster.write") == null
                        ? temporary.resolve("cluster.zip")
                        : AcceptanceSupport.checkout()
                                .resolve("chaos-tests/src/test/resources")
                                .resolve(StoredCluster.resource(level));

        StoredClusterWriter.write(AcceptanceSupport.executable(), level, archive);

        try (var cluster = StoredCluster.unpack("stored-current", level, archive)) {
            assertOpensWhole(cluster, level);
        }
    }

    /// The machines have restarted, so a partition may wait for the lost node's log.
    private static void electWithoutTheLostNode(StoredCluster cluster) {
        try (var admin = TestClients.of(cluster.node(1).bootstrap()).admin()) {
            for (var topic :
                    TestClients.get(
                            admin.listTopics(new ListTopicsOptions().listInternal(true)).names())) {
                if (!topic.equals("single")) {
                    cluster.run("partitions elect %s --unclean".formatted(topic)).assertSuccess();
                }
            }
        }
    }

    private static void assertOpensWhole(StoredCluster cluster, int level) throws Exception {
        cluster.processes().start();
        cluster.awaitServing(1, 2, 3);
        try (var view = new ClusterView(cluster.processes().bootstrap())) {
            assertThat(view.featureLevel()).isEqualTo(Math.max(level, FeatureLevel.MINIMUM));
            view.awaitFullIsr("orders");
        }
        cluster.undelete();
        cluster.assertIsWhole();
        cluster.assertRecords("single", 0, 1);
    }
}
