{{/* Nodes that the visualizer offers, `name=url` each, the designated one first, up to its limit. */}}
{{- define "starling.targets" -}}
{{- $targets := list -}}
{{- range .Values.ui.targets -}}
{{- $targets = append $targets (printf "%s=%s" .name .url) -}}
{{- end -}}
{{- if not $targets -}}
{{- $known := default 1 .Values.node.replicas -}}
{{- if eq .Values.node.kind "StatefulSet" -}}
{{- range $number := until (min 128 $known | int) -}}
{{- $pod := printf "%s-%d" (include "starling.fullname" $) $number -}}
{{- $targets = append $targets (printf "%s=https://%s.%s:9741" $pod $pod (include "starling.host" (list $ "-gossip"))) -}}
{{- end -}}
{{- end -}}
{{- /* The chart does not know the other pods: the first one is any, and the visualizer finds all. */ -}}
{{- if or (eq .Values.node.kind "DaemonSet") (not .Values.node.replicas) -}}
{{- $targets = concat $targets (list (printf "any=https://%s:9741" (include "starling.host" (list . "-api"))) (printf "*=https://%s:9741" (include "starling.host" (list . "-gossip")))) -}}
{{- end -}}
{{- end -}}
{{- toYaml $targets -}}
{{- end -}}

{{/* Host names that browsers may use, besides `localhost` and IP addresses. */}}
{{- define "starling.allowedHosts" -}}
{{- $service := printf "%s-ui" (include "starling.fullname" .) -}}
{{- $hosts := list $service (printf "%s.%s" $service (include "starling.namespace" .)) (printf "%s.%s.svc" $service (include "starling.namespace" .)) (include "starling.host" (list . "-ui")) -}}
{{- if .Values.ui.ingress.enabled }}{{ $hosts = concat $hosts .Values.ui.ingress.hosts }}{{ end -}}
{{- if .Values.ui.httpRoute.enabled }}{{ $hosts = concat $hosts .Values.ui.httpRoute.hostnames }}{{ end -}}
{{- join "," (concat $hosts .Values.ui.allowedHosts | uniq) -}}
{{- end -}}

{{/* The address of the web UI for the links in notifications: the first host without a wildcard of the Ingress or the HTTPRoute. */}}
{{- define "starling.publishedUrl" -}}
{{- $ui := .Values.ui -}}
{{- $urls := list -}}
{{- if and $ui.enabled $ui.ingress.enabled }}{{ range $ui.ingress.hosts }}{{ $urls = append $urls (printf "%s://%s/" (empty $ui.ingress.tls | ternary "http" "https") .) }}{{ end }}{{ end -}}
{{- if and $ui.enabled $ui.httpRoute.enabled }}{{ range $ui.httpRoute.hostnames }}{{ $urls = append $urls (printf "https://%s/" .) }}{{ end }}{{ end -}}
{{- $first := "" -}}
{{- range reverse $urls }}{{ if not (contains "*" .) }}{{ $first = . }}{{ end }}{{ end -}}
{{- $first -}}
{{- end -}}

{{- define "starling.uiEnvironment" -}}
- name: STARLING_CLUSTER
  value: {{ .Values.networkName | quote }}
- name: STARLING_GATEWAY_LISTEN
  value: {{ printf "%s:8080" (include "starling.isUiPrivate" . | empty | ternary .Values.node.listenAddress "127.0.0.1") | quote }}
- name: STARLING_METRICS_LISTEN
  value: {{ printf "%s:9742" .Values.node.listenAddress | quote }}
- name: STARLING_GATEWAY_TARGETS
  value: {{ include "starling.targets" . | fromYamlArray | first | quote }}
- name: STARLING_GATEWAY_TARGETS_FILE
  value: /etc/starling/targets/targets
- name: STARLING_GATEWAY_ADDRESS_FILE
  value: /tmp/addresses.json
- name: STARLING_GATEWAY_ALLOWED_HOSTS
  value: {{ include "starling.allowedHosts" . | quote }}
{{- if .Values.ui.token.secret.name }}
- name: STARLING_GATEWAY_TOKEN_FILE
  value: /etc/starling/token/{{ .Values.ui.token.secret.key }}
{{- end }}
{{- /* checks.yaml allows a web UI without a token only behind a port-forward, or with the scope `none`. */}}
- name: STARLING_GATEWAY_TOKEN_SCOPE
  value: {{ include "starling.hasUiToken" . | empty | ternary "none" .Values.ui.token.scope }}
- name: STARLING_CERTIFICATE_DIR
  value: /etc/starling/certificate
- name: STARLING_TRUST_DIR
  value: /etc/starling/trust
- name: STARLING_LOG_LEVEL
  value: {{ .Values.ui.logLevel | quote }}
{{- end -}}
