# One node without security, for development.
#   helm install moldau deploy/helm/moldau -f deploy/helm/examples/single-node.yaml --set image=IMAGE
replicas: 1
cluster:
  initialNodes: 1
safeToStopSeconds: 0
podDisruptionBudget:
  enabled: false
