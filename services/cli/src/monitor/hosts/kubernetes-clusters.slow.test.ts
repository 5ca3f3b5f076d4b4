/** `init --kubernetes`, with a script in place of kubectl that answers from files. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { policyKind, unpackPolicy } from '@starling/monitor/policy';
import { parseCertificates } from '@starling/runtime/certificates';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { runInProcess } from '../../../../../test/support/command-in-process.ts';
import { makeRoot } from '../../authority/authority.ts';
import { verifiedEntries } from '../../signed-entries.ts';
import { HostFolder } from '../../hosts/host-folder.ts';
import { OperatorFolder } from '../../hosts/operator-folder.ts';

const firstFlags = ['--seeds', 'vps', '--notify', 'ntfy:https://ntfy.sh/long-random-topic'];
const chartPolicy = 'checks: { shop: "https://shop.example" }\n';

interface Values {
  readonly clusterName: string;
  readonly policy?: null;
  readonly node: { extraSeeds: string[]; operatorKeys: string[]; env?: Record<string, string> };
  readonly certificates: { trust: { bundle: string } };
}

function namesOfRoots(pem: string): string[] {
  return (parseCertificates(pem) ?? []).map(({ subject }) => subject.replace(/^CN=| authority.*/g, '')).sort();
}

function setUp() {
  const scratch = mkdtempSync(join(tmpdir(), 'starling-clusters-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(scratch, { recursive: true });
  });
  mkdirSync(join(scratch, 'bin'));
  writeFileSync(join(scratch, 'bin', 'kubectl'), `#!/bin/sh\ncat "${scratch}/\${2##*/}"`, { mode: 0o755 });
  vi.stubEnv('PATH', `${join(scratch, 'bin')}:/usr/bin:/bin`);
  const folder = new OperatorFolder(join(scratch, 'operator'));
  const answer = (name: string, content: unknown): void =>
    writeFileSync(join(scratch, name), typeof content === 'string' ? content : JSON.stringify(content));
  const rootOf = async (name: string): Promise<string> =>
    (await makeRoot(mkdtempSync(join(scratch, 'root-')), name)).certificate.toString('pem');
  /** Makes a release the release of kubectl's current context. */
  const useCluster = async (
    name: string,
    { policy = '{}', bundle = '', network = 'starling', shared = false } = {},
  ) => {
    const env = Object.entries({
      STARLING_CLUSTER: network,
      STARLING_SEEDS: 'starling.starling.svc.cluster.local.:9740,older:9740',
      HELM_RELEASE_OF_STARLING: 'starling/starling',
    }).map(([variable, value]) => ({ name: variable, value }));
    const sources = [
      { secret: { name: 'anchor', items: [{ key: 'ca.crt' }] } },
      { configMap: { name: 'starling-trust' } },
    ];
    const volumes = [
      { name: 'trust', projected: { sources } },
      ...(shared ? [{ name: 'certificate', secret: {} }] : []),
    ];
    const template = { spec: { containers: [{ name: 'node', env }], volumes } };
    answer('daemonsets,statefulsets', { items: [{ metadata: { name: 'starling' }, spec: { template } }] });
    answer('current-context', `${name}\n`);
    answer('anchor', Buffer.from(await rootOf(name)).toString('base64'));
    answer('starling-trust', { data: { 'bundle.crt': bundle } });
    answer('starling-policy', { data: { policy } });
  };
  const operator = (...args: string[]) => runInProcess([...args, '--dir', folder.path]);
  const valuesOf = (name: string) => parse(readFileSync(folder.file('clusters', `${name}.yaml`), 'utf8')) as Values;
  const joinHost = async (...flags: string[]): Promise<HostFolder> => {
    answer('invitation', (await operator('invite', 'vps', ...flags)).stdout);
    await runInProcess(['join', join(scratch, 'invitation'), '--dir', join(scratch, 'vps')]);
    return new HostFolder(join(scratch, 'vps'));
  };
  return { folder, operator, useCluster, valuesOf, joinHost, rootOf, answer };
}

