{{- /* The pod template of the nodes. Any change of it restarts all pods. */}}
{{- define "moldau.podTemplate" -}}
{{- $additions := list (.Values.podTemplate | default dict) }}
{{- if .Values.requireSeparateMachines }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "moldau.selector" . | fromYaml)) }}
{{- $affinity := dict "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term)) }}
{{- $additions = append $additions (dict "spec" (dict "affinity" $affinity)) }}
{{- end }}
{{- if or (compact $additions) .Values.maintenance }}
{{- $template := include "moldau.nodePod" . | fromYaml }}
{{- range $additions }}{{ include "moldau.merge" (list $template (deepCopy .)) }}{{ end }}
{{- if .Values.maintenance }}
{{- $container := first $template.spec.containers }}
{{- range list "lifecycle" "startupProbe" "livenessProbe" "readinessProbe" }}{{ $_ := unset $container . }}{{ end }}
{{- $_ := set $container "args" (list "sh" "-c" "echo No node runs, because the value maintenance is true.; trap exit TERM; sleep infinity & wait") }}
{{- end }}
{{- toYaml $template }}
{{- else }}
{{- include "moldau.nodePod" . }}
{{- end }}
{{- end }}

{{- /*
Merges the second map into the first. An entry of a list is merged into the one with its name, or else appended. A variable,
a volume and a command are replaced whole.
*/}}
{{- define "moldau.merge" -}}
{{- $target := first . }}
{{- range $key, $value := last . }}
{{- $present := get $target $key }}
{{- if and (kindIs "map" $value) (kindIs "map" $present) }}
{{- include "moldau.merge" (list $present $value) }}
{{- else if and (kindIs "slice" $value) (kindIs "slice" $present) (ne $key "command") }}
{{- range $entry := $value }}
{{- $match := dict }}
{{- if and (kindIs "map" $entry) (ne $key "volumeMounts") }}
{{- range $present }}{{ if and $entry.name (eq (toString .name) $entry.name) }}{{ $match = . }}{{ end }}{{ end }}
{{- end }}
{{- if has $key (list "env" "volumes") }}{{ range keys $match }}{{ if ne . "name" }}{{ $_ := unset $match . }}{{ end }}{{ end }}{{ end }}
{{- if $match }}{{ include "moldau.merge" (list $match $entry) }}{{ else }}{{ $present = append $present $entry }}{{ end }}
{{- end }}
{{- $_ := set $target $key $present }}
{{- else }}
{{- $_ := set $target $key $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "moldau.nodePod" -}}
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
{{- $scheme := include "moldau.adminScheme" . }}
{{- if and (eq $scheme "HTTPS") (not $v.monitoring.podMonitor) }}
{{- $annotations = merge $annotations (dict "prometheus.io/scheme" "https") }}
{{- end }}
{{- if include "moldau.impliesAdminTls" . }}
{{- $_ := set $annotations "moldau/admin-tls" "true" }}
{{- end }}
{{- if $v.external.type }}
{{- $_ := set $annotations "moldau/external-addresses" (include "moldau.externalRevision" .) }}
{{- end -}}
metadata:
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
    {{- with $v.podLabels }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with $annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  serviceAccountName: {{ $name }}
  # The limit of the preStop hook, and 60 s for the shutdown.
  terminationGracePeriodSeconds: {{ add $v.safeToStopSeconds 60 }}
  {{- include "moldau.podFields" . | nindent 2 }}
  {{- with $v.affinity }}
  affinity: {{- toYaml . | nindent 4 }}
  {{- end }}
  topologySpreadConstraints:
    {{- if $v.rack.enabled }}
    - maxSkew: 1
      topologyKey: {{ $v.rack.topologyKey | quote }}
      whenUnsatisfiable: DoNotSchedule
      labelSelector:
        matchLabels: {{- include "moldau.selector" . | nindent 10 }}
    {{- end }}
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {{- include "moldau.selector" . | nindent 10 }}
  containers:
    - name: moldau
      {{- include "moldau.containerFields" . | nindent 6 }}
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
        {{- include "moldau.settingsEnv" . | trim | nindent 8 }}
        - {name: MOLDAU_CLUSTER_LISTEN, value: ":9094"}
        # It stays the same when nodes are added.
        - {name: MOLDAU_JOIN, value: {{ join "," $join | quote }}}
        - name: MOLDAU_CLUSTER_SECRET
          valueFrom:
            secretKeyRef:
              name: {{ $v.cluster.secret | default $name | quote }}
              key: cluster-secret
              optional: {{ $v.cluster.secretOptional }}
        # This key exists only during a rotation.
        - name: MOLDAU_CLUSTER_SECRET_PREVIOUS
          valueFrom:
            secretKeyRef:
              name: {{ $v.cluster.secret | default $name | quote }}
              key: previous-cluster-secret
              optional: true
        # The kubelet probes from outside the pod.
        - {name: MOLDAU_ADMIN_LISTEN, value: ":9644"}
        # For the commands that `kubectl exec` runs. The service has no endpoints while the quorum has no majority.
        - {name: MOLDAU_BOOTSTRAP, value: "$(POD_NAME).{{ $name }}-nodes.$(POD_NAMESPACE).svc:9092"}
        {{- with include "moldau.commandEnv" . | trim }}{{ . | nindent 8 }}{{ end }}
        {{- with $v.extraEnv }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - {name: kafka, containerPort: 9092}
        - {name: cluster, containerPort: 9094}
        - {name: admin, containerPort: 9644}
        {{- if $v.schemaRegistry }}
        - {name: schemas, containerPort: 8081}
        {{- end }}
        {{- if $v.external.type }}
        - {name: external, containerPort: 9095}
        {{- end }}
      lifecycle:
        # An eviction or an update must not stop this pod while the cluster needs it because another one is offline or
        # catching up. A node that is starting or does not respond stops at once.
        preStop:
          exec:
            command:
              - bash
              - -c
              - |
                # No other pod returns in maintenance, or when the release is deleted. Status 2 can also mean that DNS does not respond.
                is_stopping() {
                  getent hosts {{ $name }}-maintenance >/dev/null && return
                  getent hosts {{ $name }}-nodes >/dev/null
                  [ $? = 2 ] && getent hosts kubernetes.default.svc >/dev/null
                }
                {{- if eq $scheme "HTTPS" }}
                moldau nodes await-safe-to-stop "https://$POD_NAME.{{ $name }}-nodes.$POD_NAMESPACE.svc:$1" --timeout "$2" &
                while kill -0 $! 2>/dev/null && ! is_stopping; do sleep 1; done
                kill $! 2>/dev/null || wait $!
                {{- else }}
                must_wait() {
                  exec 3<>"/dev/tcp/127.0.0.1/$1" || return 1
                  printf 'GET /safe-to-stop HTTP/1.0\r\n\r\n' >&3
                  timeout 10 cat <&3 | grep '"safe": *false' | grep -qv '"waitingHelps": *false'
                }
                while [ "$SECONDS" -lt "$2" ] && must_wait "$1" && ! is_stopping; do sleep 1; done
                {{- end }}
              - wait-until-safe
              # The admin port, and the limit of the wait.
              - "9644"
              - {{ int $v.safeToStopSeconds | quote }}
      startupProbe:
        httpGet: {path: /livez, port: admin, scheme: {{ $scheme }}}
        periodSeconds: 1
        timeoutSeconds: 5
        failureThreshold: {{ int $v.startupSeconds }}
      # A node exits by itself after a fatal error, so only a minute without a response causes a restart.
      livenessProbe:
        httpGet: {path: /livez, port: admin, scheme: {{ $scheme }}}
        periodSeconds: 10
        timeoutSeconds: 10
        failureThreshold: 6
      # A rolling update and the disruption budget wait until a restarted pod's replicas have caught up.
      readinessProbe:
        httpGet: {path: "/readyz?caughtUp=true", port: admin, scheme: {{ $scheme }}}
        periodSeconds: 5
        timeoutSeconds: 5
        {{- /* Earlier versions ignore minReadySeconds if the pods start in parallel. */}}
        {{- if semverCompare "<1.34.0-0" .Capabilities.KubeVersion.Version }}
        initialDelaySeconds: {{ include "moldau.minReadySeconds" . }}
        {{- end }}
      {{- with $v.resources }}
      resources: {{- toYaml . | nindent 8 }}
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
        {{- with $v.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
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
    {{- with $v.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}

{{- /* It tells the next upgrade whether that restarts the pods. */}}
{{- define "moldau.podChecksum" -}}
{{ include "moldau.podTemplate" . | fromYaml | toJson | sha256sum }}
{{- end }}
