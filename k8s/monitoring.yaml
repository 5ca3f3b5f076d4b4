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
    app.kubernetes.io/version: 0.2.0
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "starling"
      app.kubernetes.io/instance: "starling"
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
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
    app.kubernetes.io/version: 0.2.0
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "starling"
      app.kubernetes.io/instance: "starling"
      app.kubernetes.io/component: node
  podMetricsEndpoints:
    - port: metrics
      path: /metrics/network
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
    app.kubernetes.io/version: 0.2.0
spec:
  groups:
    - name: "starling.starling"
      rules:
        - record: starling:target_node:timestamp
          expr: "topk by (namespace, pod) (1,\n  max by (namespace, pod, id, zone) (\n    label_replace(timestamp(starling_node_info{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}), \"zone\", \"$1\", \"topology_kubernetes_io_zone\", \"(.+)\")\n    and on (namespace, pod) starling_build_info{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"})\n  or last_over_time(starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}[1d]) and on (namespace, pod) up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"})"
        - alert: StarlingFinding
          expr: "max by (namespace, node, cause, problem, severity, summary) (\n  starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",quiet=\"false\",cause!~\"missing|filesystem-full|memory-used|cut-off\"}\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"key-shared\"} and on () ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingIdentityMisused\"})\n  unless (starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"certificate-expiring\"} and on (namespace, id) (\n    starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n    and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingCertificateExpires\",alertstate=\"firing\"})))"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.summary }} ({{ $labels.problem }})"
            description: "The page and `starling status` show the values behind it, and since when it has lasted."
        - alert: StarlingMachineMissing
          expr: "max by (namespace, node) (\n  (\n    starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"missing\"} unless on (namespace, id) starling_node_up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} == 1\n    or starling_node_state{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",state=\"failed\"} == 1\n      unless on (namespace, pod) starling_findings_omitted{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n      unless on (namespace, node) starling_node_up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} == 1\n      unless on () starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"zone-unreachable\"}\n  ) unless on (namespace, id) (\n    starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",problem=\"missing\",quiet=\"true\"}\n    or starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=~\"certificate-expired|crash-loop\"}\n    or starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"}\n      and on (namespace, pod) ALERTS{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",alertname=\"StarlingNodeIsolated\"}))"
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.node }} is missing"
            description: "The other nodes no longer receive records of it. It stopped, or lost its network."
        - alert: StarlingFileSystemFull
          expr: "max by (namespace, node, severity, system_filesystem_mountpoint) (label_replace(starling_node_condition{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",condition=~\"filesystem-full:.*\"}, \"system_filesystem_mountpoint\", \"$1\", \"condition\", \"filesystem-full:(.*)\")) unless on (namespace, node, system_filesystem_mountpoint) label_replace(starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"filesystem-full\",quiet=\"true\"}, \"system_filesystem_mountpoint\", \"$1\", \"problem\", \"filesystem-full:(.*)\")"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.system_filesystem_mountpoint }} on {{ $labels.node }} is full, or nearly"
            description: "Delete files, or enlarge the file system."
        - alert: StarlingMemoryShort
          expr: "max by (namespace, node, severity) (starling_node_condition{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",condition=\"memory-used\"}) unless on (namespace, node) starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"memory-used\",quiet=\"true\"}"
          for: 1m
          labels:
            severity: '{{ $labels.severity }}'
          annotations:
            summary: "{{ $labels.node }} is short of memory"
            description: "The kernel may soon end processes. Caches that it can free do not count as used."
        - alert: StarlingPodSilent
          expr: "up{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} == 0 unless on (namespace, pod) (\n  starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} and on (namespace, id) (\n    starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",problem=~\"missing|silent|shut-down|crash-loop\"}\n    or starling_node_state{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",state=\"failed\"} == 1)\n  or starling:target_node:timestamp{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\"} and on (namespace, zone)\n    label_replace(starling_finding{namespace=\"starling\",pod=~\"starling-([0-9]+|[a-z0-9]{5}|network|ui-.*)\",cause=\"zone-unreachable\"},\n      \"zone\", \"$1\", \"problem\", \"zone-unreachable:(.*)\"))"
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
            description: "It is cut off, or all other nodes are down. Its log has the reason, often a certificate or a network policy."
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
    app.kubernetes.io/version: 0.2.0
    grafana_dashboard: "1"
