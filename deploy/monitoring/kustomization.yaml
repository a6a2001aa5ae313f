# Monitors the nodes of deploy/kubernetes/moldau.yaml with the Prometheus Operator and Grafana, as installed by the
# kube-prometheus-stack chart:
#   kubectl apply -k deploy/monitoring
# With Moldau's Helm chart, use its `monitoring` values instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# The chart's release name. The Prometheus Operator selects only resources with this label.
labels:
  - pairs: {release: kube-prometheus-stack}
resources:
  - pods.yaml
  - rules.yaml
configMapGenerator:
  - name: moldau-board
    files: [moldau.json]
    options:
      disableNameSuffixHash: true
      labels: {grafana_dashboard: "1"}
