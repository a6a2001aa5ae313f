{{- $listed := .Values.users | default list }}
{{- if include "moldau.scraperSecret" . }}
{{- $listed = append $listed (include "moldau.scraperUser" . | fromYaml) }}
{{- end }}
{{- $name := include "moldau.name" . }}
{{- /*
A user that the last revision listed stays as an entry without its Allow ACLs, until a revision has succeeded with it.
With allow.everyone.if.no.acl.found, their removal could open a topic to everybody.
*/}}
{{- $stored := dict }}
{{- if ne (get (.Values.settings | default dict) "allow.everyone.if.no.acl.found" | toString | lower) "true" }}
{{- $stored = lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-apply" $name) | dig "data" dict }}
{{- end }}
{{- $skipped := list }}
{{- $lastRevision := printf "sh.helm.release.v1.%s.v%d" .Release.Name (sub .Release.Revision 1) }}
{{- if and $stored.revoked (eq (lookup "v1" "Secret" .Release.Namespace $lastRevision | dig "metadata" "labels" "status" "") "deployed") }}
{{- $skipped = fromJsonArray $stored.revoked }}
{{- end }}
{{- range $listed }}
{{- $skipped = append $skipped (trimPrefix "User:" (toString .name)) }}
{{- end }}
{{- $revoked := list }}
{{- range (get $stored "resources.json" | default "{}" | fromJson).users }}
{{- $user := trimPrefix "User:" (toString .name) }}
{{- if not (has $user $skipped) }}
{{- $denials := list }}
{{- range .acls }}{{ if .deny }}{{ $denials = append $denials . }}{{ end }}{{ end }}
{{- $revoked = append $revoked $user }}
{{- $listed = append $listed (dict "name" $user "acls" $denials) }}
{{- end }}
{{- end }}
{{- /* After maintenance, the cluster starts only when the pods are deleted, so Helm must not wait for it. */}}
{{- $hasJob := not (or .Values.maintenance (lookup "v1" "Service" .Release.Namespace (printf "%s-maintenance" $name))) }}
{{- if or .Values.topics $listed }}
{{- $files := list (dict "configMap" (dict "name" (printf "%s-apply" $name))) }}
{{- $users := list }}
{{- range $index, $user := $listed }}
{{- /* A user without acls loses its ACLs, so that deleting the last one from the values revokes it. */}}
{{- $entry := dict "name" .name "acls" (.acls | default list) }}
{{- if .passwordSecret }}
{{- $file := printf "password-%d" $index }}
{{- $_ := set $entry "passwordFile" $file }}
{{- $item := dict "key" (.passwordKey | default "password") "path" $file }}
{{- $files = append $files (dict "secret" (dict "name" .passwordSecret "items" (list $item))) }}
{{- end }}
{{- $users = append $users $entry }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-apply
  labels: {{- include "moldau.labels" . | nindent 4 }}
data:
  resources.json: | {{- dict "topics" .Values.topics "users" $users | toPrettyJson | nindent 4 }}
  {{- if and $revoked $hasJob }}
  revoked: {{ toJson $revoked | quote }}
  {{- end }}
---
{{- $args := list "apply" "/etc/moldau/job/resources.json" (printf "--wait=%d" (int .Values.jobs.waitSeconds)) }}
{{- if .Values.jobs.deleteRecords }}
{{- $args = append $args "--yes" }}
{{- end }}
{{- if $hasJob }}
{{ include "moldau.job" (dict "root" . "name" "apply" "hooks" "post-install,post-upgrade" "retries" 2 "args" $args "files" $files) }}
{{- end }}
{{- end }}
