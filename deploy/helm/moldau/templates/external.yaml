{{- $name := include "moldau.name" . }}
{{- $external := .Values.external }}
{{- if $external.type -}}
# The addresses are not in the pod template, so that adding a pod restarts no other.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-external
  labels: {{- include "moldau.labels" . | nindent 4 }}
data:
  {{- range until (int .Values.replicas) }}
  {{ $name }}-{{ . }}: {{ include "moldau.externalAddress" (list $ .) | quote }}
  {{- end }}
{{- range $ordinal := until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $name $ordinal }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}-external
  labels: {{- include "moldau.labels" $ | nindent 4 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ quote $key }}: {{ replace "{pod}" $pod $value | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  externalTrafficPolicy: {{ $external.trafficPolicy }}
  # A node leads partitions before its pod is ready, and while its preStop hook waits.
  publishNotReadyAddresses: true
  {{- if and (eq $external.type "LoadBalancer") $external.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson $external.sourceRanges }}
  {{- end }}
  selector:
    {{- include "moldau.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - name: external
      port: {{ int $external.port }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.firstNodePort $ordinal }}
      {{- end }}
{{- end }}
{{- end }}
