{{- /*
The broker settings that follow from the values, as YAML. `settings` cannot replace them. None may depend on
`replicas`, because a change of the pod template restarts every pod.
*/}}
{{- define "moldau.derivedSettings" -}}
{{- $protocol := include "moldau.protocol" . }}
{{- $external := .Values.external }}
{{- $address := printf "%s://$(POD_NAME).%s-nodes.$(POD_NAMESPACE).svc:9092" $protocol (include "moldau.name" .) }}
log.dirs: /var/lib/moldau
{{- if $external.type }}
{{- /* A config provider reads the pod's address from the ConfigMap of external.yaml. */}}
{{- $machine := or $external.host $external.hosts | empty | ternary "$(HOST_IP):" "" }}
listeners: {{ $protocol }}://:9092,EXTERNAL://:9095
advertised.listeners: {{ $address }},EXTERNAL://{{ $machine }}${external:/etc/moldau/external:$(POD_NAME)}
listener.security.protocol.map: {{ $protocol }}:{{ $protocol }},EXTERNAL:{{ $protocol }}
inter.broker.listener.name: {{ $protocol }}
config.providers.external.class: org.apache.kafka.common.config.provider.DirectoryConfigProvider
config.providers.external.param.allowed.paths: /etc/moldau/external
{{- else }}
listeners: {{ $protocol }}://:9092
advertised.listeners: {{ $address }}
{{- end }}
{{- if .Values.tls.secret }}
ssl.keystore.type: PEM
ssl.keystore.location: /etc/moldau/tls/tls.crt
ssl.keystore.key.location: /etc/moldau/tls/tls.key
{{- end }}
{{- if $external.tlsSecret }}
listener.name.external.ssl.keystore.location: /etc/moldau/external-tls/tls.crt
listener.name.external.ssl.keystore.key.location: /etc/moldau/external-tls/tls.key
{{- end }}
{{- if .Values.cluster.tlsSecret }}
cluster.tls.certificate: /etc/moldau/cluster-tls/tls.crt
cluster.tls.key: /etc/moldau/cluster-tls/tls.key
cluster.tls.trusted: /etc/moldau/cluster-tls/ca.crt
{{- if .Values.cluster.tlsOptional }}
cluster.tls.required: false
{{- end }}
{{- end }}
{{- if .Values.rack.enabled }}
broker.rack: $(POD_RACK)
{{- end }}
{{- with .Values.objectStore }}
{{- with .url }}
remote.storage.url: {{ quote . }}
{{- end }}
{{- with .region }}
remote.storage.s3.region: {{ quote . }}
{{- end }}
{{- with .endpoint }}
remote.storage.s3.endpoint: {{ quote . }}
{{- end }}
{{- if .credentialsSecret }}
remote.storage.s3.credentials.file: /etc/moldau/store-credentials/credentials
{{- end }}
{{- if .caSecret }}
remote.storage.s3.ssl.ca.location: /etc/moldau/store-ca/ca.crt
{{- end }}
{{- end }}
{{- if .Values.schemaRegistry }}
schema.registry.listen: ":8081"
schema.registry.tls: {{ not (empty .Values.tls.secret) }}
schema.registry.remote.insecure: {{ not (and .Values.tls.secret .Values.auth.adminSecret) }}
{{- end }}
{{- with .Values.backup }}
{{- if .keySecret }}
backup.key.file: /etc/moldau/backup/keys
{{- end }}
{{- if .intervalMinutes }}
backup.interval.ms: {{ mul .intervalMinutes 60000 | quote }}
backup.retention.ms: {{ mul .retentionDays 86400000 | quote }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The settings that `settings` can replace, as YAML. */}}
{{- define "moldau.defaultSettings" -}}
{{- if .Values.auth.adminSecret }}
sasl.enabled.mechanisms: SCRAM-SHA-512,SCRAM-SHA-256
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
{{- end }}
{{- if include "moldau.impliesAdminTls" . }}
admin.tls: true
{{- end }}
{{- if .Values.rack.enabled }}
broker.rack.required: true
replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
{{- end }}
{{- end }}

{{- /* All of these as variables, so that `moldau check` in a pod sees what the node sees. */}}
{{- define "moldau.settingsEnv" -}}
{{- $settings := include "moldau.defaultSettings" . | fromYaml }}
{{- range $source := list .Values.settings (include "moldau.derivedSettings" . | fromYaml) }}
{{- range $name, $value := $source }}
{{- $_ := set $settings $name $value }}
{{- end }}
{{- end }}
{{- if .Values.external.type }}
{{- $_ := set $settings "config.providers" (list (get $settings "config.providers") "external" | compact | join ",") }}
{{- end }}
{{- range $name, $value := $settings }}
- {name: KAFKA_{{ $name | replace "_" "__" | replace "-" "___" | replace "." "_" | upper }}, value: {{ include "moldau.text" $value | quote }}}
{{- end }}
{{- end }}
