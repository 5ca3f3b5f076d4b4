{{- if .Values.ui.enabled }}
{{- $ui := .Values.ui }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "starling.metadata" (list . "ui" "-ui") | nindent 2 }}
spec:
  replicas: {{ $ui.replicas }}
  revisionHistoryLimit: {{ int64 $ui.revisionHistoryLimit }}
  selector:
    matchLabels:
      {{- include "starling.selector" (list . "ui") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "starling.podLabels" (list . "ui" $ui.podLabels) | nindent 8 }}
      {{- with include "starling.podAnnotations" (list . $ui.podAnnotations) | fromYaml }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- if .Values.ui.createServiceAccount }}
      serviceAccountName: "{{ include "starling.fullname" . }}-ui"
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      # As for the nodes: process 1 would ignore a signal during its start.
      shareProcessNamespace: true
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $ui.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- range $field := list "nodeSelector" "tolerations" "affinity" }}
      {{- with index $ui $field }}
      {{ $field }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- if gt (int $ui.replicas) 1 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          # The pods of the previous revision must not push both new pods onto one machine.
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              {{- include "starling.selector" (list . "ui") | nindent 14 }}
      {{- end }}
      containers:
        - name: ui
          image: {{ include "starling.image" (list . "ui") }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          securityContext:
            {{- toYaml .Values.containerSecurityContext | nindent 12 }}
          env:
            {{- include "starling.env" (list $ui.env (include "starling.uiEnvironment" .)) | nindent 12 }}
          {{- with $ui.envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - {name: http, containerPort: 8080, protocol: TCP}
            - {name: metrics, containerPort: 9742, protocol: TCP}
          {{- range $field := list "startupProbe" "livenessProbe" "readinessProbe" "resources" }}
          {{- with index $ui $field }}
          {{ $field }}:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- end }}
          volumeMounts:
            - {name: certificate, mountPath: /etc/starling/certificate, readOnly: true}
            - {name: trust, mountPath: /etc/starling/trust, readOnly: true}
            - {name: targets, mountPath: /etc/starling/targets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if $ui.token.secret.name }}
            - {name: token, mountPath: /etc/starling/token, readOnly: true}
            {{- end }}
            {{- with $ui.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: targets
          configMap: {name: "{{ include "starling.fullname" . }}-ui-targets"}
        # Cluster Autoscaler does not remove a machine with an emptyDir on disk.
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        {{- include "starling.certificateVolume" (list . "ui") | nindent 8 }}
        {{- include "starling.trustVolume" . | nindent 8 }}
        {{- with $ui.token.secret.name }}
        - name: token
          secret: {secretName: {{ . | quote }}}
        {{- end }}
        {{- with $ui.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
