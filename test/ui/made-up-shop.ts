/**
 * Six made-up machines of a web shop, with ports, checks, a journal of changes and a month of history. The machines publish
 * the same records as real nodes, so the real finders make the findings.
 */
import { type Finding, incidentIdOf } from '@starling/contract';
import { completeFinding, type LoggedIncident, notificationsKind } from '@starling/features';
import { toListedChange } from '../../services/features/src/changes/change-types.js';
import { type JournalEntry, journalKind, makeChange } from '../../services/features/src/changes/record.js';
import type { Assignment } from '../../services/features/src/checks/assignment.js';
import { stripSlots } from '../../services/features/src/shared/probes/strip.js';
import { type CheckTarget, parseTarget } from '../../services/features/src/shared/probes/target.js';
import type { ServiceCheck } from '../../services/features/src/base/policy/check-definition.js';
import { type Vote, votesKind } from '../../services/features/src/checks/record.js';
import { clusterHealthKind, clusterParts } from '../../services/features/src/cluster-health/record.js';
import { expectationsKind } from '../../services/features/src/expectations/record.js';
import { longSpans, monthKind } from '../../services/features/src/history/long/record.js';
import type { MadeUpNode } from './made-up-node.js';

export type ShopFault = 'web-server' | 'leak' | 'dns';

const minute = 60_000;
const hour = 60 * minute;
const day = 24 * hour;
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

const checks: readonly ServiceCheck[] = [
  { name: 'shop', url: 'https://shop.example/health', machine: 'web-1' },
  { name: 'database', url: 'tcp://db-1:5432', machine: null },
  { name: 'mail', url: 'tls://mail.example:993', machine: 'mail-1' },
].map((check, id) => ({
  ...check,
  id,
  target: parseTarget(check.url) as CheckTarget,
  statuses: null,
  contains: null,
  followsRedirects: false,
  timeoutMs: 5_000,
  intervalMs: minute,
  on: {} as ServiceCheck['on'],
  isOnEachNode: false,
  severity: 'critical',
  limits: {},
}));

export class MadeUpShop {
  /** The probers of each check. The shop on Kubernetes has only the built-in checks and the check of its web site. */
  readonly assignment: Assignment;
  /** A disk was full six days ago, and a machine was missing three weeks ago. */
  readonly pastIncidents: readonly LoggedIncident[];
  readonly #nodes: ReadonlyMap<string, MadeUpNode>;
  readonly #journals = new Map<string, JournalEntry[]>();
  readonly #nowMs: number;

  constructor(nodes: readonly MadeUpNode[], faults: readonly ShopFault[], nowMs: number) {
    this.#nodes = new Map(nodes.map((node) => [node.name, node]));
    this.#nowMs = nowMs;
    const probers = ['ops-1', 'app-2', 'app-1'].map((name) => this.#node(name).id);
    this.assignment = new Map(
      checks.slice(0, faults.includes('dns') ? 1 : 3).map((check) => [check, { regular: probers }]),
    );
    this.#note('mail-1', makeChange('upgraded', nowMs - 5 * hour, 'openssl, libssl3'));
    this.#note('app-1', makeChange('restarted', nowMs - 3 * hour, 'checkout.service'));
    const webDownMs = faults.includes('web-server') ? nowMs - 11 * minute : null;
    if (webDownMs !== null) this.#note('web-1', makeChange('upgraded', webDownMs - 2 * minute, 'nginx, nginx-common'));
    if (faults.includes('leak')) this.#plantLeak();
    if (faults.includes('dns')) this.#plantDeadDns();
    this.pastIncidents = [this.#plantFullDisk(), this.#pastOutage()];
    for (const { name, ports } of shopMachines) {
      const node = this.#node(name);
      const expectations = Object.entries(ports).map(([port, owner]) => {
        const state = webDownMs !== null && owner === 'nginx' ? 'missing' : 'working';
        return { kind: 'port', name: port, owner, state } as const;
      });
      node.addRecord(expectationsKind, () => ({ kinds: ['port'] as const, expectations, omitted: 0 }));
      const changes = (this.#journals.get(name) ?? []).sort((a, b) => a.atMs - b.atMs);
      node.addRecord(journalKind, () => ({ isObserving: true, kernel: '6.1.0-28', system: 'Debian 12', changes }));
      if (probers.includes(node.id))
        node.addRecord(votesKind, (atMs) => ({ atMs, votes: checks.map((check) => this.#vote(check, webDownMs)) }));
    }
    this.#node('ops-1').addRecord(notificationsKind, () => []);
  }

  #node(name: string): MadeUpNode {
    return this.#nodes.get(name) as MadeUpNode;
  }

  #note(name: string, change: JournalEntry): JournalEntry {
    this.#journals.set(name, [...(this.#journals.get(name) ?? []), change]);
    return change;
  }

  #vote({ id, name, target }: ServiceCheck, webDownMs: number | null): Vote {
    const failedAtMs = name === 'shop' ? webDownMs : null;
    const certificate = { notBeforeMs: this.#nowMs - 30 * day, notAfterMs: this.#nowMs + (60 - 9 * id) * day };
    return {
      check: id,
      outcome: failedAtMs === null ? 'passed' : 'refused',
      status: 0,
      durationMs: [84, 2, 31][id] ?? 0,
      certificate: target.protocol === 'tcp' ? null : certificate,
      sinceMs: failedAtMs ?? this.#nowMs - 3 * day,
      strip: (failedAtMs === null ? '' : '3').padStart(stripSlots, '1'),
    };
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
