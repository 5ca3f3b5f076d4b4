{{- with include "starling.ownPriorityClass" . }}
{{- if $.Values.node.critical }}
# Outside kube-system, GKE admits critical pods only if a quota covers them. This quota is not meant to limit anything.
apiVersion: v1
kind: ResourceQuota
metadata:
  {{- include "starling.metadata" (list $ "node" "-critical-pods") | nindent 2 }}
spec:
  hard: {pods: "100k"}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [system-node-critical]}
{{- else }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  {{- include "starling.clusterMetadata" (list $ "node" .) | nindent 2 }}
description: A full machine must still have its node, and evict it last.
# The highest value below the classes of Kubernetes itself, which some providers reserve by a quota.
value: 1000000000
{{- end }}
{{- end }}
