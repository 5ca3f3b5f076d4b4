/**
 * A sample of each stored file that is binary or newer than 0.1.0. samples.test.ts compares what today's code writes with the
 * fixture, and reads the fixture back. To add a file, add its sample here, and let the test write the fixture:
 *
 *     npx vitest run --project compatibility test/processes/compatibility/samples.test.ts --update
 */
import { sign } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EntryDraft, ReplicatedEntry } from '@starling/gossip/format';
import type { Replica } from '@starling/network/replicated';
import { AddressMemory, type StoredFile } from '@starling/runtime';
import { expect, onTestFinished } from 'vitest';
import { formatInvitation, type Invitation, parseInvitation } from '../../../services/cli/src/hosts/invitation.ts';
import { operatorIdOf } from '../../../services/cli/src/hosts/keys.ts';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { savedReceivers, saveReceivers } from '../../../services/cli/src/monitor/hosts/receivers.ts';
import { readSavedGateway, saveGateway } from '../../../services/cli/src/saved-gateway.ts';
import { journalFile } from '../../../services/monitor/src/past/changes/stored-journal.ts';
import {
  pageAddressCodec,
  pageEntryKey,
  pageKind,
} from '../../../services/monitor/src/alerting/notifications/page-record.ts';
import { seedListCodec, seedsEntryKey, seedsKind } from '../../../services/telemetry/src/members/seeds/record.ts';
import { systemClock } from '../../../services/network/src/clock.ts';
import { PeerAddresses } from '../../../services/network/src/discovery/peer-addresses.ts';
import { stripSlots } from '../../../services/monitor/src/platform/probes/strip.ts';
import {
  formatState,
  openState,
  parseState,
  type StateDeclaration,
} from '../../../services/telemetry/src/feature/state.ts';
import { availabilityFile } from '../../../services/monitor/src/traffic/checks/availability.ts';
import { entrancesFile } from '../../../services/monitor/src/traffic/entrances/saved-entrances.ts';
import { entrancesKind } from '../../../services/monitor/src/records/entrances/record.ts';
import { pastsFile } from '../../../services/monitor/src/traffic/entrances/host-memory.ts';
import { reachedPortsFile } from '../../../services/monitor/src/traffic/entrances/port-confirmer.ts';
import { requestsFile } from '../../../services/monitor/src/traffic/requests/saved-counters.ts';
import { savedCounters } from './requests-sample.ts';
import { votesFile } from '../../../services/monitor/src/traffic/checks/saved-votes.ts';
import { healthFile } from '../../../services/monitor/src/kubernetes/cluster-health/saved-health.ts';
import { expectationsFile } from '../../../services/monitor/src/host/expectations/stored.ts';
import { retireRequestsFile } from '../../../services/monitor/src/host/expectations/retire-requests.ts';
import { lastGoodPolicyFile } from '../../../services/monitor/src/core/policy/last-good-file.ts';
import { timelinesFile } from '../../../services/monitor/src/traffic/checks/lasting-timelines.ts';
import { workloadWaitsFile } from '../../../services/monitor/src/traffic/examination/workload-waits.ts';
import { usualWaitsFile } from '../../../services/monitor/src/traffic/examination/saved-waits.ts';
import { dependenciesFile, namespaceEdgesFile } from '../../../services/monitor/src/traffic/dependencies/stored.ts';
import { nameFile } from '../../../services/monitor/src/core/policy/former-self.ts';
import { openAlertsFile } from '../../../services/monitor/src/alerting/notifications/orphaned-alerts.ts';
import { sendersFile } from '../../../services/monitor/src/alerting/notifications/sender-memory.ts';
import { movedChatsFile } from '../../../services/monitor/src/alerting/notifications/moved-chats.ts';
import { sightFile } from '../../../services/monitor/src/alerting/gaps/node.ts';
import { programsFile } from '../../../services/monitor/src/core/rules/programs/program-rules.ts';
import { programConditionsKind } from '../../../services/monitor/src/core/rules/programs/record.ts';
import { welcomedFile } from '../../../services/monitor/src/alerting/notifications/welcome.ts';
import { containerRunsFile } from '../../../services/monitor/src/host/docker/stored.ts';
import { openHistory } from '../../../services/telemetry/src/past/signed/history.ts';
import { type HistoryFiles, HistoryStore } from '../../../services/telemetry/src/past/signed/history-store.ts';
import { formatIncidents, parseIncidents } from '../../../services/monitor/src/core/incidents/stored-incidents.ts';
import { parseLongHistory } from '../../../services/telemetry/src/past/signed/long/long-file.ts';
import { VirtualMachine } from '../../../services/telemetry/src/past/signed/long/long-history.fixture.ts';
import { packPolicy, unpackPolicy } from '../../../services/monitor/src/core/policy/packing.ts';
import { policyEntryKey, policyKind } from '../../../services/monitor/src/core/policy/record.ts';
import type { ReplicatedKind } from '../../../services/telemetry/src/replicated/entries.ts';
import { VirtualTime } from '../../../services/telemetry/src/feature/virtual-time.fixture.ts';
import { type ReplicaContext, replicate } from '../../../services/telemetry/src/replicated/node.ts';
import { evidenceFile, notesFile } from '../../../services/monitor/src/past/reports/kept.ts';
import { signOutsKind } from '../../../services/telemetry/src/records/sign-outs.ts';
import { decodeNote, encodeNote, incidentNotesKind } from '../../../services/monitor/src/past/reports/record.ts';
import { peaksFile } from '../../../services/monitor/src/host/forecasts/stored-peaks.ts';
import {
  decodeRevocations,
  encodeRevocations,
  revocationsKind,
} from '../../../services/telemetry/src/members/revocations/record.ts';
import { formerNodesFile } from '../../../services/telemetry/src/past/copies/former-nodes.ts';
import { formerNode, stalls } from './presence-samples.ts';
import { stallsFile } from '../../../services/monitor/src/members/presence/stall-watch.ts';
import { decodeSilence, encodeSilence, silencesKind } from '../../../services/monitor/src/alerting/silences/record.ts';
import { cancellationsFile } from '../../../services/monitor/src/alerting/silences/own-cancellations.ts';
import { silenceLogFile } from '../../../services/monitor/src/alerting/silences/silence-log.ts';
import { removedMachinesFile } from '../../../services/telemetry/src/past/query/removed-machines.ts';
import { lossesFile } from '../../../services/telemetry/src/past/store/losses.ts';
import { workloadChangesFile } from '../../../services/monitor/src/kubernetes/workloads/lasting-changes.ts';
import { usualSharesFile } from '../../../services/monitor/src/traffic/requests/usual-shares.ts';
import { loggedSilence, silence } from './silence-sample.ts';
import { keyOfSeed } from '../../support/seeded-key.ts';
import { containerRuns, storedName } from './host-samples.ts';
import { storedIncidents } from './incidents-sample.ts';
import { keptEvidence, note } from './report-samples.ts';
import { fileInMemory } from './file-in-memory.ts';
import { checkpointSample } from './checkpoint-sample.ts';
import { seriesLosses, seriesSample } from './series-sample.ts';

