{{- /* The ConfigMap exists even without a policy, so that the first policy restarts no pod either. */ -}}
{{- $policy := default dict .Values.policy }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "starling.metadata" (list . "node" "-policy") | nindent 2 }}
data:
  {{- if kindIs "string" $policy }}
  policy: {{ $policy | quote }}
  {{- else }}
  {{- /* Helm reads the key `on` as `true`. */}}
  policy: {{ toPrettyJson $policy | replace " \"true\": {" " \"on\": {" | quote }}
  {{- end }}