it('the host and the cluster trust each other, and get the receiver and the policy', async () => {
  const { folder, operator, useCluster, valuesOf, joinHost, rootOf } = setUp();
  await useCluster('east', { policy: chartPolicy, bundle: await rootOf('company') });
  const { stdout } = await operator('init', '--kubernetes', 'east', ...firstFlags);
  const host = await joinHost('--public-sites');

  expect(stdout).toContain(`--values ${folder.file('clusters', 'east.yaml')} --kube-context east`);
  expect(namesOfRoots(host.roots())).toEqual(['company', 'east', 'starling']);
  expect(host.variables('node')).toMatchObject({ STARLING_PUBLIC_SITES: 'true', STARLING_NOTIFY: firstFlags[3] });
  const { certificates, node, ...rest } = valuesOf('east');
  expect(rest).toEqual({ clusterName: 'east', policy: null });
  expect(namesOfRoots(certificates.trust.bundle)).toEqual(['company', 'starling']);
  expect(node).toMatchObject({ extraSeeds: ['older:9740', 'vps:9740'], operatorKeys: folder.network().operatorKeys });
  const signedTexts = (): unknown[] =>
    verifiedEntries(policyKind, valuesOf('east').node.env?.['STARLING_FIRST_POLICY'] ?? '', folder.network()).map(
      ({ value }) => unpackPolicy(value),
    );
  expect(signedTexts()).toEqual([chartPolicy]);
  await operator('init', '--kubernetes', 'east');
  expect(signedTexts()).toEqual([chartPolicy]);
});

it('a second cluster gives every member all roots, and keeps its own policy', async () => {
  const { operator, useCluster, valuesOf, joinHost } = setUp();
  await useCluster('east');
  await operator('init', '--kubernetes', 'east', ...firstFlags);
  await useCluster('west', { policy: chartPolicy });
  const { stdout } = await operator('init', '--kubernetes', 'west');
  const host = await joinHost();

  expect(stdout.match(/(?<=--kube-context )\w+/g)).toEqual(['east', 'west']);
  expect(stdout).toContain('west keeps the policy of its chart');
  expect(valuesOf('west')).not.toHaveProperty('policy');
  expect(namesOfRoots(valuesOf('east').certificates.trust.bundle)).toEqual(['starling', 'west']);
  expect(namesOfRoots(valuesOf('west').certificates.trust.bundle)).toEqual(['east', 'starling']);
  expect(namesOfRoots(host.roots())).toEqual(['east', 'starling', 'west']);
  expect(host.variables('node')).not.toHaveProperty('STARLING_PUBLIC_SITES');
  expect((await operator('init')).stdout).not.toContain('helm upgrade');
});

it('a cluster cannot take the name of another cluster, or join a network of another name', async () => {
  const { operator, useCluster, valuesOf } = setUp();
  await useCluster('east');
  await operator('init', '--kubernetes', 'east', ...firstFlags);
  const before = valuesOf('east');
  await useCluster('west');
  expect((await operator('init', '--kubernetes', 'east')).stderr).toContain('belongs to another release or context');
  await useCluster('west', { network: 'other' });
  expect((await operator('init', '--kubernetes', 'west')).stderr).toContain('belongs to the network other');
  expect(valuesOf('east')).toEqual(before);
});

it('a mistake is named before any key is made', async () => {
  const { folder, operator, useCluster, answer } = setUp();
  const errorOf = async (name = 'east', flags = firstFlags): Promise<string> =>
    (await operator('init', '--kubernetes', name, ...flags)).stderr;
  expect(await errorOf()).toContain('kubectl get daemonsets,statefulsets has failed');
  await useCluster('east');
  expect(await errorOf('../east')).toContain('--kubernetes takes a name');
  expect(await errorOf('east', ['--seeds', 'vps'])).toContain("Name the host's receiver with --notify");
  await useCluster('east', { shared: true });
  expect(await errorOf()).toContain('share one certificate');
  await useCluster('east', { policy: 'checks: { shop: 7 }' });
  expect(await errorOf()).toContain('The chart value "policy"');
  answer('daemonsets,statefulsets', { items: [] });
  expect(await errorOf()).toContain('has no release of Starling');
  expect(existsSync(folder.path)).toBe(false);
});

it("in a pod, init says that it belongs on the operator's computer", async () => {
  const { folder } = setUp();
  vi.stubEnv('XDG_CONFIG_HOME', folder.path);
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '10.96.0.1');
  vi.stubEnv('STARLING_DATA_DIR', '/var/lib/starling');
  expect((await runInProcess(['init', '--seeds', 'vps'])).stderr).toContain('init belongs on your own computer');
  expect(existsSync(folder.path)).toBe(false);
});
