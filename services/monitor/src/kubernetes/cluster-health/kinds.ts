/**
 * The kinds of findings about the parts of a Kubernetes cluster. Most kinds can concern one machine or most.
 */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const clusterHealthKinds: FindingKinds = {
  'cluster-dns': {
    class: 'service',
    effect: 'stops',
    phrases: ['cannot resolve names', 'cannot resolve names'],
    meaning: 'Pods have had no answer from the DNS of the Kubernetes cluster for a minute, on one machine or on most.',
    advice:
      'On all machines, check the CoreDNS pods in `kube-system`. On one machine, check its firewall, its conntrack table and its local DNS cache.',
  },
  'cluster-services': {
    class: 'service',
    effect: 'stops',
    phrases: ['cannot use Service addresses', 'cannot use Service addresses'],
    meaning:
      'Pods reach the API server at its own address, but not at the address of its Service. Other Services, such as DNS, usually fail too.',
    advice: 'Check kube-proxy on the machine, or the network plugin that replaces kube-proxy.',
  },
  'cluster-api-server': {
    class: 'service',
    effect: 'stops',
    phrases: ['cannot reach the API server', 'cannot reach the API server'],
    meaning:
      'Pods have had no answer, or only errors, from the Kubernetes API server for 90 s. If most machines agree, this is a warning for 15 minutes, because a provider may be upgrading the control plane.',
    advice:
      'On all machines, check the control plane and etcd. On one machine, check its route and firewall to the control plane.',
  },
  'cluster-slow': {
    class: 'service',
    effect: 'stops',
    isPartial: true,
    phrases: ['is slow', 'are slow'],
    meaning: 'Cluster DNS or the API server has taken many times as long as usual for a minute, for most machines.',
    advice:
      'For the API server, check the disks of etcd and the clients with most requests. For DNS, check the CPU limit of CoreDNS.',
  },
  'cluster-unreliable': {
    class: 'service',
    effect: 'stops',
    isPartial: true,
    phrases: ['is unreliable', 'are unreliable'],
    meaning:
      'A tenth or more of the requests to cluster DNS or to the API server have failed or needed a second try for 90 s.',
    advice: 'Look for one bad replica behind the Service, for packet loss, and for a full conntrack table.',
  },
  'cluster-upstream-dns': {
    class: 'service',
    effect: 'stops',
    phrases: ['cannot resolve outside names', 'cannot resolve outside names'],
    meaning:
      'Cluster DNS answers for Services, but has got no answer from its upstream servers for a minute, although it did before.',
    advice:
      'Check the servers in `forward` of the Corefile. If the cluster has no outside DNS any more, restart the pods of Starling.',
  },
  'cluster-kube-proxy': {
    class: 'service',
    effect: 'stops',
    phrases: [
      'has a kube-proxy that no longer updates its rules',
      'have a kube-proxy that no longer updates its rules',
    ],
    meaning:
      '`kube-proxy` has not passed its health check for a minute. Its old rules work until the pods of a Service are replaced.',
    advice: 'Read the log of kube-proxy, and restart it. If you have removed kube-proxy, restart the pods of Starling.',
  },
  'cluster-control-plane': {
    class: 'service',
    effect: 'stops',
    phrases: ['does not work', 'do not work'],
    meaning:
      'The API server answers, but the kubelets, the scheduler or the controller manager have not renewed their Leases for over a minute.',
    advice:
      'If nothing can be written, run `etcdctl alarm list`: etcd may be full. Otherwise read the log of the named component.',
  },
  'cluster-egress': {
    isOfProbers: true,
    class: 'monitoring',
    effect: 'stops',
    phrases: ['reach neither DNS nor the API server', 'reach neither DNS nor the API server'],
    meaning:
      'On most machines, DNS and the API server fell silent together, while the nodes still reach each other. Other pods may be fine.',
    advice:
      'Look for a new NetworkPolicy in the namespace of Starling. If there is none, the whole control plane or its network is down.',
  },
};
