# Generated from charts/starling by `node k8s/render.mjs`. kubectl apply -f k8s/starling.yaml
---
apiVersion: v1
kind: Namespace
metadata:
  name: starling
  labels:
    pod-security.kubernetes.io/enforce: privileged
---
# Outside kube-system, GKE admits critical pods only if a quota covers them. This quota is not meant to limit anything.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: "starling-critical-pods"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  hard: {pods: "100k"}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [system-node-critical]}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "starling"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
# Only the container that needs the token mounts it.
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "starling-policy"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
data:
  policy: "{}"
---
# In a file, because the visualizer reads it again when it changes: scaling does not replace its pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: "starling-ui-targets"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: ui
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
data:
  targets: "*=https://starling-gossip.starling.svc.cluster.local:9741"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "starling.starling-machines"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
rules:
  # Zone and pool of the own machine. Three nodes also watch which machines exist, are being removed or are not ready.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  # The probe of the API server. Its own addresses tell a broken Service from a dead API server.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames: [kubernetes]
    verbs: [get]
  # Whether the kubelet of a silent machine still runs, and whether the control plane writes and schedules.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
  # Which controller serves an Ingress.
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [list, watch]
  # The labels by which routes and silences select namespaces.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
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
  # Evicted pods, and why pods do not start. A role cannot be restricted to one reason of events.
  - apiGroups: [""]
    resources: [events]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: "starling.starling-machines"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: "starling.starling-machines"
subjects:
  - kind: ServiceAccount
    name: "starling"
    namespace: "starling"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "starling-certificate-requests"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
rules:
  - apiGroups: [cert-manager.io]
    resources: [certificaterequests]
    verbs: [create, get, list, delete]
  # After a change of the root, cert-manager issues only the Secrets again that are missing. The anchor has no key that anybody accepts.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: ["starling-anchor-a"]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: ["starling-anchor-a","starling-ui-tls"]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "starling-machines"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
rules:
  # On how many machines a node should run.
  - apiGroups: [apps]
    resources: [daemonsets]
    resourceNames: ["starling"]
    verbs: [get, list, watch]
  # On which ones, and why it does not. A role cannot be restricted to a label.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "starling-certificate-requests"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "starling-certificate-requests"
subjects:
  - kind: ServiceAccount
    name: "starling"
    namespace: "starling"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "starling-machines"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "starling-machines"
subjects:
  - kind: ServiceAccount
    name: "starling"
    namespace: "starling"
