{{- if and .Values.tests.enabled .Values.ui.enabled }}
# `helm test`: waits until all nodes of the release are alive, and runs `starling doctor`. No pod reaches a private web UI, so the pod starts a
# gateway of its own. The finished pod stays until the next test, because `helm test --logs` reads its log only after the hooks.
apiVersion: v1
kind: Pod
metadata:
  {{- include "starling.nameAndLabels" (list . "test" "-test" (include "starling.podLabels" (list . "test") | fromYaml)) | nindent 2 }}
  {{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
  {{- include "starling.annotations" (list . (include "starling.podAnnotations" (list . $hook) | fromYaml)) | nindent 2 }}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 240
  {{- if .Values.ui.createServiceAccount }}
  serviceAccountName: "{{ include "starling.fullname" . }}-ui"
  {{- end }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    {{- toYaml .Values.podSecurityContext | nindent 4 }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.ui.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.ui.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: test
      image: {{ include "starling.image" (list . "ui") }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      securityContext:
        {{- toYaml .Values.containerSecurityContext | nindent 8 }}
      {{- with .Values.ui.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      env:
        - name: STARLING_CLUSTER
          value: {{ .Values.networkName | quote }}
        - name: STARLING_GATEWAY_TARGETS
          value: "any=https://{{ include "starling.host" (list . "-api") }}:9741"
        - name: STARLING_CERTIFICATE_DIR
          value: /etc/starling/certificate
        - name: STARLING_TRUST_DIR
          value: /etc/starling/trust
        {{- if not (or .Values.node.notify.addresses .Values.node.notify.secret.name) }}
        - name: IGNORED_GAPS
          value: no-receiver
        {{- end }}
        {{- if .Values.node.telemetryOnly }}
        - name: LACKS_DOCTOR
          value: "true"
        {{- end }}
        {{- $needsToken := eq .Values.ui.token.scope "all" }}
        {{- if and (not (include "starling.isUiPrivate" .)) (or .Values.ui.token.secret.name (not $needsToken)) }}
        - name: URL
          value: "http://{{ include "starling.host" (list . "-ui") }}:{{ .Values.ui.service.port }}"
        {{- if $needsToken }}
        - name: TOKEN
          valueFrom:
            secretKeyRef: {name: {{ .Values.ui.token.secret.name | quote }}, key: {{ .Values.ui.token.secret.key | quote }}}
        {{- end }}
        {{- end }}
        - name: EXPECTED
          # The chart does not know the number of machines, or of nodes that are managed outside Helm.
          value: {{ eq .Values.node.kind "StatefulSet" | ternary (default 1 .Values.node.replicas) 1 | int | quote }}
      command: [node, --input-type=module, --eval]
      args:
        - |
          {{- .Files.Get "tests/whole-network.mjs" | trim | nindent 10 }}
      volumeMounts:
        - {name: certificate, mountPath: /etc/starling/certificate, readOnly: true}
        - {name: trust, mountPath: /etc/starling/trust, readOnly: true}
  volumes:
    {{- include "starling.certificateVolume" (list . "ui") | nindent 4 }}
    {{- include "starling.trustVolume" . | nindent 4 }}
{{- end }}
