{{/* The parts of the nodes' network policy that follow from what the nodes are asked to watch and to notify. */}}

{{/* "true" unless the chart's network policy keeps the nodes from other pods. */}}
{{- define "starling.allowsProbes" -}}
{{- if not (and .Values.networkPolicy.enabled (eq (toString .Values.networkPolicy.allowProbes) "false")) }}true{{ end -}}
{{- end -}}

{{/* The egress rules for the URLs in a text, as a JSON list. A policy sees the port of a Service's pods, which the URL does not tell. */}}
{{- define "starling.rulesForUrls" -}}
{{- $defaultPorts := dict "http" (list 80) "https" (list 443) "tls" (list 443) "dns" (list 53) "smtp" (list 25 587) "smtps" (list 465) -}}
{{- $rules := list -}}
{{- range regexFindAll `\b(https?|tcp|tls|dns|smtps?)://([^\s"'/?#\\]*@)?(\[[0-9a-fA-F:.]+\]|[\w.-]+)(:[0-9]+)?` . -1 -}}
{{- $scheme := regexFind "^[a-z]+" . -}}
{{- $server := regexReplaceAll "^[a-z]+://(.*@)?" . "" | lower -}}
{{- $namespace := regexFind `\.[a-z0-9-]+\.svc($|[.:])` $server | trimPrefix "." | splitList "." | first -}}
{{- $protocols := eq $scheme "dns" | ternary (list "UDP" "TCP") (list "TCP") -}}
{{- $ports := list -}}
{{- if $namespace -}}
{{- range $protocols }}{{ $ports = append $ports (dict "protocol" .) }}{{ end -}}
{{- $rules = append $rules (dict "to" (list (dict "namespaceSelector" (dict "matchLabels" (dict "kubernetes.io/metadata.name" $namespace)))) "ports" $ports) -}}
{{- else -}}
{{- $given := regexFind ":[0-9]+$" $server | trimPrefix ":" | atoi -}}
{{- range $port := and (gt $given 0) (lt $given 65536) | ternary (list $given) (default list (get $defaultPorts $scheme)) -}}
{{- range $protocols }}{{ $ports = append $ports (dict "port" $port "protocol" .) }}{{ end -}}
{{- end -}}
{{- /* A rule without ports would allow everything. */ -}}
{{- if $ports }}{{ $rules = append $rules (dict "ports" $ports) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- uniq $rules | toJson -}}
{{- end -}}

{{/* The egress rules for sites, metrics, checks and receivers, as a JSON list. */}}
{{- define "starling.featureEgress" -}}
{{- $node := .Values.node -}}
{{- $rules := list -}}
{{- if and (include "starling.allowsProbes" .) (not $node.telemetryOnly) -}}
{{- /* Sites, checks and the metrics of pods can be in any namespace and at any port. */ -}}
{{- $rules = append $rules (dict "to" (list (dict "namespaceSelector" dict)) "ports" (list (dict "protocol" "TCP"))) -}}
{{- if include "starling.watchesEntrances" . -}}
{{- /* No selector matches an ingress controller on the network of its machine. */ -}}
{{- $rules = append $rules (dict "ports" (list (dict "port" 80 "protocol" "TCP") (dict "port" 443 "protocol" "TCP"))) -}}
{{- end -}}
{{- end -}}
{{- /* An owner who keeps the probes out and lists destinations gets no further destinations. */ -}}
{{- if or (include "starling.allowsProbes" .) (not .Values.networkPolicy.extraEgress) -}}
{{- $policy := default dict .Values.policy -}}
{{- $checks := kindIs "string" $policy | ternary (toString $policy | fromYaml) $policy | dig "checks" dict -}}
{{- $urls := list ($node.notify.proxy | default "") (join " " $node.notify.addresses) (include "starling.whyNoChecks" . | empty | ternary (toJson $checks) "") -}}
{{- $rules = concat $rules (include "starling.rulesForUrls" (join " " $urls) | fromJsonArray) -}}
{{- end -}}
{{- toJson $rules -}}
{{- end -}}
