package io.moldau.cli.top;

import java.util.Set;

/// The names of the metrics that `moldau top` uses.
final class TopMetricNames {
    static final String REQUESTS = "moldau_request_seconds_count";
    static final String REQUEST_BUCKETS = "moldau_request_seconds_bucket";
    static final String RECORDS_IN = "kafka_server_brokertopicmetrics_messagesin_total";
    static final String BYTES_IN = "kafka_server_brokertopicmetrics_bytesin_total";
    static final String BYTES_OUT = "kafka_server_brokertopicmetrics_bytesout_total";
    static final String CONNECTIONS = "kafka_server_socket_server_metrics_connection_count";
    static final String CONNECTIONS_MAX = "moldau_connections_max";
    static final String CPU_SECONDS = "process_cpu_seconds_total";
    static final String OPEN_FILES = "process_open_fds";
    static final String OPEN_FILES_MAX = "process_max_fds";
    static final String IDLE = "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent";

    static final String TOPIC_PARTITIONS = "kafka_topic_partitions";
    static final String LEADER = "kafka_topic_partition_leader";
    static final String REPLICAS = "kafka_topic_partition_replicas";
    static final String IN_SYNC = "kafka_topic_partition_in_sync_replica";
    static final String HIGH_WATERMARK = "kafka_topic_partition_current_offset";
    static final String LOG_SIZE = "kafka_log_log_size";
    static final String UNDER_MIN_ISR = "kafka_cluster_partition_underminisr";

    static final String LEADERS = "kafka_server_replicamanager_leadercount";
    static final String PARTITIONS = "kafka_server_replicamanager_partitioncount";
    static final String UNDER_REPLICATED = "kafka_server_replicamanager_underreplicatedpartitions";
    static final String CONTROLLERS = "kafka_controller_kafkacontroller_activecontrollercount";
    static final String OFFLINE = "kafka_controller_kafkacontroller_offlinepartitionscount";

    static final String IMPAIRED = "moldau_node_impaired";
    static final String FAILED_DISKS = "kafka_log_logmanager_offlinelogdirectorycount";
    static final String DISK_FULL = "moldau_disk_full";
    static final String DISK_FREE = "moldau_disk_free_bytes";
    static final String DISK_FREE_MIN = "moldau_disk_min_free_bytes";

    static final String COMMITTED = "kafka_consumergroup_current_offset";
    static final String LAG = "kafka_consumergroup_lag";
    static final String LAG_SECONDS = "kafka_consumergroup_lag_seconds";
    static final String MEMBERS = "kafka_consumergroup_members";

    static final Set<String> ALL =
            Set.of(
                    REQUESTS,
                    REQUEST_BUCKETS,
                    RECORDS_IN,
                    BYTES_IN,
                    BYTES_OUT,
                    CONNECTIONS,
                    CONNECTIONS_MAX,
                    CPU_SECONDS,
                    OPEN_FILES,
                    OPEN_FILES_MAX,
                    IDLE,
                    TOPIC_PARTITIONS,
                    LEADER,
                    REPLICAS,
                    IN_SYNC,
                    HIGH_WATERMARK,
                    LOG_SIZE,
                    UNDER_MIN_ISR,
                    LEADERS,
                    PARTITIONS,
                    UNDER_REPLICATED,
                    CONTROLLERS,
                    OFFLINE,
                    IMPAIRED,
                    FAILED_DISKS,
                    DISK_FULL,
                    DISK_FREE,
                    DISK_FREE_MIN,
                    COMMITTED,
                    LAG,
                    LAG_SECONDS,
                    MEMBERS);

    private TopMetricNames() {}
}
