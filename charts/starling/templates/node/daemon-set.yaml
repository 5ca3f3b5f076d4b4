{{- if eq .Values.node.kind "DaemonSet" }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "starling.metadata" (list . "node" "") | nindent 2 }}
spec:
  minReadySeconds: {{ int64 .Values.node.minReadySeconds }}
  revisionHistoryLimit: {{ int64 .Values.node.revisionHistoryLimit }}
  # The pod of a dead machine counts as unavailable. This share is at least two pods from three machines on.
  updateStrategy:
    {{- .Values.node.updateStrategy | default (dict "rollingUpdate" (dict "maxUnavailable" "34%")) | toYaml | nindent 4 }}
  selector:
    matchLabels:
      {{- include "starling.selector" (list . "node") | nindent 6 }}
  template:
    {{- include "starling.nodePod" . | nindent 4 }}
{{- end }}
