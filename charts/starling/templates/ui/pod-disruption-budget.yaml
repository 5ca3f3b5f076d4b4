{{- if and .Values.ui.enabled .Values.ui.podDisruptionBudget.enabled }}
{{ include "starling.disruptionBudget" (list . "ui" "-ui" .Values.ui.podDisruptionBudget) }}
{{- end }}
