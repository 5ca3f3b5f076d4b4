{{/* Names, labels and settings that several objects share. */}}

{{- define "starling.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{- define "starling.namespace" -}}
{{- default .Release.Namespace .Values.namespaceOverride -}}
{{- end -}}

{{/* At most 40 characters, because a label of StatefulSet pods adds a number and a hash, and has at most 63. */}}
{{- define "starling.fullname" -}}
{{- $name := include "starling.name" . -}}
{{- $full := contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name) -}}
{{- default $full .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{/* Takes a list: the root context, the component. */}}
{{- define "starling.selector" -}}
{{- $root := index . 0 -}}
app.kubernetes.io/name: {{ include "starling.name" $root | quote }}
app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end -}}

{{/*
Labels of an object. Labels from values override those of the chart, except for those in selectors. Takes a list: the root context, the component,
then maps that override commonLabels, the last one first.
*/}}
{{- define "starling.labels" -}}
{{- $root := index . 0 -}}
{{- $labels := dict "app.kubernetes.io/version" $root.Chart.AppVersion "app.kubernetes.io/managed-by" $root.Release.Service "app.kubernetes.io/part-of" "starling" "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_") -}}
{{- range prepend (slice . 2) $root.Values.commonLabels -}}
{{- with . }}{{ $labels = mergeOverwrite $labels (deepCopy .) }}{{ end -}}
{{- end -}}
{{- mergeOverwrite $labels (include "starling.selector" . | fromYaml) | toYaml -}}
{{- end -}}

{{/* Labels of pods: without the version of the chart, which would replace all pods when it changes. Takes the same list as "starling.labels". */}}
{{- define "starling.podLabels" -}}
{{- $labels := omit (include "starling.labels" . | fromYaml) "helm.sh/chart" "app.kubernetes.io/version" -}}
{{- if (index . 0).Values.disableSidecarInjection -}}
{{- $labels = merge $labels (dict "sidecar.istio.io/inject" "false" "istio.io/dataplane-mode" "none" "kuma.io/sidecar-injection" "disabled") -}}
{{- end -}}
{{- toYaml $labels -}}
{{- end -}}

{{/* The annotations of pods, with those that keep service meshes out. Takes a list: the root context, and annotations that take precedence. */}}
{{- define "starling.podAnnotations" -}}
{{- $annotations := deepCopy (default dict (index . 1)) -}}
{{- if (index . 0).Values.disableSidecarInjection -}}
{{- $annotations = merge $annotations (dict "linkerd.io/inject" "disabled" "consul.hashicorp.com/connect-inject" "false") -}}
{{- end -}}
{{- toYaml $annotations -}}
{{- end -}}

{{/* The field `annotations` of an object, or nothing. Takes a list: the root context, and annotations that override commonAnnotations. */}}
{{- define "starling.annotations" -}}
{{- with mergeOverwrite (deepCopy (default dict (index . 0).Values.commonAnnotations)) (deepCopy (default dict (index . 1))) -}}
{{- dict "annotations" . | toYaml -}}
{{- end -}}
{{- end -}}

{{/* name, namespace and labels of an object. Takes a list: the root context, the component, the suffix of the name, and labels of its own. */}}
{{- define "starling.nameAndLabels" -}}
{{- $root := index . 0 -}}
name: "{{ include "starling.fullname" $root }}{{ index . 2 }}"
namespace: {{ include "starling.namespace" $root | quote }}
labels:
  {{- include "starling.labels" (concat (list $root (index . 1)) (slice . 3)) | nindent 2 }}
{{- end -}}

{{/* The metadata of an object that has no annotations of its own. Takes the same list as "starling.nameAndLabels". */}}
{{- define "starling.metadata" -}}
{{- include "starling.nameAndLabels" . }}
{{- with include "starling.annotations" (list (index . 0) dict) }}{{ nindent 0 . }}{{ end }}
{{- end -}}

{{/* The metadata of an object of the whole cluster. Takes a list: the root context, the component, the name. */}}
{{- define "starling.clusterMetadata" -}}
name: {{ index . 2 | quote }}
labels:
  {{- include "starling.labels" (slice . 0 2) | nindent 2 }}
{{- with include "starling.annotations" (list (index . 0) dict) }}{{ nindent 0 . }}{{ end }}
{{- end -}}

