/** Upgrades from the chart of the last release with identities in volumes, then a removal that leaves only what the manual lists. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CoverageResponse } from '@starling/contract';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { currentVersion, isInHistory, lastRelease, unpack } from '../../processes/compatibility/releases.js';
import { chosenHelm, findHelm } from '../../support/helm.mjs';
import { chart, helm, kubectl, root, run } from './support/kubectl.js';
import {
  createNamespace,
  expectNoFailure,
  install,
  release,
  removeNamespace,
  waitForRollout,
  nodesSeenBy,
  upgrade,
  waitForNetwork,
} from './support/release.js';
import { waitUntil } from './support/wait-until.js';

const namespace = 'starling-upgrade';
const nodes = 3;
const previous = mkdtempSync(join(tmpdir(), 'starling-previous-'));
const previousChart = join(previous, 'charts', 'starling');
const hasPrevious = isInHistory(lastRelease);
const withoutPrevious = hasPrevious ? '' : ` (${lastRelease} is not in the git history: from this chart to itself)`;

beforeAll(async () => {
  if (hasPrevious) unpack(lastRelease, previous, 'charts/starling');
  await createNamespace(namespace);
  const values = [
    `node.replicas=${nodes}`,
    'node.persistence.enabled=true',
    'node.podDisruptionBudget.enabled=true',
    'networkPolicy.enabled=true',
    // The test reads the metrics through the API server, which is no pod.
    'networkPolicy.metricsFrom[0].ipBlock.cidr=0.0.0.0/0',
    // The cluster has only today's images.
    `image.node.tag=${currentVersion}`,
    `image.ui.tag=${currentVersion}`,
  ];
  await install(namespace, values, hasPrevious ? previousChart : chart);
  await waitForNetwork(namespace, nodes, 180_000);
});
afterAll(async () => {
  await removeNamespace(namespace);
  rmSync(previous, { recursive: true, force: true });
});

/** Kind and name of everything in the namespace that somebody made for the release; what every namespace has is left out. */
async function everything(): Promise<readonly string[]> {
  const kinds = (await kubectl(['api-resources', '--verbs=list', '--namespaced', '--output=name']))
    .split('\n')
    .filter((kind) => kind !== '' && !/^(events|leases|endpoints|pods\.metrics)/.test(kind));
  const objects = await kubectl(['--namespace', namespace, 'get', kinds.join(), '--ignore-not-found', '--output=name']);
  return objects
    .split('\n')
    .filter((object) => object !== '' && !/^(configmap\/kube-root-ca\.crt|serviceaccount\/default)$/.test(object))
    .sort();
}

/** Objects of the whole cluster that the release made. */
async function policies(): Promise<string> {
  return kubectl([
    'get',
    'validatingadmissionpolicies,validatingadmissionpolicybindings',
    '--selector',
    `app.kubernetes.io/instance=${release}`,
    '--output=name',
  ]);
}

function countWebUis(home: string): Promise<string> {
  return kubectl(['--namespace', home, 'get', `deployment/${release}-ui`, '--output', 'jsonpath={.spec.replicas}']);
}

