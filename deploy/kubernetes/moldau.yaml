# Generated from deploy/helm/moldau; CONTRIBUTING.md has the command. See docs/operate/kubernetes.md.
#
# Three nodes without TLS or users. Clients use moldau:9092, or moldau.NAMESPACE.svc:9092 from other namespaces.
# Set `image`, and create the secret before the first start, so that no other pod can join the cluster:
#   kubectl create secret generic moldau --from-literal=cluster-secret=$(openssl rand -hex 32)
#   kubectl apply -f deploy/kubernetes/moldau.yaml
# Increase `replicas` to add nodes. Drain the nodes before you lower it: nothing in this file checks that.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: moldau
  labels:
    app: "moldau"
    app.kubernetes.io/name: moldau
    app.kubernetes.io/instance: "moldau"
spec:
  maxUnavailable: 1
  # By default, two pods that are not ready would block the drain of both machines.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: "moldau"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: moldau
  labels:
    app: "moldau"
    app.kubernetes.io/name: moldau
    app.kubernetes.io/instance: "moldau"
automountServiceAccountToken: false
---
# The job of the next upgrade reads this, because a pending pod has no DNS name.
apiVersion: v1
kind: ConfigMap
metadata:
  name: moldau-size
  labels:
    app: "moldau"
    app.kubernetes.io/name: moldau
    app.kubernetes.io/instance: "moldau"
data:
  replicas: "3"
---
apiVersion: v1
kind: Service
metadata:
  name: moldau
  labels:
    app: "moldau"
    app.kubernetes.io/name: moldau
    app.kubernetes.io/instance: "moldau"
spec:
  selector:
    app: "moldau"
  ports:
    - {name: kafka, port: 9092}
---
# Per-pod DNS names, published before the pods are ready because the nodes must reach each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: moldau-nodes
  labels:
    app: "moldau"
    app.kubernetes.io/name: moldau
    app.kubernetes.io/instance: "moldau"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: "moldau"
  ports:
    - {name: kafka, port: 9092}
    - {name: cluster, port: 9094}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: moldau
  labels:
    app: "moldau"
    app.kubernetes.io/name: moldau
    app.kubernetes.io/instance: "moldau"
  annotations:
    moldau/pod-checksum: "17fd25327d83962b6e4c3a8a4d914e8eedd7dc8df6f305ac4ccad7b5e674d34b"
spec:
  serviceName: moldau-nodes
  replicas: 3
  # The nodes bootstrap the cluster together, so they must start in parallel.
  podManagementPolicy: Parallel
  # A JVM keeps a restarted pod's old address for 30 s, so the next pod must not hand its leaders over earlier.
  minReadySeconds: 35
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app: "moldau"
  template:
    metadata:
      labels:
        app: "moldau"
        app.kubernetes.io/name: moldau
        app.kubernetes.io/instance: "moldau"
      annotations:
        prometheus.io/port: "9644"
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: moldau
      # The limit of the preStop hook, and 60 s for the shutdown.
      terminationGracePeriodSeconds: 360
      # The MOLDAU_* variables that Kubernetes injects for the service would be read as settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1001
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: "moldau"
      containers:
        - name: moldau
          image: "moldau"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          args:
            - start
            - --log-format=json
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://$(POD_NAME).moldau-nodes.$(POD_NAMESPACE).svc:9092"}
            - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092"}
            - {name: KAFKA_LOG_DIRS, value: "/var/lib/moldau"}
            - {name: MOLDAU_CLUSTER_LISTEN, value: ":9094"}
            # It stays the same when nodes are added.
            - {name: MOLDAU_JOIN, value: "moldau-0.moldau-nodes,moldau-1.moldau-nodes,moldau-2.moldau-nodes"}
            - name: MOLDAU_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  name: "moldau"
                  key: cluster-secret
                  optional: true
            # This key exists only during a rotation.
            - name: MOLDAU_CLUSTER_SECRET_PREVIOUS
              valueFrom:
                secretKeyRef:
                  name: "moldau"
                  key: previous-cluster-secret
                  optional: true
            # The kubelet probes from outside the pod.
            - {name: MOLDAU_ADMIN_LISTEN, value: ":9644"}
            # For the commands that `kubectl exec` runs. The service has no endpoints while the quorum has no majority.
            - {name: MOLDAU_BOOTSTRAP, value: "$(POD_NAME).moldau-nodes.$(POD_NAMESPACE).svc:9092"}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: cluster, containerPort: 9094}
            - {name: admin, containerPort: 9644}
          lifecycle:
            # An eviction or an update must not stop this pod while the cluster needs it because another one is offline or
            # catching up. A node that is starting or does not respond stops at once.
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    # No other pod returns in maintenance, or when the release is deleted. Status 2 can also mean that DNS does not respond.
                    is_stopping() {
                      getent hosts moldau-maintenance >/dev/null && return
                      getent hosts moldau-nodes >/dev/null
                      [ $? = 2 ] && getent hosts kubernetes.default.svc >/dev/null
                    }
                    must_wait() {
                      exec 3<>"/dev/tcp/127.0.0.1/$1" || return 1
                      printf 'GET /safe-to-stop HTTP/1.0\r\n\r\n' >&3
                      timeout 10 cat <&3 | grep '"safe": *false' | grep -qv '"waitingHelps": *false'
                    }
                    while [ "$SECONDS" -lt "$2" ] && must_wait "$1" && ! is_stopping; do sleep 1; done
                  - wait-until-safe
                  # The admin port, and the limit of the wait.
                  - "9644"
                  - "300"
          startupProbe:
            httpGet: {path: /livez, port: admin, scheme: HTTP}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 300
          # A node exits by itself after a fatal error, so only a minute without a response causes a restart.
          livenessProbe:
            httpGet: {path: /livez, port: admin, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # A rolling update and the disruption budget wait until a restarted pod's replicas have caught up.
          readinessProbe:
            httpGet: {path: "/readyz?caughtUp=true", port: admin, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 1Gi
          volumeMounts:
            - {name: data, mountPath: /var/lib/moldau}
            # The JVM unpacks the native libraries there.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
