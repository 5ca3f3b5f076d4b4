# Most installations set only some of these values. Copy them into a file for `--values`; the examples are not the defaults.
#
#   image:
#     registry: registry.example.com/team     # where you have pushed the two images
#     pullSecrets: [{ name: registry }]
#   networkName: production                   # the name in messages
#   node:
#     access: machine                         # `pod` needs no host mounts; `full` measures volumes too
#     logs: true                              # lets messages quote error lines
#     workloadNamespaces: [shop, team-*]      # by default, all namespaces are watched
#     resources: { limits: { memory: 384Mi } }
#     notify:
#       addresses: ["ntfy:https://ntfy.example.com/alerts"]
#       secret: { name: "" }                  # or your Secret with the addresses
#   policy: {}                                # rules, checks and routes (docs/monitor/rules.md)
#   monitoring:
#     enabled: true                           # scrapes, alerts and dashboards for the Prometheus Operator
#     labels: { release: kube-prometheus-stack }
#   ui:
#     token: { secret: { name: ui-token } }
#     ingress: { enabled: true, hosts: [starling.example.org] }
#
# All values follow, with their defaults.
# `node charts/starling/readme.mjs` generates README.md from the comments that begin with "# --".

# -- Replaces the name of the chart in the names of all objects
nameOverride: ""
# -- Replaces release and chart name in the names of all objects
fullnameOverride: ""
# -- Namespace of all objects, for a chart that is part of another one. Empty: that of the release
namespaceOverride: ""
# -- Keep Istio, Linkerd, Kuma and Consul out of all pods. Nodes authenticate each other themselves, and a proxy would hide faults of the network
disableSidecarInjection: false
# -- Labels for every object. They override those of the chart, except in selectors
commonLabels: {}
# -- Annotations for every object. Pods get `podAnnotations` instead
commonAnnotations: {}

# -- Name of the network, and trust domain of its certificates. Releases with the same name and authority form one network
networkName: starling
# -- Name of this Kubernetes cluster in messages, the web UI and Prometheus, such as `west`. The `kubectl` commands of incidents use the name as their context. Every node publishes it as the label `k8s.cluster.name`. Empty: the cluster has no name
clusterName: ""
# -- DNS domain of the Kubernetes cluster
clusterDomain: cluster.local

# -- The policy of all nodes, as in docs/monitor/rules.md: an object, or the text of a policy file. A change restarts no pod
policy: {}

# -- Service accounts whose pods may join the network as programs, each as `NAMESPACE/NAME` (docs/library/guide.md). A program reads all records
programs: []

image:
  # -- Registry of both images; `global.imageRegistry` overrides it
  registry: localhost
  # -- `IfNotPresent`, `Always` or `Never`
  pullPolicy: IfNotPresent
  # -- Secrets with the password of the registry, as `[{name: ...}]`
  pullSecrets: []
  node:
    # -- Image of the nodes, without the registry
    repository: starling-node
    # -- Empty: the appVersion of the chart
    tag: ""
    # -- `sha256:...`; overrides the tag
    digest: ""
  ui:
    # -- Image of the web UI, without the registry
    repository: starling-ui
    # -- Empty: the appVersion of the chart
    tag: ""
    # -- `sha256:...`; overrides the tag
    digest: ""

# -- Security context of all pods, for the Pod Security level "restricted". Your fields are merged into it, and null removes one: on OpenShift, set `runAsUser`, `runAsGroup` and `fsGroup` to null
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# -- Security context of all containers; merged in the same way
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

