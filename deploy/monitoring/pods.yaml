apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: moldau
spec:
  selector:
    matchLabels: {app: moldau}
  # The alert rules and the dashboard expect the job name `moldau`.
  jobLabel: app
  podMetricsEndpoints:
    - port: admin
      interval: 15s
