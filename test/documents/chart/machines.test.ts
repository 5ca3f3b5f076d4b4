/** What the pods of the DaemonSet may do: on their machine, in the Kubernetes API and in the network. */
import { describe, expect, it } from 'vitest';
import { chart, notes, findObject, has, helmSkipReason, type KubernetesObject, objects, valueAt } from './helm.ts';

const rendered = (set: string) => objects(set === '' ? [] : ['--set', set]);
const podValue = (all: readonly KubernetesObject[], path: string) =>
  valueAt(findObject(all, 'DaemonSet'), `spec.template.spec.${path}`);
const machineMounts = (set: string) =>
  (podValue(rendered(set), 'containers.0.volumeMounts') as { mountPath: string }[])
    .map(({ mountPath }) => mountPath)
    .filter((path) => path.startsWith('/host'));

function rightsWith(set: string): string[] {
  return rendered(set)
    .filter(({ kind, metadata }) => kind.endsWith('Role') && metadata.name.endsWith('-machines'))
    .flatMap((role) => valueAt(role, 'rules') as { resources: string[]; verbs: string[] }[])
    .map(({ resources, verbs }) => `${resources.join()}: ${verbs.join()}`);
}

describe.skipIf(!has('helm'))(`the DaemonSet${helmSkipReason}`, () => {
  it('has only the rights that its features need', () => {
    expect(rightsWith('')).toEqual([
      'nodes: get,list,watch',
      'endpointslices: get',
      'leases: get',
      'ingressclasses: list,watch',
      'namespaces: list,watch',
      'deployments,statefulsets,daemonsets,replicasets: list,watch',
      'cronjobs: list,watch',
      'pods: get,list,watch',
      'pods: list',
      'endpointslices: list,watch',
      'networkpolicies: list,watch',
      'ingresses: list,watch',
      'httproutes,gateways,listenersets: list,watch',
      'ingressroutes: list,watch',
      'grpcroutes,tlsroutes,tcproutes: list',
      'ingressroutetcps: list',
      'services: list,watch',
      'events: list,watch',
      'daemonsets: get,list,watch',
      'pods: list,watch',
    ]);
    expect(rightsWith('node.watchMachines=false,node.mountHelper.enabled=false,node.probes=false')).toEqual([
      'nodes: get',
    ]);
  });

  it('gives the root of the machine to the node only if it has no helper, or a setting needs it', () => {
    expect(machineMounts('').sort()).toEqual([
      '/host/etc/os-release',
      '/host/proc',
      '/host/sys',
      '/host/var/log/containers',
    ]);
    expect(machineMounts('node.mountHelper.enabled=false')).toEqual(['/host']);
    expect(machineMounts('node.env.STARLING_TEXTFILES=/host/var/lib/metrics')).toEqual(['/host']);
  });

  it('runs the helper as another user, without capabilities', () => {
    expect(
      podValue(rendered('node.access=full,containerSecurityContext.runAsUser=7'), 'initContainers.1.securityContext'),
    ).toMatchObject({
      runAsUser: 65533,
      runAsGroup: 0,
      capabilities: { drop: ['ALL'] },
    });
  });

  it('is critical, so that the kubelet does not evict it, and has the quota that permits this', () => {
    const all = rendered('');
    expect(podValue(all, 'priorityClassName')).toBe('system-node-critical');
    expect(valueAt(findObject(all, 'ResourceQuota'), 'spec.scopeSelector.matchExpressions.0.values')).toEqual([
      'system-node-critical',
    ]);
    expect(podValue(rendered('node.createPriorityClass=false'), 'priorityClassName')).toBeUndefined();
  });

  it.each([
    ['', ['STARLING_CONTAINERS', 'STARLING_KUBERNETES_DOMAIN', 'endpointslices', 'events']],
    ['node.probes=false,node.containers=off,node.workloads=off', ['STARLING_PROBES']],
    ['node.dnsPolicy=Default,node.consumers=false', ['endpointslices']],
  ])('has, with "%s", these settings and rights for probes and containers: %j', (values, expected) => {
    const text = JSON.stringify(rendered(values));
    const names = ['STARLING_CONTAINERS', 'STARLING_KUBERNETES_DOMAIN', 'STARLING_PROBES', 'endpointslices', 'events'];
    expect(names.filter((name) => text.includes(`"${name}"`))).toEqual(expected);
  });

  it.each([
    [[], 'notify'],
    [['--set', 'node.workloads=show,node.entrances=notify'], 'notify'],
    [['--set', 'node.workloads=show'], 'show'],
    [['--set', 'node.entrances=off'], 'off'],
    [['--set', 'networkPolicy.enabled=true,networkPolicy.allowProbes=false'], 'off'],
    [['--set', 'networkPolicy.enabled=true'], 'notify'],
    [['--set', 'node.probes=false'], 'off'],
  ])('sets the entrances, with %j, to %s, and may list Ingresses only if they are on', (options, value) => {
    const all = objects(options);
    expect(podValue(all, 'containers.0.env')).toContainEqual({ name: 'STARLING_ENTRANCES', value });
    expect(JSON.stringify(all).includes('"ingresses"')).toBe(value !== 'off');
  });

  it('has a priority class of its own unless it is critical or one is named', () => {
    const all = rendered('node.critical=false');
    expect(podValue(all, 'priorityClassName')).toBe(findObject(all, 'PriorityClass').metadata.name);
    expect(rendered('node.priorityClassName=mine').map(({ kind }) => kind)).not.toContain('PriorityClass');
  });

  it('has no NetworkPolicy by default, because a policy can open a port that the namespace has closed', () => {
    expect(rendered('').map(({ kind }) => kind)).not.toContain('NetworkPolicy');
  });

  it('lets only the web UI reach the API port with networkPolicy.guardApi, and restricts nothing else', () => {
    const policy = findObject(rendered('networkPolicy.guardApi=true'), 'NetworkPolicy');
    type Rule = { from?: unknown; ports: { port?: number | string; endPort?: number; protocol: string }[] };
    const [open, api, ...others] = valueAt(policy, 'spec.ingress') as Rule[];
    const isOpen = (number: number) =>
      open?.ports.some(({ port = 0, endPort = port }) => number >= Number(port) && number <= Number(endPort));
    expect([80, 9740, 9741, 9742, 65535].map(isOpen)).toEqual([true, true, false, true, true]);
    expect(JSON.stringify(api?.from)).toContain('"app.kubernetes.io/component":"ui"');
    expect([open?.from, others, valueAt(policy, 'spec.policyTypes')]).toEqual([undefined, [], ['Ingress']]);
  });

  it('asks for the common name in every certificate', () => {
    const all = rendered('certificates.commonName=starling');
    expect(valueAt(findObject(all, 'Certificate', 'starling-ui-tls'), 'spec.commonName')).toBe('starling');
    expect(podValue(all, 'containers.0.env')).toContainEqual({
      name: 'STARLING_REQUEST_COMMON_NAME',
      value: 'starling',
    });
    const csi = JSON.stringify(
      podValue(rendered('certificates.commonName=starling,certificates.mode=files'), 'volumes'),
    );
    expect(csi).toContain('"csi.cert-manager.io/common-name":"starling"');
  });
});

describe.skipIf(helmSkipReason !== '')(`the two files of values${helmSkipReason}`, () => {
  const pods = ['--values', `${chart}/values-pods.yaml`];

  it('give five pods with volumes, and without a host path or a ClusterRole', () => {
    const all = objects(pods);
    expect(findObject(all, 'StatefulSet')['spec']).toMatchObject({ replicas: 5, volumeClaimTemplates: [{}] });
    expect(JSON.stringify(all)).not.toMatch(/hostPath|ClusterRole/);
  });

  it("give the chart's defaults if the machines follow the pods", () => {
    expect(objects([...pods, '--values', `${chart}/values-machines.yaml`])).toEqual(objects());
  });

  it('let the notes say why pods without a default storage class wait', () => {
    expect(notes(pods)).toContain('default storage class');
    expect(notes([...pods, '--set', 'node.persistence.storageClass=fast'])).not.toContain('default storage class');
  });
});