node:
  # -- `DaemonSet`: one node on each machine, which has its name. `StatefulSet`: a fixed number of nodes
  kind: DaemonSet
  # -- The nodes only measure their machines, gossip, and serve the API and Prometheus. They probe nothing, evaluate no rule and send no message (docs/operate/privacy.md)
  telemetryOnly: false
  # -- DaemonSet only. What a node can reach (docs/operate/privacy.md). `pod`: only its own pod, which fits the Pod Security level `restricted`. `machine`: also `/proc` and `/sys` of the machine, for its metrics and the map. `full`: also `/`, for PersistentVolumes and further disks. Empty: `machine`
  access: ""
  # -- `false` is the same as `access: pod`. Values "with `hostAccess`" apply to the levels `machine` and `full`
  hostAccess: true
  # -- Fail if the label of the namespace enforces a Pod Security level under which no node would start. Helm then needs the right to get the namespace
  checkPodSecurity: true
  # -- Label each node with `zone` and `pool` of its machine. Gives nodes that use the Kubernetes API a ClusterRole that can get nodes. `false` also turns off `watchMachines`, `createPriorityClass` and the names of volumes, which need cluster-wide objects
  machineLabels: true
  # -- DaemonSet only. Three nodes watch the Nodes and the pods of the release: a removed machine is retired, and one without a running node is a finding (docs/monitor/kubernetes.md)
  watchMachines: true
  # -- How long a machine may be shut down or without a running node before that is a finding. Empty: 5m
  graceTime: ""
  # -- With `hostAccess`: name the pods and units that use most of a machine, or were killed for lack of memory. Every member of the network can read these names
  consumers: true
  # -- With `consumers`: containers that crash in a loop or are throttled, and evicted pods. `show`, `notify` (also send notifications) or `off`
  containers: show
  # -- With `watchMachines` and `consumers`: workloads without a ready pod, and pods that cannot start. `show`, `notify` (also send notifications) or `off`. Needs the right to read workloads and pods. Empty: `notify`
  workloads: ""
  # -- The namespaces whose workloads are watched, such as `[shop, team-*, "!team-test"]`. Empty: all
  workloadNamespaces: []
  # -- With `workloads`: callers that cannot reach a Service, and CronJobs that keep failing. `show` or `notify`. Empty: `notify`
  applications: ""
  # -- With `workloads`: name the key of a ConfigMap that changed before a fault, never its value. Needs the right to list and watch all ConfigMaps of the watched namespaces
  configMapChanges: false
  # -- With `workloads` and `probes`: requests each Ingress and HTTPRoute once a minute through its controller. `show`, `notify` or `off`. Needs the right to list these objects and Services. Empty: as for `workloads`, but `off` with `networkPolicy.allowProbes: false`
  entrances: ""
  # -- With `hostAccess` and `workloads`: quote up to three masked error lines of a workload below a fault. Mounts `/var/log/pods` read-only, and adds the group 0 to the pod. Every member and receiver can read the lines
  logs: false
  # -- The Service of cluster DNS, if it is not `kube-system/kube-dns`: `kube-system/rke2-coredns-rke2-coredns` on RKE2, `openshift-dns/dns-default` on OpenShift
  dnsService: ""
  # -- Slow or lossy DNS and API server, dead upstream DNS, a hanging kube-proxy, and a control plane that cannot write or schedule. `show` or `notify`. Empty: `notify`
  partialFaults: ""
  # -- Every node probes DNS, Service addresses, kube-proxy and the API server (docs/monitor/kubernetes.md). `false` turns off all requests that nobody configured
  probes: true
  # -- With `hostAccess`: the user of the node container, unless a security context names another user than 1000. No other program should have it, because the node can reach that program's files through `/proc`. null: the user of the pod
  runAsUser: 64740
  mountHelper:
    # -- With `access: full`: a second container measures the file systems, including PersistentVolumes. `false`: the node container mounts the root of the machine, and cannot see these volumes; an empty `access` then means `full`
    enabled: true
    # -- Run it as root without capabilities, where only root may enter the folder of the kubelet, as on Talos and often with kubeadm. An empty `access` then means `full`
    runAsRoot: false
    # -- Its resource requests and limits
    resources:
      requests: { cpu: 5m, memory: 16Mi }
      limits: { memory: 96Mi }
  # -- StatefulSet only. Number of nodes. null: managed outside Helm, for example with `kubectl scale` (docs/operate/kubernetes.md)
  replicas: 3
  # -- Address on which nodes and web UI listen. Set `[::]` if the first address of a pod is IPv6, because probes use it; gossip then uses IPv6 only
  listenAddress: 0.0.0.0
  # -- Interval at which a node measures its machine and publishes a heartbeat, 200ms to 60s. Empty: every second, and every 15 s while nobody looks
  sampleInterval: ""
  # -- Share of the other nodes to which a node connects, above 0 and up to 1. null: log2(N) + 1 connections
  connectionRatio: null
  # -- Labels that every node publishes, name to text
  labels: {}
  # -- Seeds outside this release: `host:port`. With network policies, also set `networkPolicy.gossipTo`
  extraSeeds: []
  # -- Public keys of the operators who can revoke nodes and sign a policy, 64 hexadecimal digits each
  operatorKeys: []
  # -- Changes to the rules by which a node checks its machine, as in docs/monitor/rules.md
  rules: {}
  checks:
    # -- Let the nodes probe the checks of the policy
    enabled: true
    caConfigMap:
      # -- Your ConfigMap with private certificate authorities (PEM) that checks trust
      name: ""
      # -- The key in that ConfigMap
      key: ca.crt
    secrets:
      # -- Your Secret with the secret request headers of checks, as in docs/monitor/checks.md
      name: ""
      # -- The key in that Secret
      key: secrets.yaml
  notify:
    # -- Addresses to which the nodes send notifications: `https://...`, or with a prefix such as `teams:` or `alertmanager:`, as in docs/monitor/notifications.md. The chart keeps them in a Secret
    addresses: []
    secret:
      # -- Your Secret with the addresses, separated by commas. After a change, restart the pods
      name: ""
      # -- Its key
      key: addresses
    headersSecret:
      # -- Your Secret with headers for the receivers, one a line: `<host or type> <header>: <value>`
      name: ""
      # -- Its key
      key: headers
    heartbeatSecret:
      # -- Your Secret with an address that one node requests each minute. After a change, restart the pods
      name: ""
      # -- Its key
      key: heartbeat
    caConfigMap:
      # -- Your ConfigMap with further authorities (PEM) that sign the certificates of receivers
      name: ""
      # -- Its key
      key: ca.crt
    # -- Address of the web UI, for the links in notifications; empty: the first host of `ui.ingress`, or of `ui.httpRoute` with HTTPS
    pageUrl: ""
    # -- HTTP proxy for notifications, such as `http://proxy.example.org:3128`. One with a password belongs in `node.env`
    proxy: ""
    # -- Hosts that are reached without the proxy, separated by commas
    noProxy: .svc,.cluster.local
  # -- `fatal`, `error`, `warn`, `info`, `debug` or `trace`
  logLevel: info
  # -- Environment variables, name to text or `{valueFrom: ...}`. They override those of the chart
  env: {}
  # -- Secrets and ConfigMaps whose keys become environment variables
  envFrom: []
  # -- Resource requests and limits; see values-production.yaml
  resources:
    requests: { cpu: 25m, memory: 128Mi }
  # -- Labels of the pods
  podLabels: {}
  # -- Annotations of the pods
  podAnnotations: {}
  # -- Node selector. Nodes on amd64 use QUIC, others TCP
  nodeSelector:
    kubernetes.io/os: linux
  # -- Tolerations of the pods. Empty: a DaemonSet tolerates all taints, a StatefulSet none
  tolerations: []
  # -- Affinity of the pods
  affinity: {}
  # -- DaemonSet only. Add an affinity that avoids the Nodes of Fargate and of virtual kubelets. GKE Autopilot rejects its keys
  avoidVirtualNodes: true
  # -- StatefulSet only. How pods are spread. A constraint without a `labelSelector` gets that of the nodes
  topologySpreadConstraints:
    - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway }
    - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway }
  # -- Update strategy of the DaemonSet or StatefulSet. Empty: a DaemonSet replaces 34 % of its pods at a time, so that a dead machine blocks no rollout, a StatefulSet one
  updateStrategy: {}
  # -- Lifecycle hooks of the node container. A signal in the first moments of a container is lost, and the node would be killed instead of leaving; so the signal waits a second
  lifecycle: { preStop: { sleep: { seconds: 1 } } }
  # -- Startup probe. A node responds as soon as it runs, even without a certificate; five minutes allow for a busy machine
  startupProbe:
    { httpGet: { path: /livez, port: metrics }, periodSeconds: 2, timeoutSeconds: 10, failureThreshold: 150 }
  # -- Liveness probe. A node on an overloaded machine is slow but needed, so only five minutes without any answer restart it
  livenessProbe:
    { httpGet: { path: /livez, port: metrics }, periodSeconds: 30, timeoutSeconds: 30, failureThreshold: 10 }
  # -- Readiness probe
  readinessProbe: { httpGet: { path: /readyz, port: metrics }, periodSeconds: 2, timeoutSeconds: 2 }
  # -- Priority class of the pods
  priorityClassName: ""
  # -- DaemonSet only. Without `priorityClassName`, create a PriorityClass above those of applications: on a full machine, the node displaces another pod
  createPriorityClass: true
  # -- With `createPriorityClass`: use the class `system-node-critical` instead, with the ResourceQuota that GKE demands for it. The kubelet evicts pods of every other class when a disk stays full
  critical: true
  # -- Seconds from SIGTERM to SIGKILL; a node publishes its farewell and exits within 5
  terminationGracePeriodSeconds: 30
  # -- Seconds that a new pod must be ready before the rollout continues. Meanwhile, the pod fetches the uptimes and incidents from the old pods
  minReadySeconds: 5
  # -- Number of old revisions to keep
  revisionHistoryLimit: 5
  # -- Entries for /etc/hosts of the pods
  hostAliases: []
  # -- Use the network of the machine. Its ports 9740 to 9742 must be free
  hostNetwork: false
  # -- DNS policy of the pods. Empty: `ClusterFirst`, or `ClusterFirstWithHostNet` with `hostNetwork`
  dnsPolicy: ""
  # -- DNS settings of the pods
  dnsConfig: {}
  # -- Additional volumes of the pods
  extraVolumes: []
  # -- Additional volume mounts of the node container
  extraVolumeMounts: []
  # -- Additional init containers of the pods
  initContainers: []
  # -- Additional containers of the pods
  extraContainers: []
  persistence:
    # -- Keep the identity of each node in a volume. Otherwise a replaced pod joins as a new node. StatefulSet only
    enabled: false
    # -- Size of each volume
    size: 64Mi
    # -- Storage class; empty: the default of the cluster
    storageClass: ""
    # -- `Retain` or `Delete` the volumes when the StatefulSet is deleted
    whenDeleted: Retain
    # -- `Retain` or `Delete` the volumes of pods that are scaled down. With `node.replicas: null`, the volumes are always retained
    whenScaled: Delete
  podDisruptionBudget:
    # -- StatefulSet only. Limit how many pods a drain may evict at once
    enabled: false
    # -- Number or percentage of pods, above 0
    maxUnavailable: 1

