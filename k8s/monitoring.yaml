# Generated from charts/starling by `node k8s/render.mjs`. kubectl apply -f k8s/monitoring.yaml
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: "starling"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "starling"
      app.kubernetes.io/instance: "starling"
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      honorLabels: true
      relabelings:
      - sourceLabels:
        - __meta_kubernetes_pod_node_name
        targetLabel: kubernetes_node
---
# The whole network. All nodes export the same, so every pod gets the address of the service: Prometheus then sees one target, and
# whichever pod is ready answers.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: "starling-network"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "starling"
      app.kubernetes.io/instance: "starling"
      app.kubernetes.io/component: node
  podMetricsEndpoints:
    - port: metrics
      path: /metrics/network
      # The series of a program keep the namespace and the name of its pod.
      honorLabels: true
      relabelings:
        - {targetLabel: __address__, replacement: "starling-api.starling.svc.cluster.local:9742"}
        - {targetLabel: pod, replacement: "starling-network"}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: "starling"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  groups:
    - name: "starling.starling"
      rules:
        - record: starling:target_node:timestamp
          expr: "topk by (namespace, pod) (1,\n  max by (namespace, pod, id, zone) (\n    label_replace(timestamp(starling_node_info{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}), \"zone\", \"$1\", \"topology_kubernetes_io_zone\", \"(.+)\")\n    and on (namespace, pod) starling_build_info{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"})\n  or last_over_time(starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}[1d]) and on (namespace, pod) up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"})"
        - alert: StarlingFinding
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause!~\"missing|filesystem-full|memory-used|cut-off|bond-degraded|catching-up|certificate-expired|certificate-expiring|certificate-untrusted|certificates-not-renewed|check-certificate-expiring|check-changed|check-down|check-partial|check-slow|check-unknown|check-unreliable|check-unseen|clock|cluster-api-server|cluster-control-plane|cluster-dns|cluster-egress|cluster-kube-proxy|cluster-services|cluster-slow|cluster-unreliable|cluster-upstream-dns|connection-flapping|container-crash-loop|container-down|container-throttled|container-unhealthy|controller-unreachable|cpu-busy|cpu-steal|cpu-throttled|crash-loop|cronjob-failing|cut-off|dependency-unreachable|disk-growing|disk-stalled|dns-failing|dns-public-names|dns-slow|dns-unreliable|feature-failed|filesystem-errors|filesystem-filling|filesystem-full|filesystem-read-only|gateway-certificate-expiring|inodes-used|io-pressure|job-failed|job-hanging|job-interrupted|job-misconfigured|job-overdue|kernel-limit|kernel-refusals|key-shared|kubelet-disk|kubelet-disk-full|link-slowed|machine-condition|machine-not-ready|machine-without-node|memory-errors|memory-limit|memory-pressure|memory-used|missing|more-conditions|mount-failing|mount-gone|mount-missing|mount-unusable|mute-added|name-shared|network-cut|network-delay|network-errors|network-loss|network-mtu|no-data|no-longer-watched|no-seed|no-sender|notifications-failing|out-of-memory|over-budget|overloaded|own-certificate-expired|pod-evicted|pods-cannot-start|policy-doubtful|policy-edit-lost|policy-invalid|policy-lapsed|port-closed|port-gone|port-stalled|probers-failing|process-limit|raid-degraded|raid-inactive|receiver-lost|records-rejected|requests-failing|requests-rejected|requests-slow|restart-blocked|revoked|rollout-stuck|route-broken|route-missing|rule-doubtful|rule-unmatched|rules-invalid|running-out|service-crowded|service-ended|service-errors|service-frozen|service-suspected|service-unreachable|service-unserved|service-waiting|setting-lapsed|shut-down|silenced-everywhere|silent|site-blocked|sites-broken-from-start|source-failed|state-unsaved|swap-full|swap-thrashing|temperature|too-few-senders|unit-cycling|unit-failed|unit-failed-minor|unit-restarting|unit-throttled|unreadable|uplink-down|waiting-for-peer|workload-down|zfs-pool-full|zone-unreachable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The page and `starling status` show the values behind it, and since when it has lasted."
        - alert: StarlingMachineMissing
          expr: "max by (namespace, node, k8s_cluster_name, incident, role) (\n  (\n    starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"missing\"} unless on (namespace, id) starling_node_up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} == 1\n    or starling_node_state{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",state=\"failed\"} == 1\n      unless on (namespace, pod) starling_findings_omitted{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n      unless on (namespace, node) starling_node_up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} == 1\n      unless on () starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"zone-unreachable\"}\n  ) unless on (namespace, id) (\n    starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",problem=\"missing\",quiet=\"true\"}\n    or starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=~\"certificate-expired|certificate-untrusted|crash-loop\"}\n    or starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n      and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingNodeIsolated\"}))"
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.node }} is missing"
            description: "The other nodes no longer receive records of it. It stopped, or lost its network."
        - alert: StarlingFileSystemFull
          expr: "max by (namespace, node, k8s_cluster_name, severity, system_filesystem_mountpoint) (label_replace(starling_node_condition{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",condition=~\"filesystem-full:.*\"}, \"system_filesystem_mountpoint\", \"$1\", \"condition\", \"filesystem-full:(.*)\")) unless on (namespace, node, k8s_cluster_name, system_filesystem_mountpoint) label_replace(starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"filesystem-full\",quiet=\"true\"}, \"system_filesystem_mountpoint\", \"$1\", \"problem\", \"filesystem-full:(.*)\")"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.system_filesystem_mountpoint }} on {{ $labels.node }} is full, or nearly"
            description: "Delete files, or enlarge the file system."
        - alert: StarlingMemoryShort
          expr: "max by (namespace, node, k8s_cluster_name, severity) (starling_node_condition{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",condition=\"memory-used\"}) unless on (namespace, node, k8s_cluster_name) starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"memory-used\",quiet=\"true\"}"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.node }} is short of memory"
            description: "The kernel may soon end processes. Caches that it can free do not count as used."
        - alert: StarlingPodSilent
          expr: "up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} == 0 unless on (namespace, pod) (\n  starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} and on (namespace, id) (\n    starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",problem=~\"missing|silent|shut-down|crash-loop\"}\n    or starling_node_state{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",state=\"failed\"} == 1)\n  or starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} and on (namespace, zone)\n    label_replace(starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"zone-unreachable\"},\n      \"zone\", \"$1\", \"problem\", \"zone-unreachable:(.*)\")\n  or starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} and on (namespace, id) starling_node_state{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",state=\"left\"} == 1)\nunless on (namespace, kubernetes_node)\n  label_replace(max by (namespace, node) (starling_node_up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}) == 0, \"kubernetes_node\", \"$1\", \"node\", \"(.*)\")"
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.pod }} cannot be scraped"
            description: "Prometheus gets no metrics from the pod."
        - alert: StarlingNodeFailed
          expr: "max by (namespace) (\n  (\n    starling_members{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",state=\"failed\"} > 0\n      unless on (namespace, pod) starling_findings_omitted{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n      unless on () starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",problem=~\"missing|crash-loop|zone-unreachable:.*\"}\n    or starling_members{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",state=\"failed\"} > 0 and on (namespace, pod) starling_findings_omitted{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} > 0\n  ) unless on () starling_node_state{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",state=\"failed\"} == 1)"
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} nodes of the network in {{ $labels.namespace }} have failed"
            description: "They stopped without a farewell. The visualizer names them and shows when their last record arrived."
        - alert: StarlingNodeIsolated
          expr: "max by (namespace, pod) (\n  starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} and on (namespace, id) starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"cut-off\",quiet=\"false\"}\n  or on (namespace, id) starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"cut-off\",quiet=\"false\"})\nor sum by (namespace, pod) (starling_peers{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}) == 0 and on () count(starling_sample_interval_seconds{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}) > 1"
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.pod }} has no peers"
            description: "A certificate has expired, the node is cut off, or all other nodes are down. Its log has the reason."
        - alert: StarlingNetworkSplit
          expr: "count by (namespace) (sum by (namespace, pod) (starling_peers{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}) > 0) > on (namespace) min by (namespace) (max_over_time(starling_members{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",state=\"alive\"}[3m]) and on (namespace, pod) sum by (namespace, pod) (starling_peers{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}) > 0)"
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "The network in {{ $labels.namespace }} is partitioned: {{ $value }} nodes have peers, but some know fewer members"
            description: "Each part works on its own. Likely causes are a network policy, routing, or roots that only a part trusts."
        - alert: StarlingViewsDiffer
          expr: "max by (namespace) (starling_views{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}) > 1"
          for: 3m
          labels:
            severity: warning
          annotations:
            summary: "The nodes in {{ $labels.namespace }} have {{ $value }} different views of the network"
            description: "Anti-entropy removes differences within seconds. If they last, some nodes refuse records that others admit."
        - alert: StarlingCertificateExpires
          expr: "starling_certificate_not_after_timestamp_seconds{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} - time() < clamp_max((starling_certificate_not_after_timestamp_seconds{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} - starling_certificate_not_before_timestamp_seconds{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}) / 5, 14 * 86400)"
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: "The certificate of {{ $labels.pod }} expires in {{ $value | humanizeDuration }}"
            description: "Renewal was due after two thirds of its life. The log of the pod has the reason. With cert-manager, see also `kubectl get certificaterequests,certificates`."
        - alert: StarlingRecordsForged
          expr: "sum by (namespace, pod) (increase(starling_records_refused_total{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",reason=~\"signature-invalid|malformed|wrong-cluster|oversized\"}[10m])) > 0"
          for: 0m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.pod }} received records that no correct node sends"
            description: "A peer violates the protocol. The node closed the connection; its log names the peer."
        - alert: StarlingIdentityMisused
          expr: "sum by (namespace, pod) (increase(starling_equivocations_total{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}[10m]) + increase(starling_leaf_reuses_total{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}[10m]) + increase(starling_identity_conflicts_total{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}[10m])) > 0"
          for: 0m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.pod }} saw one identity or certificate used by two nodes"
            description: "Somebody copied a volume or a certificate, or stole a key. The timeline of the visualizer names the node."
        - alert: StarlingRecordsLate
          expr: "histogram_quantile(0.99, sum by (namespace, pod, le) (rate(starling_record_age_seconds_bucket{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}[5m]))) > 5"
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "1 % of the records reach {{ $labels.pod }} after {{ $value | humanizeDuration }} or more"
            description: "Records normally cross the network in less than a second. This pod, or one on the path, lacks processor time or loses packets."
        - alert: StarlingLimitReached
          expr: "sum by (namespace, pod, limit) (increase(starling_limits_reached_total{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}[15m])) > 0"
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.pod }} keeps reaching the limit {{ $labels.limit }}"
            description: "Data is dropped repeatedly. The network is too large, or a peer sends too much."
        - alert: StarlingVisualizerBlind
          expr: "max by (namespace, pod) (starling_gateway_target_up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}) == 0"
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.pod }} reaches no node"
            description: "Neither the designated node nor those that open pages show respond, so the pages have no new data. The log of the pod has the reason."
        - alert: StarlingBondDegraded
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"bond-degraded\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the cable and the switch port of the link. `/proc/net/bonding` has the details."
        - alert: StarlingCatchingUp
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"catching-up\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Wait, or ask another node."
        - alert: StarlingCertificateExpired
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"certificate-expired\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Give the node a new certificate, and find out why the renewal failed."
        - alert: StarlingCertificateExpiring
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"certificate-expiring\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for renewal errors in the log of the node. On a host, renew the certificate with a new invitation, or run `starling replace-root` if the finding names the root. After the renewal of an intermediate, a pod that requests its own certificate gets it within a day. To get it at once, delete the pod, or run `cmctl renew` for the Certificate of a shared Secret."
        - alert: StarlingCertificateUntrusted
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"certificate-untrusted\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Install its invitation from `starling replace-root`, or renew its certificate. If the machine is gone for good, run `starling forget <node>`."
        - alert: StarlingCertificatesNotRenewed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"certificates-not-renewed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check that cert-manager and its webhook run, and read `kubectl describe certificaterequests` in the namespace of Starling. The nodes renew their certificates and reconnect by themselves."
        - alert: StarlingCheckCertificateExpiring
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"check-certificate-expiring\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Renew the certificate, and make the server load the new certificate."
        - alert: StarlingCheckChanged
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"check-changed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If you have meant the change, do nothing, or remove the route that is left behind. Otherwise treat the finding as an outage."
        - alert: StarlingCheckDown
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"check-down\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The finding names the phase that failed. `starling checks <name>` shows the result from each machine."
        - alert: StarlingCheckPartial
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"check-partial\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for a firewall, a route or a DNS server that differs for the named machine or zone."
        - alert: StarlingCheckSlow
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"check-slow\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look at the load of the service and at what it needs. `slow` in the check sets a fixed limit."
        - alert: StarlingCheckUnknown
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"check-unknown\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If the state lasts, compare `on` of the check with the labels of the nodes, and look at `STARLING_CHECKS` and `starling policy`."
        - alert: StarlingCheckUnreliable
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"check-unreliable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for one broken replica behind a load balancer, or for overload. `unreliable` in the check sets another limit."
        - alert: StarlingCheckUnseen
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"check-unseen\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Visit the site. If it works, admit Starling's pods to the backend. Or add a check of the public address with `starling check add`, and annotate the route with `starling.entrance=off`."
        - alert: StarlingClock
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"clock\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the time synchronization of the machine with `timedatectl` or `chronyc tracking`."
        - alert: StarlingClusterApiServer
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cluster-api-server\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "On all machines, check the control plane and etcd. On one machine, check its route and firewall to the control plane."
        - alert: StarlingClusterControlPlane
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cluster-control-plane\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If nothing can be written, run `etcdctl alarm list`: etcd may be full. Otherwise read the log of the named component."
        - alert: StarlingClusterDns
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cluster-dns\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "On all machines, check the CoreDNS pods in `kube-system`. On one machine, check its firewall, its conntrack table and its local DNS cache."
        - alert: StarlingClusterEgress
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cluster-egress\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for a new NetworkPolicy in the namespace of Starling. If there is none, the whole control plane or its network is down."
        - alert: StarlingClusterKubeProxy
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cluster-kube-proxy\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read the log of kube-proxy, and restart it. If you have removed kube-proxy, restart the pods of Starling."
        - alert: StarlingClusterServices
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cluster-services\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check kube-proxy on the machine, or the network plugin that replaces kube-proxy."
        - alert: StarlingClusterSlow
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cluster-slow\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "For the API server, check the disks of etcd and the clients with most requests. For DNS, check the CPU limit of CoreDNS."
        - alert: StarlingClusterUnreliable
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cluster-unreliable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for one bad replica behind the Service, for packet loss, and for a full conntrack table."
        - alert: StarlingClusterUpstreamDns
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cluster-upstream-dns\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the servers in `forward` of the Corefile. If the cluster has no outside DNS any more, restart the pods of Starling."
        - alert: StarlingConnectionFlapping
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"connection-flapping\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check whether another device uses the IP address of the machine (`arping -D`). Then check its cable, switch port or wireless link."
        - alert: StarlingContainerCrashLoop
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"container-crash-loop\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read `kubectl logs --previous` of the container."
        - alert: StarlingContainerDown
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"container-down\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read `docker logs` of the container. Start the container again, or remove it."
        - alert: StarlingContainerThrottled
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"container-throttled\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Raise or remove the CPU limit, unless the pod is meant to run slowly."
        - alert: StarlingContainerUnhealthy
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"container-unhealthy\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "`docker inspect` shows the last results of the health check under `State.Health`."
        - alert: StarlingControllerUnreachable
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"controller-unreachable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look at the pods and the endpoints of that Service."
        - alert: StarlingCpuBusy
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cpu-busy\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find the busiest process with `top`. If the load is intended, switch this rule off for the machine."
        - alert: StarlingCpuSteal
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cpu-steal\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the load of the physical host, or the CPU credits of a burstable instance. Move or enlarge the machine. If a burstable instance is throttled by design, give the rule a longer `over`: a node recognizes only the instances of Amazon EC2 from T3 on."
        - alert: StarlingCpuThrottled
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cpu-throttled\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If services are slow, check the CPU credits of the instance or the load of the physical host."
        - alert: StarlingCrashLoop
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"crash-loop\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read the end of the log before the last crash. Check the memory limit of the process, and the power of the machine."
        - alert: StarlingCronjobFailing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"cronjob-failing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read the log of its last pod. `kubectl get jobs` lists the runs."
        - alert: StarlingDependencyUnreachable
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"dependency-unreachable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If other clients still reach the port, check the firewalls and routes of the named machines. If the server is gone on purpose, change or stop the client. The log of a client names an outside server."
        - alert: StarlingDiskGrowing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"disk-growing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If no backup, copy or image pull explains the growth, find what writes to the disk."
        - alert: StarlingDiskStalled
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"disk-stalled\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read `dmesg`, and check the disk or its storage service. `dmsetup info` shows a suspended volume."
        - alert: StarlingDnsFailing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"dns-failing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check /etc/resolv.conf and its name servers. If DNS is gone on purpose, run `starling retire <node> dns`."
        - alert: StarlingDnsPublicNames
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"dns-public-names\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the forwarders of the name servers, and their access to the internet."
        - alert: StarlingDnsSlow
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"dns-slow\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check whether the first name server in /etc/resolv.conf is dead or overloaded."
        - alert: StarlingDnsUnreliable
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"dns-unreliable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for packet loss on the way to the name servers, and for a rate limit or overload there."
        - alert: StarlingFeatureFailed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"feature-failed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The log of the node has the stack trace. Please report the error as a bug."
        - alert: StarlingFilesystemErrors
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"filesystem-errors\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the disk with `smartctl -a`, make a backup, and then check the file system."
        - alert: StarlingFilesystemFilling
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"filesystem-filling\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find the files that grow, often logs or backups. Rotate those files, or enlarge the file system."
        - alert: StarlingFilesystemReadOnly
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"filesystem-read-only\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for I/O errors in `dmesg`. Check the disk and run `fsck` before you mount the file system for writing."
        - alert: StarlingGatewayCertificateExpiring
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"gateway-certificate-expiring\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Invite the host again, with `--page`."
        - alert: StarlingInodesUsed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"inodes-used\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find directories with many small files: `du -x --inodes <mount point> | sort -n | tail`."
        - alert: StarlingIoPressure
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"io-pressure\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find the busy disk with `iostat -x 1`, and the process with `iotop`. Look for disk errors in `dmesg`."
        - alert: StarlingJobFailed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"job-failed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read the output of the job, and run the job again. `starling job <name> --retire` removes a job for good."
        - alert: StarlingJobHanging
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"job-hanging\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find out what the run waits for, or raise `--max-duration`. Starling never stops a run."
        - alert: StarlingJobInterrupted
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"job-interrupted\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find out what killed the run, and run the job again. The finding resolves when a later run ends."
        - alert: StarlingJobMisconfigured
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"job-misconfigured\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Correct the cron entry or timer. The standard error of a run explains the mistake."
        - alert: StarlingJobOverdue
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"job-overdue\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find out whether the job hangs, or its cron entry or timer no longer runs. `starling job <name> --retire` removes a job for good."
        - alert: StarlingKernelLimit
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"kernel-limit\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find what uses the resource, or raise the limit with `sysctl`. docs/monitor/machines.md names the setting of each limit."
        - alert: StarlingKernelRefusals
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"kernel-refusals\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for a flood, or raise the limit with `sysctl`. docs/monitor/machines.md names the setting of each limit."
        - alert: StarlingKeyShared
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"key-shared\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Stop one process, and give it an empty data directory. If nobody made a copy, treat the key as stolen."
        - alert: StarlingKubeletDisk
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"kubelet-disk\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If unused images fill the disk, nothing needs to be done. Otherwise free space or enlarge the disk."
        - alert: StarlingKubeletDiskFull
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"kubelet-disk-full\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Free space or enlarge the disk. If your kubelet has other thresholds, change the rule."
        - alert: StarlingLinkSlowed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"link-slowed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the cable and the switch port. To accept the new speed, run `starling retire <node> <interface>`."
        - alert: StarlingMachineCondition
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"machine-condition\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "`kubectl describe node <machine>` shows the message of the condition."
        - alert: StarlingMachineNotReady
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"machine-not-ready\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read `kubectl describe node <machine>`, and check the kubelet and the container runtime."
        - alert: StarlingMachineWithoutNode
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"machine-without-node\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The finding gives the reason. `kubectl describe pod` shows why the Starling pod of the machine does not start."
        - alert: StarlingMemoryErrors
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"memory-errors\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find the module with `edac-util` or `ras-mc-ctl --error-count`, and replace the module."
        - alert: StarlingMemoryLimit
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"memory-limit\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Raise the memory limit of the workload, or find out why the workload grows."
        - alert: StarlingMemoryPressure
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"memory-pressure\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Stop or limit the largest consumer of memory, or add memory."
        - alert: StarlingMoreConditions
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"more-conditions\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "`starling rules --from <node> --all` lists every condition."
        - alert: StarlingMountFailing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"mount-failing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read `dmesg`, and check the disk. Then unmount the file system, repair it and mount it again."
        - alert: StarlingMountGone
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"mount-gone\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check `zfs list`. If the dataset is gone on purpose, run `starling retire <node> <mount point>`."
        - alert: StarlingMountMissing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"mount-missing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Mount the file system. If the mount is gone on purpose, run `starling retire <node> <mount point>`."
        - alert: StarlingSourceFailed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"mount-unusable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            cause: mount-unusable
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "`findmnt <mount point>` names the server or the device. Check that server, and the network path to it."
        - alert: StarlingMuteAdded
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"mute-added\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If nobody intended that, run `starling mute remove` with its name, and `starling sign-out`."
        - alert: StarlingNameShared
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"name-shared\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Give each machine its own host name, or set `STARLING_NAME`."
        - alert: StarlingNetworkCut
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"network-cut\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check firewalls and routes between the nodes, in both directions."
        - alert: StarlingNetworkDelay
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"network-delay\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for a saturated line or a changed route, for example with `mtr`."
        - alert: StarlingNetworkErrors
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"network-errors\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find the interface with `ip -s link`. Check its cable, its switch port and its duplex setting."
        - alert: StarlingNetworkLoss
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"network-loss\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "For one node, check its cable, its switch port and its interface errors. For zones, check the line between them."
        - alert: StarlingNetworkMtu
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"network-mtu\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Compare the MTU of the interfaces and tunnels on the path, and check that ICMP is not blocked."
        - alert: StarlingNoData
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"no-data\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the job or exporter that writes the series. If the series is gone for good, add it to `except` of the rule."
        - alert: StarlingNoLongerWatched
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"no-longer-watched\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "`starling doctor` lists each loss with its remedy."
        - alert: StarlingNoSeed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"no-seed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Start a seed, or name two or three running hosts with `starling seeds`. On a seed behind address translation, set `STARLING_ADVERTISE` to its public address."
        - alert: StarlingNoSender
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"no-sender\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Start one of those nodes, invite a host with `--sender`, or set `STARLING_NOTIFY` on another node. If you want no notifications, run `starling mute --rule no-sender`."
        - alert: StarlingNotificationsFailing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"notifications-failing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The finding gives the reason. Correct the address or the network path, then run `starling notify test`."
        - alert: StarlingOutOfMemory
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"out-of-memory\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "`journalctl -k -g oom` names the killed processes. Check that they run again, and limit the largest consumer."
        - alert: StarlingOverBudget
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"over-budget\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The library never exceeds its share, so the program was changed. Stop it, or run `starling revoke`."
        - alert: StarlingOverloaded
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"overloaded\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look at `top` and `vmstat 1` on the machine: at its largest consumers, at swapping, and at time stolen by the hypervisor."
        - alert: StarlingOwnCertificateExpired
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"own-certificate-expired\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the clock. On a host, renew the certificate with a new invitation, or run `starling replace-root` if the finding names the root. On Kubernetes, repair cert-manager."
        - alert: StarlingPodEvicted
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"pod-evicted\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "`kubectl get events --all-namespaces --field-selector reason=Evicted` names the resource."
        - alert: StarlingPodsCannotStart
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"pods-cannot-start\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "`kubectl get events --all-namespaces --field-selector type=Warning` has the details. Cordon a machine that cannot start pods."
        - alert: StarlingPolicyDoubtful
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"policy-doubtful\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Correct the item that the finding names. `starling apply <file> --dry-run` lists all doubts."
        - alert: StarlingPolicyEditLost
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"policy-edit-lost\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Repeat the lost edit. `starling policy --lost --from NAME` prints the lost text from a machine that the finding names."
        - alert: StarlingPolicyInvalid
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"policy-invalid\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Correct the line that the finding names, or upgrade the nodes. `starling policy` shows what is in force."
        - alert: StarlingPolicyLapsed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"policy-lapsed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Save the text with `starling policy`, read it, and sign it with `starling apply`. If the key was stolen, apply your own copy instead."
        - alert: StarlingPortClosed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"port-closed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Start the service, and read its log. If the port is gone on purpose, run `starling retire <node> <port>`."
        - alert: StarlingPortGone
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"port-gone\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check `docker ps -a` or the program. If the port is gone on purpose, run `starling retire <node> <port>`."
        - alert: StarlingPortStalled
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"port-stalled\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check whether the service is frozen, crashing, overloaded or out of file descriptors. `ss -ltnp` shows its address and queue."
        - alert: StarlingProbersFailing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"probers-failing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look at the DNS, the routes and the firewall of these nodes. If they are isolated on purpose, set `STARLING_CHECKS=false` on them."
        - alert: StarlingProcessLimit
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"process-limit\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for a leak, or raise `LimitNOFILE` or `TasksMax` of the service."
        - alert: StarlingRaidDegraded
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"raid-degraded\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find the disk with `mdadm --detail <array>`, and replace the disk."
        - alert: StarlingRaidInactive
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"raid-inactive\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look at `mdadm --detail <array>`. Assemble the array, or remove it with `mdadm --stop <array>`."
        - alert: StarlingReceiverLost
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"receiver-lost\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Add the address to `STARLING_NOTIFY` on a running machine. If the receiver is no longer needed, run `starling mute --rule receiver-lost:NAME`."
        - alert: StarlingRecordsRejected
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"records-rejected\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The finding gives the reason and the next step. The log of the node names the sender."
        - alert: StarlingRequestsFailing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"requests-failing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for the failing paths in the reverse proxy's access log. `STARLING_REQUESTS_CRITICAL` sets the share that is critical."
        - alert: StarlingRequestsRejected
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"requests-rejected\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look for these statuses in the reverse proxy's access log, and undo the change if it was a mistake. If the answers are intended, do nothing: their share counts as usual after an hour."
        - alert: StarlingRequestsSlow
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"requests-slow\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look at the load of the application, and at what it waits for."
        - alert: StarlingRestartBlocked
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"restart-blocked\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Repair the file that the finding names, and do not restart the node before. It reads its files every 30 s."
        - alert: StarlingRevoked
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"revoked\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "To let the machine return, run `starling leave` on it and join with a new invitation."
        - alert: StarlingRolloutStuck
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"rollout-stuck\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read the events of the new pods with `kubectl describe pod`. `kubectl rollout history` or `helm history` lists the revisions to go back to."
        - alert: StarlingRouteBroken
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"route-broken\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Compare the backend of the object with `kubectl get service`."
        - alert: StarlingRouteMissing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"route-missing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check `ip route` and the DHCP client. If the route is gone on purpose, run `starling retire <node> route`."
        - alert: StarlingRuleDoubtful
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"rule-doubtful\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The finding says what is doubtful. Correct the rules file."
        - alert: StarlingRuleUnmatched
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"rule-unmatched\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Compare the metric and `where` of the rule with the output of `starling rules`."
        - alert: StarlingRulesInvalid
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"rules-invalid\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Correct the line that the finding names. The node will not start again with an invalid file."
        - alert: StarlingRunningOut
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"running-out\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find what grows. Restart a service that leaks, delete or rotate files, or raise the limit."
        - alert: StarlingServiceCrowded
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"service-crowded\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Ask the service for its limit of connections and for its clients, and stop the client that holds them."
        - alert: StarlingServiceEnded
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"service-ended\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Start the service again with `systemctl start <unit>`."
        - alert: StarlingServiceErrors
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"service-errors\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read the log of the service from the start of the incident. The quoted line is masked and shortened."
        - alert: StarlingServiceFrozen
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"service-frozen\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Continue the service with `systemctl kill -s CONT <unit>` or `systemctl thaw <unit>`, or restart it."
        - alert: StarlingServiceSuspected
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"service-suspected\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read the log of a caller. Look for a changed password, a full database or a reached limit of the server."
        - alert: StarlingServiceUnreachable
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"service-unreachable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the network policies of both namespaces, and the address and port that the caller is configured with."
        - alert: StarlingServiceUnserved
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"service-unserved\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Compare the selector and `targetPort` of the Service with its pods, or scale the workload up."
        - alert: StarlingServiceWaiting
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"service-waiting\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Ask the service what it is working on: look for a lock, a slow query, or a pool of threads or connections that is used up."
        - alert: StarlingSettingLapsed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"setting-lapsed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If you still need the setting, repeat `starling revoke`, `starling seeds` or `starling page`. A revocation is needless once its root is no longer trusted. If the list of silences is full, use one silence for a label instead of many for machines. For a lost rule, correct its `on`, or the labels and the rules file of the host."
        - alert: StarlingShutDown
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"shut-down\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Start the machine or its node. If the machine is gone for good, run `starling forget <node>`."
        - alert: StarlingSilencedEverywhere
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"silenced-everywhere\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If nobody intended that, run `starling silence cancel` with the id, and check the member that asked for it."
        - alert: StarlingSilent
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"silent\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Wait a few seconds: the node either returns or is reported as missing."
        - alert: StarlingSiteBlocked
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"site-blocked\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look at the firewall of the machine and of its provider. If you have closed the port on purpose, admit the named machines, or mute the finding."
        - alert: StarlingSitesBrokenFromStart
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"sites-broken-from-start\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Repair or remove the sites. A site that has never worked sends no further message."
        - alert: StarlingSourceFailed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"source-failed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The finding names the source and the reason. Repair the source, or remove it from the settings."
        - alert: StarlingStateUnsaved
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"state-unsaved\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Free room on the disk of `STARLING_DATA_DIR`, correct its rights, or check why the disk does not answer. The log of the node has the error."
        - alert: StarlingSwapFull
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"swap-full\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find the process that uses most memory, or add memory or swap space."
        - alert: StarlingSwapThrashing
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"swap-thrashing\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Find the process that uses most memory, or add memory."
        - alert: StarlingTemperature
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"temperature\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the fans, the air flow and the temperature of the room."
        - alert: StarlingTooFewSenders
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"too-few-senders\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Invite another host with `--sender`, or set `STARLING_NOTIFY` on it. If one sender is enough, run `starling mute --rule too-few-senders`."
        - alert: StarlingUnitCycling
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"unit-cycling\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read `journalctl -u <unit>`. If the service ends by design, exclude the unit from the rule with `except`."
        - alert: StarlingUnitFailed
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"unit-failed\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read `systemctl status <unit>`. Restart the unit, or clear the failure with `systemctl reset-failed <unit>`."
        - alert: StarlingUnitFailedMinor
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"unit-failed-minor\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "If the unit matters, read `journalctl -u <unit>`. `systemctl reset-failed` clears the finding."
        - alert: StarlingUnitRestarting
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"unit-restarting\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read `journalctl -u <unit>` to find out why the service ends. With `RestartSec=0`, a worker with runs below 20 s looks the same; exclude its unit with `except`."
        - alert: StarlingUnitThrottled
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"unit-throttled\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Raise or remove `CPUQuota`, unless the unit is meant to run slowly."
        - alert: StarlingUnreadable
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"unreadable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Run the same version of Starling on both nodes."
        - alert: StarlingUplinkDown
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"uplink-down\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Look at the router, the firewall and the provider of the probing machines."
        - alert: StarlingWaitingForPeer
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"waiting-for-peer\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Invite the other seeds. If they run already, read the log of the node for failed dials, and check the firewall for the gossip port, for both UDP and TCP. If the seed is this host behind address translation, set `STARLING_ADVERTISE` to that address."
        - alert: StarlingWorkloadDown
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"workload-down\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Read the events of its pods with `kubectl describe pod`. After a rollout, `kubectl rollout history` or `helm history` lists the revisions to go back to."
        - alert: StarlingZfsPoolFull
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"zfs-pool-full\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Run `zfs list -o space`. Delete data or snapshots, or add disks to the pool."
        - alert: StarlingZoneUnreachable
          expr: "max by (namespace, node, k8s_cluster_name, cause, problem, severity, summary, incident, role, workload_namespace, workload) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause=\"zone-unreachable\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "Check the power and the uplink of that place."
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "starling-dashboard"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
    grafana_dashboard: "1"
