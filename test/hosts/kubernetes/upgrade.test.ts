/** Upgrades from the chart of the last release with identities in volumes, then a removal that leaves only what the manual lists. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { currentVersion, isInHistory, lastRelease, unpack } from '../../processes/compatibility/releases.ts';
import { chosenHelm, findHelm } from '../../support/helm.mjs';
import { sectionOf } from '../../support/manual-sections.ts';
import { chart, helm, kubectl } from './support/kubectl.ts';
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
} from './support/release.ts';
import { waitUntil } from './support/wait-until.ts';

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

function countWebUis(): Promise<string> {
  return kubectl([
    '--namespace',
    namespace,
    'get',
    `deployment/${release}-ui`,
    '--output',
    'jsonpath={.spec.replicas}',
  ]);
}

describe(`upgrade and removal${withoutPrevious}`, () => {
  const options = ['--reset-then-reuse-values', '--reuse-values'];

  it.each(options)('%s keeps the identity of every node and marks no node as failed', async (option) => {
    const identities = async () =>
      (await nodesSeenBy(namespace, `${release}-0`))
        .filter(({ state }) => state === 'alive')
        .map(({ id, name }) => `${name} ${id}`)
        .sort();
    const before = await identities();
    // A label makes every pod anew, also where the two charts give the same.
    await upgrade(namespace, [`node.podLabels.upgraded=with${option}`], option);
    await waitForRollout(namespace);
    await waitForNetwork(namespace, nodes);
    expect(await identities()).toEqual(before);
    expect(before).toHaveLength(nodes);
    await expectNoFailure(namespace);
  });

  it.runIf(findHelm(chosenHelm) !== undefined)(
    `Helm ${chosenHelm} undoes \`kubectl scale\` as the manual says`,
    async () => {
      await kubectl(['--namespace', namespace, 'scale', `deployment/${release}-ui`, '--replicas=2']);
      const command = ['upgrade', release, chart, '--namespace', namespace, '--reset-then-reuse-values'];
      if (chosenHelm === 4) await expect(helm(command)).rejects.toThrow(/conflict.*\.spec\.replicas/);
      await helm(chosenHelm === 4 ? [...command, '--force-conflicts'] : command);
      expect(await countWebUis()).toBe('1');
    },
  );

  it('the chart sees which APIs the cluster lacks, as it does for cert-manager', async () => {
    const [absent, present] = ['absent.example/v1', 'cert-manager.io/v1'].map(
      (api) => `{{ include "starling.lacksApi" (list . "${api}") }}`,
    );
    const object = `{apiVersion: v1, kind: ConfigMap, metadata: {name: lacks-${absent}-${present}-end}}`;
    const options = [
      '--reset-then-reuse-values',
      '--dry-run=server',
      '--set-json',
      `extraObjects=${JSON.stringify([object])}`,
    ];
    expect(await helm(['upgrade', release, chart, '--namespace', namespace, ...options])).toContain('lacks-true--end');
  });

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
    const page = sectionOf('start/kubernetes.md', 'Uninstall');
    for (const [, command = ''] of page.matchAll(/^ +kubectl (delete .+)$/gm))
      await kubectl(['--namespace', namespace, ...command.split(' ')]);
    await waitUntil('nothing is left', async () =>
      (await everything()).length === 0 ? null : (await everything()).join(),
    );
  });
});
