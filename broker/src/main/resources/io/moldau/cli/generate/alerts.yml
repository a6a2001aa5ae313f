# What somebody should look at. docs/operations.md says what to do.
groups:
  - name: moldau
    rules:
      - alert: MoldauNodeDown
        expr: up{job="moldau"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"

      - alert: MoldauNoController
        expr: (sum(kafka_controller_kafkacontroller_activecontrollercount) or vector(0)) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} controllers instead of one: the metadata cannot be changed"

      - alert: MoldauPartitionsOffline
        expr: sum(kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader: nobody can write or read them"

      - alert: MoldauTooFewInSync
        expr: sum by (topic) (kafka_cluster_partition_underminisr) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.topic }}: fewer replicas in sync than min.insync.replicas, acks=all is refused"

      - alert: MoldauUnderReplicated
        expr: sum(kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions have a replica out of sync"

      - alert: MoldauUncleanLeader
        # What happened before a node was first scraped is no increase.
        expr: >
          increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m]) > 0
          or kafka_controller_controllerstats_uncleanleaderelections_total > 0
          and on (job, instance) time() - process_start_time_seconds < 600
        labels: {severity: critical}
        annotations:
          summary: "A replica leads that may lack committed records"

      - alert: MoldauDiskFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} data directories have failed"

      - alert: MoldauDiskFull
        expr: moldau_disk_full > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.directory }} is full, producers are refused"

      - alert: MoldauDiskFilling
        expr: moldau_disk_free_bytes < 3 * moldau_disk_min_free_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.directory }} has {{ $value | humanize1024 }}B left"

      - alert: MoldauCertificateEnds
        expr: moldau_certificate_days_left < 30
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the certificate of {{ $labels.listener }} holds for {{ $value }} days"

      - alert: MoldauClusterPortUnprotected
        expr: moldau_cluster_port_unprotected > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the port between nodes accepts unauthenticated connections"

      - alert: MoldauLogDamaged
        expr: >
          increase(moldau_log_damages_total[1h]) > 0
          or moldau_log_damages_total > 0 and on (job, instance) time() - process_start_time_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: damaged records were found on a disk"

      - alert: MoldauStrayPartitions
        expr: moldau_log_stray_partitions > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value }} partition directories were set aside"

      - alert: MoldauDescriptorsRunOut
        expr: >
          process_open_fds{job="moldau"} > 0.8 * process_max_fds
          or sum without (listener) (kafka_server_socket_server_metrics_connection_count) > 0.8 * moldau_connections_max
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} files and connections open, close to its limit"

      - alert: MoldauBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the partitions' threads have little time left"

      # Tools that read a topic once leave such groups behind.
      - alert: MoldauOffsetsExpire
        expr: moldau_consumergroup_offsets_expire_seconds{consumergroup!~"console-consumer-.*"} >= 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumergroup }} loses its place in {{ $value | humanizeDuration }}: no member reads on"

      - alert: MoldauGroupBehind
        expr: >
          max by (consumergroup, topic) (kafka_consumergroup_lag_seconds) > 600
          and on (consumergroup) sum by (consumergroup) (kafka_consumergroup_members) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind on {{ $labels.topic }}"
