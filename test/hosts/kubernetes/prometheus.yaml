# The Prometheus that kind.sh starts. support/prometheus.ts asks it at the Service monitoring/prometheus, and
# values-production.yaml admits scrapes from the namespace monitoring.
apiVersion: v1
kind: Namespace
metadata:
  name: monitoring
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: prometheus
  namespace: monitoring
---
# The built-in role `view` lets Prometheus discover pods, Services and their endpoints.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: prometheus-view
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: view
subjects:
  - kind: ServiceAccount
    name: prometheus
    namespace: monitoring
---
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata:
  name: starling-test
  namespace: monitoring
spec:
  serviceAccountName: prometheus
  scrapeInterval: 5s
  evaluationInterval: 5s
  # An empty selector matches everything, and an absent selector matches nothing or only this namespace.
  podMonitorNamespaceSelector: {}
  podMonitorSelector: {}
  ruleNamespaceSelector: {}
  ruleSelector: {}
  serviceMonitorNamespaceSelector: {}
  serviceMonitorSelector: {}
  containers:
    # The reloader can miss a change of the configuration, and by default reads the file again only after 3 minutes.
    # The flag is part of the command, because `args` would replace the arguments that the operator sets.
    - name: config-reloader
      command: [/bin/prometheus-config-reloader, --watch-interval=5s]
---
apiVersion: v1
kind: Service
metadata:
  name: prometheus
  namespace: monitoring
spec:
  selector:
    prometheus: starling-test
  ports:
    - name: web
      port: 9090
