# Generated from dist/deploy/helm/relais. See docs/kubernetes.md.
---
# Source: relais/templates/disruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: relais
  namespace: "relais"
  labels:
    app.kubernetes.io/name: relais
    app.kubernetes.io/instance: "relais"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: relais
      app.kubernetes.io/instance: "relais"
---
# Source: relais/templates/configmap.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: relais
  namespace: "relais"
  labels:
    app.kubernetes.io/name: relais
    app.kubernetes.io/instance: "relais"
data:
  relais.yaml: |
    admin:
      bind: 0.0.0.0:18083
    cluster:
      bind: 0.0.0.0:7883
      discovery:
        dns: relais-nodes.relais.svc.cluster.local:7883
        nodes: 3
      tls:
        ca: /etc/relais-tls/cluster/ca.crt
        certificate: /etc/relais-tls/cluster/tls.crt
        key: /etc/relais-tls/cluster/tls.key
    data: /var/lib/relais/data
    listeners:
    - bind: 0.0.0.0:1883
      transport: tcp
    - bind: 0.0.0.0:8083
      transport: websocket
    log:
      refusals: true
    mqtt:
      control-characters: refuse
---
# Source: relais/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: relais
  namespace: "relais"
  labels:
    app.kubernetes.io/name: relais
    app.kubernetes.io/instance: "relais"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: relais
    app.kubernetes.io/instance: "relais"
  ports:
    - { name: mqtt, port: 1883, targetPort: mqtt }
    - { name: ws, port: 8083, targetPort: ws }
---
# Source: relais/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: relais-admin
  namespace: "relais"
  labels:
    app.kubernetes.io/name: relais
    app.kubernetes.io/instance: "relais"
    app.kubernetes.io/component: admin
spec:
  selector:
    app.kubernetes.io/name: relais
    app.kubernetes.io/instance: "relais"
  ports:
    - { name: admin, port: 18083, targetPort: admin }
---
# Source: relais/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: relais-nodes
  namespace: "relais"
  labels:
    app.kubernetes.io/name: relais
    app.kubernetes.io/instance: "relais"
spec:
  clusterIP: None
  # The nodes must find each other before they can be ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: relais
    app.kubernetes.io/instance: "relais"
  ports:
    - { name: peers, port: 7883, targetPort: peers }
---
# Source: relais/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: relais
  namespace: "relais"
  labels:
    app.kubernetes.io/name: relais
    app.kubernetes.io/instance: "relais"
spec:
  replicas: 3
  serviceName: relais-nodes
  # No node is ready without a majority, so they start together. Upgrades still replace one at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: relais
      app.kubernetes.io/instance: "relais"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: relais
        app.kubernetes.io/instance: "relais"
      annotations:
        checksum/config: "0cfb460486bb50f6dfc10a1ee45c5b35"
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: relais
                    app.kubernetes.io/instance: "relais"
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: relais
                    app.kubernetes.io/instance: "relais"
      containers:
        - name: relais
          image: "registry.example.com/relais:2.0.0-SNAPSHOT"
          imagePullPolicy: IfNotPresent
          env:
            - name: RELAIS_NODE_ID
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: RELAIS_ADMIN_PASSWORD
              valueFrom:
                secretKeyRef: { name: "relais-admin", key: password }
            - name: RELAIS_JVM_OPTIONS
              value: "-Xmx938m -XX:MaxDirectMemorySize=469m"
            - { name: "RELAIS_RELOAD_ON_CHANGE", value: "true" }
          ports:
            - { name: mqtt, containerPort: 1883 }
            - { name: ws, containerPort: 8083 }
            - { name: admin, containerPort: 18083 }
            - { name: peers, containerPort: 7883 }
          # A node does not answer while it waits for the others or copies their data. It has a day for that.
          startupProbe:
            httpGet: { path: /health/live, port: admin, scheme: HTTP }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 43200
          livenessProbe:
            httpGet: { path: /health/live, port: admin, scheme: HTTP }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: admin, scheme: HTTP }
            periodSeconds: 3
            timeoutSeconds: 3
          # The service must stop sending clients here before the node sends them away.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          resources:
            requests:
              cpu: "500m"
              memory: 2Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /var/lib/relais }
            - { name: config, mountPath: /etc/relais, readOnly: true }
            - { name: cluster-tls, mountPath: /etc/relais-tls/cluster, readOnly: true }
      volumes:
        - name: config
          configMap: { name: relais }
        - name: cluster-tls
          secret: { secretName: "relais-cluster" }
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
