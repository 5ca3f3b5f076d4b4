# For production: helm install starling charts/starling --values charts/starling/values-production.yaml
# Needs the Prometheus Operator. Without it, add --set monitoring.podMonitor.enabled=false,monitoring.networkMonitor.enabled=false,monitoring.rules.enabled=false
# Also set image.node.digest and image.ui.digest. The resources are for up to 100 nodes; for more, see docs/operate/kubernetes.md.
node:
  resources:
    requests: { cpu: 50m, memory: 176Mi }
    # During renewal, a second process of 110 MiB runs for some seconds.
    limits: { memory: 384Mi }
ui:
  podDisruptionBudget:
    enabled: true
  resources:
    requests: { cpu: 50m, memory: 100Mi }
    limits: { memory: 256Mi }
monitoring:
  podMonitor:
    enabled: true
    deduplicate: true
  networkMonitor:
    enabled: true
  rules:
    enabled: true
  dashboard:
    enabled: true
networkPolicy:
  enabled: true
  metricsFrom:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