serviceAccount:
  # -- Create a service account for the nodes
  create: true
  # -- Its name; empty: the name of the release. Required with `create: false` if nodes use the Kubernetes API
  name: ""
  # -- Its annotations
  annotations: {}
  # -- Give the nodes its token, with which they watch Nodes, workloads and sites. `certificates.mode: request` always needs it. null: `true`, unless `node.machineLabels` is false or the account is `default`
  mountToken: null

rbac:
  # -- Create the roles and their bindings. With `false`, grant the rights in docs/reference/kubernetes-rights.md yourself
  create: true
  # -- Read workloads, pods and events only in `node.workloadNamespaces`, with a Role in each. That list must then name up to 50 existing namespaces, including the namespace of the ingress controller
  limitToWorkloadNamespaces: false

discovery:
  endpointSlices:
    # -- Find the pods of this release through the Kubernetes API as well as DNS. Gives the nodes a token and a read-only role
    enabled: false
    # -- Show why a node is absent (scaled down, evicted, machine lost). The nodes can then read all pods of the namespace. For up to about 100 nodes
    reasons: true

ui:
  # -- Install the web UI
  enabled: true
  # -- Run the web UI and the pod of `helm test` under a service account of their own, instead of `default`
  createServiceAccount: false
  # -- Who can reach the web UI. `port-forward`: no other pod. `cluster`: every pod, through the service. Empty: `port-forward`, unless you set a token, `allowedHosts`, `ingress`, `httpRoute` or `service.type`
  access: ""
  # -- Number of web UI pods, which are spread over the machines. With two, the death of a machine leaves one
  replicas: 2
  # -- Nodes that the web UI offers, as `[{name: ..., url: https://host:9741}]`; the first is the default. Empty: the first 128 pods of the StatefulSet, or the API service of a DaemonSet
  targets: []
  # -- Additional host names for the web UI, such as `*.example.com`. Browsers that use another name are refused, to prevent DNS rebinding. IP addresses, `localhost` and the names of service, `ingress` and `httpRoute` are always allowed
  allowedHosts: []
  token:
    secret:
      # -- Your Secret with a token of at least 16 characters that the web UI asks for. Required if more than a port-forward reaches the web UI
      name: ""
      # -- Its key
      key: token
    # -- What needs the token: `all`, or only `write` (silences, forgetting a node, test notifications). `none`: your own login guards the web UI, so `ingress`, `httpRoute` or `access=cluster` may open it without a token
    scope: all
  # -- `fatal`, `error`, `warn`, `info`, `debug` or `trace`
  logLevel: info
  # -- Environment variables, name to text or `{valueFrom: ...}`. They override those of the chart
  env: {}
  # -- Secrets and ConfigMaps whose keys become environment variables
  envFrom: []
  # -- Resource requests and limits; see values-production.yaml
  resources:
    requests: { cpu: 10m, memory: 96Mi }
  # -- Labels of the pods
  podLabels: {}
  # -- Annotations of the pods
  podAnnotations: {}
  # -- Node selector
  nodeSelector:
    kubernetes.io/os: linux
  # -- Tolerations of the pods
  tolerations: []
  # -- Affinity of the pods
  affinity: {}
  # -- Startup probe. Merged with other values, as the next two
  startupProbe:
    { httpGet: { path: /livez, port: metrics }, periodSeconds: 2, timeoutSeconds: 10, failureThreshold: 150 }
  # -- Liveness probe. Only five minutes without any answer restart the web UI
  livenessProbe:
    { httpGet: { path: /livez, port: metrics }, periodSeconds: 30, timeoutSeconds: 30, failureThreshold: 10 }
  # -- Readiness probe
  readinessProbe: { httpGet: { path: /readyz, port: metrics }, periodSeconds: 2, timeoutSeconds: 2 }
  # -- Priority class of the pods
  priorityClassName: ""
  # -- Additional volumes of the pods
  extraVolumes: []
  # -- Additional volume mounts of the web UI container
  extraVolumeMounts: []
  # -- Number of old revisions to keep
  revisionHistoryLimit: 5
  podDisruptionBudget:
    # -- Limit how many web UI pods a drain may evict at once
    enabled: false
    # -- Number or percentage of pods, above 0
    maxUnavailable: 1
  service:
    # -- `ClusterIP`, `NodePort` or `LoadBalancer`. The last two need `ui.token`
    type: ClusterIP
    # -- Port of the service
    port: 8080
    # -- Port on every machine, for `NodePort` and `LoadBalancer`. null: chosen by Kubernetes
    nodePort: null
    # -- Annotations of the service
    annotations: {}
  ingress:
    # -- Create an Ingress. Needs `ui.token`
    enabled: false
    # -- Ingress class; empty: the default of the cluster
    className: ""
    # -- Annotations of the Ingress
    annotations: {}
    # -- Host names, such as `page.example.com` or `*.example.com`
    hosts: []
    # -- `tls` of the Ingress
    tls: []
  httpRoute:
    # -- Create an HTTPRoute of the Gateway API. Needs `ui.token`
    enabled: false
    # -- Annotations of the HTTPRoute
    annotations: {}
    # -- Gateways to which the HTTPRoute is attached
    parentRefs: []
    # -- Host names. If empty, add those of the gateway's listener to `ui.allowedHosts`
    hostnames: []

