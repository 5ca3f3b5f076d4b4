/** A process that plays all other machines of a network for one real node. `../scale.mjs` starts it. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { encodeMessage, viewDigestBytes } from '@starling/gossip';
import { TrustedRoots } from '@starling/runtime/certificates';
import { clusterTagOf, verifyCredential } from '../../../services/network/src/certificates/credential.ts';
import { snapshotIntervalMs, snapshotPace } from '../../../services/network/src/snapshots/pace.ts';
import { cluster } from '../bench-node.mjs';
import { assignChecks, featureSources, labelsOf, maxVictims, startIncident } from './fleet-records.mjs';
import { createIdentities, Machine, modelOf } from './machines.mjs';
import { lastTurnMs, pacesOf } from './pace.mjs';
import { openPeer } from './peer.mjs';
import { adoptedBy, adoptionRecordOf, labelsOfProgram, modelOfProgram } from './programs.mjs';
import { routeOf } from './routes.mjs';

/** The measured node relays a bundle well within this time, so that its children do not prune it. */
const childRepairMs = 10_000;

process.on('disconnect', () => process.exit());
process.send('started');
const [{ machines: count, ports, nodeId, bundles, authority, playsPrograms }] = await once(process, 'message');

const identities = createIdentities(count - 1, authority);
const model = modelOf(bundles, count);
const paces = pacesOf(count);
const network = {
  model: playsPrograms ? await modelOfProgram(model) : model,
  members: count,
  pace: paces.awake,
  viewDigest: viewDigestOf([nodeId, ...identities.map((one) => one.nodeId)]),
};
const played = identities.slice(ports.length);
const nodeIds = [nodeId, ...identities.slice(0, ports.length).map((one) => one.nodeId)];
const checks = await assignChecks(played);
const machines = played.map((identity, i) => {
  if (playsPrograms) return new Machine(identity, network, { labels: labelsOfProgram(i), sources: [] });
  const sources = featureSources(i, played, checks.get(identity.nodeId));
  return new Machine(identity, network, { labels: labelsOf(i), sources });
});
/** The route of each machine. Until the node has joined, every peer gets every bundle from the feeder. */
const routes = new Map();

const roots = new TrustedRoots([new X509Certificate(authority.template.rootsPem)]);
const verdicts = new Map();
const peers = [];
for (const [i, port] of ports.entries()) {
  const records = featureSources(i, []).map(({ changedAt, recordAt }) => recordAt(changedAt(Date.now())));
  if (playsPrograms) records.push(adoptionRecordOf(adoptedBy(identities[i].nodeId, nodeIds, played)));
  peers.push(await openPeer({ identity: identities[i], port, model, records, verifyCredential: verifyOnce }));
}
for (const peer of peers) peer.connect(played[0]);

let storedBytes = 0;
const startMs = Date.now();
const turnOf = (index, nowMs) => lastTurnMs(network.pace, index / machines.length, nowMs);
const publishedAtMs = machines.map((_, i) => turnOf(i, startMs));
for (const [i, machine] of machines.entries()) {
  const past = machine.past(publishedAtMs[i]);
  storedBytes += past.reduce((sum, { bytes }) => sum + bytes.length, 0);
  for (const bundle of past.sort((a, b) => b.hasCredential - a.hasCredential)) deliver('anti-entropy', bundle, peers);
  if (i % 100 === 0) await setImmediate();
}
let nextTurnMs = 0;
publishDue();
setInterval(() => Date.now() >= nextTurnMs && publishDue(), 3);
for (const peer of peers) for (const other of played.slice(1, ports.length - 1)) peer.connect(other);

let snapshotTimer;
const commands = {
  relay() {
    const connected = peers.filter((peer) => peer.isConnected());
    for (const [i, machine] of machines.entries()) routes.set(machine, routeOf(i, connected));
    for (const peer of connected)
      peer.setTrees({
        all: machines,
        isDelivered: (machine) => routes.get(machine).parent === peer,
        isRelayed: (machine) => routes.get(machine).children.includes(peer),
      });
  },
  rest() {
    // Each machine keeps its last promise with one more sample, which states the longer interval.
    network.pace = paces.atRest;
    for (const i of machines.keys()) publish(i, Date.now());
  },
  scrape() {
    const scrape = () => peers[0].onNetworkScraped(paces.announcedMs);
    scrape();
    setInterval(scrape, paces.scraped.intervalMs);
    network.pace = paces.scraped;
    publishDue();
  },
  /** Lets all programs publish their snapshots in slots, at the pace of the present scrapes. */
  snapshots() {
    const { snapshotAt } = network.model;
    const { bytes } = snapshotAt(Date.now(), 0);
    const scrapePaceMs = network.pace === paces.scraped ? paces.announcedMs : null;
    const intervalMs = snapshotIntervalMs(
      scrapePaceMs,
      machines.map(() => bytes),
    );
    const firstAtMs = Date.now();
    let turns = 0;
    clearInterval(snapshotTimer);
    snapshotTimer = setInterval(() => {
      for (; (turns * intervalMs) / machines.length <= Date.now() - firstAtMs; turns++) {
        const machine = machines[turns % machines.length];
        spread(machine, machine.sign(Date.now(), snapshotAt(Date.now(), intervalMs).records));
      }
    }, snapshotPace.slotMs);
    return { programs: played.length, adopted: adoptedBy(nodeId, nodeIds, played).length, bytes, intervalMs };
  },
  incident() {
    startIncident();
    return { victims: Math.min(maxVictims, machines.length - 1) };
  },
};
process.on('message', async (name) => process.send((await commands[name]()) ?? {}));
process.send({ storedBytes });

/** After a long pause, each machine publishes once. */
function publishDue() {
  const nowMs = Date.now();
  nextTurnMs = Number.POSITIVE_INFINITY;
  for (let i = 0; i < machines.length; i++) {
    const turnMs = turnOf(i, nowMs);
    if (turnMs > publishedAtMs[i]) publish(i, nowMs);
    nextTurnMs = Math.min(nextTurnMs, turnMs + network.pace.intervalMs);
  }
}

function publish(index, nowMs) {
  publishedAtMs[index] = nowMs;
  spread(machines[index], machines[index].publish(nowMs));
}

function spread(machine, bundle) {
  const children = routes.get(machine)?.children ?? [];
  const receivers = peers.filter((peer) => !children.includes(peer));
  deliver('eager', bundle, receivers);
  // A real child fetches a missing bundle from its other peers. Without that source, a node that has lost its parent and
  // grafts two of its children would get no answer, and would call a healthy machine failed.
  if (children.length > 0) setTimeout(() => deliver('anti-entropy', bundle, children), childRepairMs);
}

function deliver(path, { atMs, bytes }, receivers) {
  const message = encodeMessage({
    type: 'push',
    path,
    bundles: [{ hops: 3, ageMs: Math.round(Date.now() - atMs), bytes }],
  });
  for (const peer of receivers) peer.deliver(message);
}

/** One verification serves all peers. The end of a credential is its signature. */
function verifyOnce(credential) {
  const key = Buffer.from(credential.subarray(-16)).toString('hex');
  const options = { roots, cluster, clusterTag: clusterTagOf(cluster), acceptsShared: true, wallMs: Date.now() };
  if (!verdicts.has(key)) verdicts.set(key, verifyCredential(credential, options));
  return verdicts.get(key);
}

/** PROTOCOL 10.2. */
function viewDigestOf(ids) {
  const digest = new Uint8Array(viewDigestBytes);
  for (const id of ids) for (const [i, byte] of Buffer.from(id.slice(16, 32), 'hex').entries()) digest[i] ^= byte;
  return digest;
}
