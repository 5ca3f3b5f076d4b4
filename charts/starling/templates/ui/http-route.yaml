{{- if and .Values.ui.enabled .Values.ui.httpRoute.enabled }}
{{- $route := .Values.ui.httpRoute }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  {{- include "starling.nameAndLabels" (list . "ui" "-ui") | nindent 2 }}
  {{- with include "starling.annotations" (list . $route.annotations) }}{{ nindent 2 . }}{{ end }}
spec:
  parentRefs:
    {{- toYaml $route.parentRefs | nindent 4 }}
  {{- with $route.hostnames }}
  hostnames:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    - backendRefs:
        - name: "{{ include "starling.fullname" . }}-ui"
          port: {{ .Values.ui.service.port }}
{{- end }}
