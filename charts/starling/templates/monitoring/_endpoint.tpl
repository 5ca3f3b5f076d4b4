{{/* How Prometheus scrapes /metrics of a pod. */}}
{{- define "starling.podEndpoint" -}}
{{- $monitor := .Values.monitoring.podMonitor -}}
{{- $endpoint := pick $monitor "interval" "scrapeTimeout" "metricRelabelings" -}}
{{- /* With this label, the alerts know that a target is down because its machine is absent. */ -}}
{{- $machine := dict "sourceLabels" (list "__meta_kubernetes_pod_node_name") "targetLabel" "kubernetes_node" -}}
{{- $_ := set $endpoint "relabelings" (append (default list $monitor.relabelings) $machine) -}}
{{- /* The series of an annotated pod keep the namespace and the name of that pod. */ -}}
{{- $_ := set $endpoint "honorLabels" true -}}
{{- if or .Values.monitoring.enabled (and $monitor.deduplicate .Values.monitoring.networkMonitor.enabled) -}}
{{- /* A series with the label `id` describes a machine, and the scrape of the network has it too. The alerts need three families from the pod itself. */ -}}
{{- /* With this parameter, a node serves the custom series beyond its snapshot without that label. */ -}}
{{- $_ := set $endpoint "params" (dict "beside" (list "network")) -}}
{{- $once := dict "action" "keep" "sourceLabels" (list "id" "__name__") "regex" ";.*|.*;starling_(finding|node_info|node_condition)" -}}
{{- $_ := set $endpoint "metricRelabelings" (prepend (default list $monitor.metricRelabelings) $once) -}}
{{- end -}}
{{- range $field, $value := $endpoint }}{{ if not $value }}{{ $_ := unset $endpoint $field }}{{ end }}{{ end -}}
{{- toYaml $endpoint -}}
{{- end -}}
