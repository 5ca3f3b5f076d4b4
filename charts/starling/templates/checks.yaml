{{- /* Errors that the schema cannot detect. Renders nothing. */ -}}
{{- $c := .Values.certificates -}}
{{- $trust := $c.trust -}}
{{- if and (include "starling.issuing" .) $c.requireCertManager (include "starling.lacksApi" (list . "cert-manager.io/v1")) -}}
{{- fail "This cluster has no cert-manager, which issues the certificates.\nInstall it once per cluster, then install this chart again:\n\n  helm install cert-manager oci://quay.io/jetstack/charts/cert-manager --namespace cert-manager --create-namespace --set crds.enabled=true,global.leaderElection.namespace=cert-manager --wait\n\nIf cert-manager is installed together with this chart, set certificates.requireCertManager=false." -}}
{{- end -}}
{{- $full := include "starling.fullname" . -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $full) -}}
{{- fail (printf "fullnameOverride: %q is not a valid name for a Kubernetes Service; begin with a letter and use only lowercase letters, digits and hyphens" $full) -}}
{{- end -}}
{{- $m := .Values.monitoring -}}
{{- if and (or $m.enabled $m.podMonitor.enabled $m.serviceMonitor.enabled $m.networkMonitor.enabled $m.rules.enabled) $m.requireOperator (include "starling.lacksApi" (list . "monitoring.coreos.com/v1")) -}}
{{- fail "This cluster has no Prometheus Operator, which monitoring.enabled, monitoring.podMonitor, monitoring.serviceMonitor, monitoring.networkMonitor and monitoring.rules need.\nInstall it first (kube-prometheus-stack includes it), or disable them.\n\nIf the operator is installed together with this chart, set monitoring.requireOperator=false." -}}
{{- end -}}
{{- if and (include "starling.authority" .) (not (has $c.ca.signer $c.ca.roots)) -}}
{{- fail (printf "certificates.ca.signer: %q is not in certificates.ca.roots" $c.ca.signer) -}}
{{- end -}}
{{- if and (not (include "starling.authority" .)) (not (or $trust.bundle $trust.configMap $trust.secret.name)) -}}
{{- fail "certificates.trust: without the private authority of the chart, set the root of the certificates (bundle, configMap or secret)" -}}
{{- end -}}
{{- if and .Values.programs (not (and (eq $c.mode "request") $c.admissionPolicy.enabled)) -}}
{{- fail "programs: set certificates.mode=request and certificates.admissionPolicy.enabled=true; only the admission policy keeps a program from requesting the certificate of a node" -}}
{{- end -}}
{{- if and .Values.programs $trust.secret.name -}}
{{- fail "programs: a program would have to read the whole Secret of certificates.trust.secret; give that root as certificates.trust.bundle or certificates.trust.configMap" -}}
{{- end -}}
{{- if and (eq (toString .Values.serviceAccount.mountToken) "false") (include "starling.needsToken" .) -}}
{{- fail "serviceAccount.mountToken: certificates.mode=request and discovery.endpointSlices need the token; choose another mode and the discovery by DNS, or remove this value" -}}
{{- end -}}
{{- if .Values.node.telemetryOnly -}}
{{- $node := .Values.node -}}
{{- range $name, $value := dict "node.notify.addresses" $node.notify.addresses "node.notify.secret" $node.notify.secret.name "node.notify.heartbeatSecret" $node.notify.heartbeatSecret.name "node.rules" $node.rules "node.containers=notify" (eq (toString $node.containers) "notify") "policy" .Values.policy -}}
{{- if $value -}}
{{- fail (printf "%s has no effect with node.telemetryOnly=true, whose nodes probe nothing, evaluate no rule and send no message. Remove one of the two values." $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- with include "starling.contradictions" . | fromJsonArray }}{{ fail (join "\n" .) }}{{ end -}}
{{- if and (include "starling.watchesEntrances" .) (not (include "starling.allowsProbes" .)) (not .Values.networkPolicy.extraEgress) -}}
{{- fail "node.entrances: with networkPolicy.allowProbes=false, the network policy blocks every request to a site; allow the ingress controller in networkPolicy.extraEgress, or remove one of the two values" -}}
{{- end -}}
{{- if and (include "starling.asksApiServer" .) (include "starling.hasDefaultAccount" .) -}}
{{- fail "serviceAccount.name: set an account that only the nodes use, or let the chart create one; with the account `default`, every pod of the namespace would get their permissions" -}}
{{- end -}}
{{- $lifeSeconds := include "starling.certificateDuration" . | include "starling.seconds" | int64 -}}
{{- if or (lt $lifeSeconds 60) (gt $lifeSeconds 31536000) -}}
{{- fail (printf "certificates.duration: %s is not between 1m and 8760h" $c.duration) -}}
{{- end -}}
{{- if and (include "starling.issuing" .) (lt (include "starling.seconds" $c.secretDuration | int64) 3600) -}}
{{- fail (printf "certificates.secretDuration: %s is less than the minimum of cert-manager, 1h" $c.secretDuration) -}}
{{- end -}}
{{- /* cert-manager renews a root when a third of its life is left, and the anchor that delivers it to the pods after two thirds of the anchor's own. */ -}}
{{- if and (include "starling.authority" .) (lt (include "starling.seconds" $c.ca.duration | int64) (mul 3 (include "starling.seconds" $c.secretDuration | int64))) -}}
{{- fail (printf "certificates.ca.duration: %s is less than three times certificates.secretDuration, %s; the root would expire in the pods before they get the renewed one" $c.ca.duration $c.secretDuration) -}}
{{- end -}}
{{- if and (has .Values.node.access (list "machine" "full")) (not (include "starling.hostAccess" .)) -}}
{{- fail (printf "node.access: %s needs node.kind=DaemonSet and node.hostAccess=true; set these, or node.access=pod" .Values.node.access) -}}
{{- end -}}
{{- if include "starling.needsPrivileged" . -}}
{{- $level := include "starling.enforcedLevel" . -}}
{{- if has $level (list "baseline" "restricted") -}}
{{- fail (printf "The namespace %s enforces the Pod Security level %q, under which no node would start. %s\n\nIf these pods are exempt from Pod Security, set node.checkPodSecurity=false." (include "starling.namespace" .) $level (include "starling.podSecurityAdvice" .)) -}}
{{- end -}}
{{- end -}}
{{- if .Values.rbac.limitToWorkloadNamespaces -}}
{{- $watched := default list .Values.node.workloadNamespaces -}}
{{- if or (not $watched) (gt (len $watched) 50) (regexMatch "[*!]" (join "," $watched)) -}}
{{- fail "rbac.limitToWorkloadNamespaces: each namespace gets a Role, so node.workloadNamespaces must name 1 to 50 existing namespaces, without * and !" -}}
{{- end -}}
{{- end -}}
{{- /* Helm does not tell a given value from the default, which `--reuse-values` passes on too. */ -}}
{{- if and (eq .Values.node.kind "DaemonSet") .Values.node.replicas (ne (int .Values.node.replicas) 3) -}}
{{- fail (printf "node.replicas: a DaemonSet runs one pod on each machine. Remove node.replicas, or run %d pods with: --set node.kind=StatefulSet,node.replicas=%[1]d,node.persistence.enabled=true" (int .Values.node.replicas)) -}}
{{- end -}}
{{- if and .Values.node.persistence.enabled (eq .Values.node.kind "DaemonSet") -}}
{{- fail "node.persistence.enabled: a DaemonSet cannot have a volume per pod; use node.kind=StatefulSet" -}}
{{- end -}}
{{- if and (include "starling.hostAccess" .) (not (has (toString (default 0 ((.Values.node.updateStrategy).rollingUpdate).maxSurge)) (list "0" "0%"))) -}}
{{- fail "node.updateStrategy.rollingUpdate.maxSurge: the new pod of a machine cannot start before the old one has stopped, because both use the same identity; set maxUnavailable instead" -}}
{{- end -}}
{{- if and .Values.node.podDisruptionBudget.enabled (eq .Values.node.kind "DaemonSet") -}}
{{- fail "node.podDisruptionBudget.enabled: Kubernetes cannot compute maxUnavailable for a DaemonSet, and would refuse every eviction; disable it, or use node.kind=StatefulSet" -}}
{{- end -}}
{{- $existing := and (eq .Values.node.kind "StatefulSet") (lookup "apps/v1" "StatefulSet" (include "starling.namespace" .) $full) -}}
{{- if and $existing (ne .Values.node.persistence.enabled (not (empty $existing.spec.volumeClaimTemplates))) -}}
{{- fail (printf "node.persistence.enabled: Kubernetes cannot change the volumes of an existing StatefulSet. Delete it without its pods, then upgrade again:\n\n  kubectl --namespace %s delete statefulset %s --cascade=orphan\n\ndocs/operate/kubernetes.md, \"Add volumes to an existing release\", has the steps after it." (include "starling.namespace" .) $full) -}}
{{- end -}}
{{- if and .Values.node.notify.addresses .Values.node.notify.secret.name -}}
{{- fail "node.notify: set either addresses or secret.name" -}}
{{- end -}}
{{- /* services/cli/src/monitor/hosts/example-topic.ts has the same topics. */ -}}
{{- if regexMatch "(?i)//ntfy\\.sh/(my-secret-topic|your-topic)($|[^-\\w])" (join "," .Values.node.notify.addresses) -}}
{{- fail (printf "node.notify.addresses: the ntfy topic is the example of the manual, so everybody can read and write it. Use a random topic, such as ntfy:https://ntfy.sh/starling-%s" (randAlphaNum 24 | lower)) -}}
{{- end -}}
{{- if and (eq .Values.ui.token.scope "none") (include "starling.hasUiToken" .) -}}
{{- fail "ui.token.scope: none means that the web UI has no token; remove the token, or choose the scope all or write" -}}
{{- end -}}
{{- if and .Values.ui.ingress.enabled (not .Values.ui.ingress.hosts) -}}
{{- fail "ui.ingress.hosts: set at least one host" -}}
{{- end -}}
{{- if and .Values.networkPolicy.enabled .Values.node.extraSeeds (not (or .Values.networkPolicy.gossipTo .Values.networkPolicy.extraEgress)) -}}
{{- fail "networkPolicy.gossipTo: the network policy blocks the connections to node.extraSeeds; set the addresses of all nodes outside this release, such as [{ipBlock: {cidr: 192.0.2.0/24}}], or allow them in networkPolicy.extraEgress" -}}
{{- end -}}
{{- $outside := include "starling.uiRoutes" . | fromJsonArray -}}
{{- if and .Values.ui.enabled (include "starling.isUiPrivate" .) -}}
{{- if $outside -}}
{{- fail (printf "ui.access: port-forward blocks access through %s; set ui.access=cluster" (join ", " $outside)) -}}
{{- end -}}
{{- /* The kubelet sends probes to the pod's address, and not to its loopback address. */ -}}
{{- if regexMatch `"port":("http"|8080)[,}]` (list .Values.ui.startupProbe .Values.ui.livenessProbe .Values.ui.readinessProbe | toJson) -}}
{{- fail "ui.access: port-forward blocks the probes of the port 8080; let them use the port \"metrics\"" -}}
{{- end -}}
{{- if hasKey (default dict .Values.ui.env) "STARLING_GATEWAY_LISTEN" -}}
{{- fail "ui.access: port-forward has no effect beside ui.env.STARLING_GATEWAY_LISTEN; remove that variable" -}}
{{- end -}}
{{- end -}}
{{- $openings := include "starling.uiOpenings" . | fromJsonArray -}}
{{- if and .Values.ui.enabled $openings (not (include "starling.hasUiToken" .)) (ne .Values.ui.token.scope "none") -}}
{{- fail (printf "ui.token.secret.name: with %s, others can reach the web UI, so it needs a token. Create one:\n\n  kubectl --namespace %s create secret generic ui-token --from-literal=token=$(openssl rand -hex 32)\n\nThen set ui.token.secret.name=ui-token. If your own login guards the web UI, set ui.token.scope=none instead." (join ", " $openings) (include "starling.namespace" .)) -}}
{{- end -}}
{{- if and .Values.ui.enabled .Values.networkPolicy.enabled $outside (not .Values.networkPolicy.uiFrom) -}}
{{- fail (printf "networkPolicy.uiFrom: the network policy blocks access through %s; set the allowed sources, such as the namespace of the ingress controller, or [{ipBlock: {cidr: 0.0.0.0/0}}]; for Cilium, see docs/operate/access.md" (join ", " $outside)) -}}
{{- end -}}
{{- if and .Values.ui.httpRoute.enabled (not (concat .Values.ui.httpRoute.hostnames .Values.ui.allowedHosts)) -}}
{{- fail "ui.httpRoute.hostnames: set the host names, or add those of the gateway's listener to ui.allowedHosts; the visualizer refuses all others" -}}
{{- end -}}
{{- if and .Values.ui.httpRoute.enabled (not .Values.ui.httpRoute.parentRefs) -}}
{{- fail "ui.httpRoute.parentRefs: set the gateway" -}}
{{- end -}}
