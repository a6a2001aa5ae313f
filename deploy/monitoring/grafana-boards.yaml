# The directory from which Grafana loads dashboards.
apiVersion: 1
providers:
  - name: moldau
    type: file
    options: {path: /etc/moldau}
