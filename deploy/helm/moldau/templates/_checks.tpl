{{- /* The rules that involve several values. values.schema.json has those for single values. */}}
{{- define "moldau.checkValues" -}}
{{- $v := .Values }}
{{- $name := include "moldau.name" . }}
{{- $replicas := int $v.replicas }}
{{- if not $v.image }}
{{- fail "image is not set: build the image, push it to your registry, and give its name with --set image=NAME" }}
{{- end }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$" $name) }}
{{- fail (printf "%s cannot be the prefix of the services' names: set nameOverride to at most 40 lower-case letters, digits and dashes that begin with a letter" $name) }}
{{- end }}
{{- if regexMatch "^(y|n|yes|no|on|off|true|false|null)$" $name }}
{{- fail (printf "YAML does not read the name %s as text: set nameOverride" $name) }}
{{- end }}
{{- if and (gt $replicas 1) (eq (int $v.cluster.initialNodes) 1) }}
{{- fail "the first pod would create a second cluster if it lost its volume, because cluster.initialNodes is 1: set it to 3, with at least 3 replicas" }}
{{- end }}
{{- if lt $replicas (int $v.cluster.initialNodes) }}
{{- fail "replicas is lower than cluster.initialNodes, so the cluster could not start: use at least 3, or set cluster.initialNodes=1 for a new single node" }}
{{- end }}
{{- if and $v.scaleDown.from (le (int $v.scaleDown.from) $replicas) }}
{{- fail "scaleDown.from is not above replicas, so it is left from an earlier scale-down: set it to 0" }}
{{- end }}

{{- $fixed := list "log.dir" "metadata.log.dir" "node.id" "broker.id" "process.roles" "cluster.join" "cluster.listen" "cluster.secret" "cluster.secret.file" "cluster.secret.previous" "cluster.tls.required" "admin.listen" }}
{{- $derived := include "moldau.derivedSettings" . | fromYaml }}
{{- range $setting, $value := $v.settings }}
{{- if and (regexMatch "[.](ms|bytes|seconds|minutes|hours)$" $setting) (regexMatch "^[0-9.]+ ?[A-Za-z]+$" (include "moldau.text" $value)) }}
{{- fail (printf "settings has a unit in %s, with which the nodes would not start: use a plain number" $setting) }}
{{- end }}
{{- if or (has $setting $fixed) (hasKey $derived $setting) }}
{{- fail (printf "settings has %s, which the chart determines from its other values or needs for its probes and hooks: remove it" $setting) }}
{{- end }}
{{- end }}

{{- if and $v.cluster.tlsOptional (not $v.cluster.tlsSecret) }}
{{- fail "cluster.tlsOptional would have no effect: set cluster.tlsSecret, or set cluster.tlsOptional=false" }}
{{- end }}

{{- if and $v.users (not $v.auth.adminSecret) }}
{{- fail "users would have no effect without authentication: set auth.adminSecret" }}
{{- end }}
{{- range $v.users }}
{{- if eq .name $v.auth.adminUser }}
{{- fail (printf "users has the admin user %s, whose password is in auth.adminSecret and who needs no ACLs: remove it" .name) }}
{{- end }}
{{- end }}
{{- $scraper := (include "moldau.scraperUser" . | fromYaml).name }}
{{- range append ($v.users | default list) (dict "name" $v.auth.adminUser) }}
{{- if and (include "moldau.scraperSecret" $) (eq (trimPrefix "User:" .name) $scraper) }}
{{- fail (printf "the chart creates the user %s for the PodMonitor: choose another name, or set monitoring.loginSecret" $scraper) }}
{{- end }}
{{- end }}
{{- range $v.topics }}
{{- if gt (int .replicationFactor) $replicas }}
{{- fail (printf "the topic %s has more replicas than there are nodes: lower its replicationFactor" .name) }}
{{- end }}
{{- if and (eq (toString (get (.config | default dict) "remote.storage.enable")) "true") (not $v.objectStore.url) }}
{{- fail (printf "the topic %s is tiered, but there is no store: set objectStore.url" .name) }}
{{- end }}
{{- end }}

{{- with $v.external }}
{{- if and .tlsSecret (not (and .type $v.tls.secret)) }}
{{- fail "external.tlsSecret would have no effect: set external.type and tls.secret" }}
{{- end }}
{{- if .type }}
{{- if not (or .allowInsecure (and $v.tls.secret $v.auth.adminSecret)) }}
{{- fail "external access would be open to anyone who reaches it: set tls.secret and auth.adminSecret, or external.allowInsecure=true" }}
{{- end }}
{{- if and .sourceRanges (eq .type "NodePort") (not (and $v.networkPolicy.enabled (eq .trafficPolicy "Local"))) }}
{{- fail "external.sourceRanges would not restrict node ports: set networkPolicy.enabled=true and external.trafficPolicy=Local" }}
{{- end }}
{{- if and .hosts (or .host (lt (len .hosts) $replicas)) }}
{{- fail "external.hosts needs one host for each pod, and replaces external.host" }}
{{- end }}
{{- if and (eq .type "LoadBalancer") (not .hosts) (not (contains "{pod}" .host)) }}
{{- fail "each load balancer needs its own advertised host: set external.hosts, or external.host with {pod}" }}
{{- end }}
{{- end }}
{{- end }}

{{- if and $v.rack.enabled (not $v.rack.podLabel) }}
{{- if not (and (semverCompare ">=1.35.0-0" .Capabilities.KubeVersion.Version) (regexMatch "^topology.kubernetes.io/(zone|region)$" $v.rack.topologyKey)) }}
{{- fail "the nodes would have no rack, because only Kubernetes 1.35 and later copy labels to pods, and only the zone and the region: let a policy copy the label, and name it in rack.podLabel" }}
{{- end }}
{{- end }}

{{- with $v.backup }}
{{- if and .keySecret (not (or $v.objectStore.url .restore.from)) }}
{{- fail "backups need a store: set objectStore.url" }}
{{- end }}
{{- if and .intervalMinutes (not (and .keySecret $v.objectStore.url)) }}
{{- fail "scheduled backups need a key and a store: set backup.keySecret and objectStore.url" }}
{{- end }}
{{- if and (or .restore.from .restore.id .restore.sourceCluster) (not (and .restore.from .keySecret)) }}
{{- fail "a restore needs backup.restore.from and backup.keySecret" }}
{{- end }}
{{- end }}
{{- if and $v.monitoring.podMonitor $v.networkPolicy.enabled (not $v.networkPolicy.admin) }}
{{- fail "the network policy would block Prometheus: add it to networkPolicy.admin" }}
{{- end }}
{{- if and (eq (include "moldau.adminScheme" .) "HTTPS") (not $v.tls.secret) }}
{{- fail "admin.tls needs a certificate: set tls.secret" }}
{{- end }}
{{- if and $v.monitoring.loginSecret (not (and $v.monitoring.podMonitor (eq (include "moldau.adminScheme" .) "HTTPS"))) }}
{{- fail "monitoring.loginSecret is for the PodMonitor, and a password needs TLS: set monitoring.podMonitor=true, and admin.tls in settings" }}
{{- end }}
{{- if and $v.monitoring.rules (not $v.monitoring.podMonitor) }}
{{- fail "the rules select the targets of the chart's PodMonitor: set monitoring.podMonitor=true" }}
{{- end }}
{{- end }}

{{- /*
Refuses an unconfirmed scale-down. lookup returns nothing under `helm template` and Argo CD; scale-down.yaml has the
checks that do not need it. Without a StatefulSet, as after an uninstallation, the volume claims show the former size.
*/}}
{{- define "moldau.checkScaleDown" -}}
{{- $name := include "moldau.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $from := int .Values.scaleDown.from }}
{{- $claim := printf "data-%s-%d" $name $replicas }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $current := int .spec.replicas }}
{{- if and (gt $current $replicas) (ne $current $from) }}
{{- fail (printf "lowering replicas from %d to %d would stop nodes that can hold records and votes: run `moldau nodes drain` for the nodes of %s-%d and above, and then set scaleDown.from=%d" $current $replicas $name $replicas $current) }}
{{- end }}
{{- else }}
{{- if and (not $from) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim) }}
{{- fail (printf "the volume claim %s is from a cluster with more than %d nodes and can hold records: raise replicas, or delete the claim if its node was removed" $claim $replicas) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Nodes that require TLS and nodes without it cannot reach each other, so all must have run with optional TLS in between. */}}
{{- define "moldau.checkClusterTls" -}}
{{- $v := .Values }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "moldau.name" .) }}
{{- if and $running (gt (int $v.replicas) 1) (not $v.cluster.tlsOptional) (not $v.allowUnsafeRestart) }}
{{- $variables := dict }}
{{- range (first $running.spec.template.spec.containers).env }}
{{- $_ := set $variables .name true }}
{{- end }}
{{- if hasKey $variables "KAFKA_CLUSTER_TLS_REQUIRED" }}
{{- if lt (int (dig "status" "updatedReplicas" 0 $running)) (int $running.spec.replicas) }}
{{- fail "not all pods run with cluster.tlsOptional=true yet, so some could not reach the others: wait for `kubectl rollout status`, or set allowUnsafeRestart=true" }}
{{- end }}
{{- else if ne (hasKey $variables "KAFKA_CLUSTER_TLS_CERTIFICATE") (include "moldau.podTemplate" . | contains "KAFKA_CLUSTER_TLS_CERTIFICATE") }}
{{- fail "pods with and without cluster.tlsSecret cannot reach each other: first upgrade with cluster.tlsSecret and cluster.tlsOptional=true, or set allowUnsafeRestart=true" }}
{{- end }}
{{- end }}
{{- end }}
