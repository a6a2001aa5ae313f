{{- $name := include "moldau.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "moldau.labels" . | nindent 4 }}
spec:
  selector: {{- include "moldau.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    {{- if .Values.schemaRegistry }}
    - {name: schemas, port: 8081}
    {{- end }}
---
# Per-pod DNS names, published before the pods are ready because the nodes must reach each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "moldau.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "moldau.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: cluster, port: 9094}
    {{- if .Values.schemaRegistry }}
    {{- /* Without a majority no pod is ready, but each still returns its schemas. */}}
    - {name: schemas, port: 8081}
    {{- end }}
{{- if .Values.maintenance }}
---
# Its DNS name tells the hooks of the running pods not to wait for each other.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-maintenance
  labels: {{- include "moldau.labels" . | nindent 4 }}
spec:
  ports:
    - {name: unused, port: 9}
{{- end }}
