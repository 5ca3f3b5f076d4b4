{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "starling.serviceAccountName" . | quote }}
  namespace: {{ include "starling.namespace" . | quote }}
  labels:
    {{- include "starling.labels" (list . "node") | nindent 4 }}
  {{- with include "starling.annotations" (list . .Values.serviceAccount.annotations) }}{{ nindent 2 . }}{{ end }}
# Only the container that needs the token mounts it.
automountServiceAccountToken: false
{{- end }}
{{- if and .Values.rbac.create (eq .Values.certificates.mode "request") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "starling.metadata" (list . "node" "-certificate-requests") | nindent 2 }}
rules:
  - apiGroups: [cert-manager.io]
    resources: [certificaterequests]
    verbs: [create, get, list, delete]
  {{- with include "starling.anchors" . | fromYamlArray }}
  # After a change of the root, cert-manager issues only the Secrets again that are missing. The anchor has no key that anybody accepts.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ first . | quote }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ toJson . }}
    verbs: [delete]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "starling.metadata" (list . "node" "-certificate-requests") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "{{ include "starling.fullname" . }}-certificate-requests"
subjects:
  - kind: ServiceAccount
    name: {{ include "starling.serviceAccountName" . | quote }}
    namespace: {{ include "starling.namespace" . | quote }}
{{- end }}
