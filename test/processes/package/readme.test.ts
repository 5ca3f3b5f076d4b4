/**
 * Plays the README's program and docs/start/demo.md in a fresh clone, as a new user does. test/support/unusual-clone.sh
 * says what is unusual about that clone and its user. Only the port and the address of ntfy are replaced.
 */
import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { eventually } from '../../support/eventually.ts';
import {
  demoWalkthrough,
  notificationWalkthrough,
  operatorWalkthrough,
  optionsWalkthrough,
  readmeProgram,
  type ReadmeStep,
} from '../../support/readme-commands.ts';
import { runsEverything } from '../../support/repetitions.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from '../ui/browser.ts';

const cloneScript = join(import.meta.dirname, '..', '..', 'support', 'unusual-clone.sh');
const deadlineMs = 180_000;
/** The first `npm start` installs the packages and builds everything, while other tests use the CPUs. */
const startDeadlineMs = 600_000;
// The folder of TMPDIR may be closed to the user of the clone.
const scratch = mkdtempSync('/tmp/starling-clone-');
let clone = '';

const ntfyMessages: string[] = [];
const ntfy = createServer((request, response) => {
  void text(request).then((body) => {
    ntfyMessages.push(`${request.url} ${request.headers['title']} ${body}`);
    response.end();
  });
});
let pagePort = 0;

beforeAll(async () => {
  clone = (await promisify(execFile)(cloneScript, ['make', scratch])).stdout.trim();
  await new Promise<void>((resolve) => ntfy.listen(0, '127.0.0.1', resolve));
  [pagePort = 0] = await freePorts(1);
});
afterAll(() => {
  ntfy.close();
  rmSync(scratch, { recursive: true, force: true });
});

/** Returns the command with a free port, and with the test's own server instead of ntfy.sh. */
function localize(command: string): string {
  const local = command.replace('https://ntfy.sh', `http://127.0.0.1:${(ntfy.address() as AddressInfo).port}`);
  expect(local, 'A test must not contact another machine').not.toMatch(/:\/\/(?!127\.0\.0\.1:)/);
  if (!command.startsWith('npm start')) return local;
  if (command.includes('--port')) return local.replace(/--port \d+/, `--port ${pagePort}`);
  return `${local}${command.includes(' -- ') ? '' : ' --'} --port ${pagePort}`;
}

/** Starts a command in a process group of its own, which gets Ctrl+C when the test ends, as in a terminal. */
function startShell(command: string): { output: () => string; exitCode: Promise<unknown> } {
  // On npm, the name `starling` belongs to another project, which npx must never download.
  const settings = command.startsWith('npx') ? ['npm_config_offline=true'] : [];
  const script = `PATH=$PWD/node_modules/.bin:$PATH; ${localize(command)}`;
  const shell = spawn(cloneScript, ['run', scratch, 'env', ...settings, 'sh', '-c', script], { detached: true });
  let output = '';
  let isRunning = true;
  for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (part: Buffer) => (output += part.toString()));
  const exitCode = new Promise((resolve) => shell.on('close', resolve)).finally(() => (isRunning = false));
  const interrupt = (): void => {
    if (isRunning && shell.pid !== undefined) process.kill(-shell.pid, 'SIGINT');
  };
  runOnExit(interrupt);
  onTestFinished(async () => {
    interrupt();
    await exitCode;
  });
  return { output: () => output, exitCode };
}

async function waitForAnswer(path: string, expected: RegExp): Promise<void> {
  let answer = '';
  const isReached = async (): Promise<boolean> => {
    answer = await (await fetch(`http://127.0.0.1:${pagePort}${path}`)).text();
    return expected.test(answer);
  };
  await eventually(() => `${path} matches ${expected}, but is ${answer}`, isReached, deadlineMs, 500);
}

/** Repeats a command that only reads, because a node that joins or dies changes the probers of a check for a moment. */
function repeatUntilShown({ command, output }: ReadmeStep): Promise<ReturnType<typeof startShell>> {
  let shown = '';
  const runOnce = async () => {
    const shell = startShell(command);
    await shell.exitCode;
    shown = shell.output();
    return output.test(shown) && shell;
  };
  return eventually(() => `${command} shows ${output}, but shows ${shown}`, runOnce, deadlineMs, 500);
}

