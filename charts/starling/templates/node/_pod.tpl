{{/* The seeds: the headless service, whose name has the addresses of all pods, and `node.extraSeeds`. With the last dot, DNS is asked for no other name. */}}
{{- define "starling.seeds" -}}
{{- $own := printf "%s.:9740" (include "starling.host" (list . "-gossip")) -}}
{{- join "," (concat (list $own) .Values.node.extraSeeds) -}}
{{- end -}}

{{/* "true" if the certificates or the discovery need the Kubernetes API. */}}
{{- define "starling.needsToken" -}}
{{- if or (eq .Values.certificates.mode "request") .Values.discovery.endpointSlices.enabled }}true{{ end -}}
{{- end -}}

{{/* "true" if the nodes would run under the account `default`, whose rights every pod of the namespace gets. */}}
{{- define "starling.hasDefaultAccount" -}}
{{- if eq (include "starling.serviceAccountName" .) "default" }}true{{ end -}}
{{- end -}}

{{/* "true" if the nodes use the Kubernetes API. */}}
{{- define "starling.asksApiServer" -}}
{{- if include "starling.needsToken" . -}}
true
{{- else if kindIs "bool" .Values.serviceAccount.mountToken -}}
{{- if .Values.serviceAccount.mountToken }}true{{ end -}}
{{- else if and .Values.node.machineLabels (not (include "starling.hasDefaultAccount" .)) -}}
true
{{- end -}}
{{- end -}}

{{/* "true" if the nodes read zone and pool of their machines. */}}
{{- define "starling.readsMachine" -}}
{{- if and .Values.node.machineLabels (include "starling.asksApiServer" .) }}true{{ end -}}
{{- end -}}

{{/* "true" if the nodes send requests that nobody has configured. */}}
{{- define "starling.probes" -}}
{{- if and .Values.node.probes (not .Values.node.telemetryOnly) }}true{{ end -}}
{{- end -}}

{{/* "true" if a few nodes watch which machines should exist. */}}
{{- define "starling.watchesMachines" -}}
{{- if and .Values.node.watchMachines (not .Values.node.telemetryOnly) (eq .Values.node.kind "DaemonSet") (include "starling.readsMachine" .) }}true{{ end -}}
{{- end -}}

{{/* "true" if the nodes report troubled containers. YAML reads an unquoted `off` as false. */}}
{{- define "starling.reportsContainers" -}}
{{- if and (include "starling.hostAccess" .) .Values.node.consumers (not .Values.node.telemetryOnly) (has .Values.node.containers (list "show" "notify")) }}true{{ end -}}
{{- end -}}

{{/* "true" if a few nodes watch the workloads of the cluster. */}}
{{- define "starling.watchesWorkloads" -}}
{{- if and (include "starling.watchesMachines" .) .Values.node.consumers (not (has (toString .Values.node.workloads) (list "off" "false"))) }}true{{ end -}}
{{- end -}}

{{/* "true" if the nodes that watch the workloads also request the Ingresses and HTTPRoutes. */}}
{{- define "starling.watchesEntrances" -}}
{{- if and (include "starling.watchesWorkloads" .) .Values.node.probes (or .Values.node.entrances (include "starling.allowsProbes" .)) (not (has (toString .Values.node.entrances) (list "off" "false"))) }}true{{ end -}}
{{- end -}}

{{/* "true" if the nodes read the logs of their machines' pods. */}}
{{- define "starling.readsLogs" -}}
{{- if and .Values.node.logs (include "starling.hostAccess" .) (include "starling.watchesWorkloads" .) }}true{{ end -}}
{{- end -}}

{{/* "true" if the pods use cluster DNS. They do not with the policy `Default`, nor with `ClusterFirst` on the network of the machine. */}}
{{- define "starling.hasClusterDns" -}}
{{- if not (has .Values.node.dnsPolicy (list "Default" (.Values.node.hostNetwork | ternary "ClusterFirst" "Default"))) }}true{{ end -}}
{{- end -}}

