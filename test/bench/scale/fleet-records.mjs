/**
 * What the features of a played machine publish. The fleet is mostly healthy, but as in any large fleet, some machines
 * always have a condition or a lossy link, and each machine changes once an hour.
 *
 * A source of records has `changedAt(nowMs)`, which returns the time of its last change, and `recordAt(changedAtMs)`.
 * `isRepublished` is true if a node repeats the record together with its credential (PROTOCOL 8.8).
 */
import { Assigner } from '../../../services/monitor/src/traffic/checks/assignment.ts';
import { makeChange } from '../../../services/monitor/src/past/changes/record.ts';
import { clusterParts } from '../../../services/monitor/src/kubernetes/cluster-health/record.ts';
import { policyVersionOf } from '../../../services/monitor/src/core/policy/packing.ts';
import { readPolicy } from '../../../services/monitor/src/core/policy/policy.ts';
import * as kinds from '../../../services/monitor/src/record-kinds.ts';
import { conditionsKind } from '../../../services/telemetry/src/records/conditions.ts';
import { restartsKind } from '../../../services/telemetry/src/records/restarts.ts';
import { tagOf } from '../../../services/monitor/src/records/served-ports.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const zones = ['zone-a', 'zone-b', 'zone-c'];
/** Each machine has a condition for this long on each day, so 2 % of the machines have a condition at any time. */
const conditionMs = hourMs / 2;
/** The fleet has one lossy link for each group of this many machines. Both ends of the link report the loss. */
const machinesPerBadLink = 500;
/** A journal has this many changes in a network of more than 200 nodes. */
const journalLength = 12;
/** In the incident, the database on the first machine closes its port, and a unit fails on each of these many machines. */
export const maxVictims = 300;
const databasePort = 5_432;
let incidentAtMs = 0;
const passingDay = '1'.repeat(48);

/** Only played machines have the label `role`, so the real node never probes these targets. */
export const policyText = JSON.stringify({
  checks: {
    local: { url: 'http://localhost/', each: true, on: { role: 'web' } },
    ...Object.fromEntries(
      Array.from({ length: 20 }, (_, i) => [`site-${i}`, { url: `https://site-${i}.invalid/`, on: { role: 'app' } }]),
    ),
  },
});

const policyStatus = {
  source: 'file',
  watchesFile: true,
  runsChecks: true,
  received: policyVersionOf(policyText),
  applied: policyVersionOf(policyText),
  error: '',
};

export function startIncident() {
  incidentAtMs = Date.now();
}

export function labelsOf(index) {
  return { zone: zones[index % zones.length], role: index % 10 === 0 ? 'web' : 'app' };
}

/** Returns the checks of each machine that probes any, by node id. */
export async function assignChecks(identities) {
  const { checks } = (await readPolicy(policyText)).value;
  const nodes = identities.map(({ nodeId, name }, i) => ({ id: nodeId, name, labels: labelsOf(i), state: 'alive' }));
  const assignment = new Assigner().assign({ checks, source: 'file' }, { nodes, record: () => policyStatus });
  const checksByNode = new Map();
  for (const [check, { regular }] of assignment)
    for (const id of regular) checksByNode.set(id, [...(checksByNode.get(id) ?? []), check]);
  return checksByNode;
}

/** Returns a `changedAt` for something that happens once in each period, at a random phase. */
export function every(periodMs) {
  const phaseMs = Math.floor(Math.random() * periodMs);
  return (nowMs) => phaseMs + periodMs * Math.floor((nowMs - phaseMs) / periodMs);
}

/** Returns the sources of the machine `identities[index]`. */
export function featureSources(index, identities, checks = []) {
  const startedAtMs = Date.now() - 7 * dayMs;
  const constant = (kind, value) => sourceOf(kind, { changedAt: () => 0, valueAt: () => value });
  const parts = clusterParts.map((part) => ({ part, state: 'working', sinceMs: 0, reason: '', strip: passingDay }));
  return [
    constant(kinds.policyStatusKind, policyStatus),
    constant(restartsKind, [{ atMs: startedAtMs - index, isAfterCrash: false, isAfterBoot: true }]),
    constant(kinds.clusterHealthKind, { atMs: startedAtMs - index, windowMs: 60_000, parts }),
    constant(kinds.expectationsKind, expectationsOf(index)),
    ...(identities.length > 0 && index <= maxVictims
      ? incidentSources(index, identities[0])
      : [sourceOf(conditionsKind, conditionSchedule())]),
    sourceOf(kinds.linksKind, { changedAt: every(30_000), valueAt: () => linksOf(index, identities) }),
    { ...sourceOf(kinds.journalKind, { changedAt: every(hourMs), valueAt: journalAt }), isRepublished: false },
    ...(checks.length === 0
      ? []
      : [sourceOf(kinds.votesKind, { changedAt: every(55_000), valueAt: (atMs) => votesAt(atMs, checks) })]),
  ];
}

