/**
 * Profiles of common Kubernetes platforms. Each fact has its source above it. What a profile leaves out is as in the plain
 * made-up cluster: CoreDNS behind `kube-system/kube-dns`, a kube-proxy, renewed Leases, open ports and writable disks. Every
 * controller answers and counts as Traefik does, DNS is always a Deployment, and gossip always behaves like QUIC.
 * test/hosts/kubernetes/platform-admission.test.ts has the rights that the pods need on each platform.
 */
import type { V1Taint } from '@kubernetes/client-node';
import type { MadeUpCluster } from './cluster.ts';
import { gigabyte, type Machine } from './machine.ts';

export interface Platform {
  readonly name: string;
  /** The settings that the platform's chart values give the nodes. */
  readonly settings?: Readonly<Record<string, string>>;
  /** The label of a Node that names its pool. */
  readonly poolLabel?: string;
  /** The taint that keeps applications off the first machine. */
  readonly systemTaint?: V1Taint;
  /** The type of the root file system, if that is read-only and full. `/var` then has the data. */
  readonly readOnlyRoot?: string;
  readonly prepare: (cluster: MadeUpCluster) => void;
  /** The subjects of the gaps that `starling doctor` must list, apart from the gaps of every made-up cluster. */
  readonly gaps: readonly string[];
}

const balancer = ['balancer.test'];

/** Deploys a controller whose Service has the address that the status of each Ingress names. */
function deployController(cluster: MadeUpCluster, name: string, replicas: number, className: string): void {
  const { ingress } = cluster;
  ingress.controller = name;
  ingress.ingressClass = { className, addresses: balancer };
  ingress.balancerAddresses = balancer;
  cluster.deploy(name, replicas, { calls: [] });
}

/** The pods of ingress-nginx listen at port 80: https://github.com/kubernetes/ingress-nginx/blob/main/charts/ingress-nginx/values.yaml */
function deployNginx(cluster: MadeUpCluster, replicas: number): void {
  deployController(cluster, 'ingress-nginx/ingress-nginx-controller', replicas, 'nginx');
  cluster.ingress.podPort = 80;
}

function replaceDns(cluster: MadeUpCluster, name: string): void {
  cluster.workloads.delete(cluster.dnsWorkload);
  cluster.network.aliases.clear();
  cluster.dnsWorkload = name;
  cluster.deploy(name, 2);
}

/** EKS installs CoreDNS and kube-proxy: https://github.com/awsdocs/amazon-eks-user-guide/blob/mainline/latest/ug/clusters/create-cluster.adoc */
const eks: Platform = {
  name: 'EKS',
  // https://github.com/awsdocs/amazon-eks-user-guide/blob/mainline/latest/ug/nodes/managed-node-update-behavior.adoc
  poolLabel: 'eks.amazonaws.com/nodegroup',
  prepare: (cluster) => {
    // The usual Terraform module: https://github.com/terraform-aws-modules/terraform-aws-eks/blob/master/node_groups.tf
    cluster.isPortOpen = (port): boolean => port === 53 || port >= 1_025;
    deployNginx(cluster, 2);
  },
  gaps: ['router ingress-nginx/ingress-nginx-controller'],
};

const gke: Platform = {
  name: 'GKE with Dataplane V2',
  // https://github.com/GoogleCloudPlatform/ai-on-gke/pull/983
  poolLabel: 'cloud.google.com/gke-nodepool',
  // The root of Container-Optimized OS is read-only. Its type and its fullness are assumed.
  // https://cloud.google.com/container-optimized-os/docs/concepts/disks-and-filesystem
  readOnlyRoot: 'ext2',
  prepare: (cluster) => {
    // Cilium replaces kube-proxy: https://cloud.google.com/kubernetes-engine/docs/concepts/dataplane-v2
    // That GKE lets Cilium bind port 10256 is assumed, as the harder case. Cilium then serves only /healthz:
    // https://github.com/cilium/cilium/blob/main/daemon/healthz/kube_proxy_healthz.go
    cluster.proxyPort = 'replacement';
    // The default is kube-dns, and not CoreDNS: https://cloud.google.com/blog/products/networking/understanding-dns-options-for-gke
    replaceDns(cluster, 'kube-system/kube-dns');
    // An Ingress leads to a balancer outside the cluster: https://cloud.google.com/kubernetes-engine/docs/concepts/ingress
    cluster.ingress.ingressClass = { addresses: balancer };
  },
  gaps: ['kube-proxy', 'the router of Ingress shop/web'],
};

const aks: Platform = {
  name: 'AKS with Cilium',
  // https://github.com/MicrosoftDocs/azure-aks-docs/blob/main/articles/aks/use-labels.md
  poolLabel: 'kubernetes.azure.com/agentpool',
  // A dedicated system pool: https://github.com/MicrosoftDocs/azure-aks-docs/blob/main/articles/aks/use-system-pools.md
  systemTaint: { key: 'CriticalAddonsOnly', value: 'true', effect: 'NoSchedule' },
  prepare: (cluster) => {
    // No kube-proxy: https://github.com/MicrosoftDocs/azure-aks-docs/blob/main/articles/aks/azure-cni-powered-by-cilium.md
    // The balancer of AKS needs Cilium's health port: https://github.com/Azure/azure-container-networking/pull/1990
    cluster.proxyPort = 'replacement';
    // The add-on for application routing: app-routing.md and app-routing-nginx-configuration.md, beside the pages above.
    deployController(cluster, 'app-routing-system/nginx', 2, 'webapprouting.kubernetes.azure.com');
    // https://github.com/Azure/aks-app-routing-operator/blob/main/pkg/manifests/nginx.go
    cluster.ingress.podPort = 80;
  },
  gaps: ['kube-proxy'],
};