{{/* `show` or `notify` for each feature that is on, by the name of its value in `node`, as YAML. */}}
{{- define "starling.modes" -}}
{{- $node := .Values.node -}}
{{- if and (include "starling.probes" .) (include "starling.hasClusterDns" .) }}
partialFaults: {{ $node.partialFaults | default "notify" }}
{{- end }}
{{- if include "starling.watchesWorkloads" . }}
workloads: {{ $node.workloads | default "notify" }}
applications: {{ $node.applications | default "notify" }}
{{- end }}
{{- if include "starling.watchesEntrances" . }}
entrances: {{ $node.entrances | default $node.workloads | default "notify" }}
{{- end }}
{{- end -}}

{{/* If the chart chooses the priority of the nodes: the name of the PriorityClass that it creates without `node.critical`. The dot is as in machine-role.yaml. */}}
{{- define "starling.ownPriorityClass" -}}
{{- $node := .Values.node -}}
{{- if and $node.createPriorityClass $node.machineLabels (eq $node.kind "DaemonSet") (not $node.priorityClassName) -}}
{{ include "starling.namespace" . }}.{{ include "starling.fullname" . }}
{{- end -}}
{{- end -}}

{{/*
The affinity of the nodes. Fargate and virtual kubelets have Nodes on which the pod of a DaemonSet stays Pending for ever, so each of the
user's terms excludes them too.
*/}}
{{- define "starling.nodeAffinity" -}}
{{- $affinity := deepCopy (default dict .Values.node.affinity) -}}
{{- if and (eq .Values.node.kind "DaemonSet") (ne (toString .Values.node.avoidVirtualNodes) "false") -}}
{{- $exclusions := list (dict "key" "eks.amazonaws.com/compute-type" "operator" "NotIn" "values" (list "fargate")) (dict "key" "type" "operator" "NotIn" "values" (list "virtual-kubelet")) -}}
{{- $terms := list -}}
{{- range default (list dict) (($affinity.nodeAffinity).requiredDuringSchedulingIgnoredDuringExecution).nodeSelectorTerms -}}
{{- $terms = append $terms (set (deepCopy .) "matchExpressions" (concat (default list .matchExpressions) $exclusions)) -}}
{{- end -}}
{{- $_ := set $affinity "nodeAffinity" (set (default dict $affinity.nodeAffinity) "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" $terms)) -}}
{{- end -}}
{{- toYaml $affinity -}}
{{- end -}}

{{/*
The user of the node container. Empty: the user of the security context. `node.runAsUser` applies if the node mounts /proc, through which a process reaches the
files of all processes with its user and group.
*/}}
{{- define "starling.nodeUser" -}}
{{- $isUsual := and (eq (toString (default dict .Values.podSecurityContext).runAsUser) "1000") (not (default dict .Values.containerSecurityContext).runAsUser) -}}
{{- if and (include "starling.hostAccess" .) $isUsual .Values.node.runAsUser }}{{ int64 .Values.node.runAsUser }}{{ end -}}
{{- end -}}

