# docs/kubernetes.md explains how to use these values.

image:
  # Required, because there is no public image. For example: registry.example.com/relais
  repository: ""
  # Empty: the appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# Use 1, 3 or 5. To change this later, you must also add or remove the nodes with `relais ctl cluster`.
replicas: 3

# Request and limit of each pod, in Mi or Gi. At least 1Gi. The chart calculates the heap from it.
memory: 2Gi
cpu:
  request: 500m
  # Empty: no limit.
  limit: ""

# The volume of each pod. Kubernetes does not let you change these two values later.
storage:
  size: 10Gi
  # Empty: the default storage class.
  className: ""

mqtt:
  # A secret with tls.crt and tls.key. It opens the ports 8883 and 8084, and closes 1883 and 8083.
  tlsSecret: ""
  # Allows the unencrypted ports in addition to TLS, or on a NodePort or LoadBalancer.
  allowPlain: false
  service:
    type: ClusterIP
    annotations: {}
    # For NodePort and LoadBalancer. Local keeps the addresses of clients, which bans and login limits use.
    externalTrafficPolicy: Local
    # For LoadBalancer: the networks that may connect, like 203.0.113.0/24. Empty: all.
    loadBalancerSourceRanges: []
    # Fixed node ports for mqtt, ws, mqtts or wss, like { mqtts: 30883 }. Kubernetes chooses the others.
    nodePorts: {}
  # For MQTT over WebSocket, at /mqtt. It takes the same values as admin.ingress.
  ingress:
    enabled: false

admin:
  # A secret whose key `password` has the first password of admin. Empty: the chart generates one.
  passwordSecret: ""
  # A secret with tls.crt and tls.key. The dashboard and the API then use HTTPS.
  tlsSecret: ""
  # For the dashboard and the API.
  ingress:
    enabled: false
    host: ""
    # Empty: the default class.
    className: ""
    annotations: {}
    # A secret with the certificate for the host.
    tlsSecret: ""
    # Allows an empty tlsSecret, for a controller that gets its certificate in another way.
    allowPlain: false

cluster:
  # A secret with tls.crt, tls.key and ca.crt for the traffic between nodes. Empty: the chart generates one.
  tlsSecret: ""
  # The DNS domain of your Kubernetes cluster.
  domain: cluster.local

# Relais settings, as in docs/configuration.md. They go into a ConfigMap, so keep passwords out of them.
config: {}
# Environment variables, like { TZ: Europe/Paris }.
env: {}
# JVM options. They come after the options that the chart derives from `memory`.
jvmOptions: ""
# Additional containers in each pod.
sidecars: []
# Names of secrets whose keys become environment variables, like RELAIS_METRICS_OTLP_HEADERS.
envSecrets: []
# Names of secrets whose keys become files in /etc/relais-secrets/NAME.
fileSecrets: []
# Additional volumes and their mounts, for example for plugins.
extraVolumes: []
extraVolumeMounts: []

# Relais does not call the Kubernetes API, so the pods get no token.
serviceAccount:
  create: false
  # Empty: the name of the StatefulSet if the chart creates the account, otherwise the default account.
  name: ""
  annotations: {}

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  # A secret whose key `key` has an API key that may read metrics.
  keySecret: ""
  labels: {}
  # How Prometheus checks the certificate of admin.tlsSecret.
  tlsConfig: {}

# preferred: pods share a machine only if they must. required: they never do.
antiAffinity: preferred
# Pod scheduling. A podAntiAffinity here replaces the chart's anti-affinity.
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
nodeSelector: {}
tolerations: []
podAnnotations: {}
podLabels: {}
# For all objects and pods, except the volume claims.
commonLabels: {}

# If your platform assigns user IDs, set these three to null.
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
