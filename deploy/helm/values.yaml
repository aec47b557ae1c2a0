# docs/kubernetes.md leads from an empty namespace to the first mail, and names the secrets that the chart mounts.

# Built from deploy/containers/Dockerfile, with its tag.
image: ""
imagePullSecrets: []

# The name that mail clients and other mail servers use, such as mail.example.org.
hostName: ""

# "::" if the pods have IPv6.
listenAddress: 0.0.0.0

# Sections of MailProxy's configuration for all nodes, at least Consul, Directory and Stores (docs/settings.md).
# A file's name is a key of the mounted secrets. Put no secret here: this text is visible to whoever can read pods.
config: {}

proxies:
  replicas: 2
  # The section Listeners. Each port is offered by the load balancer, except those of LMTP.
  listeners:
    - {Protocol: imap, Port: 143, Tls: starttls}
    - {Protocol: imap, Port: 993, Tls: implicit}
    - {Protocol: submission, Port: 587, Tls: starttls}
  # The networks of a load balancer that sends a PROXY protocol header. Its listeners then demand that header.
  trustedPeers: []
  # How long a stopping pod may take to end its sessions.
  drainSeconds: 120
  # Sections only for the proxies.
  config: {}
  resources:
    requests: {cpu: 250m, memory: 256Mi}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

operations:
  replicas: 2
  # Each node's volume has the audit, and mail that purges have set aside. That may be a last copy, so back it up.
  storage: 20Gi
  storageClassName: null
  # Sections only for these nodes.
  config: {}
  resources:
    requests: {cpu: 100m, memory: 256Mi}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

service:
  type: LoadBalancer
  annotations: {}

# Takes the place of proxies.replicas.
autoscaler:
  enabled: false
  minReplicas: 2
  maxReplicas: 10
  cpuPercent: 70

# Each list has peers as a NetworkPolicy writes them, such as {namespaceSelector: ...}. An empty list lets nobody else in.
networkPolicy:
  enabled: false
  # The admin API of the operations nodes, port 8083.
  adminFrom: []
  # Health checks and metrics, port 8081.
  healthFrom: []
  # Whoever reaches an LMTP listener can deliver any mail.
  lmtpFrom: []

certManager:
  # Makes a CA and the two certificates of the admin API.
  enabled: false
  # Such as {kind: ClusterIssuer, name: letsencrypt}, to get the certificate for hostName too.
  publicIssuer: {}

# A PodMonitor and a PrometheusRule for the Prometheus Operator.
prometheus:
  enabled: false
  # The labels by which your Prometheus selects them.
  labels: {}
