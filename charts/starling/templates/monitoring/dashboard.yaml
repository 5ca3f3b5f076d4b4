{{- if or .Values.monitoring.enabled .Values.monitoring.dashboard.enabled }}
{{- $namespace := include "starling.namespace" . }}
{{- $release := printf "%s/%s" $namespace (include "starling.fullname" .) }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "starling.nameAndLabels" (list . "monitoring" "-dashboard" .Values.monitoring.dashboard.labels) | nindent 2 }}
  {{- with include "starling.annotations" (list . .Values.monitoring.dashboard.annotations) }}{{ nindent 2 . }}{{ end }}
data:
  {{- range $suffix := list "" "-internals" }}
  {{- $text := $.Files.Get (printf "dashboards/starling%s.json" $suffix) }}
  {{- /* The files are written for any Prometheus, and select by job and instance. A cluster selects by namespace and pod. */}}
  {{- range $word, $inCluster := dict "job" "namespace" "Job" "Namespace" "instance" "pod" "Instance" "Pod" }}
  {{- $text = regexReplaceAll (printf `\b%s\b` $word) $text $inCluster }}
  {{- end }}
  {{- $dashboard := fromJson $text }}
  {{- /* Grafana needs unique identifiers, and older versions also unique titles, so each release has its own. */}}
  {{- $_ := set $dashboard "uid" (printf "%s-%s" $dashboard.uid ($release | sha256sum | trunc 16)) }}
  {{- $_ := set $dashboard "title" (printf "%s (%s)" $dashboard.title $release) }}
  {{- range $dashboard.templating.list }}
  {{- if eq .name "namespace" }}{{ $_ := set . "current" (dict "text" $namespace "value" $namespace) }}{{ end }}
  {{- end }}
  {{ include "starling.fullname" $ }}{{ $suffix }}.json: |
    {{- toRawJson $dashboard | nindent 4 }}
  {{- end }}
{{- end }}
