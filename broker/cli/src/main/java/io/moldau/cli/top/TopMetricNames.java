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
    static final String CPU_SECONDS = "process_cpu_seconds_total";

    static final String TOPIC_PARTITIONS = "kafka_topic_partitions";
    static final String LEADER = "kafka_topic_partition_leader";
    static final String REPLICAS = "kafka_topic_partition_replicas";
    static final String IN_SYNC = "kafka_topic_partition_in_sync_replica";
    static final String HIGH_WATERMARK = "kafka_topic_partition_current_offset";
    static final String LOG_SIZE = "kafka_log_log_size";

    static final String LEADERS = "kafka_server_replicamanager_leadercount";
    static final String PARTITIONS = "kafka_server_replicamanager_partitioncount";
    static final String CONTROLLERS = "kafka_controller_kafkacontroller_activecontrollercount";

    static final String DISK_FREE = "moldau_disk_free_bytes";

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
                    CPU_SECONDS,
                    TOPIC_PARTITIONS,
                    LEADER,
                    REPLICAS,
                    IN_SYNC,
                    HIGH_WATERMARK,
                    LOG_SIZE,
                    LEADERS,
                    PARTITIONS,
                    CONTROLLERS,
                    DISK_FREE,
                    COMMITTED,
                    LAG,
                    LAG_SECONDS,
                    MEMBERS);

    private TopMetricNames() {}
}
