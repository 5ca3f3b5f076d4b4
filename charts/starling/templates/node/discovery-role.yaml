{{- $slices := .Values.discovery.endpointSlices }}
{{- if and .Values.rbac.create $slices.enabled }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "starling.metadata" (list . "node" "-discovery") | nindent 2 }}
rules:
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
  {{- if $slices.reasons }}
  # A role cannot be restricted to a label.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
  {{- if eq .Values.node.kind "StatefulSet" }}
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "starling.fullname" . | quote }}]
    verbs: [get, list, watch]
  {{- end }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "starling.metadata" (list . "node" "-discovery") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "{{ include "starling.fullname" . }}-discovery"
subjects:
  - kind: ServiceAccount
    name: {{ include "starling.serviceAccountName" . | quote }}
    namespace: {{ include "starling.namespace" . | quote }}
{{- end }}
