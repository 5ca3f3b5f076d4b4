/** The examples of docs/reference/http-api.md run as they are written, against a real node and its gateway. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { noRules } from '../../support/cluster-process.ts';
import { eventually } from '../../support/eventually.ts';
import { sectionOf } from '../../support/manual-sections.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { LocalNodes } from './local-nodes.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const page = sectionOf('reference/http-api.md', 'Read the network from a program');
const folder = mkdtempSync(join(tmpdir(), 'starling-programs-'));
let nodes: LocalNodes | undefined;
let follower: ChildProcess | undefined;

afterAll(async () => {
  follower?.kill();
  await nodes?.close();
  rmSync(folder, { recursive: true, force: true });
});

function codeBlocks(language: string): string[] {
  return [...page.matchAll(new RegExp(`\`\`\`${language}\n([^]*?)\`\`\``, 'g'))].map(([, code = '']) => code);
}

/** Returns the arguments of each command of the page that begins with `start`, with the address of the test's gateway. */
function argumentsOf(start: string, gateway: URL): string[][] {
  const lines = page.split('\n').filter((line) => line.startsWith(`    ${start} `));
  return lines.map((line) => line.replace('127.0.0.1:8080', gateway.host).trim().split(' ').slice(1));
}

it('a program publishes a number, and another program prints what the page shows', async () => {
  const [publishing = '', following = ''] = codeBlocks('js');
  const [firstLine, secondLine] = (codeBlocks('text')[0] ?? '').trim().split('\n');
  writeFileSync(join(folder, 'publish.mjs'), publishing);
  writeFileSync(join(folder, 'follow.mjs'), following);
  const rules = join(folder, 'rules.json');
  writeFileSync(rules, JSON.stringify({ ...JSON.parse(noRules), ...JSON.parse(codeBlocks('json')[0] ?? '') }));
  nodes = await LocalNodes.start(1, 1, undefined, rules);
  await nodes.agree();
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  symlinkSync(join(nodes.places.metricsOf('node-1'), '..', '..'), join(folder, '.starling'));
  const gateway = new URL(nodes.cluster.url);
  const [publish = []] = argumentsOf('node publish.mjs', gateway);
  const [follow = []] = argumentsOf('node follow.mjs', gateway);

  let printed = '';
  follower = spawn(process.execPath, follow, { cwd: folder, env: {}, stdio: ['ignore', 'pipe', 'inherit'] });
  runOnExit(() => follower?.kill());
  follower.stdout?.setEncoding('utf8').on('data', (text: string) => (printed += text));
  const linesAboutOrders = (): string[] => printed.split('\n').filter((line) => line.includes('orders are'));

  execFileSync(process.execPath, publish, { cwd: folder });
  await expect.poll(linesAboutOrders, { timeout: 60_000 }).toEqual([firstLine]);
  const [findingsUrl = '', metricUrl = ''] = argumentsOf('curl', gateway).flat();
  expect(await (await fetch(findingsUrl)).json()).toMatchObject({
    findings: expect.arrayContaining([expect.objectContaining({ cause: 'orders-pile-up' })]),
  });
  await eventually('the number is published', async () => /:120[,}]/.test(await (await fetch(metricUrl)).text()));

  execFileSync(process.execPath, [...publish.slice(0, -1), '3'], { cwd: folder });
  await expect.poll(linesAboutOrders, { timeout: 60_000 }).toEqual([firstLine, secondLine]);

  nodes.member('node-1').kill();
  await expect.poll(() => printed).toContain('unknown: the gateway reaches no node');
  nodes.member('gateway').kill();
  await expect.poll(() => printed).toContain('unknown: no connection to the gateway');
});
