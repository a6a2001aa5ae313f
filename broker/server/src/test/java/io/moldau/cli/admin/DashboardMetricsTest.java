package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.AgedRecords;
import io.moldau.cli.TestCommands;
import io.moldau.env.Clock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The metrics that dashboards and alerts query are exported by a node that has a topic, a group
/// and an audit log.
class DashboardMetricsTest {
    /// The metrics in Strimzi's dashboards for Kafka, KRaft and kafka_exporter, and in Grafana
    /// dashboard 7589.
    private static final String THIRD_PARTY_METRICS =
            """
            jvm_gc_collection_seconds_count jvm_gc_collection_seconds_sum jvm_memory_bytes_used
            jvm_memory_used_bytes jvm_threads_current
            kafka_cluster_partition_atminisr kafka_cluster_partition_replicascount
            kafka_cluster_partition_underminisr
            kafka_broker_info kafka_brokers
            kafka_consumergroup_current_offset kafka_consumergroup_current_offset_sum
            kafka_consumergroup_lag kafka_consumergroup_lag_sum kafka_consumergroup_members
            kafka_controller_controllerstats_uncleanleaderelections_total
            kafka_controller_kafkacontroller_activecontrollercount
            kafka_controller_kafkacontroller_offlinepartitionscount
            kafka_exporter_build_info
            kafka_log_log_size
            kafka_network_requestmetrics_totaltimems
            kafka_network_socketserver_networkprocessoravgidle_percent
            kafka_server_brokertopicmetrics_bytesin_total
            kafka_server_brokertopicmetrics_bytesout_total
            kafka_server_brokertopicmetrics_failedfetchrequests_total
            kafka_server_brokertopicmetrics_failedproducerequests_total
            kafka_server_brokertopicmetrics_messagesin_total
            kafka_server_brokertopicmetrics_totalfetchrequests_total
            kafka_server_brokertopicmetrics_totalproducerequests_total
            kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent
            kafka_server_raftmetrics_append_records_rate
            kafka_server_raftmetrics_commit_latency_avg kafka_server_raftmetrics_current_epoch
            kafka_server_raftmetrics_current_leader kafka_server_raftmetrics_current_state
            kafka_server_raftmetrics_fetch_records_rate kafka_server_raftmetrics_high_watermark
            kafka_server_raftmetrics_log_end_offset
            kafka_server_replicamanager_leadercount kafka_server_replicamanager_partitioncount
            kafka_server_replicamanager_underreplicatedpartitions
            kafka_server_socket_server_metrics_connection_count
            kafka_topic_partition_current_offset kafka_topic_partition_in_sync_replica
            kafka_topic_partition_leader kafka_topic_partition_leader_is_preferred
            kafka_topic_partition_oldest_offset kafka_topic_partition_replicas
            kafka_topic_partition_under_replicated_partition kafka_topic_partitions
            process_cpu_seconds_total process_open_fds
            """;

    private static final Pattern NAME =
            Pattern.compile("\\b(?:kafka|moldau|jvm|process)_[a-z0-9_]+\\b(?=[{ \\[)])");

    @TempDir static Path directory;
    private static InProcessNodes node;
    private static Set<String> exported;
    private static Set<String> declared;

    @BeforeAll
    static void start() throws Exception {
        node =
                TestNodes.monitored(
                        directory,
                        Clock.system(),
                        Map.of(
                                "remote.storage.url",
                                Files.createDirectory(directory.resolve("store"))
                                        .toUri()
                                        .toString(),
                                "remote.log.manager.task.interval.ms",
                                "20",
                                "audit.log.file",
                                directory.resolve("audit.jsonl").toString()));
        node.commands()
                .output(
                        "topics",
                        "create",
                        "orders",
                        "-p",
                        "1",
                        "-c",
                        "remote.storage.enable=true");
        AgedRecords.produce(node, "orders", 0, false);
        node.clients().commit("billing", "orders", 5);
        await().until(() ->
                node.metrics().stream()
                        .anyMatch(line -> line.startsWith("moldau_remote_local_bytes{")));
        node.commands().run("cluster upgrade status"); // Probes the idle disk.
        var lines = node.metrics();
        exported =
                lines.stream()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.split("[{ ]", 2)[0])
                        .collect(Collectors.toSet());
        declared =
                lines.stream()
                        .filter(line -> line.startsWith("# TYPE "))
                        .map(line -> line.split(" ", 4)[2])
                        .collect(Collectors.toSet());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Set<String> namesIn(String file) {
        var names = new TreeSet<String>();
        var matcher = NAME.matcher(file);
        while (matcher.find()) {
            names.add(matcher.group());
        }
        return names;
    }

    @Test
    void exportsTheMetricsOfThirdPartyDashboards() {
        assertThat(exported).contains(THIRD_PARTY_METRICS.strip().split("\\s+"));
    }

    @Test
    void exportsTheMetricsOfTheGeneratedDashboard() {
        var names = namesIn(TestCommands.outputOf("generate", "grafana"));

        assertThat(names).hasSizeGreaterThan(20);
        assertThat(exported).containsAll(names);
    }

    @Test
    void declaresTheMetricsOfTheAlerts() {
        var names = namesIn(TestCommands.outputOf("generate", "alerts"));

        names.removeAll(exported);

        // The metric of an alert may have no series while the cluster is healthy.
        assertThat(declared).containsAll(names);
    }

    @Test
    void thePrometheusConfigurationListsEveryNode() {
        assertThat(TestCommands.outputOf("generate", "prometheus", "kafka1:9644", "kafka2:9644"))
                .contains("- targets: [\"kafka1:9644\", \"kafka2:9644\"]");
    }
}
