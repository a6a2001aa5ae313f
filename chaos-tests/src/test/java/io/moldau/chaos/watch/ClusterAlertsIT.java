package io.moldau.chaos.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.StableGroup;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a three-node cluster that Prometheus scrapes. Under load, the dashboards have data and no
/// alert fires. When two nodes are killed and restarted, each alert fires only for its cause.
@Tag(Tier.FULL)
class ClusterAlertsIT {
    private static final int NODES = 3;
    private static final int AHEAD = 2;
    private static final int BEHIND = 3;
    private static final String ORDERS = "orders";
    private static final String UNCLEAN_TOPIC = "bold";

    @Test
    void dashboardsHaveDataAndAlertsFireOnlyForTheirCause() throws Exception {
        try (var cluster = AcceptanceSupport.startCluster("cluster-alerts", NODES);
                var view = new ClusterView(cluster.bootstrap())) {
            view.awaitNodes(NODES);
            createTopics(view);
            var adminAddresses =
                    IntStream.rangeClosed(1, NODES)
                            .mapToObj(id -> cluster.adminUri(id).getAuthority())
                            .toList();
            try (var prometheus =
                    new PrometheusProcess(
                            AcceptanceSupport.workDirectory().resolve("cluster-prometheus"),
                            adminAddresses)) {
                verifyUnderLoad(cluster.bootstrap(), prometheus);
                verifyWithNodesDown(cluster, view, prometheus);
            }
        }
    }

    private static void verifyUnderLoad(String bootstrap, PrometheusProcess prometheus)
            throws IOException {
        var producers = new IdempotentProducers(bootstrap, ORDERS, NODES);
        try (producers;
                var _ = new StableGroup(bootstrap, "billing", ORDERS, 1)) {
            producers.start(1);
            prometheus.startTrackingAlerts();
            DashboardQueries.assertAllReturnData(prometheus);
        }
    }

    private static void createTopics(ClusterView view) {
        view.create(
                new NewTopic(ORDERS, NODES, (short) NODES)
                        .configs(Map.of("min.insync.replicas", "3")));
        view.create(new NewTopic("alone", Map.of(0, List.of(BEHIND))));
        view.create(
                new NewTopic(UNCLEAN_TOPIC, Map.of(0, List.of(AHEAD, BEHIND)))
                        .configs(Map.of("unclean.leader.election.enable", "true")));
    }

    private static void verifyWithNodesDown(
            ClusterProcess cluster, ClusterView view, PrometheusProcess prometheus)
            throws Exception {
        cluster.node(BEHIND).kill();
        prometheus.awaitFiring(
                "MoldauNodeDown",
                "MoldauPartitionsOffline",
                "MoldauTooFewInSync",
                "MoldauUnderReplicated");
        assertThat(new GrafanaDashboard().nonGreenPanels(prometheus))
                .containsExactly(
                        Map.entry("Nodes down", "red"),
                        Map.entry("Offline partitions", "red"),
                        Map.entry("Under min ISR partitions", "red"),
                        Map.entry("Under-replicated partitions", "orange"));

        view.awaitIsr(UNCLEAN_TOPIC, 1);
        send(cluster.bootstrap());
        cluster.node(AHEAD).kill();
        prometheus.awaitFiring("MoldauNoController");

        cluster.node(BEHIND).start();
        view.awaitLeader(UNCLEAN_TOPIC, 0, BEHIND);
        prometheus.awaitFiring("MoldauUncleanLeader");

        cluster.node(AHEAD).start();
        // The node keeps the acknowledged record that it must truncate.
        prometheus.awaitFiring("MoldauStrayPartitions");
        // The other alert has a ten-minute window, so it is still firing.
        prometheus.awaitOnly("MoldauStrayPartitions", "MoldauUncleanLeader");
        prometheus.assertNoUnexpectedAlerts();
    }

    /// Produces a record that only one of the two replicas receives.
    private static void send(String bootstrap) throws Exception {
        try (var producer = TestClients.of(bootstrap).producer()) {
            producer.send(new ProducerRecord<>(UNCLEAN_TOPIC, "one-has-it")).get();
        }
    }
}
