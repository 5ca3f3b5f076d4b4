{{- if .Values.ui.enabled }}
apiVersion: v1
kind: Service
metadata:
  {{- include "starling.nameAndLabels" (list . "ui" "-ui") | nindent 2 }}
  {{- with include "starling.annotations" (list . .Values.ui.service.annotations) }}{{ nindent 2 . }}{{ end }}
spec:
  type: {{ .Values.ui.service.type }}
  {{- include "starling.reachableFamilies" . | nindent 2 }}
  selector:
    {{- include "starling.selector" (list . "ui") | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.ui.service.port }}
      targetPort: http
      protocol: TCP
      {{- with .Values.ui.service.nodePort }}
      nodePort: {{ int . }}
      {{- end }}
{{- end }}
