{{- if .Values.node.podDisruptionBudget.enabled }}
{{ include "starling.disruptionBudget" (list . "node" "" .Values.node.podDisruptionBudget) }}
{{- end }}
