{{/* The user names of the admitted programs, as a JSON list. */}}
{{- define "starling.programUsers" -}}
{{- $users := list -}}
{{- range .Values.programs }}{{ $users = append $users (printf "system:serviceaccount:%s" (replace "/" ":" .)) }}{{ end -}}
{{- toJson $users -}}
{{- end -}}

{{/* The pods of the namespaces with admitted programs, as a peer of a network policy. No selector matches a service account. */}}
{{- define "starling.programPeer" -}}
{{- $namespaces := list -}}
{{- range .Values.programs }}{{ $namespaces = append $namespaces (splitList "/" . | first) }}{{ end -}}
- namespaceSelector:
    matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: In, values: {{ uniq $namespaces | toJson }}}
{{- end -}}
