{{- /* Refuses values that the other templates cannot read. Renders nothing. Helm renders the template with the longest path first. */ -}}
{{- /* Only the defaults of an earlier chart lack the names of alerts. These defaults would let everybody read the web UI. */ -}}
{{- if not (.Values.monitoring.rules).alertNames -}}
{{- fail (printf "The values have the defaults of an earlier chart, as after --reuse-values. Use --reset-then-reuse-values instead, and keep only your own choices in a file of values. %s" (include "starling.upgradeStep" .)) -}}
{{- end -}}
{{- if .Values.node.topologySpread -}}
{{- fail (printf "node.topologySpread was removed. Set node.topologySpreadConstraints instead, and node.topologySpread=null. %s" (include "starling.upgradeStep" .)) -}}
{{- end -}}
