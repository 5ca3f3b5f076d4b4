/** Starts a network that `feeder.mjs` plays for one real node. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAuthority } from '../../../services/cli/src/authority/authority.ts';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { root } from '../../../scripts/setup.ts';
import { cluster } from '../bench-node.mjs';
import { policyText } from './fleet-records.mjs';
import { templateId } from './machines.mjs';
import { issue, loadRulesOff, prepareNode, RealNode, stallSettings } from './real-node.mjs';

const patienceMs = 600_000;

/**
 * Calls `use` once the feeder plays all other machines. Stops the feeder and the last started node afterwards.
 * `nodeSettings` replace settings of the real node. With `playsPrograms`, only the peers of the real node are nodes.
 */
export async function inPlayedNetwork(
  { quick, machines: wanted, program = join(root, 'services/node/dist/bundle.js'), nodeSettings = {}, playsPrograms },
  use,
) {
  const machines = quick ? 20 : wanted;
  const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  const feeder = fork(new URL('feeder.mjs', import.meta.url), { execArgv: [] });
  const feederEnded = once(feeder, 'exit').then(([code]) => Promise.reject(new Error(`the feeder ended with ${code}`)));
  const fromFeeder = async () => (await Promise.race([once(feeder, 'message'), feederEnded]))[0];
  const askFeeder = (message) => {
    feeder.send(message);
    return fromFeeder();
  };
  let node;
  try {
    await fromFeeder();
    const { settings, tls, ports, authority } = await prepare(folder, machines);
    Object.assign(settings, nodeSettings);
    const startNode = (bundle = program) => (node = new RealNode({ program: bundle, settings, tls }));
    // The node runs alone first, since its records are the model of all others.
    const { id, bundles } = await ownRecord(startNode());
    await node.stop();
    const { storedBytes } = await askFeeder({ machines, ports, nodeId: id, bundles, authority, playsPrograms });
    const dataDir = settings.STARLING_DATA_DIR;
    return await use({ machines, storedBytes, folder, settings, dataDir, startNode, askFeeder });
  } finally {
    await node?.stop();
    feeder.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  }
}

async function prepare(folder, machines) {
  const authority = await openAuthority(folder, cluster);
  const ports = await freePorts(Math.ceil(Math.log2(machines)) + 1);
  const seeds = ports.map((port) => `127.0.0.1:${port}`);
  const template = await issue({ folder, authority, name: 'template', path: `node/${templateId}` });
  const { settings, tls } = await prepareNode({ folder, authority, name: 'real', seeds });
  writeFileSync(join(folder, 'policy.json'), policyText);
  writeFileSync(join(folder, 'rules.json'), JSON.stringify(loadRulesOff));
  return {
    settings: {
      ...settings,
      ...stallSettings(folder),
      STARLING_POLICY: join(folder, 'policy.json'),
      STARLING_RULES: join(folder, 'rules.json'),
      STARLING_CHANGES: 'true',
      STARLING_EXPECTATIONS: 'true',
    },
    tls,
    ports,
    authority: { rootKeyPem: readFileSync(join(folder, 'ca.key'), 'utf8'), template },
  };
}

/** Resolves with the first result of `read` that is not null. */
export async function waitFor(node, what, read, timeoutMs = patienceMs) {
  for (const deadlineMs = performance.now() + timeoutMs; performance.now() < deadlineMs; await sleep(500)) {
    if (node.hasEnded) throw new Error(`the node ended before ${what}`);
    const result = await read();
    if (result !== null) return result;
  }
  throw new Error(`${timeoutMs / 1_000} s passed before ${what}`);
}

async function ownRecord(node) {
  // Some sources answer only after the first measurement.
  await waitFor(node, 'its third sample', async () =>
    JSON.parse(await node.get('/v1/self'))?.node.sequence >= 3 ? true : null,
  );
  const { id, bundles } = JSON.parse(await node.get('/v1/nodes/real/record'));
  return { id, bundles: bundles.map(({ bytes }) => bytes) };
}

/** Resolves with a scrape once the node knows all machines. A scrape during the download would slow the node down. */
export function waitForJoin(node, machines) {
  return waitFor(node, 'it knew all machines', async () => {
    if (node.isCatchingUp) return null;
    const scraped = await node.scrape();
    return scraped('starling_members', 'alive') >= machines && !node.isCatchingUp ? scraped : null;
  });
}

/** Waits until the node blames one closed port for the failed units of all victims. Resolves with that cause. */
export function waitForIncident(node, victims) {
  return waitFor(node, `it blamed one cause for ${victims} victims`, async () => {
    // A busy node may not answer in time, and is then asked again.
    const findings = JSON.parse(await node.get('/v1/findings'))?.findings ?? [];
    const affected = findings.filter(({ cause, role }) => cause === 'unit-failed' && role === 'affected');
    return affected.length >= victims ? findings.find(({ cause }) => cause === 'port-closed') : null;
  });
}
