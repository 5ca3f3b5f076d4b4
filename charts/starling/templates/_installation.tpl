{{/*
What depends on the past of a release. With `compatibilityVersion`, nothing does: the chart reads no object of the cluster, and does not ask whether
Helm installs or upgrades. Without it, a new installation gets today's defaults, and an upgrade keeps what the release has.
*/}}

{{/* An object of the cluster as JSON; {} if there is none. No other template calls `lookup`. Takes a list: the root context, API version, kind, namespace, name. */}}
{{- define "starling.find" -}}
{{- if (index . 0).Values.compatibilityVersion -}}
{}
{{- else -}}
{{- lookup (index . 1) (index . 2) (index . 3) (index . 4) | toJson -}}
{{- end -}}
{{- end -}}

{{/* An object of the release as JSON. Takes a list: the root context, API version, kind, the suffix of the name. */}}
{{- define "starling.findOwn" -}}
{{- $root := index . 0 -}}
{{- include "starling.find" (list $root (index . 1) (index . 2) (include "starling.namespace" $root) (print (include "starling.fullname" $root) (index . 3))) -}}
{{- end -}}

{{/* "true" if Helm can read the cluster. A user who may not read namespaces installs into a namespace that exists. */}}
{{- define "starling.seesCluster" -}}
{{- if include "starling.find" (list . "v1" "ServiceAccount" (include "starling.namespace" .) "default") | fromJson -}}
true
{{- else if include "starling.find" (list . "v1" "Namespace" "" "kube-system") | fromJson -}}
true
{{- end -}}
{{- end -}}

{{/* "true" for a pinned release, and for whatever Helm renders as an installation. Argo CD renders every upgrade as an installation. */}}
{{- define "starling.isRenderedAsNew" -}}
{{- if or .Values.compatibilityVersion .Release.IsInstall }}true{{ end -}}
{{- end -}}

{{/* The choices that a pod of the nodes shows, as JSON. Takes a list: the spec of the pod, and whether the level `pod` was chosen with `node.access`. */}}
{{- define "starling.choicesOfPod" -}}
{{- $pod := index . 0 -}}
{{- $choices := dict "access" (index . 1 | ternary "pod" "machine") "hasToken" false "hasPodUser" false "announcesSilences" false "notifying" list -}}
{{- range $pod.volumes -}}
{{- if eq (toString (.hostPath).path) "/" }}{{ $_ := set $choices "access" "full" }}{{ end -}}
{{- if eq .name "api-server" }}{{ $_ := set $choices "hasToken" true }}{{ end -}}
{{- end -}}
{{- range $pod.containers -}}
{{- if eq .name "node" -}}
{{- $_ := set $choices "hasPodUser" (empty (.securityContext).runAsUser) -}}
{{- range .env -}}
{{- if eq (toString .value) "notify" }}{{ $_ := set $choices "notifying" (append $choices.notifying .name) }}{{ end -}}
{{- /* Nodes with telemetry only have made no choice, so an upgrade to full nodes notifies as a new installation does. */ -}}
{{- if and (eq .name "STARLING_TELEMETRY_ONLY") (eq (toString .value) "true") -}}
{{- $_ := set $choices "notifying" (list "STARLING_WORKLOADS" "STARLING_APPLICATIONS" "STARLING_ENTRANCES" "STARLING_KUBERNETES_PARTIAL_FAULTS") -}}
{{- $_ := set $choices "announcesSilences" true -}}
{{- end -}}
{{- if and (eq .name "STARLING_ANNOUNCE_SILENCES") (eq (toString .value) "true") }}{{ $_ := set $choices "announcesSilences" true }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $choices -}}
{{- end -}}

{{/* The choices of the installed nodes override those in the ConfigMap of choices.yaml, which outlasts a deleted workload. */}}
{{- define "starling.readPast" -}}
{{- $past := dig "data" "choices" "{}" (include "starling.findOwn" (list . "v1" "ConfigMap" "-choices") | fromJson) | fromJson -}}
{{- $daemons := include "starling.findOwn" (list . "apps/v1" "DaemonSet" "") | fromJson -}}
{{- with $daemons | default (include "starling.findOwn" (list . "apps/v1" "StatefulSet" "") | fromJson) -}}
{{- $isPodChosen := hasKey (default dict .metadata.annotations) "starling/access" -}}
{{- range $name, $choice := include "starling.choicesOfPod" (list .spec.template.spec $isPodChosen) | fromJson }}{{ $_ := set $past $name $choice }}{{ end -}}
{{- if not $daemons }}{{ $_ := set $past "hasPodUser" false }}{{ end -}}
{{- if regexMatch `^0\.[0-6]\.` (dig "metadata" "labels" "app.kubernetes.io/version" "" . | toString) -}}
{{- $ui := include "starling.findOwn" (list $ "apps/v1" "Deployment" "-ui") | fromJson -}}
{{- $_ := set $past "olderDigests" (regexFindAll "sha256:[0-9a-f]+" (toJson (list .spec $ui.spec)) -1) -}}
{{- end -}}
{{- end -}}
{{- if or .Values.compatibilityVersion (and .Release.IsInstall (not $past) (include "starling.seesCluster" .)) }}{{ $_ := set $past "defaults" "0.7.0" }}{{ end -}}
{{- toJson $past -}}
{{- end -}}

