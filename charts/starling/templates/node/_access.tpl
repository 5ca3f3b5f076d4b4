{{/* What the nodes can reach of their machines: `pod`, `machine` or `full`. Without `node.access`, values that need the root of the machine choose `full`. */}}
{{- define "starling.access" -}}
{{- $node := .Values.node -}}
{{- if or (ne $node.kind "DaemonSet") (not $node.hostAccess) -}}
pod
{{- else if $node.access -}}
{{ $node.access }}
{{- else if or (not $node.mountHelper.enabled) $node.mountHelper.runAsRoot (include "starling.namesHostFile" .) -}}
full
{{- else -}}
machine
{{- end -}}
{{- end -}}

{{/* "true" if a setting of the node names a file below the root of the machine. */}}
{{- define "starling.namesHostFile" -}}
{{- if contains "/host/" (toJson .Values.node.env) }}true{{ end -}}
{{- end -}}

{{/* "true" if the nodes measure their machines and keep their identities there. */}}
{{- define "starling.hostAccess" -}}
{{- if ne (include "starling.access" .) "pod" }}true{{ end -}}
{{- end -}}

{{/* "true" if a container of the pod mounts the root of the machine. */}}
{{- define "starling.mountsRoot" -}}
{{- if eq (include "starling.access" .) "full" }}true{{ end -}}
{{- end -}}

{{/* "true" if a second container measures the file systems of the machine. */}}
{{- define "starling.hasMountHelper" -}}
{{- if and .Values.node.mountHelper.enabled (include "starling.mountsRoot" .) }}true{{ end -}}
{{- end -}}

{{/*
What the node container mounts of its machine: the name of each volume, and its path. Mounts below a read-only root stay writable, so the root is only for a node that
measures all file systems itself, or whose settings name a file in /host.
*/}}
{{- define "starling.machinePaths" -}}
{{- if or (eq (include "starling.access" .) "machine") (and (include "starling.hasMountHelper" .) (not (include "starling.namesHostFile" .))) -}}
{machine-proc: /proc, machine-sys: /sys, machine-os: /etc/os-release, machine-pods: /var/log/containers{{ if include "starling.readsLogs" . }}, machine-logs: /var/log/pods{{ end }}}
{{- end -}}
{{- end -}}

{{/* "true" if the pods of the nodes need the Pod Security level `privileged`. */}}
{{- define "starling.needsPrivileged" -}}
{{- if or (include "starling.hostAccess" .) .Values.node.hostNetwork }}true{{ end -}}
{{- end -}}

{{/*
The Pod Security level that the label of the namespace enforces; empty if it is unknown. A lookup without the right ends the rendering, so the upgrade of a
release without cluster-wide roles does not ask.
*/}}
{{- define "starling.enforcedLevel" -}}
{{- if and (ne (toString .Values.node.checkPodSecurity) "false") (or .Release.IsInstall (and .Values.rbac.create (include "starling.readsMachine" .))) -}}
{{- dig "metadata" "labels" "pod-security.kubernetes.io/enforce" "" (lookup "v1" "Namespace" "" (include "starling.namespace" .)) -}}
{{- end -}}
{{- end -}}

{{/* The two ways to let the pods of the nodes start under Pod Security. */}}
{{- define "starling.podSecurityAdvice" -}}
Allow the pods to read their machines:

     kubectl label namespace {{ include "starling.namespace" . }} --overwrite pod-security.kubernetes.io/enforce=privileged

or do without the map and most metrics of the machines, which fits "restricted": --set node.access=pod{{ if .Values.node.hostNetwork }},node.hostNetwork=false{{ end }}
{{- end -}}

{{/* The rules for the objects of applications, which are in the ClusterRole, or in a Role of each watched namespace. */}}
{{- define "starling.applicationRules" -}}
{{- if include "starling.watchesWorkloads" . }}
# The statuses of workloads.
- apiGroups: [apps]
  resources: [deployments, statefulsets, daemonsets, replicasets]
  verbs: [list, watch]
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [list, watch]
# The owner, the machine and the state of each pod.
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch]
# The CPU and memory of pods, while the page of their workload is open.
- apiGroups: [metrics.k8s.io]
  resources: [pods]
  verbs: [list]
# The workload behind a Service that a check probes or a pod calls.
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list, watch]
# Which NetworkPolicy changed before a fault.
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch]
{{- if .Values.node.configMapChanges }}
# Which key of a ConfigMap changed before a fault.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [list, watch]
{{- end }}
{{- end }}
{{- if include "starling.watchesEntrances" . }}
# The entrances, and the Services of their controllers and backends.
- apiGroups: [networking.k8s.io]
  resources: [ingresses]
  verbs: [list, watch]
- apiGroups: [gateway.networking.k8s.io]
  resources: [httproutes, gateways, listenersets]
  verbs: [list, watch]
- apiGroups: [traefik.io, traefik.containo.us]
  resources: [ingressroutes]
  verbs: [list, watch]
# Whether a route exists of a kind that Starling does not read.
- apiGroups: [gateway.networking.k8s.io]
  resources: [grpcroutes, tlsroutes, tcproutes]
  verbs: [list]
- apiGroups: [traefik.io, traefik.containo.us]
  resources: [ingressroutetcps]
  verbs: [list]
- apiGroups: [""]
  resources: [services]
  verbs: [list, watch]
{{- end }}
{{- if and (include "starling.watchesMachines" .) (or (include "starling.reportsContainers" .) (include "starling.watchesWorkloads" .)) }}
# Evicted pods, and why pods do not start. A role cannot be restricted to one reason of events.
- apiGroups: [""]
  resources: [events]
  verbs: [list, watch]
{{- end }}
{{- end -}}
