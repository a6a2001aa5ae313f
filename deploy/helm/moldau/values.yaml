# docs/operate/kubernetes.md and kubernetes-configure.md in Moldau's repository explain these values. Every value that
# ends in "secret" names an existing one in the release's namespace.

# The name of the StatefulSet and the prefix of all other names; by default the release's name, in a subchart with -moldau.
# It cannot be changed.
nameOverride: ""

# Required: the image that you built and pushed, with its tag or digest.
image: ""
imagePullPolicy: ""
imagePullSecrets: []

# The number of nodes. Lowering it needs drained nodes and scaleDown.from.
replicas: 3

cluster:
  # The pods that bootstrap the cluster and that later pods contact: 3, or 1 for development.
  initialNodes: 3
  # Its key cluster-secret authenticates the nodes to each other, and during a rotation also previous-cluster-secret. By
  # default, it has the StatefulSet's name.
  secret: ""
  # Start without that secret if it does not exist. Any pod can then join the cluster and read its data, so a
  # node with auth.adminSecret does not start.
  secretOptional: false
  # Its keys tls.crt, tls.key and ca.crt encrypt the traffic between nodes.
  tlsSecret: ""
  # Accept nodes without TLS, for the first of the two upgrades that add or remove tlsSecret.
  tlsOptional: false

scaleDown:
  # The current number of nodes, to confirm that the pods above `replicas` are drained.
  from: 0
  # Let the API server reject every unconfirmed scale-down, also by kubectl. Installing it needs cluster-wide rights.
  admissionPolicy: false

# Each pod's volume. Kubernetes rejects a change for an existing StatefulSet.
storage:
  size: 10Gi
  className: ""
  # Those of each volume claim.
  labels: {}
  annotations: {}

# Broker settings with plain numbers, such as `log.retention.hours: 72`. Put secret ones into extraEnv. Kubernetes replaces
# $(NAME) in a value by that variable, and $$ by $. With `admin.tls: true`, probes, hooks and scrapes use HTTPS.
settings: {}

tls:
  # Its keys tls.crt and tls.key enable TLS for clients.
  secret: ""
  # The key in that secret with the certificates that the chart's jobs and the commands in the pods trust.
  caKey: ca.crt

auth:
  # Its key password is the first password of the admin user. It enables SCRAM and ACLs.
  adminSecret: ""
  adminUser: admin

# Serves the schema registry on port 8081 of the service and of each pod. It uses HTTPS with tls.secret, and needs a login with auth.adminSecret.
schemaRegistry: false

# A job creates or updates these after each installation and upgrade. It deletes no topic and no user; a user that
# you remove here loses its Allow ACLs.
#   - {name: orders, partitions: 6, config: {retention.ms: 7d}}
topics: []
#   - name: shop
#     passwordSecret: shop-password   # with the key password
#     acls: [{topic: orders, operations: [Read, Write]}]
users: []

# A second listener with one service for each pod, for clients outside Kubernetes. In `host` and in the annotations,
# {pod} stands for the pod's name.
external:
  # NodePort or LoadBalancer; empty for none.
  type: ""
  # The advertised host, such as "{pod}.kafka.example.com". With NodePort, the default is the IP address of the pod's machine.
  host: ""
  # Instead of `host`: one host for each pod.
  hosts: []
  # The port of the load balancers.
  port: 9095
  # The node port of the first pod. Each further pod has the next one.
  firstNodePort: 30092
  annotations: {}
  # Local preserves the clients' addresses, which ACLs with a host need.
  trafficPolicy: Cluster
  # The CIDR ranges that load balancers and the network policy accept; by default all.
  sourceRanges: []
  # Another certificate for this listener than that of tls.secret.
  tlsSecret: ""
  # Allow this listener without TLS or without authentication.
  allowInsecure: false

rack:
  # Spread the pods over the values of topologyKey, and use each pod's value as its broker.rack.
  enabled: false
  topologyKey: topology.kubernetes.io/zone
  # The label of the pod that has the value. By default it is topologyKey, which Kubernetes 1.35 and later copy from
  # the machine for the zone and the region.
  podLabel: ""

# For tiered storage and backups.
objectStore:
  # s3://BUCKET/PREFIX, or file:///DIRECTORY on a shared volume of extraVolumes.
  url: ""
  region: ""
  endpoint: ""
  # Its key credentials is a file like ~/.aws/credentials. For a role, use serviceAccount.annotations instead.
  credentialsSecret: ""
  # Its key ca.crt signs the server's certificate.
  caSecret: ""

backup:
  # Its key keys has the keys that encrypt the metadata, one on each line. It enables backups.
  keySecret: ""
  # The time between scheduled backups; 0 for none.
  intervalMinutes: 0
  retentionDays: 7
  # Start a new cluster from a backup. Remove these values when the restore has ended.
  restore:
    # The objectStore.url of the cluster that was backed up.
    from: ""
    id: ""
    sourceCluster: ""
    # Further options of moldau restore, such as --expired=keep or --skip-topic=NAME.
    options: []

monitoring:
  # A PodMonitor and a PrometheusRule for the Prometheus Operator.
  podMonitor: false
  rules: false
  interval: 15s
  # The labels by which Prometheus selects both, such as `release: kube-prometheus-stack`.
  labels: {}
  # Its keys username and password are the PodMonitor's login: a user with Describe on the cluster. By default, with
  # auth.adminSecret and tls.secret, the chart creates both and enables admin.tls. Set it with Argo CD or `helm template`.
  loginSecret: ""
  # A ConfigMap for Grafana's dashboard sidecar. One dashboard shows all releases.
  dashboard: false

networkPolicy:
  enabled: false
  # The peers that may reach the client port; by default the pods of this namespace.
  clients:
    - podSelector: {}
  # The peers that may reach the admin endpoint, such as Prometheus.
  admin: []

podDisruptionBudget:
  enabled: true

# Upgrade even if restarting the pods one at a time can stop the cluster, as while one is down. Set it for one upgrade only.
allowUnsafeRestart: false
# How long an update waits after a pod is ready. A restarted pod has a new address, and a JVM keeps the old one for 30 s, so
# that pod must not get leaders earlier. Add the time for which your cluster's DNS caches, if it is above 5 s.
minReadySeconds: 35
# Run the pods without their nodes, for `moldau recover`. It stops the cluster.
maintenance: false
# How long a pod that is to stop waits for other pods to return or to catch up.
safeToStopSeconds: 300
# How long the start of the admin endpoint may take.
startupSeconds: 300

resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 2Gi}

jobs:
  # How long the job for topics and users waits for the cluster.
  waitSeconds: 600
  # Whether it may apply topic settings that delete stored records, such as a lower retention.
  deleteRecords: false
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 768Mi}

serviceAccount:
  annotations: {}

# These apply to the nodes and the jobs.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1001
  runAsGroup: 1001
  fsGroup: 1001
  # The default would change the mode of every file at each start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
nodeSelector: {}
tolerations: []
priorityClassName: ""

# These apply to the nodes only.
podLabels: {}
podAnnotations: {}
affinity: {}
# Leave a pod pending instead of running it on the machine of another one. By default they are spread where possible.
requireSeparateMachines: false
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
# Merged into the pod template: maps key by key, and entries of lists by their name, or else appended. The node's
# container is named moldau.
#   spec:
#     containers: [{name: moldau, envFrom: [{configMapRef: {name: kafka-settings}}]}]
#     dnsConfig: {options: [{name: ndots, value: "2"}]}
podTemplate: {}
