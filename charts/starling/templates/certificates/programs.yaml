{{- if .Values.programs }}
{{- /* What a program of another namespace needs to join. services/network/src/library/pod-release.ts follows the ConfigMap, and finds it by the name of the release. */ -}}
{{- $full := include "starling.fullname" . }}
{{- $name := printf "%s-programs" .Release.Name }}
{{- $c := .Values.certificates }}
{{- $anchors := list }}
{{- if include "starling.authority" . }}
{{- range $c.ca.roots }}{{ $anchors = append $anchors (printf "%s-anchor-%s" $full .) }}{{ end }}
{{- end }}
{{- $trustMaps := compact (list (empty $c.trust.bundle | ternary "" (printf "%s-trust" $full)) $c.trust.configMap) }}
{{- $options := dict
  "cluster" .Values.networkName
  "listen" (printf "%s:9740" .Values.node.listenAddress)
  "seeds" (list (printf "%s.:9740" (include "starling.host" (list . "-gossip"))))
  "operatorKeys" (default list .Values.node.operatorKeys) }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- set (include "starling.metadata" (list . "certificates" "") | fromYaml) "name" $name | toYaml | nindent 2 }}
data:
  starling.json: {{ dict
    "options" $options
    "issuer" (include "starling.issuer" . | fromYaml)
    "durationS" (include "starling.certificateDuration" . | include "starling.seconds" | int64)
    "commonName" (default "" $c.commonName)
    "anchors" $anchors
    "trustMaps" $trustMaps | toJson | quote }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "starling.metadata" (list . "certificates" "-programs") | nindent 2 }}
rules:
  - apiGroups: [cert-manager.io]
    resources: [certificaterequests]
    verbs: [create, get, list, delete]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: {{ prepend $trustMaps $name | toJson }}
    verbs: [get, watch]
  {{- with $anchors }}
  # An anchor has the certificate of a root, and no key that anybody accepts.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ toJson . }}
    verbs: [get]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "starling.metadata" (list . "certificates" "-programs") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "{{ $full }}-programs"
subjects:
  {{- range .Values.programs }}
  - kind: ServiceAccount
    namespace: {{ splitList "/" . | first | quote }}
    name: {{ splitList "/" . | last | quote }}
  {{- end }}
{{- end }}
{{- end }}
