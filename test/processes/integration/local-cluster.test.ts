/** A running local cluster: its roots, a metric that a user adds, and a node that joins and ends. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GatewayStatus, NodesResponse, Problem } from '@starling/contract';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { type ClusterProcess, startCluster } from '../../support/cluster-process.ts';
import { eventually } from '../../support/eventually.ts';
import { argumentsOf, printed } from '../../support/printed-commands.ts';

const deadlineMs = 30_000;
let cluster: ClusterProcess;
/** Nothing listens there. */
let closedPort: number;

beforeAll(async () => {
  [closedPort = 0] = await freePorts(1);
  const line = printed('demo', 'changeReceivers', { receiver: `http://127.0.0.1:${closedPort}/secret` });
  cluster = await startCluster({ nodes: 3, ratio: 0.5, command: argumentsOf(line) });
});
afterAll(async () => {
  expect(await cluster?.stop()).toBe(0);
});

async function ask<T>(path: string): Promise<{ readonly status: number; readonly body: T }> {
  const answer = await fetch(`${cluster.url}${path}`);
  return { status: answer.status, body: (await answer.json()) as T };
}

const offered = async () => (await ask<GatewayStatus>('/v1/gateway')).body.targets.map(({ name }) => name);

it('`verify` uses the roots of the local cluster, or those of a given gateway with a warning', async () => {
  const [own, named] = await Promise.all([
    cluster.command('verify', 'node-2', '--from', 'node-3'),
    cluster.command('verify', 'node-2', '--url', cluster.url),
  ]);
  expect(own).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`Against the roots in ${cluster.folder}/certs/trust`) as string,
  });
  expect(named).toMatchObject({
    code: 4,
    stdout: expect.stringContaining('verified against the roots of this gateway only') as string,
  });
});

it('`doctor` finds no gap in a healthy demo, and lists the limits by design only on request', async () => {
  const [plain, all] = await Promise.all([cluster.command('doctor'), cluster.command('doctor', '--all')]);
  expect(plain).toMatchObject({ code: 0, stdout: expect.stringMatching(/\nEverything is watched\. --all .*\n$/) });
  expect(all.stdout).toContain('STARLING_PROBES=false');
});

it('`notify test` says why a message did not arrive, without the secret part of the address', async () => {
  expect(await cluster.command(...argumentsOf(printed('demo', 'testReceivers')))).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(
      new RegExp(
        `^webhook 127.0.0.1:${closedPort}: ECONNREFUSED\nterminal 127.0.0.1:\\d+: node-1 has sent a test message\n$`,
      ),
    ) as string,
  });
  await expect.poll(cluster.output).toContain('Test message from node-1');
});

it('a line in a text file becomes a metric that every node knows', async () => {
  writeFileSync(join(cluster.folder, '.starling', 'metrics', 'node-3', 'backup.prom'), 'backup_age_seconds 12\n');
  for (const from of ['node-1', 'node-2', 'node-3'])
    await eventually(
      `${from} has the value of node-3`,
      async () => {
        const { nodes } = (await ask<NodesResponse>(`/v1/nodes?target=${from}`)).body;
        return nodes.find(({ name }) => name === 'node-3')?.values['backup_age_seconds'] === 12;
      },
      deadlineMs,
    );
});

it('an added node can be selected in the page and in the terminal, and the others remain available when it is killed', async () => {
  expect(await offered()).toEqual(['node-1', 'node-2', 'node-3']);
  expect(await cluster.command('status', '--from', 'node-4')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('The available targets are node-1, node-2, node-3.') as string,
  });

  for (const name of ['node-4', 'node-5'])
    expect(await cluster.command(...argumentsOf(printed('demo', 'addMachine')))).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`${name} is starting`) as string,
    });
  await eventually('the gateway offers them', async () => (await offered()).length === 5, deadlineMs);
  expect(await offered()).toEqual(['node-1', 'node-2', 'node-3', 'node-4', 'node-5']);
  const seen = await eventually(
    'node-4 sees all five',
    async () => {
      const { status, body } = await ask<NodesResponse>('/v1/nodes?target=node-4');
      return status === 200 && body.counts.alive === 5 && body;
    },
    deadlineMs,
  );
  expect(seen.asOf.name).toBe('node-4');
  expect(await cluster.command('status', '--from', 'node-4')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('All 5 machines report.') as string,
  });

  await cluster.command('demo', 'kill', 'node-4');
  // While the process ends, its kernel still accepts connections and then resets them.
  await expect
    .poll(() => ask<Problem>('/v1/nodes?target=node-4'), { timeout: deadlineMs })
    .toMatchObject({
      status: 502,
      body: { detail: expect.stringContaining('node-4: nothing listens at its address') as string },
    });
  await eventually(
    'the command shows a failed node',
    async () => (await cluster.command('status')).code === 3,
    // After a stall on a busy machine, the nodes wait for a minute before they call a node missing.
    60_000 + deadlineMs,
  );
  for (const name of ['node-1', 'node-5'])
    expect((await ask<NodesResponse>(`/v1/nodes?target=${name}`)).body.asOf.name).toBe(name);
  await cluster.command('demo', 'start', 'node-4');
  await eventually('node-4 is back', async () => (await ask('/v1/nodes?target=node-4')).status === 200, deadlineMs);
});
