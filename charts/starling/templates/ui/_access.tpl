{{/* The values that lead clients from outside the cluster to the web UI, as a JSON list. */}}
{{- define "starling.uiRoutes" -}}
{{- $ui := .Values.ui -}}
{{- $routes := list -}}
{{- if $ui.ingress.enabled }}{{ $routes = append $routes "ui.ingress" }}{{ end -}}
{{- if $ui.httpRoute.enabled }}{{ $routes = append $routes "ui.httpRoute" }}{{ end -}}
{{- if ne $ui.service.type "ClusterIP" }}{{ $routes = append $routes (printf "ui.service.type=%s" $ui.service.type) }}{{ end -}}
{{- toJson $routes -}}
{{- end -}}

{{/* The values that open the web UI to more than a port-forward, as a JSON list. Each needs a token, or the scope `none`. */}}
{{- define "starling.uiOpenings" -}}
{{- $ui := .Values.ui -}}
{{- $openings := include "starling.uiRoutes" . | fromJsonArray -}}
{{- if eq (toString $ui.access) "cluster" }}{{ $openings = append $openings "ui.access=cluster" }}{{ end -}}
{{- if $ui.allowedHosts }}{{ $openings = append $openings "ui.allowedHosts" }}{{ end -}}
{{- range list "STARLING_GATEWAY_LISTEN" "STARLING_GATEWAY_ALLOWED_HOSTS" -}}
{{- if hasKey (default dict $ui.env) . }}{{ $openings = append $openings (print "ui.env." .) }}{{ end -}}
{{- end -}}
{{- toJson $openings -}}
{{- end -}}

{{/* "true" if the web UI has a token, from a Secret or from a file that the owner mounts. */}}
{{- define "starling.hasUiToken" -}}
{{- if or .Values.ui.token.secret.name (.Values.ui.env).STARLING_GATEWAY_TOKEN_FILE }}true{{ end -}}
{{- end -}}

{{/* "true" if the web UI listens on the loopback address of its pod. No other pod can then reach it, whatever the NetworkPolicies are. */}}
{{- define "starling.isUiPrivate" -}}
{{- $isOpened := or (include "starling.hasUiToken" .) (include "starling.uiOpenings" . | fromJsonArray) -}}
{{- if or (eq (toString .Values.ui.access) "port-forward") (not $isOpened) }}true{{ end -}}
{{- end -}}
