/** The telemetry network stands without the monitor: a copy that lacks the monitor compiles, passes its tests, and runs. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodesResponse } from '@starling/contract';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { copyWithoutMonitor } from '../../support/copy-without-monitor.ts';
import { eventually } from '../../support/eventually.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from '../ui/browser.ts';

const copy = mkdtempSync(join(tmpdir(), 'starling-without-monitor-'));
const names = ['node-1', 'node-2', 'node-3'];
const startDeadlineMs = 240_000;

beforeAll(() => copyWithoutMonitor(copy));
afterAll(() => rmSync(copy, { recursive: true, force: true }));

/** Starts a command in the copy. The command has a process group of its own, as in a terminal. */
function start(command: string) {
  const child = spawn('sh', ['-c', `exec ${command}`], { cwd: copy, detached: true });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part: Buffer) => (output += part.toString()));
  const interrupt = (): void => void process.kill(-Number(child.pid), 'SIGINT');
  const exitCode = once(child, 'close')
    .then(([code]) => code as number | null)
    .finally(runOnExit(interrupt));
  return { output: () => output, exitCode, interrupt };
}

it.concurrent.each([
  ['the services pass the type check', 'npx --offline tsc'],
  ['the web UI passes the type check', 'npx --offline vue-tsc -p ui'],
  ['the unit tests pass', 'npx --offline vitest run --project=unit --project=slow-unit services/ ui/src/'],
])('%s', { timeout: 600_000 }, async (_title, command) => {
  const { output, exitCode } = start(command);
  expect(await exitCode, output().slice(-6_000)).toBe(0);
});

describe('three nodes of `npm start`', () => {
  let url = '';

  beforeAll(async () => {
    const [port] = await freePorts(1);
    url = `http://127.0.0.1:${port}`;
    const demo = start(`npm start -- --nodes 3 --port ${port}`);
    const areAllAlive = async (): Promise<boolean> => {
      const answer = await fetch(`${url}/v1/nodes`).catch(() => null);
      if (answer?.ok !== true) return false;
      const { nodes } = (await answer.json()) as NodesResponse;
      return nodes.filter(({ state }) => state === 'alive').length === names.length;
    };
    await eventually(demo.output, areAllAlive, startDeadlineMs, 500);
    return async () => {
      demo.interrupt();
      await demo.exitCode;
    };
  });

  it('serve the signed numbers of all three in one scrape', async () => {
    const log = readFileSync(join(copy, '.starling', 'logs', 'node-2.log'), 'utf8');
    const [, address] = /"metrics":"([\d.:]+)"/.exec(log) ?? [];
    const measuredNodes = async (): Promise<string[]> => {
      const page = await (await fetch(`http://${address}/metrics/network`)).text();
      return Array.from(
        page.matchAll(/^system_memory_utilization\w*\{.*\bnode="(.+?)"/gm),
        ([, name = '']) => name,
      ).sort();
    };
    await expect.poll(measuredNodes).toEqual(names);
  });

  it.skipIf(browserSkipReason !== '')(
    `draw the live graph, with a record that spreads${browserSkipReason}`,
    async () => {
      const browser = await launchBrowser();
      onTestFinished(() => closeBrowser(browser));
      const { page, complaints } = await openPage(browser, url);
      const graph = page.getByTestId('gossip-graph');
      await graph.locator('canvas').waitFor();
      for (const name of names) await graph.locator(`[data-machine=${name}] a`).waitFor();
      await page.goto(`${url}/?page=network`);
      await page.getByLabel('Signed by').selectOption({ label: 'node-2' });
      await page.getByText(/^A record of node-2 reaches all \w+ in /).waitFor();
      expect(complaints).toEqual([]);
    },
  );
});
