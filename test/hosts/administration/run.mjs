/**
 * `npm run test:administration -- root@HOST`: a day of administration on a disposable Debian host that has the Debian
 * package. Two nodes run on this computer, so that notifications also arrive while the host is down.
 * `--only stop,raid` runs some cases, and `--dir` keeps the network for a later run on the same host.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { fail, root } from '../../../scripts/setup.ts';
import { rounds } from './cases.mjs';

/** @typedef {import('./cases.mjs').Case} Case */

const defaultFaultSeconds = 170;
/** The wait after the last round. A closed port, the slowest finding about an act, needs 90 s and a scan. */
const finalSeconds = 140;
const maxBootSeconds = 900;
const script = '/root/administration.sh';
const starling = join(root, 'services/cli/bin/starling.mjs');
/** The load and the disks of this computer are not part of the test. */
const rulesOfThisComputer = `cpu-busy cpu-steal io-pressure memory-pressure memory-used out-of-memory running-out
  filesystem-full`.split(/\s+/);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string' }, dir: { type: 'string' } },
});
const names = rounds.flat().map(({ name }) => name);
const chosen = values.only?.split(',') ?? names;
const [target = ''] = positionals;
if (!target.startsWith('root@')) fail('Name a disposable host as root@HOST. The test damages that host for good.');
if (!chosen.every((name) => names.includes(name))) fail(`--only takes these cases: ${names.join(', ')}.`);
const hostName = target.slice('root@'.length);
const folder = values.dir ?? mkdtempSync(join(tmpdir(), 'starling-administration-'));
const senderFolder = join(folder, 'sender');

/** @type {string[]} The messages for people since the last verdict. */
const messages = [];
let failures = 0;

await run(
  'ssh',
  [target, `cat >${script}.new && mv ${script}.new ${script}`],
  readFileSync(new URL('host.sh', import.meta.url)),
);
await onHost('prepare');
if (!existsSync(senderFolder)) await createNetwork();
process.on('SIGTERM', () => process.exit(1));
startNode('sender', { STARLING_NOTIFY: await startChat() });
// Without a third node, the sender could not tell a missing host from the loss of its own network.
startNode('neighbour', {
  STARLING_SEEDS: `${hostName}:9740,127.0.0.1:9740`,
  STARLING_LISTEN: '0.0.0.0:9750',
  STARLING_API_LISTEN: '127.0.0.1:9751',
  STARLING_METRICS_LISTEN: '127.0.0.1:9752',
});
await until(async () => (await readStatus()).includes(hostName));
for (const round of rounds) {
  const cases = round.filter(({ name }) => chosen.includes(name));
  if (cases.length > 0) await play(cases);
}
await sleep(1_000 * finalSeconds);
judge([], '');
log(`Failures: ${failures}`);
process.exit(failures > 0 ? 1 : 0);

async function createNetwork() {
  const network = ['--dir', join(folder, 'network')];
  await run(starling, ['init', '--seeds', hostName, ...network]);
  log(await run(starling, ['invite', hostName, '--ssh', target, ...network]));
  for (const name of ['sender', 'neighbour']) {
    const invitation = await run(starling, ['invite', name, ...network]);
    await run(starling, ['join', '-', '--dir', join(folder, name)], invitation);
  }
}

/** Starts a chat on the loopback address, and returns its address. Unlike a webhook, a chat gets only what people read. */
async function startChat() {
  const chat = createServer(async (request, response) => {
    const { text } = await json(request);
    log(`  > ${text.replaceAll('\n', '\n           > ')}`);
    messages.push(text);
    response.end('ok');
  });
  await once(chat.listen(0, '127.0.0.1'), 'listening');
  return `slack:http://127.0.0.1:${chat.address().port}/`;
}

/**
 * @param {string} name
 * @param {Record<string, string>} settings
 */
function startNode(name, settings) {
  const rules = join(folder, 'rules.json');
  writeFileSync(rules, JSON.stringify(Object.fromEntries(rulesOfThisComputer.map((rule) => [rule, false]))));
  const output = openSync(join(folder, `${name}.log`), 'a');
  const node = spawn(starling, ['node', '--dir', join(folder, name)], {
    stdio: ['ignore', output, output],
    env: {
      ...process.env,
      STARLING_RULES: rules,
      STARLING_EXPECTATIONS: 'false',
      STARLING_CONSUMERS: 'false',
      STARLING_DEPENDENCIES: 'false',
      STARLING_CHANGES: 'false',
      STARLING_PROBES: 'false',
      ...settings,
    },
  });
  process.on('exit', () => node.kill());
}

