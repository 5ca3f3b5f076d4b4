/**
 * Adds the recent changes, such as an edited file, to the cause of an incident. The place of a change must lie on the path
 * of the incident (relevance.ts), and its time decides its rank (selection.ts).
 */
import { groupBy, printable } from '@starling/contract';
import {
  type Change,
  describeChangesBefore,
  describeTimeBefore,
  type Finding,
  type Lead,
  raisesAlert,
  startMsOf,
} from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { hasOnlyScatteredHarm, isWitnessedCause } from '../../core/causes/leads.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { isHarm, kindOf } from '../../core/findings/finding-kinds.ts';
import { withoutQuietReason } from '../../core/findings/quiet.ts';
import { findingsBySentence } from '../../records/earlier-texts.ts';
import {
  describeChangeBriefly,
  describeChangeDetails,
  type PlacedChange,
  toListedChange,
  typeDefinitions,
} from './change-types.ts';
import { GoodProbes } from './good-probes.ts';
import { NetworkChanges } from './network-journal.ts';
import { type PolicyChanges, Relevance } from './relevance.ts';
import { lastGoodProbeMs, precedingWindowMs, selectChanges, type SelectedChange, toleranceMs } from './selection.ts';
import { findSharedFact, type SharedFact, sharedWindowMs } from './shared-facts.ts';
import { wayBackOf } from './way-back.ts';

/** The number of changes that a message names, and the number of further changes that a finding keeps. */
const maxNamed = 2;
const maxOthers = 6;

/**
 * Adds to each finding the changes that preceded it (`changes` and `otherChanges`), and what only the affected machines have in common
 * (`shared`). A victim gets neither, because its cause already explains it.
 */
export function withPrecedingChanges(
  findings: readonly Finding[],
  view: FinderView,
  graph?: Graph,
  hasPolicyChanged: PolicyChanges = (): boolean => false,
  hasKnownStart: (finding: Finding) => boolean = (): boolean => true,
): readonly Finding[] {
  const causes = findings.filter(({ role, since }) => role !== 'affected' && since !== null).filter(hasKnownStart);
  if (causes.length === 0) return findings;
  const firstStartMs = causes.reduce((first, cause) => Math.min(first, startMsOf(cause)), Infinity);
  const nowMs = Date.parse(view.asOf.time);
  const byNode = new NetworkChanges(view, firstStartMs - sharedWindowMs, nowMs + toleranceMs);
  const victimsByCause = groupBy(findings, ({ causeKey }) => causeKey);
  const victimsOf = ({ key }: Finding): readonly Finding[] => victimsByCause.get(key) ?? [];
  const relevances = new Map(
    causes.map((cause) => [cause, new Relevance(cause, graph, hasPolicyChanged, victimsOf(cause))]),
  );
  const sharedByCause = new Map<string, SharedFact | null>();
  const machineFindings = causes.filter(({ node }) => node !== '');
  for (const [cause, group] of groupBy(machineFindings, (finding) => finding.cause)) {
    const concerns = (change: PlacedChange): boolean =>
      group.some((finding) => finding.node === change.node && relevances.get(finding)?.concerns(change) === true);
    sharedByCause.set(cause, findSharedFact(group, byNode, view, concerns));
  }
  const everywhere = networkWideChanges(relevances, byNode);

  const annotated = findings.map((finding) => {
    const relevance = relevances.get(finding);
    if (relevance === undefined) return finding;
    // The finding about a fault of most machines has the id of its victims.
    const alike =
      finding.node === '' ? findings.filter(({ id, causeKey }) => id === finding.id && causeKey === finding.key) : [];
    const shared =
      finding.node === ''
        ? findSharedFact(alike, byNode, view, (change) => relevance.concerns(change))
        : (sharedByCause.get(finding.cause) ?? null);
    const nearby = relevance.isNetworkWide
      ? everywhere
      : [null, ...relevance.machines.keys()].flatMap((node) => byNode.get(node));
    // Another cluster may have a workload of the same name.
    const cluster = finding.kubernetesCluster;
    const candidates = nearby.filter(
      ({ kubernetesCluster = cluster }) => cluster === undefined || kubernetesCluster === cluster,
    );
    const victims = victimsOf(finding);
    // Scattered failures may follow a change that came after the stop of a service, so their own start selects the changes.
    const dated =
      (hasOnlyScatteredHarm(finding, victims) ? victims.filter(raisesAlert).find(isHarm) : undefined) ?? finding;
    const lastGoodMs = lastGoodProbeMs(dated, victims, graph);
    const selected = selectChanges({ finding: dated, lastGoodMs, candidates, relevance, changes: byNode })
      .filter(({ change: { type, subject } }) => type !== shared?.type || subject !== shared.subject)
      .sort((a, b) => Number(b.isTelling) - Number(a.isTelling))
      .slice(0, maxNamed + maxOthers);
    if (selected.length === 0 && shared === null) return finding;
    const probes = GoodProbes.before([finding, ...victims], graph);
    const ranked = selected.map((item, index) => toRankedChange(item, index + 1, probes, byNode, view));
    const count = Math.min(
      selected.filter(({ isTelling }) => isTelling).length,
      shared === null ? maxNamed : maxNamed - 1,
    );
    const named = ranked.slice(0, count).sort((a, b) => b.time.localeCompare(a.time));
    const mayHaveLeads =
      !isWitnessedCause(finding, victims) && (finding.role === 'cause' || kindOf(finding.cause).isSymptom === true);
    const leads = (mayHaveLeads ? selected.slice(0, count) : []).flatMap((item, index) =>
      ranked[index] === undefined ? [] : leadOfChange(item, ranked[index], dated, view),
    );
    return {
      ...(selected.some(isFreshAct) ? withoutQuietReason(finding, 'no-change-before') : finding),
      ...(leads.length > 0 && { leads: [...(finding.leads ?? []), ...leads] }),
      ...(count > 0 && { changes: named }),
      ...(ranked.length > count && { otherChanges: ranked.slice(count) }),
      ...(shared !== null && { shared }),
    };
  });
  return withChangesOfRelatedFaults(annotated);
}

