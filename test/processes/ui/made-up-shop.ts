/**
 * Six made-up machines of a web shop, with ports, checks, a journal of changes and a month of history. The machines publish
 * the same records as real nodes, so the real finders make the findings.
 */
import {
  type Finding,
  type GraphResponse,
  type HostServicesResponse,
  incidentIdOf,
  type WorkloadsResponse,
} from '@starling/monitor/api';
import { completeFinding } from '../../../services/monitor/src/core/findings/finder.ts';
import type { LoggedIncident } from '../../../services/monitor/src/core/incidents/incident.ts';
import { notificationsKind } from '../../../services/monitor/src/records/notification-records.ts';
import { toListedChange } from '../../../services/monitor/src/past/changes/change-types.ts';
import { type JournalEntry, journalKind, makeChange } from '../../../services/monitor/src/past/changes/record.ts';
import type { Assignment } from '../../../services/monitor/src/traffic/checks/assignment.ts';
import { stripSlots } from '../../../services/monitor/src/platform/probes/strip.ts';
import { type CheckTarget, parseTarget } from '../../../services/monitor/src/platform/probes/target.ts';
import type { ServiceCheck } from '../../../services/monitor/src/core/policy/check-definition.ts';
import { type Vote, votesKind } from '../../../services/monitor/src/traffic/checks/record.ts';
import { clusterHealthKind, clusterParts } from '../../../services/monitor/src/kubernetes/cluster-health/record.ts';
import { expectationsKind } from '../../../services/monitor/src/host/expectations/record.ts';
import { longSpans, monthKind } from '../../../services/telemetry/src/past/format/long-recap.ts';
import { dependenciesKind, type Use } from '../../../services/monitor/src/records/used-ports.ts';
import { portUnitsKind, suspicionsKind } from '../../../services/monitor/src/host/expectations/evidence.ts';
import { workloadsKind } from '../../../services/monitor/src/records/kubernetes/workloads-record.ts';
import { servedPortsKind, tagOf } from '../../../services/monitor/src/records/served-ports.ts';
import { callsOf, teamWorkloads } from './made-up-cluster.ts';
import type { MadeUpNode } from './made-up-node.ts';

export type ShopFault = 'web-server' | 'leak' | 'dns' | 'database' | 'path' | 'workload' | 'crowd';

/** What runs on a made-up network, as far as the stand-in does not learn it from records. */
export interface MadeUpSystem {
  /** The probers of each check. */
  readonly assignment: Assignment;
  readonly pastIncidents: readonly LoggedIncident[];
  /** Empty unless the system runs on Kubernetes. */
  readonly workloads: WorkloadsResponse['workloads'];
  /** The calls between the workloads. */
  readonly edges: GraphResponse['edges'];
  hostServices(): HostServicesResponse['machines'];
}

type Failure = Pick<Vote, 'outcome' | 'status' | 'sinceMs'>;

const minute = 60_000;
const hour = 60 * minute;
const day = 24 * hour;
/** A card names only the changes after the last good probe. */
const justBeforeMs = 500;
const dataDisk = 'system.filesystem.utilization{system.filesystem.mountpoint="/srv/data"}';

/** The name, the zone and the ports with their programs of each machine. */
export const shopMachines = [
  { name: 'ops-1', zone: 'a', ports: { 22: 'ssh', 3000: 'grafana' } },
  { name: 'web-1', zone: 'b', ports: { 22: 'ssh', 80: 'nginx', 443: 'nginx' } },
  { name: 'app-1', zone: 'a', ports: { 22: 'ssh', 8080: 'checkout' } },
  { name: 'app-2', zone: 'b', ports: { 22: 'ssh', 8080: 'checkout' } },
  { name: 'db-1', zone: 'a', ports: { 22: 'ssh', 5432: 'postgresql' } },
  { name: 'mail-1', zone: 'b', ports: { 22: 'ssh', 25: 'postfix', 993: 'dovecot' } },
] as const;

/** The client's machine and unit, and the server's machine and port. */
const shopUses = [
  ['web-1', 'nginx', 'app-1', 8080],
  ['web-1', 'nginx', 'app-2', 8080],
  ['app-1', 'checkout', 'db-1', 5432],
  ['app-2', 'checkout', 'db-1', 5432],
  ['app-2', 'checkout', 'mail-1', 25],
  ['ops-1', 'grafana', 'db-1', 5432],
] as const;

/** The namespace, the name, the kind and the number of pods. */
const shopWorkloads = [
  ['kube-system', 'coredns', 'Deployment', 2],
  ['kube-system', 'kube-proxy', 'DaemonSet', 6],
  ['shop', 'catalog', 'Deployment', 3],
  ['shop', 'pay', 'Deployment', 2],
  ['shop', 'queue', 'StatefulSet', 1],
  ['starling', 'starling', 'DaemonSet', 6],
] as const;

