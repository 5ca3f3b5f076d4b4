{{- /* The ConfigMap exists even without a policy, so that the first policy restarts no pod either. */ -}}
{{- if not .Values.node.telemetryOnly }}
{{- $policy := default dict .Values.policy }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "starling.metadata" (list . "node" "-policy") | nindent 2 }}
data:
  {{- if kindIs "string" $policy }}
  {{- /* Only an object ends with a brace. So a node knows whether Helm can merge an edit into the policy. */}}
  policy: {{ hasSuffix "}" $policy | ternary (print $policy "\n") $policy | quote }}
  {{- else }}
  {{- /* A null removes an entry. Helm keeps that null if the entry was already gone. */}}
  {{- range $entries := pick $policy "checks" "rules" "mutes" "x-mutes" }}
  {{- if kindIs "map" $entries }}
  {{- range $name, $entry := $entries }}{{ if kindIs "invalid" $entry }}{{ $_ := unset $entries $name }}{{ end }}{{ end }}
  {{- end }}
  {{- end }}
  {{- /* Helm reads the key `on` as `true`. */}}
  policy: {{ toPrettyJson $policy | replace " \"true\": {" " \"on\": {" | quote }}
  {{- end }}
{{- end }}
