{{- if and .Values.rbac.create (include "starling.readsMachine" .) }}
{{- /* Nodes are objects of the cluster. The dot separates release a-b in namespace c from a in b-c: names of namespaces have no dots. */ -}}
{{- $name := printf "%s.%s-machines" (include "starling.namespace" .) (include "starling.fullname" .) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "starling.clusterMetadata" (list . "node" $name) | nindent 2 }}
rules:
  # Zone and pool of the own machine. Three nodes also watch which machines exist, are being removed or are not ready.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get{{ if include "starling.watchesMachines" . }}, list, watch{{ end }}]
  {{- if include "starling.probes" . }}
  # The probe of the API server. Its own addresses tell a broken Service from a dead API server.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames: [kubernetes]
    verbs: [get]
  {{- end }}
  {{- if include "starling.watchesMachines" . }}
  # Whether the kubelet of a silent machine still runs, and whether the control plane writes and schedules.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
  {{- end }}
  {{- if include "starling.watchesEntrances" . }}
  # Which controller serves an Ingress.
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [list, watch]
  {{- end }}
  {{- if not .Values.rbac.limitToWorkloadNamespaces }}
  {{- if include "starling.watchesWorkloads" . }}
  # The labels by which routes and silences select namespaces.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  {{- end }}
  {{- with include "starling.applicationRules" . | trim }}{{ nindent 2 . }}{{ end }}
  {{- end }}
  {{- if include "starling.hasMountHelper" . }}
  # The claim of each volume that is mounted on the own machine.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "starling.clusterMetadata" (list . "node" $name) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ include "starling.serviceAccountName" . | quote }}
    namespace: {{ include "starling.namespace" . | quote }}
{{- end }}
{{- if and .Values.rbac.create (include "starling.watchesMachines" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "starling.metadata" (list . "node" "-machines") | nindent 2 }}
rules:
  # On how many machines a node should run.
  - apiGroups: [apps]
    resources: [daemonsets]
    resourceNames: [{{ include "starling.fullname" . | quote }}]
    verbs: [get, list, watch]
  # On which ones, and why it does not. A role cannot be restricted to a label.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "starling.metadata" (list . "node" "-machines") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "{{ include "starling.fullname" . }}-machines"
subjects:
  - kind: ServiceAccount
    name: {{ include "starling.serviceAccountName" . | quote }}
    namespace: {{ include "starling.namespace" . | quote }}
{{- end }}
