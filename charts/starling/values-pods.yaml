# Five pods that gossip with each other, on any number of machines (docs/start/kubernetes.md). They fit the Pod Security
# level `restricted`, and watch no machine or workload. values-machines.yaml undoes these values.
node:
  kind: StatefulSet
  replicas: 5
  # Each pod keeps its identity in a volume of the default storage class.
  persistence:
    enabled: true
  # The zone and the pool of a machine need a ClusterRole.
  machineLabels: false