/** @param {readonly Case[]} cases */
async function play(cases) {
  log(`Starting: ${cases.map(({ name }) => name).join(', ')}`);
  const faults = cases.filter(isFault);
  const readBootId = () => run('ssh', [target, 'cat /proc/sys/kernel/random/boot_id']);
  const bootId = await readBootId();
  await Promise.all(cases.map((played) => onHost(`${isFault(played) ? 'break' : 'act'}_${played.name}`)));
  if (cases.some(({ reboots }) => reboots)) {
    await until(async () => (await readBootId()) !== bootId);
    for (const { name, outdated } of cases) if (outdated !== undefined) await checkReturn(name, outdated);
    await run('ssh', [target, 'systemctl is-system-running --wait || true']);
  }
  await sleep(1_000 * Math.max(0, ...faults.map(({ seconds = defaultFaultSeconds }) => seconds)));
  const status = await readStatus();
  log(status);
  judge(cases, status);
  await Promise.all(faults.map(({ name }) => onHost(`mend_${name}`)));
}

/**
 * @param {string} name
 * @param {RegExp} outdated
 */
async function checkReturn(name, outdated) {
  let status = '';
  await until(async () => new RegExp(`^${hostName} +reporting`, 'm').test((status = await readStatus())));
  report(!outdated.test(status), `${name}: no finding from before the reboot`);
}

/**
 * Requires one message for each fault, and no other message except the end of a fault of an earlier round.
 * @param {readonly Case[]} cases
 * @param {string} status
 */
function judge(cases, status) {
  const received = messages.splice(0);
  const alerts = received.filter((text) => !/^(?:Resolved|No longer)/.test(text));
  const unexpected = alerts.filter((text) => !cases.some(({ message }) => message?.test(text)));
  for (const played of cases) {
    const { name, message, finding, reboots, worsens } = played;
    const matching = received.filter((text) => message?.test(text));
    // A fault must not be called resolved while it lasts. Only a reboot ends a fault before the verdict.
    const count = reboots ? matching.filter((text) => alerts.includes(text)).length : matching.length;
    const hasWorsened = worsens && matching.map((text) => text.split(':')[0]).join() === 'Warning,Critical';
    const isOne = count === 1 && alerts.includes(matching[0]);
    if (message !== undefined) report(isOne || hasWorsened === true, `${name}: messages: ${count}`);
    else if (finding !== undefined) report(finding.test(status), `${name}: a finding without a message`);
    else report(unexpected.length === 0, `${name}: messages in its round: ${unexpected.length}`);
  }
  for (const text of received)
    if (text.includes('starling was installed')) report(false, `blames the installation: ${text.split('\n')[0]}`);
  for (const text of unexpected) report(false, `unexpected: ${text.split('\n')[0]}`);
}

/** @param {Case} played */
function isFault({ message, finding }) {
  return message !== undefined || finding !== undefined;
}

/** `starling status` exits with 3 while there is a finding. */
function readStatus() {
  return run(starling, ['status', '--dir', senderFolder]).catch((error) => error.stdout);
}

/** @param {string} name A function of host.sh, with hyphens or underscores. */
async function onHost(name) {
  try {
    await run('ssh', [target, 'bash', script, name.replaceAll('-', '_')]);
  } catch (error) {
    if (name === 'prepare') throw error;
    report(false, `${name} could not be staged: ${error.stderr}`);
  }
}

/** @param {() => Promise<boolean>} isReady A failure of this function counts as "not yet". */
async function until(isReady) {
  const deadlineMs = Date.now() + 1_000 * maxBootSeconds;
  while (!(await isReady().catch(() => false))) {
    if (Date.now() > deadlineMs) fail(`${hostName} has not answered for ${maxBootSeconds} s.`);
    await sleep(5_000);
  }
}

/**
 * @param {string} program
 * @param {readonly string[]} args
 * @param {string | Buffer} [input]
 * @returns {Promise<string>}
 */
async function run(program, args, input) {
  const running = promisify(execFile)(program, args);
  running.child.stdin.end(input);
  return (await running).stdout;
}

/**
 * @param {boolean} isRight
 * @param {string} text
 */
function report(isRight, text) {
  if (!isRight) failures += 1;
  log(`${isRight ? 'ok  ' : 'FAIL'} ${text}`);
}

/** @param {string} text */
function log(text) {
  process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${text.trimEnd()}\n`);
}