certificates:
  # -- Source of the certificates. `request`: each pod requests its own from cert-manager. `files`: a volume, by default of cert-manager's CSI driver. `shared`: one Certificate for all nodes. `existingSecret`: your Secret for all nodes
  mode: request
  issuer:
    # -- Create a private authority in the namespace of the release
    create: true
    ref:
      # -- Name of the issuer to use with `create: false`. `certificates.trust` must then have its root
      name: ""
      # -- Its kind
      kind: Issuer
      # -- Its API group
      group: cert-manager.io
  ca:
    # -- Roots of the private authority. To rotate, add one, change `signer`, and remove the old one (docs/operate/certificates.md, "Rotate the root")
    roots: [a]
    # -- The root that signs
    signer: a
    # -- Validity of a root: at least three times `secretDuration`
    duration: 87600h
  # -- Common name of all certificates of nodes and web UI, for an issuer that needs one, such as Vault or Venafi
  commonName: ""
  # -- Validity of a certificate of one pod (`request`, `files`), 1m to 8760h. Renewal is after two thirds, and cert-manager may then be down for a quarter of this time. A stolen key is valid for as long (docs/operate/certificates.md). Empty: 720h
  duration: ""
  # -- Validity of a certificate in a Secret (`shared`, web UI, anchors of the roots), at least 1h. Renewal is after two thirds
  secretDuration: 720h
  files:
    # -- Volume with tls.crt and tls.key of a node; empty: cert-manager's CSI driver
    nodeVolume: {}
    # -- Volume with tls.crt and tls.key of the web UI; empty: cert-manager's CSI driver
    uiVolume: {}
  existingSecret:
    # -- Secret with tls.crt and tls.key of the nodes, URI `spiffe://<networkName>/shared`
    node: ""
    # -- Secret with tls.crt and tls.key of the web UI, URI `spiffe://<networkName>/gateway/<name>`
    ui: ""
  trust:
    # -- Additional trusted roots, PEM. Changes need no restart; a removed root stays trusted for ten minutes
    bundle: ""
    # -- ConfigMap with additional roots in keys that end in .crt or .pem, as trust-manager writes it. Changes as for `bundle`
    configMap: ""
    secret:
      # -- Secret with an additional root; only `key` is mounted
      name: ""
      # -- Its key
      key: ca.crt
  admissionPolicy:
    # -- Create ValidatingAdmissionPolicies, which are cluster-wide objects. They restrict which certificates pods can request, and who can use the private authority. For `mode: request`
    enabled: true
    # -- Accounts other than the nodes that can use the private authority. Change this if cert-manager runs in another namespace or under another service account
    trustedRequesters: ["system:serviceaccount:cert-manager:cert-manager"]
  requestPolicy:
    # -- Create CertificateRequestPolicies, for clusters in which approver-policy decides about certificates. For `mode: request`
    enabled: false
  # -- Fail if the cluster has no cert-manager
  requireCertManager: true

