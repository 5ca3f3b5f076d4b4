{{- /* Certificates with keys in Secrets: that of the visualizer and, in mode `shared`, that of all nodes. */ -}}
{{- $mode := .Values.certificates.mode }}
{{- $leaves := dict }}
{{- if and .Values.ui.enabled (has $mode (list "request" "shared")) }}
{{- $_ := set $leaves "ui" (printf "gateway/%s.%s" (include "starling.namespace" .) (include "starling.fullname" .)) }}
{{- end }}
{{- if eq $mode "shared" }}
{{- $_ := set $leaves "shared" "shared" }}
{{- end }}
{{- range $name, $path := $leaves }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "starling.metadata" (list $ "certificates" (printf "-%s-tls" $name)) | nindent 2 }}
spec:
  secretName: "{{ include "starling.fullname" $ }}-{{ $name }}-tls"
  {{- with $.Values.certificates.commonName }}
  commonName: {{ . | quote }}
  {{- end }}
  uris:
    - spiffe://{{ $.Values.networkName }}/{{ $path }}
  duration: {{ $.Values.certificates.secretDuration }}
  usages: [digital signature, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    encoding: PKCS8
    size: 256
    rotationPolicy: Always
  issuerRef:
    {{- include "starling.issuer" $ | nindent 4 }}
{{- end }}
{{- with .Values.certificates.trust.bundle }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "starling.metadata" (list $ "certificates" "-trust") | nindent 2 }}
data:
  bundle.crt: |
    {{- . | nindent 4 }}
{{- end }}