describe(`upgrade and removal${withoutPrevious}`, () => {
  // In this order, since the second replaces the defaults of the release with today's.
  const options = ['--reuse-values', '--reset-then-reuse-values'];

  it.each(options)('%s keeps the identity of every node and marks no node as failed', async (option) => {
    const identities = async () =>
      (await nodesSeenBy(namespace, `${release}-0`))
        .filter(({ state }) => state === 'alive')
        .map(({ id, name }) => `${name} ${id}`)
        .sort();
    const before = await identities();
    // A label makes every pod anew, also where the two charts give the same.
    const notes = await upgrade(namespace, [`node.podLabels.upgraded=with${option}`], option);
    await waitForRollout(namespace);
    await waitForNetwork(namespace, nodes);
    expect(await identities()).toEqual(before);
    expect(before).toHaveLength(nodes);
    // Only the lookup of a real upgrade can see that the chart of 0.5.0 has opened the web UI.
    const isFromOpenChart = hasPrevious && !existsSync(join(previousChart, 'templates', 'ui', '_access.tpl'));
    expect(notes.includes('--set ui.access=port-forward')).toBe(isFromOpenChart);
    await expectNoFailure(namespace);
  });

  it.runIf(findHelm(chosenHelm) !== undefined)(
    `Helm ${chosenHelm} undoes \`kubectl scale\` as the manual says`,
    async () => {
      await kubectl(['--namespace', namespace, 'scale', `deployment/${release}-ui`, '--replicas=2']);
      const command = ['upgrade', release, chart, '--namespace', namespace, '--reset-then-reuse-values'];
      if (chosenHelm === 4) await expect(helm(command)).rejects.toThrow(/conflict.*\.spec\.replicas/);
      await helm(chosenHelm === 4 ? [...command, '--force-conflicts'] : command);
      expect(await countWebUis(namespace)).toBe('1');
    },
  );

  it('uninstall leaves only what the manual lists, and its commands remove it', async () => {
    expect(await policies()).toContain(namespace);
    await helm(['uninstall', release, '--namespace', namespace, '--wait']);
    const secrets = ['ca-a', 'anchor-a', 'ui-tls'].map((name) => `secret/${release}-${name}`);
    const volumes = [0, 1, 2].map((number) => `persistentvolumeclaim/identity-${release}-${number}`);
    await waitUntil('nothing else is left', async () => {
      const left = await everything();
      return left.join() === [...secrets, ...volumes].sort().join() ? null : left.join();
    });
    expect(await policies()).not.toContain(namespace);
    const page = readFileSync(join(root, 'docs', 'start', 'kubernetes.md'), 'utf8');
    for (const [, command = ''] of page.matchAll(/^ +kubectl (delete .+)$/gm))
      await kubectl(['--namespace', namespace, ...command.split(' ')]);
    await waitUntil('nothing is left', async () =>
      (await everything()).length === 0 ? null : (await everything()).join(),
    );
  });
});

it.runIf(hasPrevious && findHelm(3) !== undefined)(
  `a DaemonSet that Helm 3 has installed from ${lastRelease} keeps what was reachable and watched, also once it was deleted`,
  async () => {
    const home = 'starling-daemons';
    const inHome = (...args: string[]): Promise<string> => kubectl(['--namespace', home, ...args]);
    const urlOf = (service: string): string => `/api/v1/namespaces/${home}/services/${release}-${service}`;
    const nodePod = (): Promise<string> =>
      inHome('get', `daemonset/${release}`, '--output', 'jsonpath={.spec.template.spec}');
    const settingsOf = (pod: string): unknown[] =>
      (JSON.parse(pod) as { containers: [{ env: unknown[] }] }).containers[0].env;
    /** Waits until the API server, as a stranger, reaches the web UI and the metrics, and the nodes watch the workloads. */
    const untilAsBefore = async (): Promise<void> => {
      for (const what of [`daemonset/${release}`, `deployment/${release}-ui`]) await waitForRollout(home, what);
      const findMissing = async (): Promise<string | null> => {
        const { status, stderr } = await run('kubectl', ['get', '--raw', urlOf('api:metrics/proxy/livez')]);
        const { watched } = JSON.parse(
          await kubectl(['get', '--raw', urlOf('ui:http/proxy/v1/coverage')]),
        ) as CoverageResponse;
        return status === 0 && watched.includes('Kubernetes workloads') ? null : `${watched.join()} ${stderr}`;
      };
      await waitUntil('the web UI is open, and the workloads are watched', findMissing, 180_000);
    };
    onTestFinished(() => removeNamespace(home));
    await createNamespace(home);
    await kubectl(['label', 'namespace', home, '--overwrite', 'pod-security.kubernetes.io/enforce=privileged']);
    const images = ['node', 'ui'].map((image) => `image.${image}.tag=${currentVersion}`);
    await install(home, ['node.kind=DaemonSet', ...images], previousChart, 3);
    // This annotation marks a web UI that a release before 0.6.0 has opened.
    await inHome('annotate', '--overwrite', `deployment/${release}-ui`, 'starling/ui-access=kept');
    await helm(['upgrade', release, previousChart, '--namespace', home, '--reuse-values'], 3);
    const before = await nodePod();
    await inHome('scale', `deployment/${release}-ui`, '--replicas=2');

    const notes = await upgrade(home, []);
    expect(await countWebUis(home), 'either Helm undoes the scaling').toBe('1');
    const upgraded = await nodePod();
    expect(settingsOf(upgraded)).toEqual(expect.arrayContaining(settingsOf(before)));
    await untilAsBefore();

    await inHome('delete', `daemonset/${release}`, `deployment/${release}-ui`, '--cascade=foreground');
    await upgrade(home, []);
    expect(await nodePod()).toBe(upgraded);
    await upgrade(home, [/--set (compatibilityVersion=\S+)/.exec(notes)?.[1] ?? 'no line in the notes']);
    expect(await nodePod()).toBe(upgraded);
    await untilAsBefore();
  },
);
