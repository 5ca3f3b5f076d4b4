{{/*
Variables with which an admission policy reads a signing request. They need the variable `uri`, and end in `isForUri`.

The field `request` is base64 of PEM, which is base64 of DER. CEL has no decoder, so the variables decode both layers, four characters at a time. They then compare
the DER with the only form that makeSigningRequest writes, where just the public key and the signature vary. No other name or extension fits into that form.
*/}}
{{- define "starling.signingRequestVariables" -}}
{{- /* The characters of PEM by their codes. "|" stands for a line end, and "?" for any other byte. */ -}}
{{- $characters := "" -}}
{{- range $code := until 256 -}}
{{- $character := printf "%c" $code -}}
{{- $characters = print $characters (regexMatch "^[-A-Za-z0-9+/= ]$" $character | ternary $character (eq $code 10 | ternary "|" "?")) -}}
{{- end -}}
{{- $groups := "replace('=', 'A').findAll('....').map(g, variables.base64.indexOf(g.charAt(0)) * 262144 + variables.base64.indexOf(g.charAt(1)) * 4096 + variables.base64.indexOf(g.charAt(2)) * 64 + variables.base64.indexOf(g.charAt(3)))" -}}
{{- $subject := "3000" -}}
{{- with .Values.certificates.commonName -}}
{{- $subject = printf "30%02x31%02x30%02x0603550403(13|0c)%02x%x" (add (len .) 11) (add (len .) 9) (add (len .) 7) (len .) . -}}
{{- end -}}
- name: base64
  expression: "'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'"
- name: characters
  expression: "'{{ $characters }}'"
- name: pem
  expression: >-
    size(object.spec.request) > 2048 || !string(object.spec.request).matches('^[A-Za-z0-9+/]+={0,2}$') ? '' :
    string(object.spec.request).{{ $groups }}
    .map(n, variables.characters.charAt(n / 65536) + variables.characters.charAt(n / 256 % 256) + variables.characters.charAt(n % 256)).join('')
- name: der
  expression: >-
    !variables.pem.matches('^-----BEGIN CERTIFICATE REQUEST-----[|][A-Za-z0-9+/|]+={0,2}[|]-----END CERTIFICATE REQUEST-----[|?]{0,3}$') ? '' :
    variables.pem.split('-----')[2].replace('|', '').{{ $groups }}
    .map(n, '%x'.format([n + 16777216]).substring(1)).join('')
# The expected attributes in hexadecimal, from the URI outwards. Each step gives its content a tag and a length.
{{- $steps := list
  (list "uriName" "86" "'%x'.format([variables.uri])")
  (list "names" "30" "variables.uriName")
  (list "namesValue" "04" "variables.names")
  (list "namesExtension" "30" (printf "'0603551d11%s' + variables.namesValue" (empty .Values.certificates.commonName | ternary "0101ff" "")))
  (list "extensions" "30" "variables.namesExtension + '300e0603551d0f0101ff040403020780' + '301d0603551d250416301406082b0601050507030106082b06010505070302'")
  (list "attributeValues" "31" "variables.extensions")
  (list "attribute" "30" "'06092a864886f70d01090e' + variables.attributeValues")
  (list "attributes" "a0" "variables.attribute") }}
{{- range $steps }}
- name: {{ index . 0 }}
  expression: >-
    [{{ index . 2 }}]
    .map(c, '{{ index . 1 }}' + (size(c) < 256 ? '' : size(c) < 512 ? '81' : '820') + (size(c) < 32 ? '0' : '') + '%x'.format([size(c) / 2]) + c)[0]
{{- end }}
- name: isForUri
  expression: >-
    variables.der.matches('^(30(81..|82....)){2}020100{{ $subject }}'
    + '3059301306072a8648ce3d020106082a8648ce3d03010703420004.{128}' + variables.attributes)
{{- end -}}
