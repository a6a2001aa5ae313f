{{- /*
The PodMonitor's password. It is a hook, which Helm neither changes nor deletes later, and it is rendered only while it
does not exist. apply.yaml creates the user.
*/}}
{{- $secret := include "moldau.scraperSecret" . }}
{{- if and $secret (not (lookup "v1" "Secret" .Release.Namespace $secret)) }}
{{- $user := include "moldau.scraperUser" . | fromYaml }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  labels: {{- include "moldau.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
stringData:
  username: {{ $user.name }}
  password: {{ randAlphaNum 40 | quote }}
  resources.json: {{ dict "users" (list (dict "name" $user.name "acls" $user.acls "passwordFile" "password")) | toJson | quote }}
{{- if not .Values.maintenance }}
---
{{- /* Otherwise the nodes would reject Prometheus until the upgrade has ended. It must not block a repair. */}}
{{- $args := list "sh" "-c" "moldau apply /etc/moldau/job/resources.json --wait=10; exit 0" }}
{{- $files := list (dict "secret" (dict "name" $secret)) }}
{{ include "moldau.job" (dict "root" . "name" "scraper-login" "hooks" "pre-upgrade" "retries" 0 "args" $args "files" $files "beforeRelease" true) }}
{{- end }}
{{- end }}
