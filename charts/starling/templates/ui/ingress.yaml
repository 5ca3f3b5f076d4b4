{{- if and .Values.ui.enabled .Values.ui.ingress.enabled }}
{{- $ingress := .Values.ui.ingress }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "starling.nameAndLabels" (list . "ui" "-ui") | nindent 2 }}
  {{- with include "starling.annotations" (list . $ingress.annotations) }}{{ nindent 2 . }}{{ end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- with $ingress.tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range $ingress.hosts }}
    - host: {{ . | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: "{{ include "starling.fullname" $ }}-ui"
                port: {name: http}
    {{- end }}
{{- end }}