/** Waits until a command that keeps running prints the expected text, or has ended without it. */
async function waitForStart(shell: ReturnType<typeof startShell>, expected: RegExp): Promise<void> {
  let hasEnded = false;
  void shell.exitCode.then(() => (hasEnded = true));
  await eventually(shell.output, () => hasEnded || expected.test(shell.output()), startDeadlineMs);
}

async function expectTextInBrowser(expected: RegExp): Promise<void> {
  const browser = await launchBrowser();
  onTestFinished(() => closeBrowser(browser));
  // Chromium aborts its requests whenever another test adds a network interface, so the page may need another load.
  const load = async (): Promise<void> => {
    const { page } = await openPage(browser, `http://127.0.0.1:${pagePort}`);
    await page
      .getByText(expected)
      .filter({ visible: true })
      .first()
      .waitFor({ timeout: 30_000 })
      .finally(() => page.close());
  };
  await vi.waitFor(load, { timeout: deadlineMs, interval: 1_000 });
}

/** Returns what each command has printed until the end of the last one. */
async function runSteps(steps: readonly ReadmeStep[]): Promise<string[]> {
  const outputs: (() => string)[] = [];
  for (const step of steps) {
    const { command, output, exitCode = 0, waitsFor, isRepeated = false } = step;
    if (waitsFor !== undefined) await waitForAnswer(waitsFor.path, waitsFor.answer);
    const shell = isRepeated ? await repeatUntilShown(step) : startShell(command);
    if (/^(?:npm start|node )/.test(command)) await waitForStart(shell, output);
    else expect(await shell.exitCode, `${command}\n${shell.output()}`).toBe(exitCode);
    expect(shell.output(), command).toMatch(output);
    outputs.push(shell.output);
  }
  return outputs.map((read) => read());
}

it(
  '`npm start` builds without a warning, and runs a demo that shows its faults and the p99 of a pasted program',
  { timeout: startDeadlineMs + 2 * deadlineMs },
  async () => {
    writeFileSync(join(clone, 'worker.mjs'), readmeProgram);
    const [terminal = ''] = await runSteps(demoWalkthrough);
    const [build] = terminal.split('Starting 10 nodes');
    expect(build).toContain('Building: done');
    expect(build).not.toMatch(/warn|deprecat|\(!\)|\[[A-Z_]{6,}\]/i);
    expect(terminal).not.toContain('unknown state');
    await waitForAnswer('/', /<script/);
    if (browserSkipReason === '') await expectTextInBrowser(/database on node-5 is down/);
    await waitForAnswer('/v1/nodes', /^(?![^]*"name":"node-7")[^]*"name":"node-11"/);
  },
);

// In the gate, test/processes/integration/local-cluster.test.ts covers the text files and the receivers of the demo.
if (runsEverything) {
  it('`npm start` takes options, and one line of shell publishes a metric', async () => {
    await runSteps(optionsWalkthrough);
    await waitForAnswer('/v1/nodes/node-3', /"backup_last_success_timestamp_seconds":\d{10}/);
    const output = /^Own metrics of node-3 .*\n\nbackup_last_success_timestamp_seconds /m;
    await runSteps([{ command: 'npx starling history node-3', isRepeated: true, output }]);
  });

  it('the rule of the tour sends a message to ntfy when the metric of the previous test is two days old', async () => {
    const backupFile = join(clone, '.starling', 'metrics', 'node-3', 'backup.prom');
    const makeOlder = (seconds: string): string => String(Number(seconds) - 2 * 86_400);
    writeFileSync(backupFile, readFileSync(backupFile, 'utf8').replace(/\d{10}/, makeOlder));
    await runSteps(notificationWalkthrough);
    const expected = /^\/YOUR-TOPIC [^]*node-3: backup_last_success_timestamp_seconds is 2 d.* old/;
    const hasArrived = (): boolean => ntfyMessages.some((message) => expected.test(message));
    await eventually(() => `ntfy got only ${JSON.stringify(ntfyMessages)}`, hasArrived, deadlineMs);
  });
}

it('`starling init` creates a network with seeds and a receiver', async () => {
  await runSteps(operatorWalkthrough);
});