monitoring:
  # -- Everything for the Prometheus Operator and Grafana: `podMonitor`, `networkMonitor`, `rules` and `dashboard`. Prometheus then stores the metrics of each machine once, from the scrape of the network. The nodes' metrics port, which has no login, then also serves the series of annotated pods
  enabled: false
  # -- Labels of the monitors and the rules; kube-prometheus-stack selects only objects with `release: <its release>`
  labels: {}
  podMonitor:
    # -- Create a PodMonitor for the Prometheus Operator
    enabled: false
    # -- Its labels; kube-prometheus-stack selects only objects with `release: <its release>`
    labels: {}
    # -- Scrape interval; empty: the default of Prometheus
    interval: ""
    # -- Scrape timeout; empty: the default of Prometheus
    scrapeTimeout: ""
    # -- Rules that change the labels of targets
    relabelings: []
    # -- Rules that change or drop metrics
    metricRelabelings: []
    # -- With `networkMonitor`: store the metrics of each machine once, from the scrape of the network, as `monitoring.enabled` does
    deduplicate: false
  serviceMonitor:
    # -- Create a ServiceMonitor of the nodes, for a Prometheus that reads no PodMonitors. It uses the other values of `podMonitor`
    enabled: false
  networkMonitor:
    # -- Create a PodMonitor that scrapes the whole network from one pod, including nodes outside this release. It uses the other values of `podMonitor`
    enabled: false
  rules:
    # -- Create a PrometheusRule with alerts
    enabled: false
    # -- Its labels
    labels: {}
    # -- Labels of every alert; `severity` overrides that of the chart
    alertLabels: {}
    # -- `cause`: an alert name for each cause, such as `StarlingRaidDegraded`. `shared`: most causes are `StarlingFinding`, so that one critical finding can inhibit all warnings
    alertNames: cause
    # -- Address of a copy of the folder `docs`, for the annotation `runbook_url`
    manualUrl: ""
  dashboard:
    # -- Create a ConfigMap with the two Grafana dashboards
    enabled: false
    # -- Its labels; the sidecar of Grafana selects by them
    labels:
      grafana_dashboard: "1"
    # -- Its annotations, for example for the folder
    annotations: {}
  # -- Fail if one of these is enabled and the cluster has no Prometheus Operator
  requireOperator: true

