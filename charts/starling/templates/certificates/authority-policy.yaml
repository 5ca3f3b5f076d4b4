{{- if and (eq .Values.certificates.mode "request") .Values.certificates.admissionPolicy.enabled (include "starling.authority" .) }}
{{- /* Without this policy, admission-policy.yaml could be bypassed: cert-manager requests certificates for anyone who creates a Certificate, and signs with the key
of the authority for anyone who creates an Issuer. The policy matches the form of names, not the list of roots, because Helm applies Certificates before policies:
when an upgrade adds a root, the old policy is still in place. */ -}}
{{- $full := include "starling.fullname" . }}
{{- $policy := printf "%s.%s-authority" (include "starling.namespace" .) $full }}
{{- $root := "[a-z0-9]{1,8}" }}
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
        operations: [CREATE, UPDATE]
        resources: [certificates, issuers]
  variables:
    - name: name
      expression: object.metadata.name
    # The Secret that an Issuer signs with, or that a Certificate writes.
    - name: secret
      expression: "request.resource.resource == 'issuers' ? (has(object.spec.ca) ? object.spec.ca.secretName : '') : object.spec.secretName"
    - name: issuer
      expression: >-
        request.resource.resource == 'certificates' && (!has(object.spec.issuerRef.kind) || object.spec.issuerRef.kind in ['', 'Issuer'])
        && (!has(object.spec.issuerRef.group) || object.spec.issuerRef.group in ['', 'cert-manager.io']) ? object.spec.issuerRef.name : ''
    - name: byTheAuthority
      expression: variables.issuer.matches('^{{ $full }}-ca-{{ $root }}$')
    - name: isCA
      expression: "has(object.spec.isCA) && object.spec.isCA"
    - name: uris
      expression: "has(object.spec.uris) ? object.spec.uris : []"
    - name: dnsNames
      expression: "has(object.spec.dnsNames) ? object.spec.dnsNames : []"
  validations:
    - expression: "!variables.secret.matches('^{{ $full }}-(ca|anchor)-{{ $root }}$') || variables.name == variables.secret"
      message: the Secrets of this authority belong to the objects of its release with the same names
      reason: Forbidden
    # Anyone who could change the signer could add a root to the trusted ones through the next anchor.
    - expression: "request.resource.resource != 'issuers' || !variables.name.matches('^{{ $full }}-ca-{{ $root }}$') || variables.secret == variables.name"
      message: an Issuer of this authority signs with the Secret of its own name
      reason: Forbidden
    - expression: "request.resource.resource != 'issuers' || variables.name != '{{ $full }}-self-signed' || has(object.spec.selfSigned)"
      message: a root of this authority is signed by itself
      reason: Forbidden
    - expression: >-
        request.resource.resource == 'issuers' || !variables.secret.matches('^{{ $full }}-ca-{{ $root }}$')
        || (variables.isCA && variables.issuer == '{{ $full }}-self-signed')
      message: a root of this authority is signed by itself
      reason: Forbidden
    - expression: >-
        request.resource.resource == 'issuers' || !variables.secret.matches('^{{ $full }}-anchor-{{ $root }}$')
        || variables.issuer == variables.secret.replace('{{ $full }}-anchor-', '{{ $full }}-ca-')
      message: an anchor carries the root of the same name
      reason: Forbidden
    - expression: >-
        !variables.byTheAuthority || (!variables.isCA && (
        (variables.name.matches('^{{ $full }}-anchor-{{ $root }}$') && variables.uris == [] && variables.dnsNames == ['anchor.invalid'])
        || (variables.name == '{{ $full }}-ui-tls' && variables.dnsNames == [] && variables.uris.size() == 1
        && variables.uris[0].matches('^spiffe://[a-z0-9-]+/gateway/{{ include "starling.namespace" . }}[.]{{ $full }}$'))))
      message: this authority signs what its release asks for and nothing else. Before certificates.mode=shared, set certificates.admissionPolicy.enabled=false in an upgrade of its own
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