const openShift: Platform = {
  name: 'OpenShift',
  settings: { STARLING_DNS_SERVICE: 'openshift-dns/dns-default' },
  // The operators of the control plane tolerate this taint: https://github.com/openshift/cluster-kube-scheduler-operator/tree/main/manifests
  systemTaint: { key: 'node-role.kubernetes.io/master', effect: 'NoSchedule' },
  // From 4.19 on, the root is a full composefs, which is an overlay: https://github.com/okd-project/okd/issues/2300
  readOnlyRoot: 'overlay',
  prepare: (cluster) => {
    // OVN binds port 10256: https://github.com/openshift/cluster-network-operator/blob/master/bindata/network/ovn-kubernetes/self-hosted/004-config.yaml
    // OVN serves only /healthz: https://github.com/ovn-kubernetes/ovn-kubernetes/blob/master/go-controller/pkg/node/healthcheck_node.go
    cluster.proxyPort = 'replacement';
    // https://github.com/openshift/cluster-dns-operator/blob/master/pkg/operator/controller/names.go
    replaceDns(cluster, 'openshift-dns/dns-default');
    // The scheduler has its Lease in another namespace (bindata/assets/config/defaultconfig.yaml). The installer's scheduler
    // elects itself without that file, so it presumably leaves the default Lease (bindata/bootkube/bootstrap-manifests).
    // https://github.com/openshift/cluster-kube-scheduler-operator
    cluster.unusedLeases.set('kube-scheduler', '1h');
    // An Ingress becomes a Route, and its status gets the router's host name, which no Service has:
    // https://github.com/openshift/route-controller-manager/blob/master/pkg/route/ingress/ingress.go
    cluster.ingress.ingressClass = { addresses: ['router-default.apps.test'] };
    cluster.ingress.unreadKinds = [{ group: 'route.openshift.io', kind: 'Route', isForbidden: false }];
  },
  gaps: ['kube-proxy', 'the router of Ingress shop/web', 'the scheduler', 'the sites of each Route'],
};

const k3s: Platform = {
  name: 'k3s',
  prepare: (cluster) => {
    // kube-proxy binds its health port to the loopback address: https://github.com/k3s-io/k3s/blob/main/pkg/daemons/agent/agent_linux.go
    cluster.proxyPort = 'closed';
    // With SQLite, k3s sets `NoLeaderElect` (pkg/cluster/cluster.go), which switches off both elections:
    // https://github.com/k3s-io/k3s/blob/main/pkg/daemons/control/server.go
    cluster.unusedLeases.set('kube-scheduler', null).set('kube-controller-manager', null);
    // k3s brings CoreDNS and Traefik: https://github.com/k3s-io/docs/blob/main/docs/networking/networking-services.md
    // Traefik is in kube-system: https://github.com/k3s-io/k3s/blob/main/manifests/traefik.yaml
    cluster.workload(cluster.dnsWorkload).replicas = 1;
    deployController(cluster, 'kube-system/traefik', 1, 'traefik');
  },
  gaps: ['kube-proxy', 'the controller manager', 'the scheduler'],
};

/**
 * Talos installs kube-proxy and CoreDNS, and the owner adds a controller:
 * https://github.com/siderolabs/talos/tree/main/internal/app/machined/pkg/controllers/k8s/internal/k8stemplates
 */
const talos: Platform = {
  name: 'Talos',
  // https://github.com/siderolabs/talos/blob/main/pkg/machinery/config/generate/kubernetes.go
  systemTaint: { key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' },
  // https://github.com/siderolabs/talos/blob/main/internal/pkg/mount/v3/helpers.go
  readOnlyRoot: 'squashfs',
  prepare: (cluster) => deployNginx(cluster, 1),
  gaps: [],
};

export const platforms: readonly Platform[] = [eks, gke, aks, openShift, k3s, talos];

export function prepareCluster({ poolLabel, systemTaint, prepare }: Platform, cluster: MadeUpCluster): void {
  if (poolLabel !== undefined) cluster.nodeLabels = { [poolLabel]: 'general' };
  if (systemTaint !== undefined) cluster.taints.set('node-1', [systemTaint]);
  cluster.workload(cluster.dnsWorkload).replicas = 2;
  prepare(cluster);
}

export function prepareMachine({ readOnlyRoot }: Platform, machine: Machine): void {
  if (readOnlyRoot === undefined) return;
  const root = machine.mount('/');
  machine.mounts.set('/var', { ...root, mountpoint: '/var', device: 'vdc', number: '254:32' });
  Object.assign(root, { type: readOnlyRoot, isReadOnly: true, sizeBytes: gigabyte, usedBytes: gigabyte });
}
