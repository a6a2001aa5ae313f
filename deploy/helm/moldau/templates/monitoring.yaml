{{- $name := include "moldau.name" . }}
{{- $monitoring := .Values.monitoring }}
{{- $labels := merge (include "moldau.labels" . | fromYaml) ($monitoring.labels | default dict) }}
{{- if $monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "moldau.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      interval: {{ $monitoring.interval }}
      {{- if eq (include "moldau.adminScheme" .) "HTTPS" }}
      scheme: https
      tlsConfig:
        serverName: {{ $name }}.{{ .Release.Namespace }}.svc
        ca:
          secret: {name: {{ quote .Values.tls.secret }}, key: {{ quote .Values.tls.caKey }}}
      {{- end }}
      {{- with $monitoring.loginSecret | default (include "moldau.scraperSecret" .) }}
      basicAuth:
        username: {name: {{ quote . }}, key: username}
        password: {name: {{ quote . }}, key: password}
      {{- end }}
      relabelings:
        {{- include "moldau.targetLabels" . | nindent 8 }}
    {{- if include "moldau.impliesAdminTls" . }}
        - {action: keep, sourceLabels: [__meta_kubernetes_pod_annotation_moldau_admin_tls], regex: "true"}
    # During the update that enables TLS, the pods without it are scraped without the password.
    - port: admin
      interval: {{ $monitoring.interval }}
      relabelings:
        {{- include "moldau.targetLabels" . | nindent 8 }}
        - {action: drop, sourceLabels: [__meta_kubernetes_pod_annotation_moldau_admin_tls], regex: "true"}
    {{- end }}
{{- end }}
{{- if $monitoring.rules }}
{{- /* Several rules add up all nodes, so every metric is restricted to this release's job. */}}
{{- $job := include "moldau.prometheusJob" . }}
{{- $alerts := .Files.Get "files/alerts.yml" | fromYaml }}
{{- range $alerts.groups }}
{{- range .rules }}
{{- $expr := replace `{job="moldau"}` "" .expr }}
{{- $expr = regexReplaceAll `\b(up|(?:kafka|moldau|process)_\w+)\b` $expr (printf `${1}{job="%s"}` $job) }}
{{- $expr = replace "}{" "," $expr }}
{{- if eq .alert "MoldauTwoPrimaries" }}
{{- /* The other cluster is another job, so only the result is restricted, to this release's pair. */}}
{{- $expr = printf `%s and on (pair_id) moldau_pair_role{job="%s"}` .expr $job }}
{{- end }}
{{- $_ := set . "expr" $expr }}
{{- $_ := set .labels "job" $job }}
{{- $_ := set .labels "namespace" $.Release.Namespace }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- toYaml $labels | nindent 4 }}
spec: {{- toYaml $alerts | nindent 2 }}
{{- end }}
{{- if $monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  moldau.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
