package io.moldau.chaos.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/// The PromQL queries of dashboards, and their expected results for three nodes under load.
final class DashboardQueries {
    /// Queries from Strimzi's Kafka, KRaft and Kafka Exporter dashboards and from Grafana dashboard
    /// 7589. Where the result is deterministic, it follows the `=`; this also checks that only one
    /// node reports each cluster-wide series.
    ///
    /// `current_vote` has no equivalent, because Ratis does not expose it. Neither do the
    /// `raftchannelmetrics`, because metadata and records share one connection between nodes.
    private static final String THIRD_PARTY_QUERIES =
            """
            count(kafka_server_replicamanager_leadercount)                              = 3
            sum(kafka_controller_kafkacontroller_activecontrollercount)                 = 1
            sum(kafka_controller_kafkacontroller_offlinepartitionscount)                = 0
            sum(kafka_server_replicamanager_underreplicatedpartitions)                  = 0
            sum(kafka_cluster_partition_underminisr)                                    = 0
            sum(kafka_cluster_partition_atminisr{topic="orders"})                       = 3
            sum(irate(kafka_controller_controllerstats_uncleanleaderelections_total[5m])) = 0
            count(process_open_fds)                                                     = 3
            count(sum by (instance) (jvm_memory_bytes_used))                            = 3
            count(sum by (instance) (rate(jvm_gc_collection_seconds_sum[5m])))          = 3
            count(sum by (instance) (rate(jvm_gc_collection_seconds_count[5m])))        = 3
            count(jvm_threads_current)                                                  = 3
            count(kafka_network_socketserver_networkprocessoravgidle_percent)           = 3
            count(kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent)   = 3
            count(irate(kafka_server_kafkaserver_linux_disk_write_bytes[1m]))           = 3
            count(irate(kafka_server_kafkaserver_linux_disk_read_bytes[1m]))            = 3
            count(sum by (instance) (kafka_server_socket_server_metrics_connection_count)) = 3
            count(kafka_log_log_size{topic="orders"})                                   = 9
            count(kafka_server_raftmetrics_append_records_rate)                         = 3
            count(kafka_server_raftmetrics_fetch_records_rate)                          = 3
            count(kafka_server_raftmetrics_commit_latency_avg)                          = 3
            count(kafka_server_raftmetrics_current_leader > 0)                          = 3
            count(kafka_server_raftmetrics_current_epoch)                               = 3
            count(kafka_server_raftmetrics_current_state)                               = 3
            count(kafka_server_raftmetrics_high_watermark)                              = 3
            count(kafka_server_raftmetrics_log_end_offset)                              = 3
            sum(kafka_server_replicamanager_partitioncount)
            sum(irate(kafka_server_brokertopicmetrics_bytesin_total{topic=~".*",topic!=""}[1m]))
            sum(irate(kafka_server_brokertopicmetrics_bytesout_total{topic=~".*",topic!=""}[1m]))
            sum(irate(kafka_server_brokertopicmetrics_messagesin_total{topic=~".*",topic!=""}[1m]))
            sum(irate(kafka_server_brokertopicmetrics_totalproducerequests_total{topic!=""}[1m]))
            sum(irate(kafka_server_brokertopicmetrics_failedproducerequests_total{topic!=""}[1m])) = 0
            sum(irate(kafka_server_brokertopicmetrics_totalfetchrequests_total{topic!=""}[1m]))
            sum(irate(kafka_server_brokertopicmetrics_failedfetchrequests_total{topic!=""}[1m])) = 0
            kafka_brokers                                                               = 3
            sum(kafka_topic_partitions{topic="orders"})                                 = 3
            sum(kafka_topic_partition_replicas{topic="orders"})                         = 9
            sum(kafka_topic_partition_in_sync_replica{topic="orders"})                  = 9
            sum(kafka_topic_partition_under_replicated_partition)                       = 0
            count(kafka_topic_partition_leader_is_preferred{topic="orders"})            = 3
            sum by (topic) (rate(kafka_topic_partition_current_offset{topic="orders"}[1m]))
            sum by (partition, topic) (kafka_topic_partition_oldest_offset{topic="bold"}) = 0
            sum by (consumergroup, topic) (delta(kafka_consumergroup_current_offset[1m]) / 60)
            sum by (consumergroup, topic) (kafka_consumergroup_lag)
            count(kafka_consumergroup_lag{topic="orders"})                              = 3
            sum(kafka_consumergroup_members{consumergroup="billing"})                   = 1
            """;

    private DashboardQueries() {}

    static void assertAllReturnData(PrometheusProcess prometheus) throws IOException {
        var dashboard = new GrafanaDashboard();
        assertThat(dashboard.queries())
                .hasSizeGreaterThan(20)
                .allSatisfy(query -> assertThat(prometheus.values(query)).isNotEmpty());
        assertThat(dashboard.nonGreenPanels(prometheus)).isEmpty();
        assertThat(THIRD_PARTY_QUERIES.lines())
                .allSatisfy(line -> {
                    var parts = line.split("\\s+= (?=\\d+$)", 2);
                    var values = prometheus.values(parts[0]);
                    assertThat(values).isNotEmpty();
                    if (parts.length == 2) {
                        assertThat(values).containsExactly(Double.parseDouble(parts[1]));
                    }
                });
    }
}
