/** Two teams, each with a namespace and a chat. A custom resource owns the pod of one, and a bare ReplicaSet the other's. */
import type { MonitorNodesResponse, PodsResponse } from '@starling/monitor/api';
import { expect } from 'vitest';
import { type Chat, openChat } from './chat.ts';
import { kubectl } from './kubectl.ts';
import { apply, shopPod } from './machines.ts';
import { waitUntil } from './wait-until.ts';

export const teams = ['red', 'blue'] as const;
export type Team = (typeof teams)[number];

/** The route of one team names its namespace, and the route of the other team names a label of its namespace. */
export const teamRoutes = { red: { on: { namespace: 'red' } }, blue: { on: { 'labels.team': 'blue' } } };

const definition = 'databases.teams.starling.test';

/** The container `main` exits with 3 for good once the file `broken` exists. */
function podSpec(): object {
  const script = 'until [ -e /state/broken ]; do sleep 2; done; exit 3';
  const main = { volumeMounts: [{ name: 'state', mountPath: '/state' }] };
  const volumes = [{ name: 'state', emptyDir: {} }];
  const { spec } = shopPod('', 'node-1', script, main, { volumes }) as { spec: { containers: object[] } };
  const side = { ...spec.containers[0], name: 'side', command: ['sleep', '3600'] };
  return { ...spec, containers: [side, ...spec.containers] };
}

export async function startTeams(): Promise<Record<Team, Chat>> {
  const schema = { openAPIV3Schema: { type: 'object' } };
  const labels = { app: 'db' };
  await apply(
    ...teams.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: { team: name } } })),
    {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: definition },
      spec: {
        group: 'teams.starling.test',
        scope: 'Namespaced',
        names: { plural: 'databases', kind: 'Database' },
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: { namespace: 'blue', name: 'db' },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpec() } },
    },
  );
  await kubectl(['wait', `crd/${definition}`, '--for=condition=Established', '--timeout=60s']);
  const owner = { apiVersion: 'teams.starling.test/v1', kind: 'Database' };
  await apply({ ...owner, metadata: { namespace: 'red', name: 'db' } });
  const uid = await kubectl(['--namespace', 'red', 'get', definition, 'db', '--output', 'jsonpath={.metadata.uid}']);
  const ownerReferences = [{ ...owner, name: 'db', uid, controller: true }];
  // The API server rejects a pod until the namespace has its default ServiceAccount.
  await apply({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace: 'red', name: 'db' } });
  const spec = { ...podSpec(), serviceAccountName: 'db' };
  await apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'red', name: 'db-1', labels, ownerReferences },
    spec,
  });
  return { red: await openChat(), blue: await openChat() };
}

async function breakTeam(team: Team): Promise<void> {
  const pod = await kubectl(['--namespace', team, 'get', 'pods', '--selector', 'app=db', '--output', 'name']);
  await kubectl(['--namespace', team, 'exec', pod.trim(), '--container', 'side', '--', 'touch', '/state/broken']);
}

/** @param get asks the API of Starling */
export async function expectOutagesOfTeams(
  chats: Record<Team, Chat>,
  get: (path: string) => Promise<unknown>,
): Promise<void> {
  const until = (what: string, findMissing: () => Promise<string | null>) => waitUntil(what, findMissing, 180_000);
  await Promise.all(teams.map(breakTeam));
  for (const team of teams) {
    const { texts } = chats[team];
    await until(`the message of the team ${team}`, async () =>
      texts.some((text) => text.includes(`${team}/db is down`)) ? null : texts.join(' | '),
    );
    // A message may leave before the details of its cause are known.
    await until(`the crashing container of the team ${team}`, async () => {
      const { findings = [] } = (await get('/v1/nodes')) as MonitorNodesResponse;
      const own = findings.filter(({ owners }) => owners?.[0]?.namespace === team).map(({ sentence }) => sentence);
      return own.some((sentence) => sentence.endsWith('the container main crashes with exit code 3'))
        ? null
        : own.join(' | ');
    });
  }
  for (const team of teams) {
    const other = teams.find((name) => name !== team);
    const isForeign = (text: string): boolean => !text.includes(`${team}/db`) || text.includes(`${other}/db`);
    expect(chats[team].texts.filter(isForeign)).toEqual([]);
  }
  await until('the pod of the custom resource is listed', async () => {
    const answer = (await get('/v1/pods?workload=red/db')) as PodsResponse;
    const [pod] = answer.pods;
    return pod?.machine === 'node-1' && pod.lastExit?.code === 3 ? null : JSON.stringify(answer);
  });
  await removeTeams();
}

export async function removeTeams(): Promise<void> {
  await kubectl(['delete', 'namespace', ...teams, '--ignore-not-found', '--wait=false']);
  await kubectl(['delete', 'crd', definition, '--ignore-not-found', '--wait=false']);
}