export interface Sample {
  readonly write: (file: StoredFile) => Promise<unknown>;
  readonly read: (file: StoredFile) => Promise<unknown>;
  /** What `read` must return. */
  readonly expected: unknown;
  /** What `read` must return for the sample of a release, if today's sample has gained fields since that release. */
  readonly expectedFromRelease?: Readonly<Record<string, unknown>>;
}

const workerEnd = { unit: 'worker.service', side: 'client', port: 6_379 } as const;
const timeMs = Date.UTC(2027, 0, 15, 8);
const nodeId = 'ab'.repeat(32);

/** Returns the sample of a file that has one function to format and one function to parse it. */
function textSample<Value>(
  format: (value: NoInfer<Value>) => string,
  parse: (text: string) => Value,
  value: NoInfer<Value>,
): Sample {
  return { write: (file) => file.write(format(value)), read: (file) => file.read(parse), expected: value };
}

function stateSample<Value, Stored>(file: StateDeclaration<Value, Stored>, value: NoInfer<Value>): Sample {
  const parse = (text: string): Value => parseState(file, text);
  return textSample((written) => formatState(file, written), parse, value);
}

const rememberedPeers = [
  { address: '192.0.2.1:9740', nodeId: '0e'.repeat(32) },
  { address: '[2001:db8::1]:9740', nodeId: null },
];
const pageAddress = { url: 'https://monitor.example.org/', retired: ['http://web-1:8080/'] };
const seedList = { seeds: ['web-7:9740', '[2001:db8::1]:9740'], retired: ['web-1:9740'] };

