# OpenShift. The accounts `starling` and `starling-ui` also need the SCC `privileged` (docs/operate/kubernetes.md).
podSecurityContext:
  # SELinux keeps every other type of container from the files of its machine.
  seLinuxOptions: { type: spc_t }
node:
  dnsService: openshift-dns/dns-default
ui:
  createServiceAccount: true
networkPolicy:
  # A policy sees the port of the DNS pods, and not the port of their Service.
  dnsPorts: [53, 5353]
