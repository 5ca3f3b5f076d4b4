{{- $monitor := .Values.monitoring.podMonitor }}
{{- if or .Values.monitoring.enabled $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "starling.metadata" (list . "monitoring" "" .Values.monitoring.labels $monitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ include "starling.name" . | quote }}
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      {{- include "starling.podEndpoint" . | nindent 6 }}
{{- end }}
{{- if or .Values.monitoring.enabled .Values.monitoring.networkMonitor.enabled }}
---
# The whole network. All nodes export the same, so every pod gets the address of the service: Prometheus then sees one target, and
# whichever pod is ready answers.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "starling.metadata" (list . "monitoring" "-network" .Values.monitoring.labels $monitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "starling.selector" (list . "node") | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      path: /metrics/network
      # The series of a program keep the namespace and the name of its pod.
      honorLabels: true
      relabelings:
        - {targetLabel: __address__, replacement: "{{ include "starling.host" (list . "-api") }}:9742"}
        - {targetLabel: pod, replacement: "{{ include "starling.fullname" . }}-network"}
        {{- with $monitor.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- range $field := list "interval" "scrapeTimeout" "metricRelabelings" }}
      {{- with index $monitor $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
{{- end }}
