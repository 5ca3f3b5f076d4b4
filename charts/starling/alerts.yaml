# The alerts of templates/monitoring/rules.yaml, which replaces PODS with the labels of this release. docs/reference/alerts.md says what to do.
# For an alert name for each cause, the template repeats the first alert for each entry of causes.yaml.
# `npm run docs` makes docs/monitoring/alerts.yaml of them, for Prometheus without Kubernetes.
records:
  # The node of each target that is one node, which a target of /metrics/network is not: it has no starling_build_info. The value is the time of
  # the last scrape. The rule repeats its newest series for as long as the target exists, so it also names the node of a target that is down.
  - record: starling:target_node:timestamp
    expr: >-
      topk by (namespace, pod) (1,
        max by (namespace, pod, id, zone) (
          label_replace(timestamp(starling_node_info{PODS}), "zone", "$1", "topology_kubernetes_io_zone", "(.+)")
          and on (namespace, pod) starling_build_info{PODS})
        or last_over_time(starling:target_node:timestamp{PODS}[1d]) and on (namespace, pod) up{PODS})
alerts:
  # Passes on every finding of the nodes, except the causes that have an alert of their own below. The alerts about keys and certificates
  # know only scraped nodes, so they replace a finding only while they fire.
  - alert: StarlingFinding
    expr: >-
      max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace,
      workload) (
        starling_finding{PODS,quiet="false",cause!~"missing|filesystem-full|memory-used|cut-off"}
        unless (starling_finding{PODS,cause="key-shared"} and on () ALERTS{PODS,alertname="StarlingIdentityMisused"})
        unless (starling_finding{PODS,cause="certificate-expiring"} and on (namespace, id) (
          starling:target_node:timestamp{PODS}
          and on (namespace, pod) ALERTS{PODS,alertname="StarlingCertificateExpires",alertstate="firing"})))
    for: 1m
    severity: "{{ $labels.severity }}"
    summary: "{{ $labels.summary }} ({{ $labels.problem }})"
    description: "The page and `starling status` show the values behind it, and since when it has lasted."
  # The finding, or the state if the target has telemetry only. Not if it is silenced, or another alert names the reason.
  - alert: StarlingMachineMissing
    expr: >-
      max by (namespace, node, k8s_cluster_name, incident, role) (
        (
          starling_finding{PODS,cause="missing"} unless on (namespace, id) starling_node_up{PODS} == 1
          or starling_node_state{PODS,state="failed"} == 1
            unless on (namespace, pod) starling_findings_omitted{PODS}
            unless on (namespace, node) starling_node_up{PODS} == 1
            unless on () starling_finding{PODS,cause="zone-unreachable"}
        ) unless on (namespace, id) (
          starling_finding{PODS,problem="missing",quiet="true"}
          or starling_finding{PODS,cause=~"certificate-expired|certificate-untrusted|crash-loop"}
          or starling:target_node:timestamp{PODS}
            and on (namespace, pod) ALERTS{PODS,alertname="StarlingNodeIsolated"}))
    for: 1m
    severity: critical
    summary: "{{ $labels.node }} is missing"
    description: "The other nodes no longer receive records of it. It stopped, or lost its network."
  # The thresholds of this alert and the next are those of the rules of each node.
  - alert: StarlingFileSystemFull
    expr: >-
      max by (namespace, node, k8s_cluster_name, severity, system_filesystem_mountpoint)
      (label_replace(starling_node_condition{PODS,condition=~"filesystem-full:.*"}, "system_filesystem_mountpoint",
      "$1", "condition", "filesystem-full:(.*)")) unless on (namespace, node, k8s_cluster_name,
      system_filesystem_mountpoint) label_replace(starling_finding{PODS,cause="filesystem-full",quiet="true"},
      "system_filesystem_mountpoint", "$1", "problem", "filesystem-full:(.*)")
    for: 1m
    severity: "{{ $labels.severity }}"
    summary: "{{ $labels.system_filesystem_mountpoint }} on {{ $labels.node }} is full, or nearly"
    description: "Delete files, or enlarge the file system."
  - alert: StarlingMemoryShort
    expr: >-
      max by (namespace, node, k8s_cluster_name, severity) (starling_node_condition{PODS,condition="memory-used"})
      unless on (namespace, node, k8s_cluster_name) starling_finding{PODS,cause="memory-used",quiet="true"}
    for: 1m
    severity: "{{ $labels.severity }}"
    summary: "{{ $labels.node }} is short of memory"
    description: "The kernel may soon end processes. Caches that it can free do not count as used."
  # This alert does not fire for a target whose node or machine is absent: the node or its zone has an alert then, or is within its grace time.
  # A node stays silent only for a node that is cut off, which has an alert too.
  - alert: StarlingPodSilent
    expr: >-
      up{PODS} == 0 unless on (namespace, pod) (
        starling:target_node:timestamp{PODS} and on (namespace, id) (
          starling_finding{PODS,problem=~"missing|silent|shut-down|crash-loop"}
          or starling_node_state{PODS,state="failed"} == 1)
        or starling:target_node:timestamp{PODS} and on (namespace, zone)
          label_replace(starling_finding{PODS,cause="zone-unreachable"},
            "zone", "$1", "problem", "zone-unreachable:(.*)")
        or starling:target_node:timestamp{PODS} and on (namespace, id) starling_node_state{PODS,state="left"} == 1)
      unless on (namespace, kubernetes_node)
        label_replace(max by (namespace, node) (starling_node_up{PODS}) == 0, "kubernetes_node", "$1", "node", "(.*)")
    for: 2m
    severity: warning
    summary: "{{ $labels.pod }} cannot be scraped"
    description: "Prometheus gets no metrics from the pod."
  # Only where nothing names the failed nodes: the target has telemetry only, or more findings than it exports.
  - alert: StarlingNodeFailed
    expr: >-
      max by (namespace) (
        (
          starling_members{PODS,state="failed"} > 0
            unless on (namespace, pod) starling_findings_omitted{PODS}
            unless on () starling_finding{PODS,problem=~"missing|crash-loop|zone-unreachable:.*"}
          or starling_members{PODS,state="failed"} > 0 and on (namespace, pod) starling_findings_omitted{PODS} > 0
        ) unless on () starling_node_state{PODS,state="failed"} == 1)
    for: 1m
    severity: warning
    summary: "{{ $value }} nodes of the network in {{ $labels.namespace }} have failed"
    description: "They stopped without a farewell. The visualizer names them and shows when their last record arrived."
  # The finding, under the node's own target if it has one. The last part is for nodes that expect no peers, or have telemetry only.
  - alert: StarlingNodeIsolated
    expr: >-
      max by (namespace, pod) (
        starling:target_node:timestamp{PODS} and on (namespace, id) starling_finding{PODS,cause="cut-off",quiet="false"}
        or on (namespace, id) starling_finding{PODS,cause="cut-off",quiet="false"})
      or sum by (namespace, pod) (starling_peers{PODS}) == 0 and on () count(starling_sample_interval_seconds{PODS}) > 1
    for: 2m
    severity: critical
    summary: "{{ $labels.pod }} has no peers"
    description: "A certificate has expired, the node is cut off, or all other nodes are down. Its log has the reason."
  # Compares the number of nodes that have peers with the smallest number of members that one of them knows. It takes the maximum of three minutes, because
  # a node may have been scraped just before others joined.
  - alert: StarlingNetworkSplit
    expr: >-
      count by (namespace) (sum by (namespace, pod) (starling_peers{PODS}) > 0) > on (namespace) min by (namespace)
      (max_over_time(starling_members{PODS,state="alive"}[3m]) and on (namespace, pod) sum by (namespace, pod)
      (starling_peers{PODS}) > 0)
    for: 5m
    severity: critical
    summary:
      "The network in {{ $labels.namespace }} is partitioned: {{ $value }} nodes have peers, but some know fewer members"
    description:
      "Each part works on its own. Likely causes are a network policy, routing, or roots that only a part trusts."
  - alert: StarlingViewsDiffer
    expr: max by (namespace) (starling_views{PODS}) > 1
    for: 3m
    severity: warning
    summary: "The nodes in {{ $labels.namespace }} have {{ $value }} different views of the network"
    description:
      "Anti-entropy removes differences within seconds. If they last, some nodes refuse records that others admit."
  - alert: StarlingCertificateExpires
    # Renewal starts after 60 to 73 % of the life. For a certificate that is valid for years, two weeks are enough to act.
    expr: >-
      starling_certificate_not_after_timestamp_seconds{PODS} - time() <
      clamp_max((starling_certificate_not_after_timestamp_seconds{PODS} -
      starling_certificate_not_before_timestamp_seconds{PODS}) / 5, 14 * 86400)
    for: 5m
    severity: critical
    summary: "The certificate of {{ $labels.pod }} expires in {{ $value | humanizeDuration }}"
    description:
      "Renewal was due after two thirds of its life. The log of the pod has the reason. With cert-manager, see also
      `kubectl get certificaterequests,certificates`."
  - alert: StarlingRecordsForged
    expr:
      sum by (namespace, pod)
      (increase(starling_records_refused_total{PODS,reason=~"signature-invalid|malformed|wrong-cluster|oversized"}[10m]))
      > 0
    for: 0m
    severity: critical
    summary: "{{ $labels.pod }} received records that no correct node sends"
    description: "A peer violates the protocol. The node closed the connection; its log names the peer."
  - alert: StarlingIdentityMisused
    expr: >-
      sum by (namespace, pod) (increase(starling_equivocations_total{PODS}[10m]) +
      increase(starling_leaf_reuses_total{PODS}[10m]) + increase(starling_identity_conflicts_total{PODS}[10m])) > 0
    for: 0m
    severity: critical
    summary: "{{ $labels.pod }} saw one identity or certificate used by two nodes"
    description:
      "Somebody copied a volume or a certificate, or stole a key. The timeline of the visualizer names the node."
  - alert: StarlingRecordsLate
    expr: histogram_quantile(0.99, sum by (namespace, pod, le) (rate(starling_record_age_seconds_bucket{PODS}[5m]))) > 5
    for: 10m
    severity: warning
    summary: "1 % of the records reach {{ $labels.pod }} after {{ $value | humanizeDuration }} or more"
    description:
      "Records normally cross the network in less than a second. This pod, or one on the path, lacks processor time or
      loses packets."
  - alert: StarlingLimitReached
    expr: sum by (namespace, pod, limit) (increase(starling_limits_reached_total{PODS}[15m])) > 0
    for: 15m
    severity: warning
    summary: "{{ $labels.pod }} keeps reaching the limit {{ $labels.limit }}"
    description: "Data is dropped repeatedly. The network is too large, or a peer sends too much."
  - alert: StarlingVisualizerBlind
    expr: max by (namespace, pod) (starling_gateway_target_up{PODS}) == 0
    for: 2m
    severity: warning
    summary: "{{ $labels.pod }} reaches no node"
    description:
      "Neither the designated node nor those that open pages show respond, so the pages have no new data. The log of the
      pod has the reason."