const addresses: Sample = {
  write: async (file) => {
    const memory = new AddressMemory({ file });
    await memory.loaded;
    memory.remember('web.example', ['192.0.2.1', '2001:db8::1']);
  },
  read: async (file) => {
    const memory = new AddressMemory({ file });
    await memory.loaded;
    return memory.recall('web.example');
  },
  expected: ['192.0.2.1', '2001:db8::1'],
};

const incidents = textSample(formatIncidents, parseIncidents, storedIncidents);

const cpuMetric = { name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge', exponent: -3 } as const;

/** Records five minutes that end in a crash. A condition begins so late that only `history-recent` has the condition. */
async function recordUntilCrash(files: HistoryFiles): Promise<void> {
  let elapsedMs = 0;
  const history = await openHistory({
    files,
    clock: { now: () => ({ monotonicMs: elapsedMs, wallMs: timeMs + elapsedMs }) },
    predecessor: () => null,
    version: '0.2.0',
    nodeCount: () => 1,
    publish: () => undefined,
    phase: 0,
  });
  const condition = {
    id: 'cpu-busy',
    severity: 'warning',
    metric: cpuMetric.name,
    value: 0.5,
    threshold: 0.4,
    text: 'The CPU is busy',
  } as const;
  for (; elapsedMs <= 300_000; elapsedMs += 1_000) {
    if (elapsedMs === 120_000) history.onConditions([{ ...condition, sinceMs: timeMs + elapsedMs }]);
    history.record([{ metric: cpuMetric, value: 0.5, seconds: 1 }]);
  }
}

const wholeHistory: Sample = {
  write: (file) => recordUntilCrash({ whole: file, recent: fileInMemory() }),
  read: async (file) =>
    (await new HistoryStore({ whole: file, recent: fileInMemory() }).read())?.series.map(({ metric }) => metric),
  expected: [cpuMetric.name],
};

const recentHistory: Sample = {
  write: (file) => recordUntilCrash({ whole: fileInMemory(), recent: file }),
  read: async (file) => {
    const whole = fileInMemory();
    await recordUntilCrash({ whole, recent: fileInMemory() });
    return JSON.stringify(await new HistoryStore({ whole, recent: file }).read());
  },
  expected: expect.stringContaining('The CPU is busy'),
};

/** The CPU is half busy for a day. */
const longHistory: Sample = {
  write: async (file) => {
    const machine = new VirtualMachine(timeMs);
    await machine.start();
    await machine.run(86_400_000, 3_600_000, () => [{ metric: cpuMetric, value: 0.5 }]);
    await machine.stop();
    await file.write(machine.file.text ?? '');
  },
  read: async (file) => {
    const saved = await file.read(parseLongHistory);
    return (['month', 'year'] as const).map((span) =>
      [...(saved?.series ?? [])].map(([metric, { [span]: ring }]) => [metric, ring.stepAt(ring.newestStartMs)?.mean]),
    );
  },
  expected: Array(2).fill([['system.cpu.utilization', expect.closeTo(0.5, 1)]]),
};

/** Returns the sample of the file of a replicated kind with one signed entry. */
function replicaSample(
  kind: ReplicatedKind,
  draft: EntryDraft,
  describe: (entry: ReplicatedEntry) => unknown,
  expected: unknown,
): Sample {
  const key = keyOfSeed(Buffer.alloc(32, 1));
  const signer = { id: operatorIdOf(key), sign: (message: Uint8Array) => sign(null, message, key) };
  const withReplica = async (file: StoredFile, use: (replica: Replica) => unknown): Promise<unknown> => {
    const { scheduler } = new VirtualTime();
    const context: ReplicaContext = {
      self: { id: nodeId, cluster: 'starling' },
      network: { statuses: () => [], record: () => undefined, onRecord: () => undefined },
      publish: () => undefined,
      noteLapse: () => undefined,
      state: (declaration) => openState(declaration, file),
      scheduler,
      guard: (work: () => unknown) => void work(),
      clock: { now: () => ({ wallMs: timeMs, monotonicMs: 0 }) },
      log: console,
    };
    return use(await replicate(context, { kind, maySign: () => true }));
  };
  return {
    write: (file) => withReplica(file, (replica) => replica.put(draft, signer)),
    read: (file) => withReplica(file, (replica) => replica.entries().map(describe)),
    expected: [expected],
  };
}

const notify = 'https://hooks.example/a,ntfy:https://ntfy.example/b';

function emptyOperatorFolder(): OperatorFolder {
  const folder = new OperatorFolder(mkdtempSync(join(tmpdir(), 'starling-sample-')));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  return folder;
}

/** An invitation with the fields that 0.1.0 does not write. */
const invitation: Invitation = {
  cluster: 'starling',
  seeds: ['web-1:9740'],
  operatorKeys: [nodeId],
  settings: { STARLING_API_REMOTE: 'true' },
  name: 'web-2',
  labels: 'zone=a',
  notify,
  roots: 'a root',
  node: { certificate: 'a certificate', key: 'a key' },
};

const savedGateway = { url: 'http://127.0.0.1:8080', ssh: 'root@web-1', token: 'a token', login: 'ops:a password' };

/** The files of the command line. */
export const operatorSamples: Readonly<Record<string, Sample>> = {
  invitation: {
    // The sentences above the block are for people, and may change.
    write: (file) => file.write(formatInvitation(invitation).replace(/^[^]*?(?=-----BEGIN)/, '')),
    read: (file) => file.read((text) => parseInvitation(text, 'The sample')),
    expected: { ...invitation, version: 1 },
  },
  receivers: {
    write: (file) => {
      const folder = emptyOperatorFolder();
      saveReceivers(folder, notify);
      return file.write(readFileSync(folder.file('receivers'), 'utf8'));
    },
    read: (file) =>
      file.read((text) => {
        const folder = emptyOperatorFolder();
        writeFileSync(folder.file('receivers'), text);
        return savedReceivers(folder);
      }),
    expected: notify,
  },
  'gateway.json': {
    write: (file) => {
      const folder = emptyOperatorFolder();
      saveGateway(folder, savedGateway);
      return file.write(readFileSync(folder.file('gateway.json'), 'utf8'));
    },
    read: (file) =>
      file.read((text) => {
        const folder = emptyOperatorFolder();
        writeFileSync(folder.file('gateway.json'), text);
        return readSavedGateway(folder);
      }),
    expected: savedGateway,
  },
};

const revocations = [{ name: 'web-4', node: nodeId, key: 'cd'.repeat(16), atMs: timeMs }];
/** The files of the data directory. */
export const samples: Readonly<Record<string, Sample>> = {
  'changes.json': stateSample(journalFile, {
    changes: [{ type: 'upgraded', atMs: timeMs, subject: 'postgresql-16', detail: '16.6-1', others: 2 }],
    occurrences: { 'upgraded postgresql-16': [timeMs] },
    facts: { bootId: 'a boot id', kernel: '6.8.0-52-generic', name: 'web-1', version: '0.2.0', policy: '0123abcd' },
    packages: { path: '/var/log/dpkg.log', inode: 7, size: 4_096, modifiedMs: timeMs },
  }),
  'policy-file.json': stateSample(lastGoodPolicyFile, { text: 'rules:\n  swap: false\n' }),
  'retire-requests.json': stateSample(retireRequestsFile, {
    requests: [{ subject: '5f1c0a9e3b7d42', nonce: '0a9e3b', untilMs: timeMs }],
  }),
  'check-availability.json': stateSample(
    availabilityFile,
    new Map([['shop', { day: [[500_000, 3_600, 3_540, 42_480]], month: [[20_833, 60, 60, 720]], year: [] }]]),
  ),
  'entrances.json': stateSample(entrancesFile, entrancesKind.examples[1]!),
  'entrance-pasts.json': textSample(JSON.stringify, (text) => parseState(pastsFile, text), {
    isFirstLookDue: false,
    fromLoopback: ['shop.example'],
    unlisted: [{ name: 'www.shop.example', usual: 'page', hadValidCertificate: true, usesTls: true }],
  }),
  'reached-ports.json': textSample(JSON.stringify, (text) => parseState(reachedPortsFile, text), [
    { node: '5f1c0a9e'.repeat(8), address: '10.0.0.5', port: 443, blockedSinceMs: timeMs },
  ]),
  'requests.json': stateSample(requestsFile, savedCounters),
  'checks.json': stateSample(votesFile, {
    names: ['shop'],
    atMs: timeMs,
    votes: [
      {
        check: 0xfedcba98,
        outcome: 'wrong-status',
        status: 502,
        durationMs: 12,
        sinceMs: timeMs - 60_000,
        certificate: { notBeforeMs: timeMs - 86_400_000, notAfterMs: timeMs + 86_400_000 },
        strip: '111132'.padStart(stripSlots, '0'),
      },
    ],
  }),
  'cluster-health.json': textSample(JSON.stringify, (text) => parseState(healthFile, text), {
    endpoints: [{ host: '192.0.2.1', port: 6_443 }],
    hasNameResolved: true,
    failed: [{ part: 'dns', state: 'failed', sinceMs: timeMs, reason: 'no answer' }],
  }),
  'moved-chats.json': textSample(JSON.stringify, (text) => parseState(movedChatsFile, text), {
    '5f1c0a9e5f1c0a9e': '-10042',
  }),
  'sight.json': textSample(JSON.stringify, (text) => parseState(sightFile, text), {
    watched: ['ports', 'mounts'],
    spots: [
      { what: 'ports', reason: '/proc/net/tcp: EACCES', reasonName: 'unreadable', sinceMs: timeMs, isLost: true },
    ],
  }),
  'program-conditions.json': stateSample(programsFile, programConditionsKind.examples[1] ?? []),
  'welcomed.json': textSample(JSON.stringify, (text) => parseState(welcomedFile, text), ['5f1c0a9e']),
  'name.json': textSample(JSON.stringify, (text) => parseState(nameFile, text), storedName),
  'open-alerts.json': stateSample(openAlertsFile, { '5f1c0a9e5f1c0a9e': 3 }),
  'senders.json': textSample(JSON.stringify, (text) => parseState(sendersFile, text), {
    senders: [{ id: '5d'.repeat(32), name: 'web-1', receivers: ['pager'], isEphemeral: false, lostSinceMs: timeMs }],
    losses: { senders: [{ name: 'web-1', sinceMs: timeMs }], receivers: [{ name: 'pager', sinceMs: timeMs }] },
  }),
  'container-runs.json': textSample(JSON.stringify, (text) => parseState(containerRunsFile, text), containerRuns),
  'usual-waits.json': textSample(JSON.stringify, (text) => parseState(usualWaitsFile, text), {
    places: [{ place: 'host', edges: [{ end: workerEnd, load: { waiting: 1, slow: 1, longestMs: 30_000 } }] }],
  }),
  'namespace-edges.json': textSample(JSON.stringify, (text) => parseState(namespaceEdgesFile, text), {
    owners: [
      { owner: 'shop/cart', edges: [{ node: null, address: 'shop/db', port: 6_379, units: [], usedMs: 180_000 }] },
    ],
  }),
  'dependencies.json': textSample(JSON.stringify, (text) => parseState(dependenciesFile, text), {
    edges: [
      { node: nodeId, address: '192.0.2.1', port: 6_379, units: ['shop.service'], usedMs: 180_000 },
      {
        node: null,
        address: '2001:db8::1',
        port: 5_432,
        units: [],
        usedMs: 360_000,
        failure: { sinceMs: timeMs, isRefused: true },
      },
    ],
  }),
  'expectations.json': textSample(JSON.stringify, (text) => parseState(expectationsFile, text), {
    kinds: ['port'],
    entries: [
      {
        kind: 'port',
        name: '443',
        traits: { owner: 'nginx', unit: 'nginx.service' },
        state: 'new',
        isReported: false,
        fault: '',
        presentMs: 60_000,
        bootId: 'a boot id',
        bestLevel: 0,
      },
    ],
    loops: [{ unit: 'shop.service', count: 5, result: 'exit-code' }],
    retirements: ['0123456789abcd 012345'],
  }),
  history: wholeHistory,
  'history-long': longHistory,
  'history-recent': recentHistory,
  'incident-notes.json': replicaSample(
    incidentNotesKind,
    { key: '0123abcd', expiresAtMs: timeMs + 3_600_000, value: encodeNote(note) },
    ({ value }) => decodeNote(value),
    note,
  ),
  'incidents-recent.json': incidents,
  'incidents.json': incidents,
  'peer-addresses.json': {
    write: (file) => new PeerAddresses(file, systemClock).save(rememberedPeers),
    read: (file) => new PeerAddresses(file, systemClock).load(),
    expected: rememberedPeers,
  },
  'peaks.json': textSample(JSON.stringify, (text) => parseState(peaksFile, text), [
    { resource: 'memory', share: 0.85, atMs: timeMs },
  ]),
  'policy.json': replicaSample(
    policyKind,
    { key: policyEntryKey, expiresAtMs: null, value: packPolicy('rules: {}\n') },
    ({ key, value }) => [key, unpackPolicy(value)],
    [policyEntryKey, 'rules: {}\n'],
  ),
  'receiver-addresses.json': addresses,
  'report-notes.json': textSample(JSON.stringify, (text) => parseState(notesFile, text), { notes: [note] }),
  'reports.json': textSample(JSON.stringify, (text) => parseState(evidenceFile, text), keptEvidence),
  'revocations.json': replicaSample(
    revocationsKind,
    { key: 'list', expiresAtMs: null, value: encodeRevocations(revocations) },
    ({ value }) => decodeRevocations(value),
    revocations,
  ),
  'seed-addresses.json': addresses,
  'page.json': replicaSample(
    pageKind,
    { key: pageEntryKey, expiresAtMs: null, value: pageAddressCodec.encode(pageAddress) },
    ({ value }) => pageAddressCodec.decode(value),
    pageAddress,
  ),
  'seeds.json': replicaSample(
    seedsKind,
    { key: seedsEntryKey, expiresAtMs: null, value: seedListCodec.encode(seedList) },
    ({ value }) => seedListCodec.decode(value),
    seedList,
  ),
  checkpoint: checkpointSample,
  'series-0': seriesSample,
  'series-losses.json': {
    ...textSample(JSON.stringify, (text) => parseState(lossesFile, text), { ...seriesLosses, beganAtMs: timeMs }),
    expectedFromRelease: { '0.8.0': seriesLosses, '0.9.0': seriesLosses },
  },
  'workload-changes.json': stateSample(workloadChangesFile, {
    scope: 'a',
    reports: [{ name: 'shop/web', state: 'rollout', isOverdue: false, sinceMs: timeMs, reason: '' }],
  }),
  'usual-requests.json': textSample(JSON.stringify, (text) => parseState(usualSharesFile, text), [
    { name: 'shop.example', usual: { failed: 0.002, left: 0, slow: 0.01 }, atMs: timeMs },
  ]),
  'workload-waits.json': stateSample(workloadWaitsFile, [
    { name: 'workload shop/queue', usual: [{ port: 6_379, waiting: 2, slow: 2, longestMs: 32_768 }], atMs: timeMs },
  ]),
  'site-timelines.json': stateSample(
    timelinesFile,
    new Map([['shop', [{ fromMs: timeMs, untilMs: timeMs + 60_000, probedShare: 1, harms: new Map() }]]]),
  ),
  'removed-machines.json': textSample(JSON.stringify, (text) => parseState(removedMachinesFile, text), [
    { name: 'web-2', untilMs: timeMs },
  ]),
  'cancellations.json': stateSample(cancellationsFile, [{ key: '0123abcd', version: timeMs, expiresAtMs: timeMs + 1 }]),
  'silence-log.json': stateSample(silenceLogFile, [loggedSilence]),
  'former-nodes.json': stateSample(formerNodesFile, [formerNode]),
  'stalls.json': textSample(JSON.stringify, (text) => parseState(stallsFile, text), stalls),
  'sign-outs.json': replicaSample(
    signOutsKind,
    { key: '0123456789abcdef01234567', expiresAtMs: timeMs + 3_600_000, value: new Uint8Array() },
    ({ key }) => key,
    '0123456789abcdef01234567',
  ),
  'silences.json': replicaSample(
    silencesKind,
    { key: '0123abcd', expiresAtMs: timeMs + 3_600_000, value: encodeSilence(silence) },
    ({ value }) => decodeSilence(value),
    silence,
  ),
};