{{/* The environment of a node. Variables to which others refer come first. */}}
{{- define "starling.nodeEnvironment" -}}
{{- $c := .Values.certificates -}}
{{- $listen := .Values.node.listenAddress -}}
{{- $modes := include "starling.modes" . | fromYaml -}}
{{- /* A node with telemetry only warns of each setting of the monitor. */ -}}
{{- $isMonitor := not .Values.node.telemetryOnly -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: NODE_NAME
  valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
- name: STARLING_CLUSTER
  value: {{ .Values.networkName | quote }}
{{- /* A printed `helm upgrade` with this chart would replace a parent chart. */}}
{{- if .Chart.IsRoot }}
- name: HELM_RELEASE_OF_STARLING
  value: {{ printf "%s/%s" .Release.Namespace .Release.Name | quote }}
{{- end }}
- name: STARLING_NAME
  value: $({{ eq .Values.node.kind "DaemonSet" | ternary "NODE_NAME" "POD_NAME" }})
- name: STARLING_LISTEN
  value: {{ printf "%s:9740" $listen | quote }}
# All addresses of the pod; the node uses the one of the family on which it listens.
- name: STARLING_ADVERTISE_IPS
  valueFrom: {fieldRef: {fieldPath: status.podIPs}}
- name: STARLING_API_LISTEN
  value: {{ printf "%s:9741" $listen | quote }}
- name: STARLING_METRICS_LISTEN
  value: {{ printf "%s:9742" $listen | quote }}
- name: STARLING_DATA_DIR
  value: /var/lib/starling
- name: STARLING_TRUST_DIR
  value: /etc/starling/trust
- name: STARLING_SEEDS
  value: {{ include "starling.seeds" . | quote }}
{{- if include "starling.hostAccess" . }}
- name: STARLING_HOST_ROOT
  value: /host
{{- end }}
{{- if eq (include "starling.access" .) "machine" }}
- name: STARLING_HOST_ROOT_PARTIAL
  value: "true"
{{- end }}
{{- if include "starling.hasMountHelper" . }}
- name: STARLING_MOUNT_HELPER
  value: /run/mount-helper/socket
{{- end }}
{{- if and $isMonitor (not .Values.node.consumers) }}
- name: STARLING_CONSUMERS
  value: "false"
{{- end }}
{{- if include "starling.reportsContainers" . }}
- name: STARLING_CONTAINERS
  value: {{ .Values.node.containers | quote }}
{{- end }}
{{- if not $isMonitor }}
- name: STARLING_TELEMETRY_ONLY
  value: "true"
{{- else if not .Values.node.probes }}
- name: STARLING_PROBES
  value: "false"
{{- else if include "starling.hasClusterDns" . }}
- name: STARLING_KUBERNETES_DOMAIN
  value: {{ .Values.clusterDomain | quote }}
- name: STARLING_KUBERNETES_HOST_IP
  valueFrom: {fieldRef: {fieldPath: status.hostIP}}
- name: STARLING_KUBERNETES_PARTIAL_FAULTS
  value: {{ $modes.partialFaults | quote }}
{{- end }}
{{- if include "starling.watchesWorkloads" . }}
{{- if .Values.monitoring.enabled }}
- name: STARLING_EXPORT_APP_METRICS
  value: "true"
{{- end }}
- name: STARLING_WORKLOADS
  value: {{ $modes.workloads | quote }}
- name: STARLING_APPLICATIONS
  value: {{ $modes.applications | quote }}
- name: STARLING_ENTRANCES
  value: {{ default "off" $modes.entrances | quote }}
{{- if .Values.node.configMapChanges }}
- name: STARLING_CONFIG_MAP_CHANGES
  value: "true"
{{- end }}
{{- if include "starling.readsLogs" . }}
- name: STARLING_LOGS
  value: "true"
{{- end }}
{{- with .Values.node.dnsService }}
- name: STARLING_DNS_SERVICE
  value: {{ . | quote }}
{{- end }}
{{- with .Values.node.workloadNamespaces }}
- name: STARLING_WORKLOAD_NAMESPACES
  value: {{ join "," . | quote }}
{{- end }}
{{- end }}
{{- if include "starling.watchesMachines" . }}
- name: STARLING_DAEMON_SET
  value: "{{ include "starling.namespace" . }}/{{ include "starling.fullname" . }}"
{{- if .Values.rbac.limitToWorkloadNamespaces }}
- name: STARLING_PERMITTED_NAMESPACES
  value: {{ uniq .Values.node.workloadNamespaces | join "," | quote }}
{{- end }}
{{- end }}
{{- with .Values.node.operatorKeys }}
- name: STARLING_OPERATOR_KEYS
  value: {{ join "," . | quote }}
{{- end }}
{{- with .Values.node.graceTime }}
- name: STARLING_MACHINE_GRACE
  value: {{ . | quote }}
- name: STARLING_SHUTDOWN_GRACE
  value: {{ . | quote }}
{{- end }}
{{- if not (include "starling.hostAccess" .) }}
# This node stands for a pod, which may be scaled down or replaced, and not for a machine.
- name: STARLING_EPHEMERAL
  value: "true"
{{- end }}
{{- if include "starling.readsMachine" . }}
- name: STARLING_MACHINE
  value: $(NODE_NAME)
{{- end }}
{{- with .Values.node.connectionRatio }}
- name: STARLING_CONNECTION_RATIO
  value: {{ include "starling.text" . | quote }}
{{- end }}
{{- with .Values.node.sampleInterval }}
- name: STARLING_SAMPLE_INTERVAL
  value: {{ . | quote }}
{{- end }}
{{- $slices := .Values.discovery.endpointSlices }}
{{- $reasons := and $slices.enabled $slices.reasons }}
{{- if $slices.enabled }}
- name: STARLING_ENDPOINT_SLICES
  value: "{{ include "starling.namespace" . }}/{{ include "starling.fullname" . }}-gossip"
{{- end }}
{{- if $reasons }}
- name: POD_UID
  valueFrom: {fieldRef: {fieldPath: metadata.uid}}
{{- $selector := list }}
{{- range $name, $value := include "starling.selector" (list . "node") | fromYaml }}{{ $selector = append $selector (printf "%s=%v" $name $value) }}{{ end }}
- name: STARLING_ABSENCE_PODS
  value: {{ join "," $selector | quote }}
{{- if eq .Values.node.kind "StatefulSet" }}
- name: STARLING_ABSENCE_STATEFUL_SET
  value: {{ include "starling.fullname" . | quote }}
{{- end }}
{{- end }}
{{- /* A node refuses a label that is given twice. */ -}}
{{- $labels := include "starling.readsMachine" . | empty | ternary (dict "machine" "$(NODE_NAME)") dict }}
{{- range $name, $value := .Values.node.labels }}{{ $_ := set $labels $name (include "starling.text" $value) }}{{ end }}
{{- with .Values.clusterName }}{{ $_ := set $labels "k8s.cluster.name" . }}{{ end }}
{{- /* Others find the pod of a node by this label. */ -}}
{{- if $reasons }}{{ $_ := set $labels "k8s.pod.uid" "$(POD_UID)" }}{{ end }}
{{- $pairs := list }}
{{- range $name, $value := $labels }}{{ $pairs = append $pairs (printf "%s=%s" $name $value) }}{{ end }}
{{- with $pairs }}
- name: STARLING_LABELS
  value: {{ join "," . | quote }}
{{- end }}
{{- if .Values.node.rules }}
- name: STARLING_RULES
  value: /etc/starling/rules/rules.json
{{- end }}
{{- if $isMonitor }}
- name: STARLING_POLICY
  value: /etc/starling/policy/policy
{{- end }}
{{- $checks := default dict .Values.node.checks }}
{{- if eq (toString $checks.enabled) "false" }}
- name: STARLING_CHECKS
  value: "false"
{{- end }}
{{- if ($checks.caConfigMap).name }}
- name: STARLING_CHECKS_CA_FILE
  value: /etc/starling/checks-ca/{{ default "ca.crt" $checks.caConfigMap.key }}
{{- end }}
{{- if ($checks.secrets).name }}
- name: STARLING_CHECKS_SECRETS_FILE
  value: /etc/starling/checks-secrets/{{ default "secrets.yaml" $checks.secrets.key }}
{{- end }}
{{- $notify := .Values.node.notify }}
{{- if or $notify.addresses $notify.secret.name }}
- name: STARLING_NOTIFY
  valueFrom:
    secretKeyRef:
      name: {{ default (printf "%s-notify" (include "starling.fullname" .)) $notify.secret.name | quote }}
      key: {{ empty $notify.secret.name | ternary "addresses" $notify.secret.key | quote }}
{{- end }}
{{- if $notify.headersSecret.name }}
- name: STARLING_NOTIFY_HEADERS_FILE
  value: /etc/starling/notify-headers/{{ $notify.headersSecret.key }}
{{- end }}
{{- if $notify.caConfigMap.name }}
- name: STARLING_NOTIFY_CA_FILE
  value: /etc/starling/notify-ca/{{ $notify.caConfigMap.key }}
{{- end }}
{{- if $notify.heartbeatSecret.name }}
- name: STARLING_NOTIFY_HEARTBEAT
  valueFrom:
    secretKeyRef: {name: {{ $notify.heartbeatSecret.name | quote }}, key: {{ $notify.heartbeatSecret.key | quote }}}
{{- end }}
{{- with and $isMonitor ($notify.pageUrl | default (include "starling.publishedUrl" .)) }}
- name: STARLING_NOTIFY_PAGE_URL
  value: {{ . | quote }}
{{- end }}
{{- with $notify.proxy }}
- name: HTTP_PROXY
  value: {{ . | quote }}
- name: HTTPS_PROXY
  value: {{ . | quote }}
- name: NO_PROXY
  value: {{ $notify.noProxy | quote }}
{{- end }}
{{- with and $isMonitor (include "starling.gapsSetting" .) }}
- name: STARLING_CHART_GAPS
  value: {{ . | quote }}
{{- end }}
{{- if and $isMonitor (or (has $c.mode (list "request" "shared")) (and (eq $c.mode "files") (not $c.files.nodeVolume))) }}
- name: STARLING_RENEWED_BY
  value: cert-manager
{{- end }}
- name: STARLING_LOG_LEVEL
  value: {{ .Values.node.logLevel | quote }}
- name: STARLING_LOG_FORMAT
  value: json
{{- if eq $c.mode "request" }}
{{- $issuer := include "starling.issuer" . | fromYaml }}
- name: STARLING_CERTIFICATES
  value: request
- name: STARLING_REQUEST_POD
  value: $(POD_NAME)
- name: STARLING_REQUEST_POD_UID
  valueFrom: {fieldRef: {fieldPath: metadata.uid}}
- name: STARLING_REQUEST_NAMESPACE
  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
- name: STARLING_REQUEST_ISSUER
  value: {{ printf "%s/%s/%s" $issuer.group $issuer.kind $issuer.name | quote }}
{{- with include "starling.anchors" . | fromYamlArray }}
- name: STARLING_REQUEST_ANCHORS
  value: {{ join "," . | quote }}
{{- end }}
- name: STARLING_REQUEST_DURATION
  value: {{ include "starling.certificateDuration" . | quote }}
{{- with $c.commonName }}
- name: STARLING_REQUEST_COMMON_NAME
  value: {{ . | quote }}
{{- end }}
{{- else }}
- name: STARLING_CERTIFICATES
  value: files
- name: STARLING_CERTIFICATE_DIR
  value: /etc/starling/certificate
{{- end }}
{{- end -}}

{{/* The pod template of the StatefulSet and of the DaemonSet. */}}
{{- define "starling.nodePod" -}}
{{- $node := .Values.node -}}
{{- $machinePaths := include "starling.machinePaths" . | fromYaml -}}
metadata:
  labels:
    {{- include "starling.podLabels" (list . "node" $node.podLabels) | nindent 4 }}
  {{- $annotations := include "starling.podAnnotations" (list . $node.podAnnotations) | fromYaml }}
  {{- if or $node.rules $node.notify.addresses }}
  {{- /* Nodes read both only when they start, so a change must replace the pods. */ -}}
  {{- $annotations = merge (dict "checksum/settings" (list $node.rules $node.notify.addresses | toJson | sha256sum)) $annotations }}
  {{- end }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  serviceAccountName: {{ include "starling.serviceAccountName" . | quote }}
  # Only the node container mounts a token, and only if it uses the API server.
  automountServiceAccountToken: false
  # Variables for services would look like settings of Starling.
  enableServiceLinks: false
  # Otherwise the node is process 1, which ignores a signal that arrives before it has a handler: a pod that is deleted while it
  # starts would run until it is killed, and be reported as missing.
  shareProcessNamespace: true
  terminationGracePeriodSeconds: {{ int64 $node.terminationGracePeriodSeconds }}
  securityContext:
    {{- $security := deepCopy (default dict .Values.podSecurityContext) }}
    {{- /* The container runtime lets the group root read the logs. */}}
    {{- if include "starling.readsLogs" . }}{{ $_ := set $security "supplementalGroups" (append (default list $security.supplementalGroups) 0) }}{{ end }}
    {{- toYaml $security | nindent 4 }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- $ownClass := include "starling.ownPriorityClass" . }}
  {{- with $node.priorityClassName | default (and $ownClass $node.critical "system-node-critical") | default $ownClass }}
  priorityClassName: {{ . | quote }}
  {{- end }}
  {{- if $node.hostNetwork }}
  hostNetwork: true
  {{- end }}
  {{- with $node.dnsPolicy | default ($node.hostNetwork | ternary "ClusterFirstWithHostNet" "") }}
  dnsPolicy: {{ . }}
  {{- end }}
  {{- with include "starling.nodeAffinity" . | fromYaml }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- range $field := list "nodeSelector" "hostAliases" "dnsConfig" }}
  {{- with index $node $field }}
  {{ $field }}:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  {{- with $node.tolerations | default (eq $node.kind "DaemonSet" | ternary (list (dict "operator" "Exists")) list) }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if and $node.topologySpreadConstraints (eq $node.kind "StatefulSet") }}
  topologySpreadConstraints:
    {{- $selector := dict "labelSelector" (dict "matchLabels" (include "starling.selector" (list . "node") | fromYaml)) }}
    {{- range $node.topologySpreadConstraints }}
    - {{ merge (deepCopy .) $selector | toYaml | nindent 6 | trim }}
    {{- end }}
  {{- end }}
  {{- if or $node.initContainers (include "starling.hostAccess" .) }}
  initContainers:
    {{- if include "starling.hostAccess" . }}
    # The kubelet creates the directory for root, and a volume of the type hostPath ignores fsGroup. The files may belong to an earlier user.
    - name: identity
      image: {{ include "starling.image" (list . "node") }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      {{- $user := default dict .Values.podSecurityContext }}
      command: [chown, --recursive, "{{ include "starling.nodeUser" . | default $user.runAsUser | default 1000 | int64 }}:{{ default 1000 $user.runAsGroup | int64 }}", /var/lib/starling]
      securityContext:
        runAsNonRoot: false
        runAsUser: 0
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE]}
      {{- with $node.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - {name: identity, mountPath: /var/lib/starling}
    {{- end }}
    {{- if include "starling.hasMountHelper" . }}
    # The group 0 may enter the folders of the kubelet. The user differs from that of the node, which therefore cannot use this process.
    - name: mount-helper
      restartPolicy: Always
      image: {{ include "starling.image" (list . "node") }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [node, --max-semi-space-size=1, --input-type=module, --eval]
      args:
        - |
          {{- .Files.Get "files/mount-helper.mjs" | trim | nindent 10 }}
      env:
        - {name: SOCKET, value: /run/mount-helper/socket}
      securityContext:
        {{- $helper := merge (dict "runAsUser" 65533) (omit (default dict .Values.containerSecurityContext) "runAsGroup") }}
        {{- if $node.mountHelper.runAsRoot }}{{ $_ := set $helper "runAsUser" 0 }}{{ $_ = set $helper "runAsNonRoot" false }}{{ end }}
        {{- toYaml $helper | nindent 8 }}
        runAsGroup: 0
      {{- with $node.mountHelper.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - {name: mount-helper, mountPath: /run/mount-helper}
        - {name: machine, mountPath: /host, readOnly: true, mountPropagation: HostToContainer}
    {{- end }}
    {{- with $node.initContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
  containers:
    - name: node
      image: {{ include "starling.image" (list . "node") }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      # `kubectl describe pod` then shows the last line of a node that cannot start, which has the reason.
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext:
        {{- $context := deepCopy (default dict .Values.containerSecurityContext) }}
        {{- with include "starling.nodeUser" . }}{{ $_ := set $context "runAsUser" (int64 .) }}{{ end }}
        {{- toYaml $context | nindent 8 }}
      env:
        {{- include "starling.env" (list $node.env (include "starling.nodeEnvironment" .)) | trim | nindent 8 }}
      {{- with $node.envFrom }}
      envFrom:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      ports:
        - {name: gossip, containerPort: 9740, protocol: UDP}
        - {name: gossip-tcp, containerPort: 9740, protocol: TCP}
        - {name: api, containerPort: 9741, protocol: TCP}
        - {name: metrics, containerPort: 9742, protocol: TCP}
      {{- range $field := list "lifecycle" "startupProbe" "livenessProbe" "readinessProbe" "resources" }}
      {{- with index $node $field }}
      {{ $field }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      volumeMounts:
        - {name: identity, mountPath: /var/lib/starling}
        - {name: trust, mountPath: /etc/starling/trust, readOnly: true}
        {{- if ne .Values.certificates.mode "request" }}
        - {name: certificate, mountPath: /etc/starling/certificate, readOnly: true}
        {{- end }}
        - {name: tmp, mountPath: /tmp}
        {{- if include "starling.hasMountHelper" . }}
        - {name: mount-helper, mountPath: /run/mount-helper, readOnly: true}
        {{- end }}
        {{- range $name, $path := $machinePaths }}
        - {name: {{ $name }}, mountPath: /host{{ $path }}, readOnly: true, recursiveReadOnly: IfPossible}
        {{- end }}
        {{- if and (include "starling.hostAccess" .) (not $machinePaths) }}
        # File systems that are mounted later appear too.
        - {name: machine, mountPath: /host, readOnly: true, mountPropagation: HostToContainer}
        {{- end }}
        {{- if $node.rules }}
        - {name: rules, mountPath: /etc/starling/rules, readOnly: true}
        {{- end }}
        {{- if not $node.telemetryOnly }}
        - {name: policy, mountPath: /etc/starling/policy, readOnly: true}
        {{- end }}
        {{- if (($node.checks).caConfigMap).name }}
        - {name: checks-ca, mountPath: /etc/starling/checks-ca, readOnly: true}
        {{- end }}
        {{- if (($node.checks).secrets).name }}
        - {name: checks-secrets, mountPath: /etc/starling/checks-secrets, readOnly: true}
        {{- end }}
        {{- if $node.notify.headersSecret.name }}
        - {name: notify-headers, mountPath: /etc/starling/notify-headers, readOnly: true}
        {{- end }}
        {{- if $node.notify.caConfigMap.name }}
        - {name: notify-ca, mountPath: /etc/starling/notify-ca, readOnly: true}
        {{- end }}
        {{- if include "starling.asksApiServer" . }}
        - {name: api-server, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
        {{- end }}
        {{- with $node.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- with $node.extraContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  volumes:
    {{- if include "starling.hostAccess" . }}
    - name: identity
      hostPath: {path: "/var/lib/starling/{{ include "starling.namespace" . }}/{{ include "starling.fullname" . }}", type: DirectoryOrCreate}
    {{- if include "starling.mountsRoot" . }}
    - name: machine
      hostPath: {path: /}
    {{- end }}
    {{- range $name, $path := $machinePaths }}
    - name: {{ $name }}
      hostPath: {path: {{ $path }}}
    {{- end }}
    {{- if include "starling.hasMountHelper" . }}
    - name: mount-helper
      emptyDir: {medium: Memory, sizeLimit: 16Mi}
    {{- end }}
    {{- else if not $node.persistence.enabled }}
    # In memory, so the key is never on the disk of the machine. It survives the container, but not the pod.
    - name: identity
      emptyDir: {medium: Memory, sizeLimit: 16Mi}
    {{- end }}
    # Cluster Autoscaler does not remove a machine with an emptyDir on disk.
    - name: tmp
      emptyDir: {medium: Memory, sizeLimit: 16Mi}
    {{- if $node.rules }}
    - name: rules
      configMap: {name: "{{ include "starling.fullname" . }}-rules"}
    {{- end }}
    {{- if not $node.telemetryOnly }}
    - name: policy
      configMap: {name: "{{ include "starling.fullname" . }}-policy"}
    {{- end }}
    {{- with (($node.checks).caConfigMap).name }}
    - name: checks-ca
      configMap: {name: {{ . | quote }}}
    {{- end }}
    {{- with (($node.checks).secrets).name }}
    - name: checks-secrets
      secret: {secretName: {{ . | quote }}}
    {{- end }}
    {{- with $node.notify.headersSecret.name }}
    - name: notify-headers
      secret: {secretName: {{ . | quote }}}
    {{- end }}
    {{- with $node.notify.caConfigMap.name }}
    - name: notify-ca
      configMap: {name: {{ . | quote }}}
    {{- end }}
    {{- if include "starling.asksApiServer" . }}
    # The same token volume that Kubernetes would mount into every container.
    - name: api-server
      projected:
        sources:
          - serviceAccountToken: {path: token, expirationSeconds: 3607}
          - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
          - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
    {{- end }}
    {{- include "starling.trustVolume" . | nindent 4 }}
    {{- if ne .Values.certificates.mode "request" }}
    {{- include "starling.certificateVolume" (list . "node") | nindent 4 }}
    {{- end }}
    {{- with $node.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end -}}