---
# Headless, because gossip goes from pod to pod: through one address, kube-proxy would send datagrams to deleted pods.
apiVersion: v1
kind: Service
metadata:
  name: "starling-gossip"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  clusterIP: None
  # Nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  ipFamilyPolicy: SingleStack
  ipFamilies: [IPv4]
  selector:
    app.kubernetes.io/name: "starling"
    app.kubernetes.io/instance: "starling"
    app.kubernetes.io/component: node
  ports:
    - {name: gossip, port: 9740, targetPort: gossip, protocol: UDP}
    - {name: gossip-tcp, port: 9740, targetPort: gossip-tcp, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata:
  name: "starling-api"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  ipFamilyPolicy: SingleStack
  ipFamilies: [IPv4]
  # A client stays with one node as long as it exists.
  sessionAffinity: ClientIP
  selector:
    app.kubernetes.io/name: "starling"
    app.kubernetes.io/instance: "starling"
    app.kubernetes.io/component: node
  ports:
    - {name: api, port: 9741, targetPort: api, protocol: TCP}
    - {name: metrics, port: 9742, targetPort: metrics, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata:
  name: "starling-ui"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: ui
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  type: ClusterIP
  ipFamilyPolicy: SingleStack
  ipFamilies: [IPv4]
  selector:
    app.kubernetes.io/name: "starling"
    app.kubernetes.io/instance: "starling"
    app.kubernetes.io/component: ui
  ports:
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: "starling"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  minReadySeconds: 5
  revisionHistoryLimit: 5
  # The pod of a dead machine counts as unavailable. This share is at least two pods from three machines on.
  updateStrategy:
    rollingUpdate:
      maxUnavailable: 34%
  selector:
    matchLabels:
      app.kubernetes.io/name: "starling"
      app.kubernetes.io/instance: "starling"
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        app.kubernetes.io/component: node
        app.kubernetes.io/instance: starling
        app.kubernetes.io/name: starling
        app.kubernetes.io/part-of: starling
    spec:
      serviceAccountName: "starling"
      # Only the node container mounts a token, and only if it uses the API server.
      automountServiceAccountToken: false
      # Variables for services would look like settings of Starling.
      enableServiceLinks: false
      # Otherwise the node is process 1, which ignores a signal that arrives before it has a handler: a pod that is deleted while it
      # starts would run until it is killed, and be reported as missing.
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 30
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      priorityClassName: "system-node-critical"
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: eks.amazonaws.com/compute-type
                operator: NotIn
                values:
                - fargate
              - key: type
                operator: NotIn
                values:
                - virtual-kubelet
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - operator: Exists
      initContainers:
        # The kubelet creates the directory for root, and a volume of the type hostPath ignores fsGroup. The files may belong to an earlier user.
        - name: identity
          image: localhost/starling-node:0.11.0
          imagePullPolicy: IfNotPresent
          command: [chown, --recursive, "64740:1000", /var/lib/starling]
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL], add: [CHOWN, DAC_OVERRIDE]}
          resources:
            requests:
              cpu: 25m
              memory: 128Mi
          volumeMounts:
            - {name: identity, mountPath: /var/lib/starling}
      containers:
        - name: node
          image: localhost/starling-node:0.11.0
          imagePullPolicy: IfNotPresent
          # `kubectl describe pod` then shows the last line of a node that cannot start, which has the reason.
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsUser: 64740
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: STARLING_CLUSTER
              value: starling
            - name: HELM_RELEASE_OF_STARLING
              value: starling/starling
            - name: STARLING_NAME
              value: $(NODE_NAME)
            - name: STARLING_LISTEN
              value: 0.0.0.0:9740
            - name: STARLING_ADVERTISE_IPS
              valueFrom:
                fieldRef:
                  fieldPath: status.podIPs
            - name: STARLING_API_LISTEN
              value: 0.0.0.0:9741
            - name: STARLING_METRICS_LISTEN
              value: 0.0.0.0:9742
            - name: STARLING_DATA_DIR
              value: /var/lib/starling
            - name: STARLING_TRUST_DIR
              value: /etc/starling/trust
            - name: STARLING_SEEDS
              value: starling-gossip.starling.svc.cluster.local.:9740
            - name: STARLING_HOST_ROOT
              value: /host
            - name: STARLING_HOST_ROOT_PARTIAL
              value: "true"
            - name: STARLING_CONTAINERS
              value: show
            - name: STARLING_KUBERNETES_DOMAIN
              value: cluster.local
            - name: STARLING_KUBERNETES_HOST_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.hostIP
            - name: STARLING_KUBERNETES_PARTIAL_FAULTS
              value: notify
            - name: STARLING_WORKLOADS
              value: notify
            - name: STARLING_APPLICATIONS
              value: notify
            - name: STARLING_ENTRANCES
              value: notify
            - name: STARLING_DAEMON_SET
              value: starling/starling
            - name: STARLING_MACHINE
              value: $(NODE_NAME)
            - name: STARLING_POLICY
              value: /etc/starling/policy/policy
            - name: STARLING_RENEWED_BY
              value: cert-manager
            - name: STARLING_LOG_LEVEL
              value: info
            - name: STARLING_LOG_FORMAT
              value: json
            - name: STARLING_CERTIFICATES
              value: request
            - name: STARLING_REQUEST_POD
              value: $(POD_NAME)
            - name: STARLING_REQUEST_POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
            - name: STARLING_REQUEST_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: STARLING_REQUEST_ISSUER
              value: cert-manager.io/Issuer/starling-ca-a
            - name: STARLING_REQUEST_ANCHORS
              value: starling-anchor-a,starling-ui-tls
            - name: STARLING_REQUEST_DURATION
              value: 720h
          ports:
            - {name: gossip, containerPort: 9740, protocol: UDP}
            - {name: gossip-tcp, containerPort: 9740, protocol: TCP}
            - {name: api, containerPort: 9741, protocol: TCP}
            - {name: metrics, containerPort: 9742, protocol: TCP}
          lifecycle:
            preStop:
              sleep:
                seconds: 1
          startupProbe:
            failureThreshold: 150
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 10
          livenessProbe:
            failureThreshold: 10
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 30
            timeoutSeconds: 30
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests:
              cpu: 25m
              memory: 128Mi
          volumeMounts:
            - {name: identity, mountPath: /var/lib/starling}
            - {name: trust, mountPath: /etc/starling/trust, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: machine-os, mountPath: /host/etc/os-release, readOnly: true, recursiveReadOnly: IfPossible}
            - {name: machine-pods, mountPath: /host/var/log/containers, readOnly: true, recursiveReadOnly: IfPossible}
            - {name: machine-proc, mountPath: /host/proc, readOnly: true, recursiveReadOnly: IfPossible}
            - {name: machine-sys, mountPath: /host/sys, readOnly: true, recursiveReadOnly: IfPossible}
            - {name: policy, mountPath: /etc/starling/policy, readOnly: true}
            - {name: api-server, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      volumes:
        - name: identity
          hostPath: {path: "/var/lib/starling/starling/starling", type: DirectoryOrCreate}
        - name: machine-os
          hostPath: {path: /etc/os-release}
        - name: machine-pods
          hostPath: {path: /var/log/containers}
        - name: machine-proc
          hostPath: {path: /proc}
        - name: machine-sys
          hostPath: {path: /sys}
        # Cluster Autoscaler does not remove a machine with an emptyDir on disk.
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        - name: policy
          configMap: {name: "starling-policy"}
        # The same token volume that Kubernetes would mount into every container.
        - name: api-server
          projected:
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 3607}
              - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
              - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
        - name: trust
          projected:
            sources:
              - secret:
                  name: "starling-anchor-a"
                  items:
                    - key: ca.crt
                      path: root-a.crt
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "starling-ui"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: ui
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  replicas: 2
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: "starling"
      app.kubernetes.io/instance: "starling"
      app.kubernetes.io/component: ui
  template:
    metadata:
      labels:
        app.kubernetes.io/component: ui
        app.kubernetes.io/instance: starling
        app.kubernetes.io/name: starling
        app.kubernetes.io/part-of: starling
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # As for the nodes: process 1 would ignore a signal during its start.
      shareProcessNamespace: true
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      nodeSelector:
        kubernetes.io/os: linux
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          # The pods of the previous revision must not push both new pods onto one machine.
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "starling"
              app.kubernetes.io/instance: "starling"
              app.kubernetes.io/component: ui
      containers:
        - name: ui
          image: localhost/starling-ui:0.11.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          env:
            - name: STARLING_CLUSTER
              value: starling
            - name: STARLING_GATEWAY_LISTEN
              value: 127.0.0.1:8080
            - name: STARLING_METRICS_LISTEN
              value: 0.0.0.0:9742
            - name: STARLING_GATEWAY_TARGETS
              value: any=https://starling-api.starling.svc.cluster.local:9741
            - name: STARLING_GATEWAY_TARGETS_FILE
              value: /etc/starling/targets/targets
            - name: STARLING_GATEWAY_ADDRESS_FILE
              value: /tmp/addresses.json
            - name: STARLING_GATEWAY_ALLOWED_HOSTS
              value: starling-ui,starling-ui.starling,starling-ui.starling.svc,starling-ui.starling.svc.cluster.local
            - name: STARLING_GATEWAY_TOKEN_SCOPE
              value: none
            - name: STARLING_CERTIFICATE_DIR
              value: /etc/starling/certificate
            - name: STARLING_TRUST_DIR
              value: /etc/starling/trust
            - name: STARLING_LOG_LEVEL
              value: info
          ports:
            - {name: http, containerPort: 8080, protocol: TCP}
            - {name: metrics, containerPort: 9742, protocol: TCP}
          startupProbe:
            failureThreshold: 150
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 10
          livenessProbe:
            failureThreshold: 10
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 30
            timeoutSeconds: 30
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests:
              cpu: 10m
              memory: 96Mi
          volumeMounts:
            - {name: certificate, mountPath: /etc/starling/certificate, readOnly: true}
            - {name: trust, mountPath: /etc/starling/trust, readOnly: true}
            - {name: targets, mountPath: /etc/starling/targets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: targets
          configMap: {name: "starling-ui-targets"}
        # Cluster Autoscaler does not remove a machine with an emptyDir on disk.
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
        - name: certificate
          secret:
            secretName: "starling-ui-tls"
            items:
              - {key: tls.crt, path: tls.crt}
              - {key: tls.key, path: tls.key}
        - name: trust
          projected:
            sources:
              - secret:
                  name: "starling-anchor-a"
                  items:
                    - key: ca.crt
                      path: root-a.crt
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: "starling-ca-a"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: authority
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  secretName: "starling-ca-a"
  isCA: true
  # X.509 allows 64 characters.
  commonName: "starling a"
  duration: 87600h
  usages: [digital signature, cert sign, crl sign]
  privateKey:
    algorithm: ECDSA
    size: 256
    # A renewed root keeps its key, so existing leaves stay valid. For a new key, add a root: see `roots`.
    rotationPolicy: Never
  issuerRef:
    name: "starling-self-signed"
    kind: Issuer
    group: cert-manager.io
---
# An anchor: an unused leaf whose Secret has the certificate of the root as ca.crt, without its key. Nodes refuse the leaf itself.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: "starling-anchor-a"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: authority
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  secretName: "starling-anchor-a"
  dnsNames: [anchor.invalid]
  duration: 720h
  usages: [digital signature]
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  issuerRef:
    name: "starling-ca-a"
    kind: Issuer
    group: cert-manager.io
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: "starling-ui-tls"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  secretName: "starling-ui-tls"
  uris:
    - spiffe://starling/gateway/starling.starling
  duration: 720h
  usages: [digital signature, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    encoding: PKCS8
    size: 256
    rotationPolicy: Always
  issuerRef:
    name: "starling-ca-a"
    kind: Issuer
    group: cert-manager.io
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: "starling-self-signed"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: authority
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: "starling-ca-a"
  namespace: "starling"
  labels:
    app.kubernetes.io/component: authority
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  ca:
    secretName: "starling-ca-a"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "starling.starling-certificate-requests"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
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
        request.userInfo.username == 'system:serviceaccount:starling:starling'
        || (request.operation == 'CREATE' && object.spec.issuerRef.name.startsWith('starling-ca-')
            && object.spec.issuerRef.name.substring(12).matches('^[a-z0-9]{1,8}$')
            && (!has(object.spec.issuerRef.kind) || object.spec.issuerRef.kind in ['', 'Issuer']))
  variables:
    - name: byNode
      expression: request.userInfo.username == 'system:serviceaccount:starling:starling'
    - name: byMember
      expression: variables.byNode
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
      expression: "'spiffe://starling/' + (variables.byNode ? 'leaf/' : 'program/') + variables.member"
    - name: base64
      expression: "'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'"
    - name: characters
      expression: "'??????????|????????????????????? ??????????+?-?/0123456789???=???ABCDEFGHIJKLMNOPQRSTUVWXYZ??????abcdefghijklmnopqrstuvwxyz?????????????????????????????????????????????????????????????????????????????????????????????????????????????????????????????????????'"
    - name: pem
      expression: >-
        size(object.spec.request) > 2048 || !string(object.spec.request).matches('^[A-Za-z0-9+/]+={0,2}$') ? '' :
        string(object.spec.request).replace('=', 'A').findAll('....').map(g, variables.base64.indexOf(g.charAt(0)) * 262144 + variables.base64.indexOf(g.charAt(1)) * 4096 + variables.base64.indexOf(g.charAt(2)) * 64 + variables.base64.indexOf(g.charAt(3)))
        .map(n, variables.characters.charAt(n / 65536) + variables.characters.charAt(n / 256 % 256) + variables.characters.charAt(n % 256)).join('')
    - name: der
      expression: >-
        !variables.pem.matches('^-----BEGIN CERTIFICATE REQUEST-----[|][A-Za-z0-9+/|]+={0,2}[|]-----END CERTIFICATE REQUEST-----[|?]{0,3}$') ? '' :
        variables.pem.split('-----')[2].replace('|', '').replace('=', 'A').findAll('....').map(g, variables.base64.indexOf(g.charAt(0)) * 262144 + variables.base64.indexOf(g.charAt(1)) * 4096 + variables.base64.indexOf(g.charAt(2)) * 64 + variables.base64.indexOf(g.charAt(3)))
        .map(n, '%x'.format([n + 16777216]).substring(1)).join('')
    # The expected attributes in hexadecimal, from the URI outwards. Each step gives its content a tag and a length.
    - name: uriName
      expression: >-
        ['%x'.format([variables.uri])]
        .map(c, '86' + (size(c) < 256 ? '' : size(c) < 512 ? '81' : '820') + (size(c) < 32 ? '0' : '') + '%x'.format([size(c) / 2]) + c)[0]
    - name: names
      expression: >-
        [variables.uriName]
        .map(c, '30' + (size(c) < 256 ? '' : size(c) < 512 ? '81' : '820') + (size(c) < 32 ? '0' : '') + '%x'.format([size(c) / 2]) + c)[0]
    - name: namesValue
      expression: >-
        [variables.names]
        .map(c, '04' + (size(c) < 256 ? '' : size(c) < 512 ? '81' : '820') + (size(c) < 32 ? '0' : '') + '%x'.format([size(c) / 2]) + c)[0]
    - name: namesExtension
      expression: >-
        ['0603551d110101ff' + variables.namesValue]
        .map(c, '30' + (size(c) < 256 ? '' : size(c) < 512 ? '81' : '820') + (size(c) < 32 ? '0' : '') + '%x'.format([size(c) / 2]) + c)[0]
    - name: extensions
      expression: >-
        [variables.namesExtension + '300e0603551d0f0101ff040403020780' + '301d0603551d250416301406082b0601050507030106082b06010505070302']
        .map(c, '30' + (size(c) < 256 ? '' : size(c) < 512 ? '81' : '820') + (size(c) < 32 ? '0' : '') + '%x'.format([size(c) / 2]) + c)[0]
    - name: attributeValues
      expression: >-
        [variables.extensions]
        .map(c, '31' + (size(c) < 256 ? '' : size(c) < 512 ? '81' : '820') + (size(c) < 32 ? '0' : '') + '%x'.format([size(c) / 2]) + c)[0]
    - name: attribute
      expression: >-
        ['06092a864886f70d01090e' + variables.attributeValues]
        .map(c, '30' + (size(c) < 256 ? '' : size(c) < 512 ? '81' : '820') + (size(c) < 32 ? '0' : '') + '%x'.format([size(c) / 2]) + c)[0]
    - name: attributes
      expression: >-
        [variables.attribute]
        .map(c, 'a0' + (size(c) < 256 ? '' : size(c) < 512 ? '81' : '820') + (size(c) < 32 ? '0' : '') + '%x'.format([size(c) / 2]) + c)[0]
    - name: isForUri
      expression: >-
        variables.der.matches('^(30(81..|82....)){2}0201003000'
        + '3059301306072a8648ce3d020106082a8648ce3d03010703420004.{128}' + variables.attributes)
  validations:
    - expression: "variables.byMember || request.userInfo.username in ['system:serviceaccount:cert-manager:cert-manager']"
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
    - expression: "!variables.byMember || request.operation == 'DELETE' || (has(object.spec.duration) && duration(object.spec.duration) <= duration('720h'))"
      message: the duration must be given and be at most 720h
      reason: Forbidden
    - expression: "!variables.byMember || request.operation == 'DELETE' || (object.spec.issuerRef.name == 'starling-ca-a' && has(object.spec.issuerRef.kind) && object.spec.issuerRef.kind == 'Issuer' && has(object.spec.issuerRef.group) && object.spec.issuerRef.group == 'cert-manager.io')"
      message: the issuer must be Issuer starling-ca-a
      reason: Forbidden
    - expression: "!variables.byMember || request.operation == 'DELETE' || variables.isForUri"
      message: the signing request must name only the pod that makes it
      messageExpression: "'the signing request must name only ' + variables.uri"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: "starling.starling-authority"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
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
      expression: variables.issuer.matches('^starling-ca-[a-z0-9]{1,8}$')
    - name: isCA
      expression: "has(object.spec.isCA) && object.spec.isCA"
    - name: uris
      expression: "has(object.spec.uris) ? object.spec.uris : []"
    - name: dnsNames
      expression: "has(object.spec.dnsNames) ? object.spec.dnsNames : []"
  validations:
    - expression: "!variables.secret.matches('^starling-(ca|anchor)-[a-z0-9]{1,8}$') || variables.name == variables.secret"
      message: the Secrets of this authority belong to the objects of its release with the same names
      reason: Forbidden
    # Anyone who could change the signer could add a root to the trusted ones through the next anchor.
    - expression: "request.resource.resource != 'issuers' || !variables.name.matches('^starling-ca-[a-z0-9]{1,8}$') || variables.secret == variables.name"
      message: an Issuer of this authority signs with the Secret of its own name
      reason: Forbidden
    - expression: "request.resource.resource != 'issuers' || variables.name != 'starling-self-signed' || has(object.spec.selfSigned)"
      message: a root of this authority is signed by itself
      reason: Forbidden
    - expression: >-
        request.resource.resource == 'issuers' || !variables.secret.matches('^starling-ca-[a-z0-9]{1,8}$')
        || (variables.isCA && variables.issuer == 'starling-self-signed')
      message: a root of this authority is signed by itself
      reason: Forbidden
    - expression: >-
        request.resource.resource == 'issuers' || !variables.secret.matches('^starling-anchor-[a-z0-9]{1,8}$')
        || variables.issuer == variables.secret.replace('starling-anchor-', 'starling-ca-')
      message: an anchor carries the root of the same name
      reason: Forbidden
    - expression: >-
        !variables.byTheAuthority || (!variables.isCA && (
        (variables.name.matches('^starling-anchor-[a-z0-9]{1,8}$') && variables.uris == [] && variables.dnsNames == ['anchor.invalid'])
        || (variables.name == 'starling-ui-tls' && variables.dnsNames == [] && variables.uris.size() == 1
        && variables.uris[0].matches('^spiffe://[a-z0-9-]+/gateway/starling[.]starling$'))))
      message: this authority signs what its release asks for and nothing else. Before certificates.mode=shared, set certificates.admissionPolicy.enabled=false in an upgrade of its own
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "starling.starling-certificate-requests"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  policyName: "starling.starling-certificate-requests"
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: "starling"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: "starling.starling-authority"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: starling
    app.kubernetes.io/name: starling
    app.kubernetes.io/part-of: starling
    app.kubernetes.io/version: 0.11.0
spec:
  policyName: "starling.starling-authority"
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: "starling"
