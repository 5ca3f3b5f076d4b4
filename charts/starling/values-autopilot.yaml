# GKE Autopilot (docs/operate/kubernetes.md).
node:
  # Autopilot admits no host mounts outside /var/log.
  access: pod
  # Autopilot may reserve the priority classes of the system.
  critical: false
  # Autopilot admits only its own keys in a node affinity.
  avoidVirtualNodes: false
