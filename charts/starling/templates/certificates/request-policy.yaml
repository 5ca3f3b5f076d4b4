{{- if and (eq .Values.certificates.mode "request") .Values.certificates.requestPolicy.enabled }}
{{- /* Where approver-policy decides, nobody gets a certificate that no policy allows. An account can use the policies that a Role names. */ -}}
{{- $full := include "starling.fullname" . }}
{{- $nodes := printf "system:serviceaccount:%s:%s" (include "starling.namespace" .) (include "starling.serviceAccountName" .) }}
{{- $uris := printf "spiffe://%s/" .Values.networkName }}
{{- $policies := list (dict
  "name" "nodes" "users" (list $nodes) "issuer" (include "starling.issuer" . | fromYaml) "duration" (include "starling.certificateDuration" .)
  "allowed" (dict "uris" (dict "values" (list (printf "%sleaf/*" $uris))) "usages" (list "digital signature" "server auth" "client auth"))) }}
{{- range $index, $user := include "starling.programUsers" . | fromJsonArray }}
{{- $policies = append $policies (dict
  "name" (printf "program-%d" $index) "users" (list $user) "issuer" (include "starling.issuer" $ | fromYaml) "duration" (include "starling.certificateDuration" $)
  "allowed" (dict "uris" (dict "values" (list (printf "%sprogram/%s.*" $uris (index (splitList ":" $user) 2)))) "usages" (list "digital signature" "server auth" "client auth"))) }}
{{- end }}
{{- if .Values.certificates.issuer.create }}
{{- /* cert-manager requests the certificates of roots, anchors and the visualizer. */ -}}
{{- $policies = append $policies (dict
  "name" "authority" "users" .Values.certificates.admissionPolicy.trustedRequesters "issuer" (dict "name" (printf "%s-*" $full) "kind" "Issuer" "group" "cert-manager.io") "duration" .Values.certificates.ca.duration
  "allowed" (dict "isCA" true "commonName" (dict "value" "*") "dnsNames" (dict "values" (list "anchor.invalid")) "uris" (dict "values" (list (printf "%sgateway/*" $uris)))
    "usages" (list "digital signature" "cert sign" "crl sign" "server auth" "client auth"))) }}
{{- else if .Values.ui.enabled }}
{{- /* cert-manager requests the certificate of the visualizer. */ -}}
{{- $policies = append $policies (dict
  "name" "ui" "users" .Values.certificates.admissionPolicy.trustedRequesters "issuer" (include "starling.issuer" . | fromYaml) "duration" .Values.certificates.secretDuration
  "allowed" (dict "uris" (dict "values" (list (printf "%sgateway/*" $uris))) "usages" (list "digital signature" "server auth" "client auth"))) }}
{{- end }}
{{- range $policy := $policies }}
{{- with $.Values.certificates.commonName }}{{ $_ := merge $policy.allowed (dict "commonName" (dict "value" .)) }}{{ end }}
{{- $name := printf "%s.%s-%s" (include "starling.namespace" $) $full $policy.name }}
---
apiVersion: policy.cert-manager.io/v1alpha1
kind: CertificateRequestPolicy
metadata:
  {{- include "starling.clusterMetadata" (list $ "certificates" $name) | nindent 2 }}
spec:
  allowed:
    {{- toYaml $policy.allowed | nindent 4 }}
  constraints:
    maxDuration: {{ $policy.duration }}
  selector:
    issuerRef:
      {{- toYaml $policy.issuer | nindent 6 }}
    namespace:
      matchNames: [{{ include "starling.namespace" $ | quote }}]
{{- if $.Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "starling.metadata" (list $ "certificates" (printf "-%s-policy" $policy.name)) | nindent 2 }}
rules:
  - apiGroups: [policy.cert-manager.io]
    resources: [certificaterequestpolicies]
    resourceNames: [{{ $name | quote }}]
    verbs: [use]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "starling.metadata" (list $ "certificates" (printf "-%s-policy" $policy.name)) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "{{ $full }}-{{ $policy.name }}-policy"
subjects:
  {{- range $policy.users }}
  - kind: User
    name: {{ . | quote }}
    apiGroup: rbac.authorization.k8s.io
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
