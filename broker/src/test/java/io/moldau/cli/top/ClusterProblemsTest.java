package io.moldau.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterProblemsTest {
    private static final String CONTROLLER =
            "kafka_controller_kafkacontroller_activecontrollercount 1\n";
    private static final String GROUP =
            """
            kafka_consumergroup_members{consumergroup='billing'} %s
            kafka_consumergroup_lag{consumergroup='billing',partition='0',topic='orders'} 9
            kafka_consumergroup_lag_seconds{consumergroup='billing',partition='0',topic='orders'} 1200
            """;

    @Test
    void reportsNothingForAHealthyCluster() {
        assertThat(new ScrapeFixture().node(1, CONTROLLER).node(2, "").snapshot().problems())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    kafka_controller_kafkacontroller_offlinepartitionscount 1          | 1 partition has no leader: it cannot be written or read
                    kafka_server_replicamanager_underreplicatedpartitions 2            | 2 partitions have an out-of-sync replica
                    kafka_cluster_partition_underminisr{partition='0',topic='orders'} 1 | Topics under min ISR reject acks=all: orders
                    kafka_log_logmanager_offlinelogdirectorycount 1                    | Node 1 has a failed data directory
                    moldau_disk_free_bytes{directory='/data'} 2048                     | Node 1 has 2 KB left on /data
                    kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent 0.1 | Node 1 is busy: the shard threads have little idle time
                    """)
    void reportsEachProblem(String metric, String expected) {
        var thresholds = "moldau_disk_min_free_bytes{directory='/data'} 1000\n";

        assertThat(
                        new ScrapeFixture()
                                .node(1, CONTROLLER + thresholds + metric)
                                .snapshot()
                                .problems())
                .containsExactly(expected);
    }

    @Test
    void reportsANodeCloseToItsConnectionLimit() {
        var limits =
                """
                process_open_fds 650
                process_max_fds 1000
                moldau_connections_max 500
                kafka_server_socket_server_metrics_connection_count{listener='A'} 300
                kafka_server_socket_server_metrics_connection_count{listener='B'} 150
                """;

        assertThat(new ScrapeFixture().node(1, CONTROLLER + limits).snapshot().problems())
                .containsExactly("Node 1 is close to its limit of open files or connections");
    }

    @Test
    void reportsAMissingController() {
        assertThat(new ScrapeFixture().node(1, "").snapshot().problems())
                .containsExactly("There is no active controller: the metadata cannot be changed");
    }

    @Test
    void reportsFencedAndUnreachableNodes() {
        var snapshot =
                new ScrapeFixture()
                        .node(1, CONTROLLER)
                        .fencedNode(2)
                        .unreachableNode(
                                3, "Cannot read the metrics of node 3: the request timed out")
                        .snapshot();

        assertThat(snapshot.problems())
                .containsExactly(
                        "Node 2 is fenced",
                        "Cannot read the metrics of node 3: the request timed out");
    }

    @Test
    void reportsALaggingGroupOnlyIfItHasMembers() {
        assertThat(
                        new ScrapeFixture()
                                .node(1, CONTROLLER + GROUP.formatted(1))
                                .snapshot()
                                .problems())
                .containsExactly("Group billing is 20 min behind");
        assertThat(
                        new ScrapeFixture()
                                .node(1, CONTROLLER + GROUP.formatted(0))
                                .snapshot()
                                .problems())
                .isEmpty();
    }
}
