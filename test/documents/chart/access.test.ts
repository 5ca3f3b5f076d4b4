/** The three levels of access, and rights that are limited to namespaces. test/hosts/kubernetes/access.test.ts has what needs a cluster. */
import { describe, expect, it } from 'vitest';
import {
  environmentOf,
  findObject,
  helmSkipReason,
  notes,
  objects,
  podSpecs,
  renderBeside,
  template,
  valueAt,
} from './helm.ts';

const podWith = (...args: string[]) => podSpecs(objects(args)).get('DaemonSet starling');
const hostPathsWith = (...args: string[]) =>
  podWith(...args)?.volumes.flatMap((volume) => valueAt(volume, 'hostPath.path') ?? []);
const ofMachine = ['/var/lib/starling/demo/starling', '/etc/os-release', '/var/log/containers', '/proc', '/sys'];
const limited = ['--set', 'rbac.limitToWorkloadNamespaces=true,node.workloadNamespaces={shop,blog,shop}'];

describe.skipIf(helmSkipReason !== '')(`the access of the nodes${helmSkipReason}`, () => {
  it('is by default to some paths of the machine, without the root and the group 0', () => {
    expect(hostPathsWith()).toEqual(ofMachine);
    expect(JSON.stringify(podWith())).not.toMatch(/"runAsGroup":0|supplementalGroups|mount-helper/);
    expect(environmentOf(podWith())).toMatchObject({ STARLING_HOST_ROOT: '/host', STARLING_HOST_ROOT_PARTIAL: 'true' });
    expect(notes(['--set', 'node.access=full'])).toContain('To do without: --set node.access=machine');
  });

  it('comes with a warning if the node may share its user with other pods', () => {
    expect(notes()).not.toContain('Secrets of every pod');
    expect(notes(['--set', 'node.runAsUser=null'])).toContain('Secrets of every pod');
  });

  it('is to nothing of the machine at the level pod', () => {
    expect(hostPathsWith('--set', 'node.access=pod')).toEqual([]);
    // The pods differ only in the value that `starling doctor` names.
    const withoutName = (value: string): string => JSON.stringify(podWith('--set', value)).replace(value, '');
    expect(withoutName('node.access=pod')).toBe(withoutName('node.hostAccess=false'));
  });

  it.each([
    [['--set', 'node.access=full']],
    [['--set', 'node.mountHelper.runAsRoot=true']],
    [['--set', 'node.mountHelper.enabled=false']],
    [['--set', 'node.env.STARLING_TEXTFILES=/host/var/lib/metrics']],
  ])('includes the root with %j', (options) => {
    expect(hostPathsWith(...options)).toContain('/');
    expect(environmentOf(podWith(...options))).not.toHaveProperty('STARLING_HOST_ROOT_PARTIAL');
  });

  it('never includes the root if the level machine was chosen', () => {
    const values = 'node.access=machine,node.mountHelper.enabled=false,node.env.STARLING_TEXTFILES=/host/metrics';
    expect(hostPathsWith('--set', values)).toEqual(ofMachine);
  });

  it.each(['baseline', 'restricted'])('must be the level pod in a namespace that enforces %s', (level) => {
    const labels = { 'pod-security.kubernetes.io/enforce': level };
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'demo', labels } };
    expect(() => renderBeside(namespace, [])).toThrow(`enforces the Pod Security level "${level}"`);
    expect(() => renderBeside(namespace, ['--set', 'node.access=pod'])).not.toThrow();
  });

  it('can be limited to the objects of some namespaces', () => {
    const all = objects(limited);
    const resourcesOf = (role: unknown) =>
      (valueAt(role, 'rules') as { resources: string[] }[]).flatMap(({ resources }) => resources);
    expect(resourcesOf(findObject(all, 'ClusterRole'))).toEqual([
      'nodes',
      'endpointslices',
      'leases',
      'ingressclasses',
    ]);
    const own = all.filter(({ metadata }) => metadata.name === 'demo.starling-workloads');
    expect(own.map(({ kind, metadata }) => `${kind} ${metadata.namespace}`).sort()).toEqual([
      'Role blog',
      'Role shop',
      'RoleBinding blog',
      'RoleBinding shop',
    ]);
    expect(resourcesOf(own[0])).toEqual(expect.arrayContaining(['deployments', 'pods', 'events', 'ingresses']));
    expect(environmentOf(podWith(...limited))['STARLING_PERMITTED_NAMESPACES']).toBe('shop,blog');
  });

  it.each([
    ['rbac.limitToWorkloadNamespaces=true', 'must name 1 to 50 existing namespaces'],
    ['rbac.limitToWorkloadNamespaces=true,node.workloadNamespaces={team-*}', 'without * and !'],
    ['node.access=full,node.hostAccess=false', 'node.access: full needs node.kind=DaemonSet and node.hostAccess=true'],
  ])('cannot be %s', (values, error) => {
    expect(template(['--set', values])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(error),
    });
  });
});