networkPolicy:
  # -- Create network policies that allow only the traffic that Starling needs
  enabled: false
  # -- Let the nodes open TCP connections to all pods, and to the ports 80 and 443 of any address, for sites, checks and metrics. With `false`, no site is watched unless you set `node.entrances` and `extraEgress`
  allowProbes: true
  # -- Restrict the nodes' API port to the web UI, `helm test` and `apiFrom`, even if `enabled` is false. That policy admits every source to the nodes' other ports, also where your own policy has closed them
  guardApi: false
  # -- Sources of gossip outside this release, as `from` of a NetworkPolicy
  gossipFrom: []
  # -- Destinations of gossip outside this release, as `to` of a NetworkPolicy, at port 9740 and the ports in `node.extraSeeds`
  gossipTo: []
  # -- Sources that can reach the API of the nodes, besides the web UI, as `from` of a NetworkPolicy
  apiFrom: []
  # -- Sources that can reach the metrics port, as `from` of a NetworkPolicy
  metricsFrom:
    - namespaceSelector: {}
  # -- Sources that can reach the web UI, as `from` of a NetworkPolicy. Required with `ui.ingress`, `ui.httpRoute` or a service type other than ClusterIP; a port-forward works without
  uiFrom: []
  # -- Additional `egress` rules for nodes and web UI, for example for a proxy
  extraEgress: []
  # -- Ports of the cluster's DNS pods; on OpenShift, 5353
  dnsPorts: [53]
  # -- Ports of the Kubernetes API server, for nodes that have a token
  apiServerPorts: [443, 6443]
  # -- Ports of the receivers in your Secrets. The chart adds those of `node.notify.addresses` and `proxy`
  notifyPorts: [443, 9093]

tests:
  # -- Create the pod of `helm test`, which runs `starling doctor`
  enabled: true

# -- Additional objects, as YAML or as text with templates
extraObjects: []