const checks = checksOf([
  { name: 'shop', url: 'https://shop.example/health', machine: 'web-1' },
  { name: 'database', url: 'tcp://db-1:5432', machine: null },
  { name: 'mail', url: 'tls://mail.example:993', machine: 'mail-1' },
  { name: 'checkout', url: 'http://app-1:8080/health', machine: null },
  { name: 'payments', url: 'http://pay.shop.svc/health', machine: null },
]);

export function checksOf(typed: readonly Pick<ServiceCheck, 'name' | 'url' | 'machine'>[]): ServiceCheck[] {
  return typed.map((check, id) => ({
    ...check,
    id,
    target: parseTarget(check.url) as CheckTarget,
    statuses: null,
    contains: null,
    followsRedirects: false,
    timeoutMs: 5_000,
    intervalMs: minute,
    hasOwnInterval: true,
    allowedOutageMs: 0,
    on: {} as ServiceCheck['on'],
    isOnEachNode: false,
    severity: 'critical',
    limits: {},
    needs: [],
  }));
}

export function voteOf({ id, target }: ServiceCheck, nowMs: number, failure: Failure | undefined): Vote {
  const certificate = { notBeforeMs: nowMs - 30 * day, notAfterMs: nowMs + (60 - 9 * id) * day };
  return {
    check: id,
    outcome: 'passed',
    status: 0,
    durationMs: [84, 2, 31, 12, 9][id] ?? 0,
    certificate: target.protocol === 'tcp' ? null : certificate,
    sinceMs: nowMs - 3 * day,
    strip: (failure === undefined ? '' : '3').padStart(stripSlots, '1'),
    ...failure,
  };
}

export function workingUse(server: Use['server'], port: number, unit: string): Use {
  const flags = { isRefused: false, isPartial: false, awaitsServer: false };
  return { ...flags, server, port, units: [unit], state: 'working', sinceMs: 0 };
}

export class MadeUpShop implements MadeUpSystem {
  /** The shop on Kubernetes has only the built-in checks and the check of its web site. */
  readonly assignment: Assignment;
  /** A disk was full six days ago, and a machine was missing three weeks ago. */
  readonly pastIncidents: readonly LoggedIncident[];
  readonly workloads: WorkloadsResponse['workloads'];
  readonly edges: GraphResponse['edges'];
  readonly #nodes: ReadonlyMap<string, MadeUpNode>;
  readonly #journals = new Map<string, JournalEntry[]>();
  readonly #nowMs: number;
  /** How each failing check fails, and since when. */
  readonly #failures = new Map<string, Failure>();

