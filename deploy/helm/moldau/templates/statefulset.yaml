{{- include "moldau.checkValues" . }}
{{- include "moldau.checkScaleDown" . }}
{{- $v := .Values }}
{{- $name := include "moldau.name" . }}
{{- $secrets := include "moldau.secrets" . | fromYaml }}
{{- $join := list }}
{{- range until (int $v.cluster.initialNodes) }}
{{- $join = append $join (printf "%s-%d.%s-nodes" $name . $name) }}
{{- end }}
{{- $annotations := deepCopy ($v.podAnnotations | default dict) }}
{{- if not $v.monitoring.podMonitor }}
{{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9644") }}
{{- end }}
{{- if $v.external.type }}
{{- /* A node reads its address at the start. The first pods stand for all, so that adding a host restarts none. */}}
{{- $first := list }}
{{- range until (int $v.cluster.initialNodes) }}
{{- $first = append $first (include "moldau.externalAddress" (list $ .)) }}
{{- end }}
{{- $_ := set $annotations "moldau/external-addresses" (join "," $first) }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "moldau.labels" . | nindent 4 }}
  {{- with $v.scaleDown.from }}
  annotations:
    moldau/scale-down-from: {{ int . | quote }}
  {{- end }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ int $v.replicas }}
  # The nodes bootstrap the cluster together, so they must start in parallel.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {{- include "moldau.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "moldau.labels" . | nindent 8 }}
        {{- with $v.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with $annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      # The limit of the preStop hook, and 60 s for the shutdown.
      terminationGracePeriodSeconds: {{ add $v.safeToStopSeconds 60 }}
      {{- include "moldau.podFields" . | nindent 6 }}
      {{- with $v.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- if $v.rack.enabled }}
        - maxSkew: 1
          topologyKey: {{ $v.rack.topologyKey | quote }}
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{- include "moldau.selector" . | nindent 14 }}
        {{- end }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "moldau.selector" . | nindent 14 }}
      containers:
        - name: moldau
          {{- include "moldau.containerFields" . | nindent 10 }}
          args:
            {{- with $v.backup.restore }}
            {{- if .from }}
            - restore
            - {{ printf "--from=%s" .from | quote }}
            - --brokers={{ int $v.replicas }}
            {{- with .id }}
            - {{ printf "--backup=%s" . | quote }}
            {{- end }}
            {{- with .sourceCluster }}
            - {{ printf "--source-cluster=%s" . | quote }}
            {{- end }}
            {{- range .options }}
            - {{ quote . }}
            {{- end }}
            {{- else }}
            - start
            {{- end }}
            {{- end }}
            - --log-format=json
            {{- if $v.auth.adminSecret }}
            - --admin-user={{ $v.auth.adminUser }}
            - --admin-password-file=/etc/moldau/admin/password
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            {{- if eq $v.external.type "NodePort" }}
            - name: HOST_IP
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            {{- end }}
            {{- if $v.rack.enabled }}
            - name: POD_RACK
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ $v.rack.podLabel | default $v.rack.topologyKey }}']"}}
            {{- end }}
            {{- include "moldau.settingsEnv" . | trim | nindent 12 }}
            - {name: MOLDAU_CLUSTER_LISTEN, value: ":9094"}
            # It stays the same when nodes are added.
            - {name: MOLDAU_JOIN, value: {{ join "," $join | quote }}}
            - name: MOLDAU_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  name: {{ $v.cluster.secret | default $name | quote }}
                  key: cluster-secret
                  optional: {{ $v.cluster.secretOptional }}
            # The kubelet probes from outside the pod.
            - {name: MOLDAU_ADMIN_LISTEN, value: ":9644"}
            # For the commands that `kubectl exec` runs. The service has no endpoints while the quorum has no majority.
            - {name: MOLDAU_BOOTSTRAP, value: "$(POD_NAME).{{ $name }}-nodes.$(POD_NAMESPACE).svc:9092"}
            {{- with include "moldau.commandEnv" . | trim }}{{ . | nindent 12 }}{{ end }}
            {{- with $v.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: cluster, containerPort: 9094}
            - {name: admin, containerPort: 9644}
            {{- if $v.external.type }}
            - {name: external, containerPort: 9095}
            {{- end }}
          lifecycle:
            # A pod is ready before its replicas have caught up, so a rolling update must not stop the next one until
            # /safe-to-stop agrees. A node that is starting or does not respond stops at once. The wait is limited because
            # a partition with a single replica is never safe to stop. The arguments are the admin port and that limit.
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    unsafe() {
                      exec 3<>"/dev/tcp/127.0.0.1/$1" || return 1
                      printf 'GET /safe-to-stop HTTP/1.0\r\n\r\n' >&3
                      timeout 10 cat <&3 | grep -q '"safe": *false'
                    }
                    while [ "$SECONDS" -lt "$2" ] && unsafe "$1"; do sleep 1; done
                  - wait-until-safe
                  - "9644"
                  - {{ int $v.safeToStopSeconds | quote }}
          startupProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 1
            failureThreshold: {{ int $v.startupSeconds }}
          livenessProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 10
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 5
          {{- with $v.resources }}
          resources: {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/moldau}
            # The JVM unpacks the native libraries there.
            - {name: tmp, mountPath: /tmp}
            {{- range $directory, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $directory }}, mountPath: /etc/moldau/{{ $directory }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- if $v.external.type }}
            - {name: external, mountPath: /etc/moldau/external, readOnly: true}
            {{- end }}
            {{- with $v.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- range $directory, $secret := $secrets }}
        {{- if $secret }}
        - {name: {{ $directory }}, secret: {secretName: {{ quote $secret }}}}
        {{- end }}
        {{- end }}
        {{- if $v.external.type }}
        - {name: external, configMap: {name: {{ $name }}-external}}
        {{- end }}
        {{- with $v.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $v.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $v.storage.size }}
