# Every switch on, with a fixed set of nodes.
commonLabels: { team: observability }
programs: [shop/orders]
node:
  kind: StatefulSet
  connectionRatio: 0.3
  labels: { zone: west, tier: edge }
  extraSeeds: ["edge.example.org:9740"]
  env:
    STARLING_LOG_LEVEL: debug
    MACHINE: { valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
  rules: { backup-old: { metric: backup_age_seconds, above: 90000, over: 5m }, cpu-busy: false }
  notify: { addresses: ["https://hooks.example.org/secret", "ntfy:https://ntfy.sh/topic"] }
  podLabels: { sidecar: "no" }
  podAnnotations: { note: text }
  priorityClassName: high
  hostNetwork: true
  envFrom: [{ configMapRef: { name: more } }]
  initContainers: [{ name: before, image: "localhost/busybox:1", command: ["true"] }]
  hostAliases: [{ ip: 192.0.2.1, hostnames: [edge.example.org] }]
  dnsConfig: { options: [{ name: ndots, value: "1" }] }
  extraVolumes: [{ name: more, emptyDir: {} }]
  extraVolumeMounts: [{ name: more, mountPath: /more }]
  extraContainers: [{ name: beside, image: "localhost/busybox:1", command: [sleep, infinity] }]
  persistence: { enabled: true, storageClass: fast }
  podDisruptionBudget: { enabled: true, maxUnavailable: 25% }
discovery: { endpointSlices: { enabled: true } }
ui:
  replicas: 2
  targets: [{ name: far, url: "https://edge.example.org:9741" }]
  token: { secret: { name: ui-token } }
  allowedHosts: [starling.example.org]
  service: { type: NodePort, nodePort: 30080, annotations: { note: text } }
  extraVolumes: [{ name: more, emptyDir: {} }]
  extraVolumeMounts: [{ name: more, mountPath: /more }]
  ingress:
    {
      enabled: true,
      className: nginx,
      hosts: [starling.example.org],
      tls: [{ hosts: [starling.example.org], secretName: page }],
    }
  httpRoute: { enabled: true, parentRefs: [{ name: gateway }], hostnames: [starling.example.com] }
monitoring:
  podMonitor: { enabled: true, labels: { release: prometheus }, interval: 15s, scrapeTimeout: 5s }
  serviceMonitor: { enabled: true }
  networkMonitor: { enabled: true }
  rules: { enabled: true, labels: { release: prometheus }, alertLabels: { team: observability } }
  dashboard: { enabled: true, annotations: { folder: Starling } }
networkPolicy:
  enabled: true
  gossipFrom: [{ ipBlock: { cidr: 192.0.2.0/24 } }]
  gossipTo: [{ ipBlock: { cidr: 192.0.2.0/24 } }]
  uiFrom: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ingress } } }]
extraObjects:
  - { apiVersion: v1, kind: ConfigMap, metadata: { name: '{{ include "starling.fullname" . }}-more' } }
