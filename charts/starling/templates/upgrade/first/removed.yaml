{{- /* Refuses values that the other templates cannot read. Renders nothing. Helm renders the template with the longest path first. */ -}}
{{- if not .Values.rbac -}}
{{- fail (printf "--reuse-values has kept the defaults of a chart that lacks some of today's values. Use --reset-then-reuse-values instead. %s" (include "starling.upgradeStep" .)) -}}
{{- end -}}
{{- if .Values.node.topologySpread -}}
{{- fail (printf "node.topologySpread was removed. Set node.topologySpreadConstraints instead, and node.topologySpread=null. %s" (include "starling.upgradeStep" .)) -}}
{{- end -}}
