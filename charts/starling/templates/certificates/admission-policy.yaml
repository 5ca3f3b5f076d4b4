{{- if and (eq .Values.certificates.mode "request") .Values.certificates.admissionPolicy.enabled }}
{{- /* cert-manager approves every request to its own issuers, so the API server restricts what a node or a program can request. */ -}}
{{- $programs := include "starling.programUsers" . | replace "\"" "'" }}
{{- $issuer := include "starling.issuer" . | fromYaml }}
{{- /* The dot separates release a-b in namespace c from a in b-c: names of namespaces have no dots. */ -}}
{{- $policy := printf "%s.%s-certificate-requests" (include "starling.namespace" .) (include "starling.fullname" .) }}
{{- $prefix := printf "%s-ca-" (include "starling.fullname" .) }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  {{- include "starling.clusterMetadata" (list . "certificates" $policy) | nindent 2 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [cert-manager.io]
        apiVersions: ["*"]
        operations: [CREATE, DELETE]
        resources: [certificaterequests]
  matchConditions:
    - name: by-a-member-or-to-our-issuer
      expression: >-
        request.userInfo.username == {{ printf "system:serviceaccount:%s:%s" (include "starling.namespace" .) (include "starling.serviceAccountName" .) | squote }}
        {{- if .Values.programs }}
        || request.userInfo.username in {{ $programs }}
        {{- end }}
        {{- if .Values.certificates.issuer.create }}
        || (request.operation == 'CREATE' && object.spec.issuerRef.name.startsWith({{ $prefix | squote }})
            && object.spec.issuerRef.name.substring({{ len $prefix }}).matches('^[a-z0-9]{1,8}$')
            && (!has(object.spec.issuerRef.kind) || object.spec.issuerRef.kind in ['', 'Issuer']))
        {{- end }}
  variables:
    - name: byNode
      expression: request.userInfo.username == {{ printf "system:serviceaccount:%s:%s" (include "starling.namespace" .) (include "starling.serviceAccountName" .) | squote }}
    - name: byMember
      expression: variables.byNode{{ if .Values.programs }} || request.userInfo.username in {{ $programs }}{{ end }}
    - name: subject
      expression: "request.operation == 'DELETE' ? oldObject : object"
    - name: podName
      expression: "request.userInfo.?extra[?'authentication.kubernetes.io/pod-name'][?0].orValue('')"
    - name: podUid
      expression: "request.userInfo.?extra[?'authentication.kubernetes.io/pod-uid'][?0].orValue('')"
    - name: member
      expression: "request.userInfo.username.split(':')[2] + '.' + variables.podName"
    # A node deletes the requests that killed pods of programs have left behind.
    - name: isSweep
      expression: "variables.byNode && request.operation == 'DELETE' && has(oldObject.metadata.labels) && 'app.kubernetes.io/managed-by' in oldObject.metadata.labels && oldObject.metadata.labels['app.kubernetes.io/managed-by'] == 'starling-program'"
    - name: namePrefix
      expression: "(variables.byNode ? variables.podName : variables.member) + '-'"
    - name: uri
      expression: "'spiffe://{{ .Values.networkName }}/' + (variables.byNode ? 'leaf/' : 'program/') + variables.member"
    {{- include "starling.signingRequestVariables" . | nindent 4 }}
  validations:
    - expression: "variables.byMember || request.userInfo.username in {{ .Values.certificates.admissionPolicy.trustedRequesters | toJson | replace "\"" "'" }}"
      message: only the nodes and cert-manager itself may ask this authority
      # cert-manager shows this message in an event of the Certificate.
      messageExpression: "'only the nodes and cert-manager itself may ask this authority; ' + request.userInfo.username + ' is not in certificates.admissionPolicy.trustedRequesters'"
      reason: Forbidden
    - expression: "!variables.byMember || variables.podName != ''"
      message: the token belongs to no pod
      reason: Forbidden
    # The rest of the name has no hyphen, so starling-1 cannot pass for starling-1-0.
    - expression: "!variables.byMember || variables.isSweep || (variables.subject.metadata.name.startsWith(variables.namePrefix) && variables.subject.metadata.name.substring(size(variables.namePrefix)).matches('^[a-z0-9]{1,16}$'))"
      message: the name must be the pod's own name (NAMESPACE.POD for a program), a hyphen and at most 16 letters or digits
      reason: Forbidden
    - expression: "!variables.byNode || request.operation == 'DELETE' || (has(object.metadata.ownerReferences) && object.metadata.ownerReferences.size() == 1 && object.metadata.ownerReferences[0].kind == 'Pod' && object.metadata.ownerReferences[0].uid == variables.podUid)"
      message: the request must be owned by the pod that makes it
      reason: Forbidden
    - expression: "!variables.byMember || request.operation == 'DELETE' || (has(object.spec.usages) && object.spec.usages == ['digital signature', 'server auth', 'client auth'])"
      message: the usages must be digital signature, server auth, client auth
      reason: Forbidden
    - expression: "!variables.byMember || request.operation == 'DELETE' || !has(object.spec.isCA) || !object.spec.isCA"
      message: a pod may not be an authority
      reason: Forbidden
    - expression: "!variables.byMember || request.operation == 'DELETE' || (has(object.spec.duration) && duration(object.spec.duration) <= duration('{{ include "starling.certificateDuration" . }}'))"
      message: the duration must be given and be at most {{ include "starling.certificateDuration" . }}
      reason: Forbidden
    - expression: "!variables.byMember || request.operation == 'DELETE' || (object.spec.issuerRef.name == '{{ $issuer.name }}' && has(object.spec.issuerRef.kind) && object.spec.issuerRef.kind == '{{ $issuer.kind }}' && has(object.spec.issuerRef.group) && object.spec.issuerRef.group == '{{ $issuer.group }}')"
      message: the issuer must be {{ $issuer.kind }} {{ $issuer.name }}
      reason: Forbidden
    - expression: "!variables.byMember || request.operation == 'DELETE' || variables.isForUri"
      message: the signing request must name only the pod that makes it
      messageExpression: "'the signing request must name only ' + variables.uri"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  {{- include "starling.clusterMetadata" (list . "certificates" $policy) | nindent 2 }}
spec:
  policyName: {{ $policy | quote }}
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ include "starling.namespace" . | quote }}
{{- end }}
