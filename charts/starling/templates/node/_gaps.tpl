{{/*
What the values leave unwatched. The notes print this list, and the nodes show it in `starling doctor`. test/documents/chart/gaps.test.ts changes each
value, and fails if something is lost that this list does not name.
*/}}

{{/* Each of the next templates gives the value that turns its feature off, or nothing while the feature is on. */}}
{{- define "starling.whyNoMachines" -}}
{{- if include "starling.watchesMachines" . -}}
{{- else if .Values.node.telemetryOnly }}node.telemetryOnly=true
{{- else if ne .Values.node.kind "DaemonSet" }}node.kind={{ .Values.node.kind }}
{{- else if not .Values.node.machineLabels }}node.machineLabels=false
{{- else if not .Values.node.watchMachines }}node.watchMachines=false
{{- else }}serviceAccount.mountToken=false
{{- end -}}
{{- end -}}

{{- define "starling.whyNoWorkloads" -}}
{{- if include "starling.watchesWorkloads" . -}}
{{- else if not (include "starling.watchesMachines" .) }}{{ include "starling.whyNoMachines" . }}
{{- else if not .Values.node.consumers }}node.consumers=false
{{- else }}node.workloads=off
{{- end -}}
{{- end -}}

{{- define "starling.whyNoEntrances" -}}
{{- if not (include "starling.watchesWorkloads" .) }}{{ include "starling.whyNoWorkloads" . }}
{{- else if not .Values.node.probes }}node.probes=false
{{- else if has (toString .Values.node.entrances) (list "off" "false") }}node.entrances=off
{{- else if not (include "starling.watchesEntrances" .) }}networkPolicy.allowProbes=false
{{- else }}{{ include "starling.whyNoChecks" . }}
{{- end -}}
{{- end -}}

{{- define "starling.whyNoChecks" -}}
{{- if eq (toString (.Values.node.checks).enabled) "false" }}node.checks.enabled=false{{ end -}}
{{- end -}}

{{- define "starling.whyNoClusterProbes" -}}
{{- if .Values.node.telemetryOnly }}node.telemetryOnly=true
{{- else if not .Values.node.probes }}node.probes=false
{{- else if not (include "starling.hasClusterDns" .) }}node.dnsPolicy={{ .Values.node.dnsPolicy }}
{{- end -}}
{{- end -}}

{{- define "starling.whyNoHostAccess" -}}
{{- if include "starling.hostAccess" . -}}
{{- else if ne .Values.node.kind "DaemonSet" }}node.kind={{ .Values.node.kind }}
{{- else if not .Values.node.hostAccess }}node.hostAccess=false
{{- else }}node.access=pod
{{- end -}}
{{- end -}}

{{- define "starling.whyNoContainers" -}}
{{- if include "starling.reportsContainers" . -}}
{{- else if not (include "starling.hostAccess" .) }}{{ include "starling.whyNoHostAccess" . }}
{{- else if not .Values.node.consumers }}node.consumers=false
{{- else }}node.containers=off
{{- end -}}
{{- end -}}

{{/* A JSON object of each value with the subjects that it leaves out. */}}
{{- define "starling.gaps" -}}
{{- $node := .Values.node -}}
{{- $rows := list -}}
{{- range $subject := list (list "Nodes" "Machines") (list "workloads" "Workloads") (list "sites" "Entrances") (list "checks" "Checks") (list "cluster DNS, Services" "ClusterProbes") (list "disks" "HostAccess") (list "calls" "HostAccess") (list "containers" "Containers") (list "metrics of pods" "Workloads") -}}
{{- $rows = append $rows (list (first $subject) (include (print "starling.whyNo" (last $subject)) $)) -}}
{{- end -}}
{{- if include "starling.watchesWorkloads" . -}}
{{- if not (include "starling.allowsProbes" .) }}{{ $rows = append $rows (list "metrics of pods" "networkPolicy.allowProbes=false") }}{{ end -}}
{{- if $node.workloadNamespaces }}{{ $rows = append $rows (list "workloads and sites of other namespaces" "node.workloadNamespaces") }}{{ end -}}
{{- end -}}
{{- $placement := list -}}
{{- if omit (default dict $node.nodeSelector) "kubernetes.io/os" }}{{ $placement = append $placement "node.nodeSelector" }}{{ end -}}
{{- if (($node.affinity).nodeAffinity).requiredDuringSchedulingIgnoredDuringExecution }}{{ $placement = append $placement "node.affinity" }}{{ end -}}
{{- if and $node.tolerations (not (has (dict "operator" "Exists") $node.tolerations)) }}{{ $placement = append $placement "node.tolerations" }}{{ end -}}
{{- if eq $node.kind "DaemonSet" }}{{ $rows = append $rows (list "machines that get no pod" (join ", " $placement)) }}{{ end -}}
{{- $shown := list -}}
{{- range $name, $mode := include "starling.modes" . | fromYaml }}{{ if eq $mode "show" }}{{ $shown = append $shown $name }}{{ end }}{{ end -}}
{{- with $shown -}}
{{- $rows = append $rows (list "messages about some faults of the cluster" (printf (gt (len .) 1 | ternary "node.{%s}=show" "node.%s=show") (join "," .))) -}}
{{- end -}}
{{- $gaps := dict -}}
{{- range $row := $rows }}{{ with last $row }}{{ $_ := set $gaps . (append (default list (get $gaps .)) (first $row)) }}{{ end }}{{ end -}}
{{- toJson $gaps -}}
{{- end -}}

{{/* The value of STARLING_CHART_GAPS. A node publishes up to 48 bytes of the subjects of an entry. */}}
{{- define "starling.gapsSetting" -}}
{{- $entries := list -}}
{{- range $value, $subjects := include "starling.gaps" . | fromJson }}{{ range chunk 3 $subjects }}{{ $entries = append $entries (printf "%s: %s" (join ", " .) $value) }}{{ end }}{{ end -}}
{{- join "; " $entries -}}
{{- end -}}

{{/* One sentence for each value that asks for a feature that another value turns off, as a JSON list. */}}
{{- define "starling.contradictions" -}}
{{- $node := .Values.node -}}
{{- $noWorkloads := include "starling.whyNoWorkloads" . -}}
{{- $obstacles := dict "workloads" $noWorkloads "applications" $noWorkloads "configMapChanges" $noWorkloads "entrances" (include "starling.whyNoEntrances" .) "partialFaults" (include "starling.whyNoClusterProbes" .) "logs" (default (include "starling.whyNoHostAccess" .) $noWorkloads) -}}
{{- $sentences := list -}}
{{- range $name, $obstacle := $obstacles -}}
{{- if and $obstacle (has (toString (get $node $name)) (list "show" "notify" "true")) -}}
{{- $sentences = append $sentences (printf "node.%s=%v has no effect with %s. Remove one of the two values." $name (get $node $name) $obstacle) -}}
{{- end -}}
{{- end -}}
{{- toJson $sentences -}}
{{- end -}}