  // oxlint-disable-next-line complexity
  constructor(nodes: readonly MadeUpNode[], faults: readonly ShopFault[], nowMs: number) {
    this.#nodes = new Map(nodes.map((node) => [node.name, node]));
    this.#nowMs = nowMs;
    const probers = ['ops-1', 'app-2', 'app-1'].map((name) => this.#node(name).id);
    this.assignment = new Map(
      checks
        .slice(0, faults.includes('dns') ? 1 : faults.includes('workload') ? 5 : 4)
        .map((check) => [check, { regular: probers }]),
    );
    this.#note('mail-1', makeChange('upgraded', nowMs - 5 * hour, 'openssl, libssl3'));
    this.#note('app-1', makeChange('restarted', nowMs - 3 * hour, 'checkout.service'));
    const webDownMs = faults.includes('web-server') ? nowMs - 11 * minute : null;
    if (webDownMs !== null)
      this.#note('web-1', makeChange('upgraded', webDownMs - justBeforeMs, 'nginx, nginx-common'));
    if (webDownMs !== null) this.#failures.set('shop', { outcome: 'refused', status: 0, sinceMs: webDownMs });
    if (!faults.includes('dns') && !faults.includes('crowd')) this.#plantDependencies(faults);
    if (faults.includes('workload')) this.#plantDeadWorkload();
    if (faults.includes('leak')) this.#plantLeak();
    if (faults.includes('dns')) this.#plantDeadDns();
    const isOnKubernetes = faults.includes('workload') || faults.includes('dns');
    const own = (isOnKubernetes ? shopWorkloads : []).map(([namespace, name, kind, desired]) => {
      const isDead = name === (faults.includes('dns') ? 'coredns' : 'pay');
      return { namespace, name, kind, desired, ready: isDead ? 0 : desired, isRollingOut: isDead };
    });
    this.workloads = [...own, ...teamWorkloads(faults.includes('crowd') ? 500 - own.length : 0)];
    this.edges = faults.includes('crowd') ? callsOf(this.workloads) : [];
    this.pastIncidents = [this.#plantFullDisk(), this.#pastOutage()];
    const isClosed = (owner: string): boolean =>
      (owner === 'nginx' && webDownMs !== null) || (owner === 'postgresql' && faults.includes('database'));
    for (const { name, ports } of shopMachines) {
      const node = this.#node(name);
      const expectations = Object.entries(ports).map(([port, owner]) => {
        const state = isClosed(owner) ? 'missing' : 'working';
        return { kind: 'port', name: port, owner, state } as const;
      });
      node.addRecord(expectationsKind, () => ({ kinds: ['port'] as const, expectations, omitted: 0 }));
      node.addRecord(portUnitsKind, () =>
        Object.entries(ports).map(([port, owner]) => ({ port, unit: `${owner}.service` })),
      );
      const changes = (this.#journals.get(name) ?? []).sort((a, b) => a.atMs - b.atMs);
      node.addRecord(journalKind, () => ({ isObserving: true, kernel: '6.1.0-28', system: 'Debian 12', changes }));
      if (probers.includes(node.id))
        node.addRecord(votesKind, (atMs) => ({
          atMs,
          votes: checks.map((check) => voteOf(check, nowMs, this.#failures.get(check.name))),
        }));
    }
    for (const receiver of shopReceivers) this.#node('ops-1').addReceiver(receiver, 1);
    // With a dead database, the second sender has a mistyped address too.
    for (const receiver of shopReceivers)
      this.#node('mail-1').addReceiver(receiver, faults.includes('database') && receiver.startsWith('slack') ? 2 : 1);
    this.#node('ops-1').addRecord(notificationsKind, () => []);
  }

  hostServices(): HostServicesResponse['machines'] {
    const measured = new Date().toISOString();
    const running = { state: 'running', image: '', restarts: 0, stoppedSince: null, strip: '1'.repeat(30) };
    return (this.workloads.length > 0 ? [] : shopMachines).map(({ name, ports }) => {
      const services = [...new Set(Object.values(ports))].map((program) => {
        const usage = { cpuCores: program === 'ssh' ? 0 : program.length / 70, memoryBytes: program.length ** 3 * 4e5 };
        return { ...running, ...usage, unit: `${program}.service` };
      });
      return { node: this.#node(name).id, measured, services, omitted: 0 };
    });
  }

  #node(name: string): MadeUpNode {
    return this.#nodes.get(name) as MadeUpNode;
  }

  #note(name: string, change: JournalEntry): JournalEntry {
    this.#journals.set(name, [...(this.#journals.get(name) ?? []), change]);
    return change;
  }

  /** Publishes who uses which port. The database may be dead, or a firewall may block the path from app-1 to the database. */
  #plantDependencies(faults: readonly ShopFault[]): void {
    const sinceMs = this.#nowMs - 4 * minute;
    const isDead = faults.includes('database');
    const isBlocked = faults.includes('path');
    for (const { name, ports } of shopMachines) {
      const node = this.#node(name);
      const uses = shopUses
        .filter(([client]) => client === name)
        .map(([, unit, server, port]): Use => {
          const use = workingUse(tagOf(this.#node(server).id), port, `${unit}.service`);
          return isBlocked && name === 'app-1' ? { ...use, state: 'failing', sinceMs } : use;
        });
      const served = Object.entries(ports).map(([port, owner]) => {
        return { port: Number(port), owner, state: isDead && port === '5432' ? 'closed' : 'open' } as const;
      });
      node.addRecord(dependenciesKind, () => ({ uses, hints: [] }));
      node.addRecord(servedPortsKind, () => ({
        ports: served,
        shortClients: [],
        matches: [],
        stalls: [],
        untested: [],
        recoveries: [],
      }));
    }
    const unavailable = { outcome: 'wrong-status', status: 503, sinceMs: sinceMs + 9_000 } as const;
    if (isDead || isBlocked) this.#failures.set('checkout', unavailable);
    if (isBlocked) this.#note('app-1', makeChange('restarted', sinceMs - justBeforeMs, 'nftables.service'));
    if (!isDead) return;
    this.#failures.set('shop', { ...unavailable, sinceMs: sinceMs + 21_000 });
    this.#failures.set('database', { outcome: 'refused', status: 0, sinceMs: sinceMs + 4_000 });
    this.#note('db-1', makeChange('upgraded', sinceMs - justBeforeMs, 'postgresql-16'));
    const closed = {
      cause: 'port-closed',
      name: '5432',
      reason: '(postgresql) has stopped listening',
      sinceMs,
    } as const;
    this.#node('db-1').addRecord(suspicionsKind, () => [closed]);
  }

  #plantDeadWorkload(): void {
    const sinceMs = this.#nowMs - 5 * minute;
    const report = { name: 'shop/pay', isOverdue: true, sinceMs };
    const reports = [
      { ...report, state: 'died', reason: '0 of 2 pods are ready: the image cannot be pulled' },
      { ...report, state: 'watched', name: '', reason: '' },
      { ...report, state: 'serves', reason: 'payments' },
      { ...report, state: 'rollout', reason: '', sinceMs: sinceMs - minute },
    ] as const;
    this.#failures.set('payments', { outcome: 'refused', status: 0, sinceMs: sinceMs + 5_000 });
    for (const node of this.#nodes.values())
      node.addRecord(workloadsKind, () => ({ scope: 'shop', isNotifying: true, reports }));
  }

  /** The memory of app-2 has grown steadily since a deployment. */
  #plantLeak(): void {
    const node = this.#node('app-2');
    const startMs = this.#nowMs - 36 * minute;
    const usedAt = (atMs: number): number => Math.min(0.94, 0.5 + (0.01 * Math.max(0, atMs - startMs)) / minute);
    node.changedAtMs = startMs - 10 * minute;
    node.develop = (atMs): void => void (node.machine.memoryUsed = usedAt(atMs));
    node.pastValues.set('system.memory.utilization', usedAt);
    node.explanation = 'growing: checkout.service';
    this.#note('app-2', makeChange('upgraded', startMs - minute / 2, 'checkout'));
    this.#note('app-2', makeChange('restarted', startMs, 'checkout.service'));
  }

  #plantDeadDns(): void {
    const sinceMs = this.#nowMs - 7 * minute;
    this.#note('app-1', makeChange('rollout', sinceMs - minute, 'kube-system/coredns', '6f9b7c8d4'));
    const parts = clusterParts.map((part) =>
      part === 'dns'
        ? { part, state: 'failed' as const, sinceMs, reason: 'no answer', strip: '3'.padStart(stripSlots, '1') }
        : { part, state: 'working' as const, sinceMs: 0, reason: '', strip: '1'.repeat(stripSlots) },
    );
    for (const node of this.#nodes.values())
      node.addRecord(clusterHealthKind, (atMs) => ({ atMs, windowMs: minute, parts }));
  }

  #plantFullDisk(): LoggedIncident {
    const node = this.#node('db-1');
    const { stepMs, count } = longSpans.month;
    const endMs = Math.floor(this.#nowMs / stepMs) * stepMs;
    const startMs = endMs - 6 * day + 14 * minute;
    const untilMs = startMs + 5 * hour + 31 * minute;
    const means = Array.from({ length: count }, (_, i) => {
      const atMs = endMs - (count - i - 0.5) * stepMs;
      return atMs > startMs && atMs < untilMs ? Math.min(0.99, 0.92 + (0.02 * (atMs - startMs)) / hour) : 0.61;
    });
    node.machine.dataUsed = 0.61;
    node.addRecord(monthKind, () => ({ endMs, stepMs, series: [{ metric: dataDisk, means, maxima: means }] }));
    const change = this.#note('db-1', makeChange('started', startMs - 12 * minute, 'restore-dump.service'));
    const finding = this.#finding(node, {
      cause: 'filesystem-full',
      id: 'filesystem-full:/srv/data',
      text: '/srv/data is 99.0 % full',
      statement: {
        subject: '/srv/data on db-1',
        present: 'is nearly full',
        past: 'was nearly full',
        end: 'has free space again',
        figures: '99.0 % in use',
      },
      evidence: { metric: dataDisk, value: 0.99, threshold: 0.9 },
      isCondition: true,
    });
    const changes = [toListedChange({ ...change, node: node.id, signer: node.id }, () => node.name)];
    return incidentOf({ ...finding, changes }, startMs, untilMs);
  }

  #pastOutage(): LoggedIncident {
    const startMs = this.#nowMs - 20.3 * day;
    const finding = this.#finding(this.#node('mail-1'), { cause: 'missing', text: 'missing' });
    return incidentOf(finding, startMs, startMs + 9 * minute);
  }

  #finding(
    { id, name }: MadeUpNode,
    fields: Pick<Finding, 'cause' | 'text'> & Partial<Omit<Finding, 'subject'>>,
  ): Finding {
    const finding = completeFinding({ ...fields, subject: id, severity: 'critical' }, { nameOf: () => name });
    return { ...finding, notified: { by: 'ops-1', receivers: [...shopReceivers] } };
  }
}

export const shopReceivers = ['slack hooks.slack.com', 'smtp mail.example'] as const;

function incidentOf(finding: Finding, startMs: number, lastMs: number): LoggedIncident {
  const id = incidentIdOf(finding.key, startMs);
  return { id, startMs, lastMs, outcome: 'resolved', source: 'observed', finding, steps: [] };
}
