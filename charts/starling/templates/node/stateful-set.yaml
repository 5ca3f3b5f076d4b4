{{- if eq .Values.node.kind "StatefulSet" }}
{{- $persistence := .Values.node.persistence }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "starling.metadata" (list . "node" "") | nindent 2 }}
spec:
  {{- with .Values.node.replicas }}
  replicas: {{ int . }}
  {{- end }}
  serviceName: "{{ include "starling.fullname" . }}-gossip"
  # Nodes need no order, and a pod that cannot start must not block the others.
  podManagementPolicy: Parallel
  minReadySeconds: {{ int64 .Values.node.minReadySeconds }}
  revisionHistoryLimit: {{ int64 .Values.node.revisionHistoryLimit }}
  {{- with .Values.node.updateStrategy }}
  updateStrategy:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "starling.selector" (list . "node") | nindent 6 }}
  template:
    {{- include "starling.nodePod" . | nindent 4 }}
  {{- if $persistence.enabled }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ $persistence.whenDeleted }}
    {{- /* Kubernetes scales to one pod when an upgrade removes the field `replicas`. That must delete no volume. */}}
    whenScaled: {{ if .Values.node.replicas }}{{ $persistence.whenScaled }}{{ else }}Retain{{ end }}
  volumeClaimTemplates:
    # Both are defaults, but without them Argo CD reports a difference for ever.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: identity
        labels:
          {{- include "starling.selector" (list . "node") | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $persistence.size }}
  {{- end }}
{{- end }}
