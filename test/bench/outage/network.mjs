/**
 * Runs one case in new network and mount namespaces, and prints what each node costs at rest and during the outage.
 * The first two probers send notifications. The bystanders request and examine nothing.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAuthority } from '../../../services/cli/src/authority/authority.ts';
import { cluster } from '../bench-node.mjs';
import { cpuMsOf } from '../proc.mjs';
import { startNameServer } from '../idle/name-server.mjs';
import { loadRulesOff, prepareNode, RealNode, stallSettings } from '../scale/real-node.mjs';
import { cases } from './cases.mjs';

const { caseName, program, profiles, quick, restAtMs, restMs, outageMs } = JSON.parse(process.argv[2]);
const probers = quick ? 2 : cases[caseName].probers;
const bystanders = 2;
const webhookPort = 9_000;
const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
const members = [];
const messages = [];

try {
  startNameServer(folder);
  createServer(async (request, response) => {
    messages.push({ atMs: Date.now(), text: JSON.parse(Buffer.concat(await request.toArray())).text });
    response.end();
  }).listen(webhookPort, '127.0.0.1');
  const sites = cases[caseName].start(folder, probers);
  await startNodes(sites);
  await sleep(Math.max(0, restAtMs - Date.now()));
  const rest = await measureCosts(restMs);
  await readInstruments();
  const failedAtMs = Date.now();
  sites.fail();
  const outage = await measureCosts(outageMs);
  const stallMs = await readInstruments();
  const nodes = members.flatMap(({ isBystander, isInstrumented }, i) =>
    isInstrumented ? [] : { isBystander, rest: rest[i], outage: outage[i] },
  );
  const told = messages.map(({ atMs, text }) => ({ afterMs: atMs - failedAtMs, text }));
  process.stdout.write(JSON.stringify({ nodes, stallMs, told }));
} finally {
  await Promise.all(members.map(({ node }) => node.stop()));
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}
process.exit(0);

async function startNodes({ sharedSettings, settingsOf }) {
  const authority = await openAuthority(folder, cluster);
  writeFileSync(join(folder, 'rules.json'), JSON.stringify(loadRulesOff));
  const seeds = [];
  for (let i = 0; i < probers + bystanders; i++) {
    const name = `node-${i}`;
    const isBystander = i >= probers;
    // The instruments take CPU time, so the costs of their nodes do not count.
    const isInstrumented = i === 0 || i === probers;
    const { tls, settings } = await prepareNode({ folder, authority, name, seeds });
    seeds.push(settings.STARLING_LISTEN);
    Object.assign(
      settings,
      { STARLING_RULES: join(folder, 'rules.json'), STARLING_PROBES: 'true' },
      sharedSettings,
      isBystander ? { STARLING_CHECKS: 'false' } : settingsOf(name),
      i < 2 && { STARLING_NOTIFY: `http://127.0.0.1:${webhookPort}/` },
      isInstrumented && instrumentSettings(isBystander ? 'bystander' : 'sender'),
    );
    members.push({ node: new RealNode({ tls, settings, program }), isBystander, isInstrumented });
  }
}

function instrumentSettings(role) {
  const settings = { ...stallSettings(folder), LONGEST_TURN_RESOLUTION_MS: '50' };
  if (profiles === undefined) return settings;
  return {
    ...settings,
    NODE_OPTIONS: `${settings.NODE_OPTIONS} --require "${join(import.meta.dirname, 'profiler.cjs')}"`,
    PROFILE_FILE: join(profiles, `${caseName}-${role}.cpuprofile`),
  };
}

/** Returns the longest stall since the previous call. The same signal starts and ends the profiles. */
async function readInstruments() {
  let stallMs = 0;
  for (const { node, isInstrumented } of members)
    if (isInstrumented) stallMs = Math.max(stallMs, await node.takeLongestTurnMs());
  return stallMs;
}

/** Returns the costs of each node for one minute. The scrapes lie outside the span in which the CPU time counts. */
async function measureCosts(spanMs) {
  const readBytes = () =>
    Promise.all(members.map(async ({ node }) => (await node.scrape())('starling_transport_bytes_total')));
  const readCpuMs = () => members.map(({ node }) => cpuMsOf(node.pid));
  const bytesBefore = await readBytes();
  const cpuMsBefore = readCpuMs();
  await sleep(spanMs);
  const cpuMs = readCpuMs();
  return (await readBytes()).map((bytes, i) => ({
    cpuMs: ((cpuMs[i] - cpuMsBefore[i]) * 60_000) / spanMs,
    bytes: ((bytes - bytesBefore[i]) * 60_000) / spanMs,
  }));
}
