{{- $policy := .Values.networkPolicy }}
{{- if or $policy.enabled $policy.guardApi }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "starling.metadata" (list . "node" "") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "starling.selector" (list . "node") | nindent 6 }}
  policyTypes: [Ingress{{ if $policy.enabled }}, Egress{{ end }}]
  ingress:
    {{- if not $policy.enabled }}
    # Everything but the API. A network plugin without port ranges still allows gossip and metrics.
    - ports:
        - {protocol: UDP}
        - {port: 9740, protocol: TCP}
        - {port: 1, endPort: 9739, protocol: TCP}
        - {port: 9742, protocol: TCP}
        - {port: 9743, endPort: 65535, protocol: TCP}
    {{- else }}
    - from:
        - podSelector:
            matchLabels:
              {{- include "starling.selector" (list . "node") | nindent 14 }}
        {{- if .Values.programs }}
        {{- include "starling.programPeer" . | nindent 8 }}
        {{- end }}
        {{- with $policy.gossipFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - {port: gossip, protocol: UDP}
        - {port: gossip-tcp, protocol: TCP}
    {{- end }}
    {{- if or .Values.ui.enabled $policy.apiFrom }}
    - from:
        {{- if .Values.ui.enabled }}
        - podSelector:
            matchLabels:
              {{- include "starling.selector" (list . "ui") | nindent 14 }}
        {{- if .Values.tests.enabled }}
        - podSelector:
            matchLabels:
              {{- include "starling.selector" (list . "test") | nindent 14 }}
        {{- end }}
        {{- end }}
        {{- with $policy.apiFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - {port: api, protocol: TCP}
    {{- end }}
    {{- if $policy.enabled }}
    {{- with $policy.metricsFrom }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - {port: metrics, protocol: TCP}
    {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels:
              {{- include "starling.selector" (list . "node") | nindent 14 }}
        {{- if .Values.programs }}
        {{- include "starling.programPeer" . | nindent 8 }}
        {{- end }}
        {{- with $policy.gossipTo }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        {{- range include "starling.portsOf" (list 9740 .Values.node.extraSeeds) | fromYamlArray }}
        - {port: {{ . }}, protocol: UDP}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
    {{- with $policy.dnsPorts }}
    - ports:
        {{- range . }}
        - {port: {{ . }}, protocol: UDP}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
    {{- end }}
    {{- if include "starling.probes" . }}
    # The health port of kube-proxy. No selector matches the machine of a pod.
    - ports:
        - {port: 10256, protocol: TCP}
    {{- end }}
    {{- if include "starling.asksApiServer" . }}
    {{- with $policy.apiServerPorts }}
    # No selector matches the API server.
    - ports:
        {{- range . }}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
    {{- end }}
    {{- end }}
    {{- with include "starling.featureEgress" . | fromJsonArray }}
    # Sites, the metrics of pods, and the addresses of checks and receivers.
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- if or .Values.node.notify.addresses .Values.node.notify.secret.name .Values.node.notify.heartbeatSecret.name }}
    {{- with $policy.notifyPorts }}
    - ports:
        {{- range . }}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
    {{- end }}
    {{- end }}
    {{- with $policy.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- end }}
{{- end }}
