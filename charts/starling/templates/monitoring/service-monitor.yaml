{{- if .Values.monitoring.serviceMonitor.enabled }}
{{- $monitor := .Values.monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "starling.metadata" (list . "monitoring" "" .Values.monitoring.labels $monitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "starling.selector" (list . "node") | nindent 6 }}
  endpoints:
    # Only one of the services has this port.
    - port: metrics
      path: /metrics
      {{- include "starling.podEndpoint" . | nindent 6 }}
{{- end }}
