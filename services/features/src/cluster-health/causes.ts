/**
 * The kinds of findings about cluster DNS, Service addresses and the API server. Each can concern one machine or most.
 */
import type { Causes } from '../cause.js';

export const clusterHealthCauses: Causes = {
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
    meaning: 'Pods have had no answer, or only errors, from the Kubernetes API server for a minute.',
    advice:
      'On all machines, check the control plane and etcd. On one machine, check its route and firewall to the control plane.',
  },
};
