# Every feature of the chart. docs/operate/kubernetes.md lists the secrets that it needs.
#   helm install moldau deploy/helm/moldau -f deploy/helm/examples/secured.yaml --set image=IMAGE
cluster:
  tlsSecret: moldau-cluster-tls
tls:
  secret: moldau-tls
auth:
  adminSecret: moldau-admin

users:
  - name: shop
    passwordSecret: shop-password
    acls:
      - {topic: orders, operations: [Read, Write]}
      - {group: shop-, prefixed: true, operations: [Read]}
topics:
  - name: orders
    partitions: 6
    config: {remote.storage.enable: true, local.retention.ms: 6h, retention.ms: 365d}
  - name: payroll
    config: {retention.ms: 604800000}
settings:
  admin.tls: true
  auto.create.topics.enable: false

external:
  type: LoadBalancer
  host: "{pod}.kafka.example.com"
  annotations:
    external-dns.alpha.kubernetes.io/hostname: "{pod}.kafka.example.com"
rack:
  enabled: true

objectStore:
  url: s3://my-bucket/prod
  region: eu-central-1
  credentialsSecret: moldau-store
backup:
  keySecret: moldau-backup
  intervalMinutes: 60

monitoring:
  podMonitor: true
  rules: true
  dashboard: true
  labels: {release: kube-prometheus-stack}
networkPolicy:
  enabled: true
  admin:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}
scaleDown:
  admissionPolicy: true
