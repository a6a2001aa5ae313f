package io.moldau.cli.top;

import java.util.HashSet;
import java.util.Set;

/// The names of the metrics that `moldau top` uses.
final class TopMetricNames {
    private static final Set<String> ALL = new HashSet<>();

    static final String REQUESTS = used("moldau_request_seconds_count");
    static final String REQUEST_BUCKETS = used("moldau_request_seconds_bucket");
    static final String RECORDS_IN = used("kafka_server_brokertopicmetrics_messagesin_total");
    static final String BYTES_IN = used("kafka_server_brokertopicmetrics_bytesin_total");
    static final String BYTES_OUT = used("kafka_server_brokertopicmetrics_bytesout_total");
    static final String CONNECTIONS = used("kafka_server_socket_server_metrics_connection_count");
    static final String CPU_SECONDS = used("process_cpu_seconds_total");

    static final String TOPIC_PARTITIONS = used("kafka_topic_partitions");
    static final String LEADER = used("kafka_topic_partition_leader");
    static final String REPLICAS = used("kafka_topic_partition_replicas");
    static final String IN_SYNC = used("kafka_topic_partition_in_sync_replica");
    static final String HIGH_WATERMARK = used("kafka_topic_partition_current_offset");
    static final String LOG_SIZE = used("kafka_log_log_size");

    static final String LEADERS = used("kafka_server_replicamanager_leadercount");
    static final String PARTITIONS = used("kafka_server_replicamanager_partitioncount");
    static final String CONTROLLERS =
            used("kafka_controller_kafkacontroller_activecontrollercount");

    static final String DISK_FREE = used("moldau_disk_free_bytes");

    static final String COMMITTED = used("kafka_consumergroup_current_offset");
    static final String LAG = used("kafka_consumergroup_lag");
    static final String LAG_SECONDS = used("kafka_consumergroup_lag_seconds");
    static final String MEMBERS = used("kafka_consumergroup_members");

    private TopMetricNames() {}

    private static String used(String name) {
        ALL.add(name);
        return name;
    }

    static boolean isUsed(String name) {
        return ALL.contains(name);
    }
}