data:
  starling.json: |
    {"annotations":{},"editable":true,"fiscalYearStartMonth":0,"graphTooltip":1,"links":[{"asDropdown":false,"icon":"","includeVars":false,"keepTime":true,"placement":"inControlsMenu","tags":["starling"],"targetBlank":false,"title":"Starling","tooltip":"","type":"dashboards"}],"panels":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"thresholds":{"mode":"absolute","steps":[{"color":"text","value":null},{"color":"text","value":0}]}},"overrides":[]},"gridPos":{"h":4,"w":4,"x":0,"y":0},"id":1,"options":{"colorMode":"value","graphMode":"none","justifyMode":"auto","orientation":"auto","percentChangeColorMode":"standard","reduceOptions":{"calcs":[]},"showPercentChange":false,"textMode":"auto","wideLayout":true},"repeatDirection":"h","targets":[{"expr":"count(max by (id) (starling_node_info{namespace=\"$namespace\",node=~\"$machine\"}))","instant":true,"range":false,"refId":"A"}],"title":"Machines that report","transparent":false,"type":"stat"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"thresholds":{"mode":"absolute","steps":[{"color":"text","value":null},{"color":"green","value":0},{"color":"red","value":1}]}},"overrides":[]},"gridPos":{"h":4,"w":4,"x":4,"y":0},"id":2,"options":{"colorMode":"value","graphMode":"none","justifyMode":"auto","orientation":"auto","percentChangeColorMode":"standard","reduceOptions":{"calcs":[]},"showPercentChange":false,"textMode":"auto","wideLayout":true},"repeatDirection":"h","targets":[{"expr":"count(max by (node, state) (starling_node_state{namespace=\"$namespace\",node=~\"$machine\",state!=\"alive\"}) == 1) or 0 * count(starling_node_state{namespace=\"$namespace\"})","instant":true,"range":false,"refId":"A"}],"title":"Machines that do not","transparent":false,"type":"stat"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"thresholds":{"mode":"absolute","steps":[{"color":"text","value":null},{"color":"green","value":0},{"color":"red","value":1}]}},"overrides":[]},"gridPos":{"h":4,"w":4,"x":8,"y":0},"id":3,"options":{"colorMode":"value","graphMode":"none","justifyMode":"auto","orientation":"auto","percentChangeColorMode":"standard","reduceOptions":{"calcs":[]},"showPercentChange":false,"textMode":"auto","wideLayout":true},"repeatDirection":"h","targets":[{"expr":"count((max by (incident) (starling_finding{namespace=\"$namespace\",node=~\"$machine\",quiet=\"false\",severity=\"critical\",incident!=\"\"}) or max by (id, problem) (starling_finding{namespace=\"$namespace\",node=~\"$machine\",quiet=\"false\",severity=\"critical\",incident=\"\"}))) or 0 * count(starling_findings_omitted{namespace=\"$namespace\"})","instant":true,"range":false,"refId":"A"}],"title":"Critical incidents","transparent":false,"type":"stat"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"thresholds":{"mode":"absolute","steps":[{"color":"text","value":null},{"color":"green","value":0},{"color":"orange","value":1}]}},"overrides":[]},"gridPos":{"h":4,"w":4,"x":12,"y":0},"id":4,"options":{"colorMode":"value","graphMode":"none","justifyMode":"auto","orientation":"auto","percentChangeColorMode":"standard","reduceOptions":{"calcs":[]},"showPercentChange":false,"textMode":"auto","wideLayout":true},"repeatDirection":"h","targets":[{"expr":"count((max by (incident) (starling_finding{namespace=\"$namespace\",node=~\"$machine\",quiet=\"false\",severity=\"warning\",incident!=\"\"}) or max by (id, problem) (starling_finding{namespace=\"$namespace\",node=~\"$machine\",quiet=\"false\",severity=\"warning\",incident=\"\"})) unless (max by (incident) (starling_finding{namespace=\"$namespace\",node=~\"$machine\",quiet=\"false\",severity=\"critical\",incident!=\"\"}) or max by (id, problem) (starling_finding{namespace=\"$namespace\",node=~\"$machine\",quiet=\"false\",severity=\"critical\",incident=\"\"}))) or 0 * count(starling_findings_omitted{namespace=\"$namespace\"})","instant":true,"range":false,"refId":"A"}],"title":"Warnings","transparent":false,"type":"stat"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"thresholds":{"mode":"absolute","steps":[{"color":"text","value":null},{"color":"green","value":0},{"color":"orange","value":0.9}]},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":4,"w":4,"x":16,"y":0},"id":5,"options":{"colorMode":"value","graphMode":"none","justifyMode":"auto","orientation":"auto","percentChangeColorMode":"standard","reduceOptions":{"calcs":[]},"showPercentChange":false,"textMode":"auto","wideLayout":true},"repeatDirection":"h","targets":[{"expr":"max(max by (node) (system_memory_utilization_ratio{namespace=\"$namespace\",node=~\"$machine\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"})))","instant":true,"range":false,"refId":"A"}],"title":"Fullest memory","transparent":false,"type":"stat"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"thresholds":{"mode":"absolute","steps":[{"color":"text","value":null},{"color":"green","value":0},{"color":"orange","value":0.9}]},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":4,"w":4,"x":20,"y":0},"id":6,"options":{"colorMode":"value","graphMode":"none","justifyMode":"auto","orientation":"auto","percentChangeColorMode":"standard","reduceOptions":{"calcs":[]},"showPercentChange":false,"textMode":"auto","wideLayout":true},"repeatDirection":"h","targets":[{"expr":"max(max by (node, system_filesystem_mountpoint) (system_filesystem_utilization_ratio{namespace=\"$namespace\",node=~\"$machine\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"})))","instant":true,"range":false,"refId":"A"}],"title":"Fullest file system","transparent":false,"type":"stat"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"Quiet and silenced findings raise no alert","fieldConfig":{"defaults":{"custom":{"align":"auto","inspect":false},"noValue":"None"},"overrides":[]},"gridPos":{"h":7,"w":16,"x":0,"y":4},"id":7,"options":{"cellHeight":"sm","footer":{"countRows":false,"reducer":[],"show":false},"frameIndex":0,"showHeader":true,"showTypeIcons":false},"repeatDirection":"h","targets":[{"expr":"max by (severity, summary, problem, role, quiet) (starling_finding{namespace=\"$namespace\",node=~\"$machine\"})","format":"table","instant":true,"range":false,"refId":"A"}],"title":"Findings","transformations":[{"id":"organize","options":{"excludeByName":{"Time":true,"Value":true}}}],"transparent":false,"type":"table"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"Needs a scrape of /metrics/network","fieldConfig":{"defaults":{"custom":{"align":"auto","inspect":false},"noValue":"None"},"overrides":[]},"gridPos":{"h":7,"w":8,"x":16,"y":4},"id":8,"options":{"cellHeight":"sm","footer":{"countRows":false,"reducer":[],"show":false},"frameIndex":0,"showHeader":true,"showTypeIcons":false},"repeatDirection":"h","targets":[{"expr":"max by (node, state) (starling_node_state{namespace=\"$namespace\",node=~\"$machine\",state!=\"alive\"}) == 1","format":"table","instant":true,"range":false,"refId":"A"}],"title":"Machines that do not report","transformations":[{"id":"organize","options":{"excludeByName":{"Time":true,"Value":true}}}],"transparent":false,"type":"table"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":11},"id":9,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (node) (system_cpu_utilization_ratio{namespace=\"$namespace\",node=~\"$machine\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}}","refId":"A"}],"title":"CPU utilization","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"Without caches that the kernel can free","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":11},"id":10,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (node) (system_memory_utilization_ratio{namespace=\"$namespace\",node=~\"$machine\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}}","refId":"A"}],"title":"Memory utilization","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":11},"id":11,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (node, system_filesystem_mountpoint) (system_filesystem_utilization_ratio{namespace=\"$namespace\",node=~\"$machine\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}} {{system_filesystem_mountpoint}}","refId":"A"}],"title":"File systems","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":19},"id":12,"panels":[],"title":"Checks","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"1 if a check passes, 0 if it is down","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":20},"id":13,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"min by (check) (starling_check_up{namespace=\"$namespace\"})","legendFormat":"{{check}}","refId":"A"},{"expr":"avg by (check) (starling_check_probe_success{namespace=\"$namespace\"})","legendFormat":"{{check}}: share of probers","refId":"B"}],"title":"Checks that pass","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":20},"id":14,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (check) (starling_check_probe_duration_seconds{namespace=\"$namespace\"})","legendFormat":"{{check}}","refId":"A"}],"title":"Duration of checks","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":20},"id":15,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"min by (check) (starling_check_certificate_not_after_timestamp_seconds{namespace=\"$namespace\"}) - time()","legendFormat":"{{check}}","refId":"A"}],"title":"Certificates valid for","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":28},"id":16,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (check) (starling_check_slow{namespace=\"$namespace\"})","legendFormat":"{{check}}: slow","refId":"A"},{"expr":"max by (check) (starling_check_unreliable{namespace=\"$namespace\"})","legendFormat":"{{check}}: unreliable","refId":"B"}],"title":"Slow and unreliable checks","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":28},"id":17,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"min by (check) (starling_check_day_availability_ratio{namespace=\"$namespace\"})","legendFormat":"{{check}}: day","refId":"A"},{"expr":"min by (check) (starling_check_month_availability_ratio{namespace=\"$namespace\"})","legendFormat":"{{check}}: month","refId":"B"},{"expr":"min by (check) (starling_check_year_availability_ratio{namespace=\"$namespace\"})","legendFormat":"{{check}}: year","refId":"C"}],"title":"Availability of checks","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":28},"id":18,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (check) (starling_check_day_duration_seconds{namespace=\"$namespace\"})","legendFormat":"{{check}}: day","refId":"A"},{"expr":"max by (check) (starling_check_month_duration_seconds{namespace=\"$namespace\"})","legendFormat":"{{check}}: month","refId":"B"},{"expr":"max by (check) (starling_check_year_duration_seconds{namespace=\"$namespace\"})","legendFormat":"{{check}}: year","refId":"C"}],"title":"Mean duration of checks","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":36},"id":19,"panels":[],"title":"Traffic and pressure","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"Bps"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":37},"id":20,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (node, disk_io_direction) (rate(system_disk_io_bytes_total{namespace=\"$namespace\",node=~\"$machine\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}} {{disk_io_direction}}","refId":"A"}],"title":"Disk traffic","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"Bps"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":37},"id":21,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (node, network_io_direction) (rate(system_network_io_bytes_total{namespace=\"$namespace\",node=~\"$machine\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}} {{network_io_direction}}","refId":"A"}],"title":"Network traffic","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"Share of time in which some tasks waited for the resource","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":37},"id":22,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (node) (rate(starling_pressure_cpu_some_seconds_total{namespace=\"$namespace\",node=~\"$machine\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}} CPU","refId":"A"},{"expr":"max by (node) (rate(starling_pressure_memory_some_seconds_total{namespace=\"$namespace\",node=~\"$machine\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}} memory","refId":"B"},{"expr":"max by (node) (rate(starling_pressure_io_some_seconds_total{namespace=\"$namespace\",node=~\"$machine\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}} disk","refId":"C"}],"title":"Pressure","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":45},"id":23,"panels":[],"title":"Links between the machines","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":46},"id":24,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (node) (starling_network_loss_ratio{namespace=\"$namespace\",node=~\"$machine\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}}","refId":"A"}],"title":"Loss by machine","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":46},"id":25,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (node) (starling_network_round_trip_seconds{namespace=\"$namespace\",node=~\"$machine\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{node}}","refId":"A"}],"title":"Round trip by machine","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":54},"id":26,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"avg by (zone, starling_peer_zone) (starling_network_zone_loss_ratio{namespace=\"$namespace\",node=~\"$machine\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{zone}} to {{starling_peer_zone}}","refId":"A"}],"title":"Loss between zones","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":54},"id":27,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"avg by (zone, starling_peer_zone) (starling_network_zone_round_trip_seconds{namespace=\"$namespace\",node=~\"$machine\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))","legendFormat":"{{zone}} to {{starling_peer_zone}}","refId":"A"}],"title":"Round trip between zones","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":62},"id":28,"panels":[],"title":"Findings over time","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"Omitted findings are only in /metrics/network","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":24,"x":0,"y":63},"id":29,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"count by (severity) (max by (id, problem, severity) (starling_finding{namespace=\"$namespace\",node=~\"$machine\",quiet=\"false\"}))","legendFormat":"{{severity}}","refId":"A"},{"expr":"max(starling_findings_omitted{namespace=\"$namespace\"})","legendFormat":"omitted","refId":"B"}],"title":"Number of findings","transparent":false,"type":"timeseries"}],"refresh":"30s","schemaVersion":42,"tags":["starling"],"templating":{"list":[{"allowCustomValue":true,"auto":false,"auto_count":30,"auto_min":"10s","includeAll":false,"label":"Prometheus","multi":false,"name":"datasource","query":"prometheus","skipUrlSync":false,"type":"datasource"},{"allowCustomValue":true,"auto":false,"auto_count":30,"auto_min":"10s","current":{"text":"starling","value":"starling"},"datasource":{"type":"prometheus","uid":"${datasource}"},"includeAll":false,"label":"Namespace","multi":false,"name":"namespace","query":"label_values(starling_node_info, namespace)","refresh":2,"skipUrlSync":false,"sort":1,"type":"query"},{"allValue":".*","allowCustomValue":true,"auto":false,"auto_count":30,"auto_min":"10s","current":{"text":"All","value":"$__all"},"datasource":{"type":"prometheus","uid":"${datasource}"},"includeAll":true,"label":"Zone","multi":true,"name":"zone","query":"label_values(starling_node_info{namespace=\"$namespace\"}, zone)","refresh":2,"skipUrlSync":false,"sort":1,"type":"query"},{"allValue":".*","allowCustomValue":true,"auto":false,"auto_count":30,"auto_min":"10s","current":{"text":"All","value":"$__all"},"datasource":{"type":"prometheus","uid":"${datasource}"},"includeAll":true,"label":"Machine","multi":true,"name":"machine","query":"label_values(starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}, node)","refresh":2,"skipUrlSync":false,"sort":1,"type":"query"}]},"time":{"from":"now-1h","to":"now"},"timezone":"browser","title":"Starling (starling/starling)","uid":"starling-d9da71e83e35acf8"}
  starling-internals.json: |
    {"annotations":{},"editable":true,"fiscalYearStartMonth":0,"graphTooltip":1,"links":[{"asDropdown":false,"icon":"","includeVars":false,"keepTime":true,"placement":"inControlsMenu","tags":["starling"],"targetBlank":false,"title":"Starling","tooltip":"","type":"dashboards"}],"panels":[{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":0},"id":1,"panels":[],"title":"Network","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"As seen by the node that knows most","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":1},"id":2,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (state) (starling_members{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"{{state}}","refId":"A"}],"title":"Nodes by state","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"A healthy network has one view","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":1},"id":3,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max(starling_views{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"different views","refId":"A"},{"expr":"min(starling_view_agreeing_nodes{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"nodes that agree with the most isolated one","refId":"B"},{"expr":"max(starling_view_nodes{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"nodes compared","refId":"C"}],"title":"Agreement","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":1},"id":4,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (state) (increase(starling_member_changes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{state}}","refId":"A"},{"expr":"sum(increase(starling_members_forgotten_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"forgotten","refId":"B"}],"title":"Changes of state","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":9},"id":5,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"histogram_quantile(0.5, sum by (le) (rate(starling_record_age_seconds_bucket{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval])))","legendFormat":"p50","refId":"A"},{"expr":"histogram_quantile(0.99, sum by (le) (rate(starling_record_age_seconds_bucket{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval])))","legendFormat":"p99","refId":"B"}],"title":"Age of records on arrival","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":9},"id":6,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum(rate(starling_record_hops_sum{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval])) / sum(rate(starling_record_hops_count{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"mean","refId":"A"}],"title":"Hops of records","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"Increases above 1,000 nodes","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":9},"id":7,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max(starling_sample_interval_seconds{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"interval","refId":"A"}],"title":"Sample interval","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":17},"id":8,"panels":[],"title":"Services and sites, from the scrape of each node","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":18},"id":9,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"topk(10, sum by (service_name) (starling_service_cpu_cores{namespace=\"$namespace\",pod=~\"$pod\"}))","legendFormat":"{{service_name}}","refId":"A"}],"title":"CPUs in use, by service","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"bytes"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":18},"id":10,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"topk(10, sum by (service_name) (starling_service_memory_bytes{namespace=\"$namespace\",pod=~\"$pod\"}))","legendFormat":"{{service_name}}","refId":"A"}],"title":"Memory in use, by service","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"reqps"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":18},"id":11,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (site) (rate(starling_site_requests_total{namespace=\"$namespace\",pod=~\"$pod\"}[5m]))","legendFormat":"{{site}}","refId":"A"},{"expr":"sum by (site) (rate(starling_site_failed_requests_total{namespace=\"$namespace\",pod=~\"$pod\"}[5m]))","legendFormat":"{{site}}: failed","refId":"B"},{"expr":"sum by (site) (rate(starling_site_slow_requests_total{namespace=\"$namespace\",pod=~\"$pod\"}[5m]))","legendFormat":"{{site}}: slow","refId":"C"}],"title":"Real requests of sites","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":26},"id":12,"panels":[],"title":"Gossip by pod","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":27},"id":13,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (pod) (starling_peers{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"{{pod}}","refId":"A"},{"expr":"sum by (reason) (starling_peers_over_tcp{namespace=\"$namespace\",pod=~\"$pod\"}) > 0","legendFormat":"over TCP: {{reason}}","refId":"B"}],"title":"Peers","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":27},"id":14,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (change) (rate(starling_peer_changes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{change}}","refId":"A"},{"expr":"sum(rate(starling_peers_refused_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"refused","refId":"B"},{"expr":"sum(rate(starling_dial_failures_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"dial failed","refId":"C"}],"title":"Peer changes, refusals and failed dials","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":27},"id":15,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (pod, path) (rate(starling_records_merged_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{pod}} {{path}}","refId":"A"}],"title":"Records merged","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"Copies that the broadcast trees deliver in excess","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":35},"id":16,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (pod) (rate(starling_records_repeated_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{pod}}","refId":"A"}],"title":"Duplicate records","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":35},"id":17,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (reason) (rate(starling_records_refused_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{reason}}","refId":"A"},{"expr":"sum by (kind) (rate(starling_records_unreadable_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"unreadable {{kind}}","refId":"B"}],"title":"Records refused","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":35},"id":18,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (direction, kind) (rate(starling_messages_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{direction}} {{kind}}","refId":"A"}],"title":"Messages","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"Bps"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":43},"id":19,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (pod, direction) (rate(starling_message_bytes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{pod}} {{direction}}","refId":"A"}],"title":"Message bytes","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":43},"id":20,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (kind) (rate(starling_message_records_total{namespace=\"$namespace\",pod=~\"$pod\",direction=\"sent\"}[$__rate_interval])) / sum by (kind) (rate(starling_messages_total{namespace=\"$namespace\",pod=~\"$pod\",direction=\"sent\"}[$__rate_interval]))","legendFormat":"{{kind}}","refId":"A"}],"title":"Records per message","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":43},"id":21,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum(rate(starling_anti_entropy_exchanges_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"exchanges","refId":"A"},{"expr":"sum by (direction) (rate(starling_anti_entropy_records_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"records {{direction}}","refId":"B"}],"title":"Anti-entropy","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":51},"id":22,"panels":[],"title":"Trust","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":52},"id":23,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"starling_certificate_not_after_timestamp_seconds{namespace=\"$namespace\",pod=~\"$pod\"} - time()","legendFormat":"{{pod}}","refId":"A"},{"expr":"(starling_certificate_not_after_timestamp_seconds{namespace=\"$namespace\",pod=~\"$pod\"} - starling_certificate_not_before_timestamp_seconds{namespace=\"$namespace\",pod=~\"$pod\"}) / 5","legendFormat":"{{pod}}: alert threshold","refId":"B"}],"title":"Certificate valid for","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":52},"id":24,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (pod) (increase(starling_credentials_admitted_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{pod}}","refId":"A"}],"title":"Credentials admitted","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":52},"id":25,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum(increase(starling_equivocations_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"equivocation","refId":"A"},{"expr":"sum(increase(starling_leaf_reuses_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"leaf reused","refId":"B"},{"expr":"sum(increase(starling_identity_conflicts_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"identity conflict","refId":"C"}],"title":"Misused identities","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":60},"id":26,"panels":[],"title":"Gateway","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"The designated node, and those that open pages show","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":61},"id":27,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"starling_gateway_target_up{namespace=\"$namespace\",pod=~\"$pod\"}","legendFormat":"{{pod}} {{target}}","refId":"A"}],"title":"Reachable targets","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":61},"id":28,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"starling_gateway_streams{namespace=\"$namespace\",pod=~\"$pod\"}","legendFormat":"{{pod}}","refId":"A"}],"title":"Open pages","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":61},"id":29,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (status) (rate(starling_gateway_requests_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{status}}","refId":"A"},{"expr":"sum by (target) (rate(starling_gateway_upstream_losses_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"lost: {{target}}","refId":"B"}],"title":"Requests and lost streams","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":69},"id":30,"panels":[],"title":"Processes","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"bytes"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":70},"id":31,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"process_resident_memory_bytes{namespace=\"$namespace\",pod=~\"$pod\",id=\"\"}","legendFormat":"{{pod}}","refId":"A"}],"title":"Memory","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":70},"id":32,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"rate(process_cpu_seconds_total{namespace=\"$namespace\",pod=~\"$pod\",id=\"\"}[$__rate_interval])","legendFormat":"{{pod}}","refId":"A"}],"title":"CPU","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":70},"id":33,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"nodejs_eventloop_lag_p99_seconds{namespace=\"$namespace\",pod=~\"$pod\",id=\"\"}","legendFormat":"{{pod}}","refId":"A"}],"title":"Event loop lag","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"Above 1, a node is overloaded: it measures less often and detects dead nodes later. With fewer than 13 or more than 500 machines, the value stays at 1 even under overload","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":78},"id":34,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"starling_slowdown_factor{namespace=\"$namespace\",pod=~\"$pod\"}","legendFormat":"{{pod}}","refId":"A"}],"title":"Slowdown","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":78},"id":35,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (pod, limit) (increase(starling_limits_reached_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{pod}} {{limit}}","refId":"A"},{"expr":"sum by (pod) (increase(starling_log_lines_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{pod}} log lines dropped","refId":"B"}],"title":"Limits reached","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":78},"id":36,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"starling_api_streams{namespace=\"$namespace\",pod=~\"$pod\"}","legendFormat":"{{pod}}","refId":"A"}],"title":"API streams","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":86},"id":37,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"count by (version) (starling_build_info{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"{{version}}","refId":"A"}],"title":"Versions","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"description":"How far the clock of each node is ahead of the others","fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":86},"id":38,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"starling_clock_offset_seconds{namespace=\"$namespace\",pod=~\"$pod\"}","legendFormat":"{{pod}}","refId":"A"}],"title":"Clock offset","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":94},"id":39,"panels":[],"title":"Transport","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":95},"id":40,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (phase) (starling_transport_connections{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"{{phase}}","refId":"A"}],"title":"Transport connections","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"pps"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":95},"id":41,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (direction) (rate(starling_transport_packets_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{direction}}","refId":"A"},{"expr":"sum by (reason) (rate(starling_transport_packets_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"dropped: {{reason}}","refId":"B"},{"expr":"sum(rate(starling_transport_retries_sent_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"address validation (Retry)","refId":"C"},{"expr":"sum by (reason) (rate(starling_transport_connections_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"TCP dropped: {{reason}}","refId":"D"}],"title":"Packets","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"Bps"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":95},"id":42,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (pod, direction) (rate(starling_transport_bytes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{pod}} {{direction}}","refId":"A"}],"title":"Packet bytes","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":103},"id":43,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (direction) (rate(starling_transport_connections_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{direction}}","refId":"A"},{"expr":"sum by (result) (rate(starling_transport_handshakes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"handshake {{result}}","refId":"B"},{"expr":"sum(rate(starling_transport_handshakes_late_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"handshake timed out","refId":"C"},{"expr":"sum by (reason) (rate(starling_transport_peers_refused_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"certificate refused: {{reason}}","refId":"D"},{"expr":"sum(rate(starling_transport_handshakes_displaced_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"handshake evicted","refId":"E"}],"title":"New connections and handshakes","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":103},"id":44,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (reason) (rate(starling_transport_datagrams_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"dropped: {{reason}}","refId":"A"},{"expr":"sum by (failure) (rate(starling_transport_failures_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{failure}}","refId":"B"}],"title":"Dropped datagrams and failures","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"bytes"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":103},"id":45,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"min(starling_transport_receive_buffer_bytes{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"smallest","refId":"A"}],"title":"Socket receive buffer","transparent":false,"type":"timeseries"},{"collapsed":false,"gridPos":{"h":1,"w":24,"x":0,"y":111},"id":46,"panels":[],"title":"Sources and notifications","type":"row"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":112},"id":47,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"count by (kind) (starling_source_success{namespace=\"$namespace\",pod=~\"$pod\"} == 0)","legendFormat":"{{kind}}","refId":"A"}],"title":"Sources of metrics that fail","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":8,"y":112},"id":48,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (kind) (starling_source_duration_seconds{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"{{kind}}","refId":"A"}],"title":"Slowest source of metrics","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":16,"y":112},"id":49,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"max by (reason) (starling_gaps{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"{{reason}}","refId":"A"},{"expr":"max by (reason) (starling_gaps_failing{namespace=\"$namespace\",pod=~\"$pod\"})","legendFormat":"{{reason}}: needs attention","refId":"B"}],"title":"What is not watched, on the machine with the most gaps","transparent":false,"type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"custom":{"axisSoftMin":0},"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":8,"x":0,"y":120},"id":50,"options":{"legend":{"calcs":[],"displayMode":"list","placement":"bottom","showLegend":false},"tooltip":{"mode":"single","sort":"asc"}},"repeatDirection":"h","targets":[{"expr":"sum by (sink) (increase(starling_notifications_failed_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{sink}}: failed","refId":"A"},{"expr":"sum by (sink) (increase(starling_notifications_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))","legendFormat":"{{sink}}: dropped","refId":"B"}],"title":"Notifications that failed","transparent":false,"type":"timeseries"}],"refresh":"30s","schemaVersion":42,"tags":["starling"],"templating":{"list":[{"allowCustomValue":true,"auto":false,"auto_count":30,"auto_min":"10s","includeAll":false,"label":"Prometheus","multi":false,"name":"datasource","query":"prometheus","skipUrlSync":false,"type":"datasource"},{"allowCustomValue":true,"auto":false,"auto_count":30,"auto_min":"10s","current":{"text":"starling","value":"starling"},"datasource":{"type":"prometheus","uid":"${datasource}"},"includeAll":false,"label":"Namespace","multi":false,"name":"namespace","query":"label_values(starling_node_info, namespace)","refresh":2,"skipUrlSync":false,"sort":1,"type":"query"},{"allValue":".*","allowCustomValue":true,"auto":false,"auto_count":30,"auto_min":"10s","current":{"text":"All","value":"$__all"},"datasource":{"type":"prometheus","uid":"${datasource}"},"includeAll":true,"label":"Pod","multi":true,"name":"pod","query":"label_values(starling_build_info{namespace=\"$namespace\"}, pod)","refresh":2,"skipUrlSync":false,"sort":1,"type":"query"}]},"time":{"from":"now-1h","to":"now"},"timezone":"browser","title":"Starling internals (starling/starling)","uid":"starling-internals-d9da71e83e35acf8"}
