/** The findings of the network, and what the monitor tells the base pages about them. */
import { computed, type ComputedRef, inject, type InjectionKey, provide } from 'vue';
import { groupByEach } from '@starling/contract';
import {
  type Finding,
  findingsOwnedBy,
  groupByIncident,
  type MonitorDisagreement,
  sortFindings,
} from '@starling/monitor/api';
import { findingsOf, withOtherSides } from '@starling/monitor/ui';
import { ageSeconds } from '../../domain/network-view.ts';
import type { Problems, ProblemSources } from '../../plug-in.ts';
import { type Network, useNetwork } from '../../stores/network.ts';
import { type AttentionItem, attentionOf } from '../domain/attention.ts';
import { entriesWithIncidents, repeatsIncident } from '../domain/incident-entries.ts';
import type { MonitorView } from '../domain/view-findings.ts';
import { useIncidentLog } from './incident-log.ts';
import { useMonitorPage } from './page.ts';

interface Findings {
  /** What is wrong with the nodes of `view`, worst first. */
  readonly findings: ComputedRef<readonly Finding[]>;
  /** What is wrong with the nodes of `newest`, worst first. */
  readonly presentFindings: ComputedRef<readonly Finding[]>;
  /** `findings`, narrowed to the chosen namespace and the causes of its incidents. */
  readonly chosenFindings: ComputedRef<readonly Finding[]>;
  /** `findings` by node id. */
  readonly findingsByNode: ComputedRef<ReadonlyMap<string, readonly Finding[]>>;
  readonly attention: ComputedRef<readonly AttentionItem[]>;
}

export type MonitorNetwork = Network & Findings;

const key: InjectionKey<Findings> = Symbol('findings');

export function useMonitorNetwork(): MonitorNetwork {
  const findings = inject(key);
  if (findings === undefined) throw new Error('useMonitorNetwork() is called outside of the app');
  return { ...useNetwork(), ...findings };
}

function findingsIn(view: MonitorView | null): Finding[] {
  if (view === null) return [];
  if (view.findings) return sortFindings(view.findings);
  // A node with telemetry only computes no findings, and must not make the network look healthy.
  const nodes = [...view.nodes.values()].map((known) =>
    // The stream sends a silent node only once, so compute its current age here.
    known.node.state === 'suspect' ? { ...known.node, ageSeconds: ageSeconds(known, view.readAtMs) } : known.node,
  );
  return findingsOf({ asOf: view.asOf, nodes });
}

/** Makes the findings available to `useMonitorNetwork` in all components below. */
export function provideFindings({ view, newest, disagreement, memberNoun, events }: ProblemSources): Problems {
  const monitorPage = useMonitorPage();
  const presentFindings = computed(() => {
    const { value: now } = newest;
    if (now === null || disagreement.value === null) return findingsIn(now);
    const snapshot = { asOf: now.asOf, nodes: [...now.nodes.values()].map(({ node }) => node) };
    return sortFindings(withOtherSides(findingsIn(now), snapshot, disagreement.value as MonitorDisagreement));
  });
  const findings = computed(() => (view.value === newest.value ? presentFindings.value : findingsIn(view.value)));
  const chosenFindings = computed(() =>
    monitorPage.namespace === null
      ? findings.value
      : findingsOwnedBy(findings.value, ({ namespace }) => namespace === monitorPage.namespace),
  );
  const findingsByNode = computed(() => groupByEach(findings.value, ({ subject }) => subject.nodes));
  const attention = computed(() => (view.value === null ? [] : attentionOf(view.value, chosenFindings.value)));
  const log = useIncidentLog(newest, presentFindings, { from: '24h' });
  provide(key, { findings, presentFindings, chosenFindings, findingsByNode, attention });
  return {
    problemsByNode: findingsByNode,
    faultyNodes: computed(() => new Set(findings.value.map(({ node }) => node))),
    hasProblems: computed(() => presentFindings.value.length > 0),
    alarmCount: computed(() => groupByIncident(presentFindings.value).filter(({ isQuiet }) => !isQuiet).length),
    isCertificateExpired: computed(() => isCertificateExpiredIn(newest.value)),
    entries: computed(() => {
      // A node without an incident log knows its past problems only as events.
      const shown = log.isUnsupported.value ? events.value : events.value.filter((event) => !repeatsIncident(event));
      // One outage is one bar. The page of its incident has the victims.
      const causes = log.incidents.value.filter(({ finding }) => finding.role !== 'affected');
      return entriesWithIncidents(shown, causes, memberNoun.value);
    }),
  };
}

/** The findings of a node without connections tell a broken line from an expired certificate. */
function isCertificateExpiredIn(view: MonitorView | null): boolean {
  const has = (end: string): boolean => view?.findings?.some(({ cause }) => cause.endsWith(end)) === true;
  return has('certificate-expired') && !has('cut-off');
}
