# One node on each machine, which watches the machines and their workloads (docs/start/kubernetes.md). These are the chart's
# defaults, so only a release that has the values of values-pods.yaml needs this file.
node:
  kind: DaemonSet
  # A DaemonSet does not use this number, and the chart refuses any other.
  replicas: 3
  persistence:
    enabled: false
  machineLabels: true