{{/* Takes a list: the root context, the component, the suffix of the name, the values of the budget. */}}
{{- define "starling.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "starling.metadata" (slice . 0 3) | nindent 2 }}
spec:
  maxUnavailable: {{ (index . 3).maxUnavailable }}
  # A pod that is not ready must not block the drain of a machine.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "starling.selector" (slice . 0 2) | nindent 6 }}
{{- end -}}

{{- define "starling.serviceAccountName" -}}
{{- $made := default (include "starling.fullname" .) .Values.serviceAccount.name -}}
{{- .Values.serviceAccount.create | ternary $made (default "default" .Values.serviceAccount.name) -}}
{{- end -}}

{{/* Takes a list: the root context, `node` or `ui`. */}}
{{- define "starling.image" -}}
{{- $root := index . 0 -}}
{{- $image := index $root.Values.image (index . 1) -}}
{{- $version := empty $image.digest | ternary (printf ":%s" (default $root.Chart.AppVersion $image.tag)) (printf "@%s" $image.digest) -}}
{{- with default $root.Values.image.registry (default dict $root.Values.global).imageRegistry }}{{ . }}/{{ end }}{{ $image.repository }}{{ $version }}
{{- end -}}

{{/* Full DNS name of a service of the release. Takes a list: the root context, the suffix of its name. */}}
{{- define "starling.host" -}}
{{- $root := index . 0 -}}
{{ include "starling.fullname" $root }}{{ index . 1 }}.{{ include "starling.namespace" $root }}.svc.{{ $root.Values.clusterDomain }}
{{- end -}}

{{/* Address family of a service over QUIC: a node dials from one socket, which has one family. */}}
{{- define "starling.listeningFamily" -}}
ipFamilyPolicy: SingleStack
ipFamilies: [{{ hasPrefix "[" .Values.node.listenAddress | ternary "IPv6" "IPv4" }}]
{{- end -}}

{{/* Address families of a service over TCP: `[::]` accepts connections of both. */}}
{{- define "starling.reachableFamilies" -}}
{{- if eq .Values.node.listenAddress "[::]" -}}
ipFamilyPolicy: PreferDualStack
{{- else -}}
{{- include "starling.listeningFamily" . -}}
{{- end -}}
{{- end -}}

{{/* Ports that a network policy allows, without duplicates. Takes a list: the default port, and addresses that may end in another one. */}}
{{- define "starling.portsOf" -}}
{{- $ports := list (index . 0) -}}
{{- range index . 1 -}}
{{- with regexFind ":[0-9]+$" . -}}{{- $ports = append $ports (trimPrefix ":" . | int) -}}{{- end -}}
{{- end -}}
{{- uniq $ports | toYaml -}}
{{- end -}}

{{/*
"true" if the cluster is known to lack an API. Takes a list: the root context, the API version. Only a cluster names its kinds, so `helm template` misses nothing.
*/}}
{{- define "starling.lacksApi" -}}
{{- $apis := (index . 0).Capabilities.APIVersions -}}
{{- if and ($apis.Has "apps/v1/Deployment") (not ($apis.Has (index . 1))) }}true{{ end -}}
{{- end -}}

{{/* Seconds of a duration such as 1h30m. */}}
{{- define "starling.seconds" -}}
{{- $seconds := 0 -}}
{{- range regexFindAll "[0-9]+[hms]" . -1 -}}
{{- $seconds = add $seconds (mul (regexFind "[0-9]+" . | int64) (index (dict "h" 3600 "m" 60 "s" 1) (regexFind "[hms]" .))) -}}
{{- end -}}
{{- $seconds -}}
{{- end -}}

{{/* A string, number or boolean as written in the values. Helm would print 12345678 as 1.2345678e+07. */}}
{{- define "starling.text" -}}
{{- kindIs "string" . | ternary . (toJson .) -}}
{{- end -}}

{{/*
The environment of a container: variables of the chart, then those from values, which may refer to them and override them. Server-side apply refuses
duplicate names. Takes a list: the map from values, the list of the chart as YAML.
*/}}
{{- define "starling.env" -}}
{{- $given := index . 0 -}}
{{- $variables := list -}}
{{- range (index . 1 | fromYamlArray) -}}
{{- if not (hasKey $given .name) }}{{ $variables = append $variables . }}{{ end -}}
{{- end -}}
{{- range $name, $value := $given -}}
{{- $source := kindIs "map" $value | ternary $value (dict "value" (include "starling.text" $value)) -}}
{{- $variables = append $variables (merge (dict "name" $name) $source) -}}
{{- end -}}
{{- toYaml $variables -}}
{{- end -}}
