# Alerting rules for Moldau. docs/operate/monitoring.md describes how to respond to each alert.
groups:
  - name: moldau
    rules:
      - alert: MoldauNodeDown
        expr: up{job="moldau"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is down or cannot be scraped"

      # Excludes nodes without listeners, which can verify no login.
      - alert: MoldauMetricsHidden
        expr: moldau_metrics_hidden_series > 0 and on (job, instance) kafka_server_socket_server_metrics_connection_count
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} hides {{ $value }} series, so alerts on groups and links cannot fire: give the scraper a login with Describe on the cluster"

      - alert: MoldauNoController
        expr: (sum(kafka_controller_kafkacontroller_activecontrollercount) or vector(0)) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} active controllers instead of one: metadata cannot be changed"

      - alert: MoldauPartitionsOffline
        expr: sum(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions are offline: they have no leader and cannot be written or read"

      - alert: MoldauTooFewInSync
        # The second clause is for a scraper that may not see the topics.
        expr: >
          sum by (topic) (kafka_cluster_partition_underminisr) > 0
          or sum(kafka_server_replicamanager_underminisrpartitioncount) > 0
          unless on () kafka_cluster_partition_underminisr > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.topic }}{{ . }}: {{ end }}partitions are under min ISR; produce requests with acks=all are rejected"

      - alert: MoldauUnderReplicated
        expr: sum(kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions are under-replicated"

      - alert: MoldauUncleanLeader
        # increase() misses events before a node's first scrape; the second clause covers them.
        expr: >
          increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m]) > 0
          or kafka_controller_controllerstats_uncleanleaderelections_total > 0
          and on (job, instance) time() - process_start_time_seconds < 600
        labels: {severity: critical}
        annotations:
          summary: "Unclean leader election: committed records may have been lost"

      - alert: MoldauDiskFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} log directories are offline"

      - alert: MoldauDiskStalled
        expr: moldau_disk_stalled_seconds > 5
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.directory }} does not respond"

      - alert: MoldauNodeImpaired
        expr: moldau_node_impaired{cause!="disk_low"} > 0
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} runs but is impaired: {{ $labels.cause }} {{ $labels.directory }}"

      - alert: MoldauDiskFull
        expr: moldau_disk_full > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.directory }} is full; produce requests are rejected"

      - alert: MoldauDiskFilling
        expr: moldau_disk_free_bytes < 3 * moldau_disk_min_free_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.directory }} has {{ $value | humanize1024 }}B free"

      - alert: MoldauAuditLogFailing
        expr: moldau_audit_log_failing > 0 or increase(moldau_audit_log_dropped_lines_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the audit log cannot be written or has lost lines"

      - alert: MoldauCertificateEnds
        expr: moldau_certificate_days_left < 30
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the certificate of {{ $labels.listener }} expires in {{ $value }} days"

      - alert: MoldauClusterPortUnprotected
        expr: moldau_cluster_port_unprotected > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the inter-node port accepts unauthenticated connections"

      - alert: MoldauLogDamaged
        expr: >
          increase(moldau_log_damages_total[1h]) > 0
          or moldau_log_damages_total > 0 and on (job, instance) time() - process_start_time_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: corrupt records were detected on disk"

      - alert: MoldauStrayPartitions
        expr: moldau_log_stray_partitions > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} stray partition directories were moved aside instead of deleted"

      - alert: MoldauDescriptorsRunOut
        expr: >
          process_open_fds{job="moldau"} > 0.8 * process_max_fds
          or sum without (listener) (kafka_server_socket_server_metrics_connection_count) > 0.8 * moldau_connections_max
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} open file descriptors or connections, over 80% of its limit"

      - alert: MoldauBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the partition threads (num.io.threads) are less than 30% idle"

      - alert: MoldauClientsWaitForMemory
        expr: moldau_connections_waiting_for_memory > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is overloaded: {{ $value }} connections wait for memory; see moldau top"

      - alert: MoldauStateMemoryLow
        expr: moldau_memory_used_bytes{use=~"producer_state|metadata|group_members"} / moldau_memory_limit_bytes > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.use }} holds {{ $value | humanizePercentage }} of its memory limit"

      # Excludes the temporary groups of console consumers.
      - alert: MoldauOffsetsExpire
        expr: moldau_consumergroup_offsets_expire_seconds{consumergroup!~"console-consumer-.*"} >= 0
        labels: {severity: warning}
        annotations:
          summary: "Committed offsets of {{ $labels.consumergroup }} expire in {{ $value | humanizeDuration }}: no member is consuming"

      - alert: MoldauStreamsGroupNotReady
        expr: moldau_streams_group_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No task of {{ $labels.consumergroup }} runs: topics are missing or wrongly partitioned; see moldau groups explain"

      - alert: MoldauShareGroupStalled
        expr: moldau_sharegroup_stalled_seconds > 60 or moldau_sharegroup_dead_letters_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Share group {{ $labels.group }} is at its lock limit or cannot write dead letters in {{ $labels.topic }}-{{ $labels.partition }}: see moldau groups explain"

      - alert: MoldauGroupBehind
        expr: >
          max by (consumergroup, topic) (kafka_consumergroup_lag_seconds) > 600
          and on (consumergroup) sum by (consumergroup) (kafka_consumergroup_members) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumergroup }} has a lag of {{ $value | humanizeDuration }} on {{ $labels.topic }}"

      - alert: MoldauMoveStuck
        expr: max(moldau_balancer_move_stalled_seconds) > 600
        labels: {severity: warning}
        annotations:
          summary: "A partition reassignment has made no progress for {{ $value | humanizeDuration }}"

      - alert: MoldauMoveBlocked
        expr: max(moldau_balancer_blocked_moves) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The balancer cannot restore, drain or add {{ $value }} replicas"

      - alert: MoldauObjectStoreFailing
        expr: moldau_remote_failing_tasks > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write, read or delete objects of tiered storage"

      - alert: MoldauUploadsBehind
        expr: moldau_remote_upload_behind_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: uploads to the object store hang or do not keep up"

      - alert: MoldauObjectStoreMissing
        expr: max by (job) (moldau_remote_brokers_without_store) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} brokers have no remote.storage.url although topics are tiered"

      - alert: MoldauBackupOverdue
        expr: max by (job) (moldau_backup_overdue) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Scheduled backups are overdue"

      - alert: MoldauBackupFailing
        expr: max by (job) (moldau_backup_failing) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Backups cannot be created, deleted or restored"

      - alert: MoldauLinkStalled
        expr: max by (link) (moldau_link_stalled_seconds) > 60 or min by (link) (moldau_link_metadata_up) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The link {{ $labels.link }} cannot copy records or metadata"

      - alert: MoldauLinkFailed
        expr: max by (link) (moldau_link_failed_topics) > 0
        labels: {severity: critical}
        annotations:
          summary: "The link {{ $labels.link }} has stopped copying {{ $value }} topics"

      # Both clusters report the age, so this also fires while either is down.
      - alert: MoldauStandbyStale
        expr: min by (link, cluster_id) (moldau_pair_copy_age_seconds) > 120
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The pair {{ $labels.link }} has had no current standby for {{ $value | humanizeDuration }}"

      - alert: MoldauClusterFenced
        expr: max by (link, cluster_id) (moldau_pair_role{role="fenced"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The cluster {{ $labels.cluster_id }} of the pair {{ $labels.link }} accepts no writes and waits for a failback"

      # Needs a Prometheus that has the series of both clusters.
      - alert: MoldauTwoPrimaries
        expr: count by (link, pair_id) (max by (link, pair_id, cluster_id) (moldau_pair_role{role="primary"})) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Both clusters of the pair {{ $labels.link }} accept writes, because they cannot reach each other"
