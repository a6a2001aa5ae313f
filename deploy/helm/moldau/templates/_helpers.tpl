{{- /* The objects of a parent chart usually have the release's name. */}}
{{- define "moldau.name" -}}
{{ .Values.nameOverride | default (.Chart.IsRoot | ternary .Release.Name (printf "%s-moldau" .Release.Name)) }}
{{- end }}

{{- /* Selectors are immutable, so this is the only label that they use. */}}
{{- define "moldau.selector" -}}
app: {{ include "moldau.name" . | quote }}
{{- end }}

{{- /* No label has a version, which would restart the pods at every upgrade of the chart. */}}
{{- define "moldau.labels" -}}
{{ include "moldau.selector" . }}
app.kubernetes.io/name: moldau
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- /* The security protocol of both listeners, and the name of the internal one. */}}
{{- define "moldau.protocol" -}}
{{ if .Values.auth.adminSecret }}SASL_{{ end }}{{ if .Values.tls.secret }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{- /* The job label of the targets of the PodMonitor. */}}
{{- define "moldau.prometheusJob" -}}
{{ .Release.Namespace }}/{{ include "moldau.name" . }}
{{- end }}

{{- /* The relabelings of each endpoint of the PodMonitor. */}}
{{- define "moldau.targetLabels" -}}
- {targetLabel: job, replacement: {{ include "moldau.prometheusJob" . | quote }}}
# A pod's address changes at each restart.
- {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}

{{- /* A value as a string. Helm reads numbers as floats, which toString would print with an exponent. */}}
{{- define "moldau.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{- /* The fields that the pods of the nodes and of the jobs share. */}}
{{- define "moldau.podFields" -}}
# The MOLDAU_* variables that Kubernetes injects for the service would be read as settings.
enableServiceLinks: false
automountServiceAccountToken: false
{{- range $field, $value := dict "securityContext" .Values.podSecurityContext | merge (pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName") }}
{{- if $value }}
{{ toYaml (dict $field $value) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "moldau.containerFields" -}}
image: {{ .Values.image | quote }}
{{- with .Values.imagePullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- with .Values.securityContext }}
securityContext: {{- toYaml . | nindent 2 }}
{{- end }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{- /* The variables with which a moldau command connects as the admin user. */}}
{{- define "moldau.commandEnv" -}}
{{- if .Values.tls.secret }}
- {name: MOLDAU_TRUST, value: "/etc/moldau/tls/{{ .Values.tls.caKey }}"}
{{- end }}
{{- if .Values.auth.adminSecret }}
- {name: MOLDAU_USER, value: {{ .Values.auth.adminUser | quote }}}
- {name: MOLDAU_USER_PASSWORD_FILE, value: /etc/moldau/admin/password}
{{- end }}
{{- end }}

{{- /* The secrets of a node as YAML, by their directory in /etc/moldau. A name is empty if the secret is not used. */}}
{{- define "moldau.secrets" -}}
admin: {{ .Values.auth.adminSecret | quote }}
backup: {{ .Values.backup.keySecret | quote }}
cluster-tls: {{ .Values.cluster.tlsSecret | quote }}
external-tls: {{ .Values.external.tlsSecret | quote }}
store-ca: {{ .Values.objectStore.caSecret | quote }}
store-credentials: {{ .Values.objectStore.credentialsSecret | quote }}
tls: {{ .Values.tls.secret | quote }}
{{- end }}

{{- /*
The external address of a pod, or only its port if the host is that of the pod's machine. The argument is a list of the
root context and the pod's ordinal.
*/}}
{{- define "moldau.externalAddress" -}}
{{- $root := first . }}
{{- $ordinal := last . }}
{{- with $root.Values.external }}
{{- $host := replace "{pod}" (printf "%s-%d" (include "moldau.name" $root) $ordinal) .host }}
{{- if lt $ordinal (len .hosts) }}{{ $host = index .hosts $ordinal }}{{ end }}
{{- with $host }}{{ . }}:{{ end }}
{{- if eq .type "NodePort" }}{{ add .firstNodePort $ordinal }}{{ else }}{{ int .port }}{{ end }}
{{- end }}
{{- end }}

{{- /*
The value of the annotation that restarts the pods if an external address changes, because a node reads its address at
the start. A new host for a new pod must not, so the running value stays if lookup finds no changed address.
*/}}
{{- define "moldau.externalRevision" -}}
{{- $name := include "moldau.name" . }}
{{- $addresses := list }}
{{- range until (int (max .Values.cluster.initialNodes (len .Values.external.hosts))) }}
{{- $addresses = append $addresses (include "moldau.externalAddress" (list $ .)) }}
{{- end }}
{{- $revision := join "," $addresses }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "template" "metadata" "annotations" "moldau/external-addresses" "" }}
{{- $stored := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-external" $name) | dig "data" dict }}
{{- if and $running $stored }}
{{- $changed := false }}
{{- range until (int .Values.replicas) }}
{{- $address := include "moldau.externalAddress" (list $ .) }}
{{- $changed = or $changed (ne $address (dig (printf "%s-%d" $name .) $address $stored)) }}
{{- end }}
{{- $revision = $changed | ternary (printf "%s (revision %d)" $revision .Release.Revision) $running }}
{{- end }}
{{- $revision }}
{{- end }}

{{- /* Not empty if the chart enables admin.tls, so that the PodMonitor's password is encrypted. */}}
{{- define "moldau.impliesAdminTls" -}}
{{ if and .Values.monitoring.podMonitor .Values.auth.adminSecret .Values.tls.secret (not (hasKey (.Values.settings | default dict) "admin.tls")) }}true{{ end }}
{{- end }}

{{- /* HTTP or HTTPS, for the admin endpoint. */}}
{{- define "moldau.adminScheme" -}}
{{ include "moldau.impliesAdminTls" . | default (get (.Values.settings | default dict) "admin.tls") | toString | lower | eq "true" | ternary "HTTPS" "HTTP" }}
{{- end }}

{{- /* The secret that the chart generates for the PodMonitor. Empty if it needs none, or could not send it over TLS. */}}
{{- define "moldau.scraperSecret" -}}
{{- if and .Values.monitoring.podMonitor .Values.auth.adminSecret (not .Values.monitoring.loginSecret) (eq (include "moldau.adminScheme" .) "HTTPS") }}
{{- include "moldau.name" . }}-metrics
{{- end }}
{{- end }}

{{- /* The user of that secret, as an entry of `users`. */}}
{{- define "moldau.scraperUser" -}}
name: moldau-metrics
passwordSecret: {{ include "moldau.scraperSecret" . }}
acls: [{cluster: true, operations: [Describe]}]
{{- end }}

{{- /* An upgrade with --reuse-values lacks the defaults of values that its release did not have. */}}
{{- define "moldau.minReadySeconds" -}}
{{ or .Values.maintenance (eq (int .Values.cluster.initialNodes) 1) | empty | ternary (dig "minReadySeconds" 35 (merge dict .Values)) 0 | int }}
{{- end }}
