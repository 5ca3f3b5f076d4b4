/** The commands of the telemetry network, as they run when no plug-in replaces them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { paths, schemas } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import { type CommandResult, runInProcess } from '../../../../test/support/command-in-process.ts';
import { serveForTest } from '../../../../test/support/receiver-imitations.ts';
import { exampleOf } from '../../../../test/support/schema-example.ts';
import { HostFolder } from '../hosts/host-folder.ts';
import { runCommandLine } from '../parser.ts';
import * as commands from './index.ts';

function run(...args: string[]): Promise<CommandResult> {
  return runInProcess(args, (words) => runCommandLine(Object.values(commands), words));
}

it('init, invite and join give a host only the settings of the telemetry network', async () => {
  const scratch = mkdtempSync(join(tmpdir(), 'starling-plain-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));
  const operator = join(scratch, 'operator');
  const file = join(scratch, 'invitation');
  const host = join(scratch, 'host');
  expect((await run('init', '--seeds', '127.0.0.1', '--dir', operator)).stdout).toMatch(
    /^Seeds: 127.0.0.1:9740\nOperator keys: /m,
  );
  writeFileSync(file, (await run('invite', 'web-1', '--page', '--dir', operator)).stdout);
  expect(await run('join', file, '--dir', host)).toMatchObject({ code: 0 });
  expect(Object.keys(new HostFolder(host).variables('node')).sort()).toEqual(
    ['API_REMOTE', 'CLUSTER', 'LISTEN', 'NAME', 'OPERATOR_KEYS', 'SEEDS'].map((name) => `STARLING_${name}`),
  );
});

it.each([
  ['alive', 0, 'All 2 machines report.'],
  ['failed', 3, '1 of 2 machines reports; web-2 stopped reporting'],
])('the status of a network with a node that is %s has the exit code %i', async (state, code, sentence) => {
  const node = { ...(exampleOf(schemas.nodesResponse.properties.nodes.items) as object), labels: {} };
  const nodes = [
    { ...node, name: 'web-2', state },
    { ...node, name: 'web-1', state: 'alive' },
  ];
  const answers: Record<string, unknown> = {
    [paths.nodes]: { ...(exampleOf(schemas.nodesResponse) as object), nodes },
    [paths.peers]: exampleOf(schemas.peersResponse),
  };
  const url = await serveForTest((request, response) =>
    response.end(JSON.stringify(answers[request.url?.split('?')[0] ?? ''])),
  );
  const result = await run('status', '--url', url, '--from', 'web-1');
  expect(result).toMatchObject({ code, stdout: expect.stringContaining(sentence) });
  expect(result.stdout.match(/^web-\d/gm)).toEqual(['web-1', 'web-2']);
});