data:
  starling.json: |
    {
      "title": "Starling (starling/starling)",
      "uid": "starling-d9da71e83e35acf8",
      "tags": ["starling"],
      "schemaVersion": 39,
      "editable": true,
      "refresh": "10s",
      "time": {
        "from": "now-1h",
        "to": "now"
      },
      "timezone": "",
      "graphTooltip": 1,
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Prometheus",
            "type": "datasource",
            "query": "prometheus"
          },
          {
            "name": "namespace",
        "current": {"text": "starling", "value": "starling"},
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": {
              "query": "label_values(starling_node_info, namespace)",
              "refId": "namespace"
            },
            "definition": "label_values(starling_node_info, namespace)",
            "refresh": 2,
            "sort": 1,
            "label": "Namespace"
          },
          {
            "name": "pod",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": {
              "query": "label_values(starling_build_info{namespace=\"$namespace\"}, pod)",
              "refId": "pod"
            },
            "definition": "label_values(starling_build_info{namespace=\"$namespace\"}, pod)",
            "refresh": 2,
            "sort": 1,
            "label": "Pod",
            "multi": true,
            "includeAll": true,
            "allValue": ".*",
            "current": {
              "text": "All",
              "value": "$__all"
            }
          },
          {
            "name": "zone",
            "type": "query",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": {
              "query": "label_values(starling_node_info{namespace=\"$namespace\"}, zone)",
              "refId": "zone"
            },
            "definition": "label_values(starling_node_info{namespace=\"$namespace\"}, zone)",
            "refresh": 2,
            "sort": 1,
            "label": "Zone",
            "multi": true,
            "includeAll": true,
            "allValue": ".*",
            "current": {
              "text": "All",
              "value": "$__all"
            }
          }
        ]
      },
      "panels": [
        {
          "id": 56,
          "type": "row",
          "title": "Problems",
          "collapsed": false,
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 0
          },
          "panels": []
        },
        {
          "id": 57,
          "type": "table",
          "title": "Findings",
          "description": "Quiet and silenced ones raise no alert",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 1
          },
          "fieldConfig": {
            "defaults": {
              "noValue": "None"
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (severity, summary, problem, quiet) (starling_finding{namespace=\"$namespace\"})",
              "instant": true,
              "format": "table"
            }
          ],
          "transformations": [
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true,
                  "Value": true
                }
              }
            }
          ]
        },
        {
          "id": 58,
          "type": "table",
          "title": "Machines that do not report",
          "description": "Needs a scrape of /metrics/network",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 12,
            "y": 1
          },
          "fieldConfig": {
            "defaults": {
              "noValue": "None"
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (node, state) (starling_node_state{namespace=\"$namespace\",state!=\"alive\"}) == 1",
              "instant": true,
              "format": "table"
            }
          ],
          "transformations": [
            {
              "id": "organize",
              "options": {
                "excludeByName": {
                  "Time": true,
                  "Value": true
                }
              }
            }
          ]
        },
        {
          "id": 59,
          "type": "timeseries",
          "title": "Number of findings",
          "description": "Omitted ones are only in /metrics/network",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 6,
            "x": 18,
            "y": 1
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count by (severity) (max by (id, problem, severity) (starling_finding{namespace=\"$namespace\",quiet=\"false\"}))",
              "legendFormat": "{{severity}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max(starling_findings_omitted{namespace=\"$namespace\"})",
              "legendFormat": "omitted"
            }
          ]
        },
        {
          "id": 41,
          "type": "row",
          "title": "Machines",
          "collapsed": false,
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 9
          },
          "panels": []
        },
        {
          "id": 42,
          "type": "timeseries",
          "title": "CPU utilization",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 10
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node) (system_cpu_utilization_ratio{namespace=\"$namespace\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}}"
            }
          ]
        },
        {
          "id": 43,
          "type": "timeseries",
          "title": "Memory utilization",
          "description": "Without caches that the kernel can free",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 10
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node) (system_memory_utilization_ratio{namespace=\"$namespace\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}}"
            }
          ]
        },
        {
          "id": 44,
          "type": "timeseries",
          "title": "File systems",
          "description": "Used space",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 10
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node, system_filesystem_mountpoint) (system_filesystem_utilization_ratio{namespace=\"$namespace\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}} {{system_filesystem_mountpoint}}"
            }
          ]
        },
        {
          "id": 45,
          "type": "timeseries",
          "title": "Disk traffic",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 18
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node, disk_io_direction) (rate(system_disk_io_bytes_total{namespace=\"$namespace\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}} {{disk_io_direction}}"
            }
          ]
        },
        {
          "id": 46,
          "type": "timeseries",
          "title": "Network traffic",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 18
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node, network_io_direction) (rate(system_network_io_bytes_total{namespace=\"$namespace\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}} {{network_io_direction}}"
            }
          ]
        },
        {
          "id": 47,
          "type": "timeseries",
          "title": "Pressure",
          "description": "Share of time in which some tasks waited for the resource",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 18
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node) (rate(starling_pressure_cpu_some_seconds_total{namespace=\"$namespace\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}} CPU"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node) (rate(starling_pressure_memory_some_seconds_total{namespace=\"$namespace\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}} memory"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node) (rate(starling_pressure_io_some_seconds_total{namespace=\"$namespace\"}[5m]) * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}} disk"
            }
          ]
        },
        {
          "id": 1,
          "type": "row",
          "title": "Network",
          "collapsed": false,
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 26
          },
          "panels": []
        },
        {
          "id": 2,
          "type": "timeseries",
          "title": "Nodes by state",
          "description": "As seen by the node that knows most",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 27
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (state) (starling_members{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "{{state}}"
            }
          ]
        },
        {
          "id": 3,
          "type": "timeseries",
          "title": "Agreement",
          "description": "A healthy network has one view",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 27
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max(starling_views{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "different views"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "min(starling_view_agreeing_nodes{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "nodes that agree with the most isolated one"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max(starling_view_nodes{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "nodes compared"
            }
          ]
        },
        {
          "id": 4,
          "type": "timeseries",
          "title": "Changes of state",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 27
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (state) (increase(starling_member_changes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{state}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(increase(starling_members_forgotten_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "forgotten"
            }
          ]
        },
        {
          "id": 5,
          "type": "timeseries",
          "title": "Age of records on arrival",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 35
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.5, sum by (le) (rate(starling_record_age_seconds_bucket{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval])))",
              "legendFormat": "p50"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "histogram_quantile(0.99, sum by (le) (rate(starling_record_age_seconds_bucket{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval])))",
              "legendFormat": "p99"
            }
          ]
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Hops of records",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 35
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(starling_record_hops_sum{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval])) / sum(rate(starling_record_hops_count{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "mean"
            }
          ]
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Sample interval",
          "description": "Increases above 1,000 nodes",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 35
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max(starling_sample_interval_seconds{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "interval"
            }
          ]
        },
        {
          "id": 8,
          "type": "row",
          "title": "Gossip by pod",
          "collapsed": false,
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 43
          },
          "panels": []
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "Peers",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 44
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (pod) (starling_peers{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "{{pod}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (reason) (starling_peers_over_tcp{namespace=\"$namespace\",pod=~\"$pod\"}) > 0",
              "legendFormat": "over TCP: {{reason}}"
            }
          ]
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Peer changes, refusals and failed dials",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 44
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (change) (rate(starling_peer_changes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{change}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(starling_peers_refused_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "refused"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(starling_dial_failures_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "dial failed"
            }
          ]
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Records merged",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 44
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (pod, path) (rate(starling_records_merged_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{pod}} {{path}}"
            }
          ]
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Duplicate records",
          "description": "Copies that the broadcast trees deliver in excess",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 52
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (pod) (rate(starling_records_repeated_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Records refused",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 52
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (reason) (rate(starling_records_refused_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{reason}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (kind) (rate(starling_records_unreadable_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "unreadable {{kind}}"
            }
          ]
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Messages",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 52
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (direction, kind) (rate(starling_messages_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{direction}} {{kind}}"
            }
          ]
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "Message bytes",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 60
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (pod, direction) (rate(starling_message_bytes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{pod}} {{direction}}"
            }
          ]
        },
        {
          "id": 16,
          "type": "timeseries",
          "title": "Records per message",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 60
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (kind) (rate(starling_message_records_total{namespace=\"$namespace\",pod=~\"$pod\",direction=\"sent\"}[$__rate_interval])) / sum by (kind) (rate(starling_messages_total{namespace=\"$namespace\",pod=~\"$pod\",direction=\"sent\"}[$__rate_interval]))",
              "legendFormat": "{{kind}}"
            }
          ]
        },
        {
          "id": 17,
          "type": "timeseries",
          "title": "Anti-entropy",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 60
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(starling_anti_entropy_exchanges_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "exchanges"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (direction) (rate(starling_anti_entropy_records_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "records {{direction}}"
            }
          ]
        },
        {
          "id": 18,
          "type": "row",
          "title": "Trust",
          "collapsed": false,
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 68
          },
          "panels": []
        },
        {
          "id": 19,
          "type": "timeseries",
          "title": "Certificate valid for",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 69
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "starling_certificate_not_after_timestamp_seconds{namespace=\"$namespace\",pod=~\"$pod\"} - time()",
              "legendFormat": "{{pod}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "(starling_certificate_not_after_timestamp_seconds{namespace=\"$namespace\",pod=~\"$pod\"} - starling_certificate_not_before_timestamp_seconds{namespace=\"$namespace\",pod=~\"$pod\"}) / 5",
              "legendFormat": "{{pod}}: alert threshold"
            }
          ]
        },
        {
          "id": 20,
          "type": "timeseries",
          "title": "Credentials admitted",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 69
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (pod) (increase(starling_credentials_admitted_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 21,
          "type": "timeseries",
          "title": "Misused identities",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 69
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(increase(starling_equivocations_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "equivocation"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(increase(starling_leaf_reuses_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "leaf reused"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(increase(starling_identity_conflicts_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "identity conflict"
            }
          ]
        },
        {
          "id": 22,
          "type": "row",
          "title": "Visualizer",
          "collapsed": false,
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 77
          },
          "panels": []
        },
        {
          "id": 23,
          "type": "timeseries",
          "title": "Reachable targets",
          "description": "The designated node, and those that open pages show",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 78
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "starling_gateway_target_up{namespace=\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "{{pod}} {{target}}"
            }
          ]
        },
        {
          "id": 24,
          "type": "timeseries",
          "title": "Open pages",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 78
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "starling_gateway_streams{namespace=\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 25,
          "type": "timeseries",
          "title": "Requests and lost streams",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 78
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (status) (rate(starling_gateway_requests_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{status}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (target) (rate(starling_gateway_upstream_losses_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "lost: {{target}}"
            }
          ]
        },
        {
          "id": 26,
          "type": "row",
          "title": "Processes",
          "collapsed": false,
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 86
          },
          "panels": []
        },
        {
          "id": 27,
          "type": "timeseries",
          "title": "Memory",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 87
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "process_resident_memory_bytes{namespace=\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 28,
          "type": "timeseries",
          "title": "Processor",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 87
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "rate(process_cpu_seconds_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval])",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 29,
          "type": "timeseries",
          "title": "Event loop lag",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 87
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "nodejs_eventloop_lag_p99_seconds{namespace=\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 30,
          "type": "timeseries",
          "title": "Limits reached",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 95
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (pod, limit) (increase(starling_limits_reached_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{pod}} {{limit}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (pod) (increase(starling_log_lines_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{pod}} log lines dropped"
            }
          ]
        },
        {
          "id": 32,
          "type": "timeseries",
          "title": "API streams",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 95
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "starling_api_streams{namespace=\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 33,
          "type": "timeseries",
          "title": "Versions",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 95
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count by (version) (starling_build_info{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "{{version}}"
            }
          ]
        },
        {
          "id": 40,
          "type": "timeseries",
          "title": "Clock offset",
          "description": "How far the clock of each node is ahead of the others",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 103
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s"
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "starling_clock_offset_seconds{namespace=\"$namespace\",pod=~\"$pod\"}",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 36,
          "type": "row",
          "title": "Transport",
          "collapsed": false,
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 111
          },
          "panels": []
        },
        {
          "id": 34,
          "type": "timeseries",
          "title": "Transport connections",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 112
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (phase) (starling_transport_connections{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "{{phase}}"
            }
          ]
        },
        {
          "id": 31,
          "type": "timeseries",
          "title": "Packets",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 112
          },
          "fieldConfig": {
            "defaults": {
              "unit": "pps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (direction) (rate(starling_transport_packets_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{direction}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (reason) (rate(starling_transport_packets_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "dropped: {{reason}}"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(starling_transport_retries_sent_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "address validation (Retry)"
            },
            {
              "refId": "D",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (reason) (rate(starling_transport_connections_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "TCP dropped: {{reason}}"
            }
          ]
        },
        {
          "id": 37,
          "type": "timeseries",
          "title": "Packet bytes",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 112
          },
          "fieldConfig": {
            "defaults": {
              "unit": "Bps",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (pod, direction) (rate(starling_transport_bytes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{pod}} {{direction}}"
            }
          ]
        },
        {
          "id": 38,
          "type": "timeseries",
          "title": "New connections and handshakes",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 0,
            "y": 120
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (direction) (rate(starling_transport_connections_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{direction}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (result) (rate(starling_transport_handshakes_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "handshake {{result}}"
            },
            {
              "refId": "C",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(starling_transport_handshakes_late_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "handshake timed out"
            },
            {
              "refId": "D",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (reason) (rate(starling_transport_peers_refused_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "certificate refused: {{reason}}"
            },
            {
              "refId": "E",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum(rate(starling_transport_handshakes_displaced_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "handshake evicted"
            }
          ]
        },
        {
          "id": 39,
          "type": "timeseries",
          "title": "Dropped datagrams and failures",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 8,
            "y": 120
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (reason) (rate(starling_transport_datagrams_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "dropped: {{reason}}"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (failure) (rate(starling_transport_failures_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{failure}}"
            }
          ]
        },
        {
          "id": 35,
          "type": "timeseries",
          "title": "Socket receive buffer",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 8,
            "x": 16,
            "y": 120
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "min(starling_transport_receive_buffer_bytes{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "smallest"
            }
          ]
        },
        {
          "id": 48,
          "type": "timeseries",
          "title": "Sources of metrics that fail",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 128
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "count by (kind) (starling_source_success{namespace=\"$namespace\",pod=~\"$pod\"} == 0)",
              "legendFormat": "{{kind}}"
            }
          ]
        },
        {
          "id": 49,
          "type": "timeseries",
          "title": "Slowest source of metrics",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 128
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (kind) (starling_source_duration_seconds{namespace=\"$namespace\",pod=~\"$pod\"})",
              "legendFormat": "{{kind}}"
            }
          ]
        },
        {
          "id": 50,
          "type": "timeseries",
          "title": "Notifications that failed",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 136
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (sink) (increase(starling_notifications_failed_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{sink}}: failed"
            },
            {
              "refId": "B",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (sink) (increase(starling_notifications_dropped_total{namespace=\"$namespace\",pod=~\"$pod\"}[$__rate_interval]))",
              "legendFormat": "{{sink}}: dropped"
            }
          ]
        },
        {
          "id": 51,
          "type": "row",
          "title": "Links between the machines",
          "collapsed": false,
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 144
          },
          "panels": []
        },
        {
          "id": 52,
          "type": "timeseries",
          "title": "Loss by node",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 145
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node) (starling_network_loss_ratio{namespace=\"$namespace\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}}"
            }
          ]
        },
        {
          "id": 53,
          "type": "timeseries",
          "title": "Round trip by node",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 145
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (zone, node) (starling_network_round_trip_seconds{namespace=\"$namespace\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} {{node}}"
            }
          ]
        },
        {
          "id": 54,
          "type": "timeseries",
          "title": "Loss between zones",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 153
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "avg by (zone, starling_peer_zone) (starling_network_zone_loss_ratio{namespace=\"$namespace\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} to {{starling_peer_zone}}"
            }
          ]
        },
        {
          "id": 55,
          "type": "timeseries",
          "title": "Round trip between zones",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 153
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "avg by (zone, starling_peer_zone) (starling_network_zone_round_trip_seconds{namespace=\"$namespace\"} * on (id) group_left (zone) max by (id, zone) (starling_node_info{namespace=\"$namespace\",zone=~\"$zone\"}))",
              "legendFormat": "{{zone}} to {{starling_peer_zone}}"
            }
          ]
        }
      ]
    }
