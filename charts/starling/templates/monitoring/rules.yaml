{{- if or .Values.monitoring.enabled .Values.monitoring.rules.enabled }}
{{- $rules := .Values.monitoring.rules }}
{{- $pods := printf "namespace=%q,pod=~%q" (include "starling.namespace" .) (printf "%s-([0-9]+|[a-z0-9]{5}|network|ui-.*)" (include "starling.fullname" .)) }}
{{- $alerts := .Files.Get "alerts.yaml" | replace "PODS" $pods | fromYaml }}
{{- $general := first $alerts.alerts }}
{{- $_ := set $general "runbook" "reference/findings.md#{{ $labels.cause }}" }}
{{- $byCause := list }}
{{- if ne (toString $rules.alertNames) "shared" }}
{{- $causes := .Files.Get "causes.yaml" | fromYaml }}
{{- /* A rule of the user is a cause too. */}}
{{- $policyRules := dict }}
{{- if kindIs "map" .Values.policy }}{{ $policyRules = default dict .Values.policy.rules }}{{ end }}
{{- range $name, $rule := merge (deepCopy (default dict .Values.node.rules)) $policyRules }}
{{- if and $rule (not (hasKey $causes $name)) }}{{ $_ := set $causes $name (dict "alert" (printf "Starling%s" (regexReplaceAll "[^A-Za-z0-9]+" $name " " | title | nospace))) }}{{ end }}
{{- end }}
{{- $others := regexFind "cause!~\"[^\"]*\"" $general.expr }}
{{- range $name, $cause := $causes }}
{{- if not (has $name (trimAll "\"" (trimPrefix "cause!~" $others) | splitList "|")) }}
{{- $own := dict "alert" $cause.alert "expr" (replace $others (printf "cause=%q" $name) $general.expr) "description" (default $general.description $cause.advice) }}
{{- /* Two rules with one alert name need different labels. */}}
{{- if eq $name "mount-unusable" }}{{ $_ := set $own "labels" (dict "cause" $name) }}{{ end }}
{{- $byCause = append $byCause (merge $own $general) }}
{{- end }}
{{- end }}
{{- $_ := set $general "expr" (replace $others (printf "%s|%s\"" (trimSuffix "\"" $others) (keys $causes | sortAlpha | join "|")) $general.expr) }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "starling.metadata" (list . "monitoring" "" .Values.monitoring.labels $rules.labels) | nindent 2 }}
spec:
  groups:
    - name: "{{ include "starling.namespace" . }}.{{ include "starling.fullname" . }}"
      rules:
        {{- range $alerts.records }}
        - record: {{ .record }}
          expr: {{ .expr | trim | quote }}
        {{- end }}
        {{- range $alert := concat $alerts.alerts $byCause }}
        - alert: {{ .alert }}
          expr: {{ .expr | trim | quote }}
          for: {{ .for }}
          labels:
            {{- mergeOverwrite (dict "severity" .severity) (default dict .labels) (deepCopy (default dict $rules.alertLabels)) | toYaml | nindent 12 }}
          annotations:
            summary: {{ .summary | quote }}
            description: {{ .description | trim | quote }}
            {{- with $rules.manualUrl }}
            runbook_url: {{ printf "%s/%s" (trimSuffix "/" .) (default (printf "reference/alerts.md#%s" (lower $alert.alert)) $alert.runbook) | quote }}
            {{- end }}
        {{- end }}
{{- end }}