{{/* The choices of the installed release, as JSON. They are read once, because each lookup is a request to the API server. */}}
{{- define "starling.past" -}}
{{- if not (hasKey . "starlingPast") }}{{ $_ := set . "starlingPast" (include "starling.readPast" .) }}{{ end -}}
{{- .starlingPast -}}
{{- end -}}

{{/*
"true" if the release is pinned, or is known to have begun with chart 0.7.0 or later. Only such a release gets further rights, a wider network policy
and longer certificates without having asked for them.
*/}}
{{- define "starling.hasNewDefaults" -}}
{{- if (include "starling.past" . | fromJson).defaults }}true{{ end -}}
{{- end -}}

{{/* "true" if an upgrade finds neither the nodes nor the ConfigMap of choices, and so must guess. */}}
{{- define "starling.hasLostPast" -}}
{{- if and .Release.IsUpgrade (not (include "starling.past" . | fromJson)) }}true{{ end -}}
{{- end -}}

{{/* The validity of the certificate of a pod. */}}
{{- define "starling.certificateDuration" -}}
{{- .Values.certificates.duration | default (include "starling.hasNewDefaults" . | empty | ternary "24h" "720h") -}}
{{- end -}}

{{/* The digest of an image if a chart before 0.7.0 has run that image. Takes a list: the root context, `node` or `ui`. */}}
{{- define "starling.olderDigest" -}}
{{- $digest := (index (index . 0).Values.image (index . 1)).digest -}}
{{- if has $digest (dig "olderDigests" list (include "starling.past" (index . 0) | fromJson)) }}{{ $digest }}{{ end -}}
{{- end -}}

{{/* "true" if an image is of a release before 0.7.0, which refuses to start with a later setting. Takes a list: the root context, `node` or `ui`. */}}
{{- define "starling.hasOlderImage" -}}
{{- if or (include "starling.olderDigest" .) (regexMatch `^v?0\.[0-6]\.` (toString (index (index . 0).Values.image (index . 1)).tag)) }}true{{ end -}}
{{- end -}}

{{/* "true" if the certificates last the 24 hours of earlier charts. `--reuse-values` passes that default off as a value. */}}
{{- define "starling.hasEarlierDuration" -}}
{{- if and (not (include "starling.hasNewDefaults" .)) (eq (include "starling.certificateDuration" .) "24h") }}true{{ end -}}
{{- end -}}

{{/* The argument of `--set` with which a pinned release behaves as this release does. */}}
{{- define "starling.pinningValues" -}}
{{- $node := .Values.node -}}
{{- $set := list "compatibilityVersion=0.7.0" -}}
{{- if and (not $node.access) (eq $node.kind "DaemonSet") $node.hostAccess (ne (include "starling.access" .) "machine") -}}
{{- $set = append $set (print "node.access=" (include "starling.access" .)) -}}
{{- end -}}
{{- if include "starling.keepsPodUser" . }}{{ $set = append $set "node.runAsUser=1000" }}{{ end -}}
{{- $modes := include "starling.modes" . | fromYaml -}}
{{- range $name, $mode := $modes -}}
{{- if and (not (get $node $name)) (or (eq $mode "show") (and (eq $name "entrances") (eq $modes.workloads "show"))) -}}
{{- $set = append $set (printf "node.%s=%s" $name $mode) -}}
{{- end -}}
{{- end -}}
{{- if not (or (include "starling.announcesSilences" .) (hasKey (default dict $node.env) "STARLING_ANNOUNCE_SILENCES")) -}}
{{- $set = append $set "node.env.STARLING_ANNOUNCE_SILENCES=false" -}}
{{- end -}}
{{- if and .Values.ui.enabled (eq (include "starling.uiAccess" .) "kept") }}{{ $set = append $set "ui.access=cluster" }}{{ end -}}
{{- if include "starling.hasEarlierDuration" . }}{{ $set = append $set "certificates.duration=24h" }}{{ end -}}
{{- if and $node.machineLabels (not (include "starling.asksApiServer" .)) }}{{ $set = append $set "serviceAccount.mountToken=false" }}{{ end -}}
{{- if not (include "starling.allowsProbes" .) }}{{ $set = append $set "networkPolicy.allowProbes=false" }}{{ end -}}
{{- range list "node" "ui" }}{{ if include "starling.olderDigest" (list $ .) }}{{ $set = append $set (printf "image.%s.tag=0.6.0" .) }}{{ end }}{{ end -}}
{{- join "," $set -}}
{{- end -}}