function sourceOf(kind, { changedAt, valueAt }) {
  const recordAt = (atMs) => ({ kind: kind.number, payload: kind.encode(valueAt(atMs)) });
  return { changedAt, recordAt, isRepublished: true };
}

/** Returns the sources of the database, whose index is 0, or of one of its clients. */
function incidentSources(index, database) {
  const changedAt = () => incidentAtMs;
  const [rule, name, value] =
    index === 0 ? ['port-closed', 'port', databasePort] : ['unit-failed', 'unit', 'app.service'];
  const condition = {
    id: `${rule}:${value}`,
    severity: 'critical',
    metric: `starling.failure{${name}="${value}"}`,
    value: 1,
    threshold: 0,
    text: `${name} ${value} has failed`,
  };
  const portsAt = (atMs) => ({
    ports: [{ port: databasePort, state: atMs === 0 ? 'open' : 'closed', owner: 'postgres' }],
    shortClients: [],
    stalls: [],
    untested: [],
    recoveries: [],
    matches: [],
  });
  const use = { server: tagOf(database.nodeId), port: databasePort, units: ['app.service'] };
  const usesAt = (atMs) => ({
    uses: [
      {
        ...use,
        state: atMs === 0 ? 'working' : 'failing',
        sinceMs: atMs,
        isRefused: atMs > 0,
        isPartial: false,
        awaitsServer: false,
      },
    ],
    hints: [],
  });
  return [
    sourceOf(conditionsKind, {
      changedAt,
      valueAt: (atMs) => (atMs === 0 ? [] : [{ ...condition, sinceMs: atMs }]),
    }),
    index === 0
      ? sourceOf(kinds.servedPortsKind, { changedAt, valueAt: portsAt })
      : sourceOf(kinds.dependenciesKind, { changedAt, valueAt: usesAt }),
  ];
}

function conditionSchedule() {
  const beganAt = every(dayMs);
  const condition = {
    id: 'filesystem-full:/data',
    severity: 'warning',
    metric: 'system.filesystem.utilization{system.filesystem.mountpoint="/data"}',
    value: 0.92,
    threshold: 0.9,
    text: '/data is 92 % full',
  };
  const isFiring = (atMs) => atMs < beganAt(atMs) + conditionMs;
  return {
    changedAt: (nowMs) => beganAt(nowMs) + (isFiring(nowMs) ? 0 : conditionMs),
    valueAt: (atMs) => (isFiring(atMs) ? [{ ...condition, sinceMs: atMs }] : []),
  };
}

function expectationsOf(index) {
  const ports = { 22: 'ssh', 443: 'nginx', 9740: 'starling', 10250: 'kubelet', [20_000 + (index % 200)]: 'app' };
  const working = (kind, name, owner = '') => ({ kind, name, owner, state: 'working' });
  const expectations = [
    ...Object.entries(ports).map(([port, unit]) => working('port', port, `${unit}.service`)),
    ...['/', '/boot', '/data'].map((path) => working('mount', path)),
    working('route', 'IPv4'),
    working('dns', 'resolvers'),
    working('link', 'eth0'),
  ];
  return { kinds: ['port', 'mount', 'route', 'dns', 'link'], expectations, omitted: 0 };
}

function linksOf(index, identities) {
  const totals = (links) => ({ links, lossLinks: links, lossRatio: 0, roundTripMs: 0.2 + Math.random() });
  const otherEnd = index % machinesPerBadLink < 2 ? identities[index ^ 1] : undefined;
  return {
    ...totals(12),
    lagMs: 2 * Math.random(),
    zones: zones.map((zone) => ({ zone, ...totals(4) })),
    bad: otherEnd ? [{ peer: otherEnd.nodeId, fault: 'loss', sentLossRatio: 0.1, receivedLossRatio: 0.1 }] : [],
  };
}

function journalAt(newestMs) {
  const changes = Array.from({ length: journalLength }, (_, i) => {
    const atMs = newestMs - (journalLength - 1 - i) * hourMs;
    const hour = Math.floor(atMs / hourMs);
    return hour % 4 === 0
      ? makeChange('upgraded', atMs, 'openssl, libssl3', `3.0.${hour % 100}-1`, 4)
      : makeChange('rollout', atMs, `shop/service-${atMs % 50}`, `v${hour % 1_000}`);
  });
  return { isObserving: true, kernel: '6.8.0-52-generic', system: 'Ubuntu 24.04.1 LTS', changes };
}

function votesAt(atMs, checks) {
  const passed = { outcome: 'passed', status: 200, sinceMs: atMs - dayMs, certificate: null, strip: passingDay };
  return { atMs, votes: checks.map(({ id }) => ({ ...passed, check: id, durationMs: 5 + 40 * Math.random() })) };
}