/** A change of the lowest weight, such as a new replica, is often the effect of a burst of requests. */
function isFreshAct({ change, isFresh }: SelectedChange): boolean {
  return isFresh && typeDefinitions[change.type].weight > 1;
}

function leadOfChange({ change, isFresh }: SelectedChange, listed: Change, { since }: Finding, view: FinderView): Lead {
  const { name, text, time, wayBack, isAfterLastGoodProbe } = listed;
  const before = describeTimeBefore(time, since);
  const place = view.nodes.length === 1 ? '' : name;
  const remark = isAfterLastGoodProbe === false ? '; a probe has passed since' : '';
  return {
    type: isFresh ? 'change' : 'earlier-change',
    title: `${describeChangeBriefly(change)}${place && ` on ${place}`} ${before}`,
    text: `Changed ${before}${place && `, on ${place}`}: ${text}${remark}`,
    belowTitle: describeChangeDetails(change),
    time,
    ...(wayBack && { wayBack }),
    ...(name !== '' && { machine: name }),
  };
}

/** Adds to the sentence about a possibly related fault what changed before that fault, such as a rollout. */
function withChangesOfRelatedFaults(findings: readonly Finding[]): readonly Finding[] {
  if (findings.every(({ possiblyRelated }) => possiblyRelated === undefined)) return findings;
  const changed = findingsBySentence(findings.filter(({ changes }) => changes));
  const withChanges = (sentence: string): string => {
    const fault = changed.get(sentence);
    return fault === undefined
      ? sentence
      : `${sentence} (${describeChangesBefore([withOnlyChanges(fault)]).join(', ')})`;
  };
  return findings.map((finding) =>
    finding.possiblyRelated ? { ...finding, possiblyRelated: finding.possiblyRelated.map(withChanges) } : finding,
  );
}

/** A sentence may be shortened, so it must not contain a way back. */
function withOnlyChanges({ leads: _, changes = [], ...finding }: Finding): Finding {
  return { ...finding, changes: changes.map(({ wayBack: _wayBack, ...change }) => change) };
}

/** Returns the changes of all machines from shortly before the first finding that needs them until the last. */
function networkWideChanges(relevances: ReadonlyMap<Finding, Relevance>, changes: NetworkChanges): PlacedChange[] {
  const startsMs = [...relevances].flatMap(([finding, { isNetworkWide }]) => (isNetworkWide ? startMsOf(finding) : []));
  if (startsMs.length === 0) return [];
  const firstStartMs = startsMs.reduce((a, b) => Math.min(a, b));
  const lastStartMs = startsMs.reduce((a, b) => Math.max(a, b));
  return changes.between(firstStartMs - precedingWindowMs, lastStartMs + toleranceMs);
}

/** Converts a selected change to its API form. Only a change that is worth naming has a way back. */
function toRankedChange(
  selected: SelectedChange,
  rank: number,
  probes: GoodProbes,
  changes: NetworkChanges,
  view: FinderView,
): Change {
  const { change, isTelling, isAfterLastGoodProbe } = selected;
  const wayBack = isTelling ? wayBackOf(change, changes.get(change.node), probes) : undefined;
  return {
    ...toListedChange(change, view.nameOf),
    rank,
    ...(isAfterLastGoodProbe !== undefined && { isAfterLastGoodProbe }),
    ...(wayBack !== undefined && { wayBack: { ...wayBack, text: printable(wayBack.text) } }),
  };
}
