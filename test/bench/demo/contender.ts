/** Measures one demo in its network namespace, with a browser of its own. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodesResponse } from '@starling/contract';
import { chromium } from 'playwright-core';
import { eventually } from '../../support/eventually.ts';
import type { Values } from '../comparison.ts';
import { cpuMsOfTree, processTreeOf } from '../proc.mjs';
import { whileProfiling } from '../profiles.ts';
import { compete, startProcess } from '../side-by-side.ts';

export interface DemoOptions {
  readonly contender: string;
  /** The script of the command `starling`. */
  readonly cli: string;
  readonly browser: string;
  readonly nodes: number;
  readonly quick: boolean;
  readonly rounds: number;
  readonly profiles?: string | undefined;
}

const url = 'http://127.0.0.1:8080';
const startTimeoutMs = 120_000;
/** The work of the start ends in this time. */
const warmUpMs = 60_000;
const roundMs = 20_000;

await compete<DemoOptions>(async ({ cli, browser: executablePath, nodes, quick, rounds, profiles }, stack) => {
  const folder = stack.use(mkdtempDisposableSync(join(tmpdir(), 'starling-bench-')));
  const flags = profiles === undefined ? [] : ['--import', new URL('profile-nodes.ts', import.meta.url).href];
  const demo = startProcess(stack, [process.execPath, ...flags, cli, 'demo', `--nodes=${nodes}`], {
    HOME: folder.path,
    STARLING_TEST_FOLDER: folder.path,
    PROFILE_FOLDER: profiles,
  });
  // The shop of the demo is a member too.
  const isWhole = async (): Promise<boolean> => (await countAliveMembers()) === nodes + 1;
  await eventually('all members of the demo are alive', isWhole, startTimeoutMs);

  const args = ['--disable-gpu', '--disable-software-rasterizer'];
  const browser = stack.use(await chromium.launch({ executablePath, args, handleSIGINT: false, handleSIGTERM: false }));
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.goto(url, { timeout: startTimeoutMs });
  await page.locator('[data-testid=gossip-graph] canvas').waitFor({ timeout: startTimeoutMs });

  return async () => {
    await sleep(quick ? 0 : warmUpMs);
    const measureRounds = (): Promise<Values[]> =>
      Array.fromAsync({ length: rounds }, () => measureRound(demo.pid, quick ? 2_000 : roundMs));
    const results = await whileProfiling(processTreeOf(demo.pid), measureRounds);
    if (!(await isWhole())) throw new Error('the demo has lost a member during the measurement');
    return results;
  };
});

async function countAliveMembers(): Promise<number> {
  const response = await fetch(`${url}/v1/nodes`).catch(() => null);
  return response?.ok === true ? ((await response.json()) as NodesResponse).counts.alive : 0;
}

/** Returns percentages of one core. The browser is all that runs here beside the demo, including the code that drives it. */
async function measureRound(demoPid: number, durationMs: number): Promise<Values> {
  const before = { demo: cpuMsOfTree(demoPid), all: cpuMsOfTree(process.pid), atMs: performance.now() };
  await sleep(durationMs);
  const percentOf = (cpuMs: number): number => (100 * cpuMs) / (performance.now() - before.atMs);
  const demo = percentOf(cpuMsOfTree(demoPid) - before.demo);
  return { demo, browser: percentOf(cpuMsOfTree(process.pid) - before.all) - demo };
}
