/**
 * Gives the leading finding of each incident the harm with which people hear of it, and ranks the leads of an incident that
 * has no witnessed cause. Features add their observations to `leads` in the stage `annotate`.
 */
import { groupBy } from '@starling/contract';
import {
  describeFinding,
  describeTitle,
  factsOf,
  type Finding,
  type Harm,
  isLedBy,
  isOnlyLead,
  isOwnCheck,
  type Lead,
  maxLeadsInMessage,
  raisesAlert,
} from '@starling/monitor/api';
import { isHarm, isOutage, kindOf } from '../findings/finding-kinds.ts';
import { portFaultOf } from '../../records/earlier-texts.ts';
import type { Graph } from './graph.ts';

/** The types of leads, from the first rank to the last. Leads of one type keep their order, which is deepest first. */
const leadTypes = [
  // A change between the last good probe and the first bad one.
  'change',
  // The deepest wait on the path.
  'wait',
  // Another open fault that fits in time.
  'fault',
  // New errors on the path.
  'errors',
  // A sign of another service of the path's machines.
  'nearby',
  // A change after which a probe has passed.
  'earlier-change',
] as const;

export type LeadType = (typeof leadTypes)[number];

/** A pod also fails these probes if it only waits for its database. */
const failedPodProbes: readonly (string | undefined)[] = ['readiness', 'liveness', 'startup'];

const maxLeads = 12;
/** The outermost harm is chosen among this many victims, by comparing this many subjects below each victim. */
const maxCompared = 12;
const maxSubjectsBelow = 200;

/** @param waitsForOwn tells whether a lead is a wait for the service of the leading finding, which then ranks first */
export function rankLeads(
  leads: readonly Lead[],
  ownLead?: Lead,
  waitsForOwn: (lead: Lead) => boolean = () => false,
): Lead[] {
  const ranked = leadTypes.flatMap((type) => leads.filter((lead) => lead.type === type));
  // The leading finding is an alert itself, and the first command is about it, so a message always names that finding.
  const index = ownLead === undefined ? -1 : ranked.indexOf(ownLead);
  const place = ranked.findIndex((lead, rank) => rank === maxLeadsInMessage - 1 || waitsForOwn(lead));
  if (place !== -1 && place < index) ranked.splice(place, 0, ...ranked.splice(index, 1));
  return ranked.slice(0, maxLeads);
}

/**
 * Returns true if a node has seen a fault happen, such as an ended service or a missing machine, and its link to the harm
 * is no guess. Every service may need any disk of its machine, so a full disk below a failing site is only a lead.
 */
export function isWitnessedCause(finding: Finding, victims: readonly Finding[] = []): boolean {
  if (finding.harm !== undefined) return !isOnlyLead(finding);
  if (!isWitnessedFault(finding) || hasOnlyScatteredHarm(finding, victims)) return false;
  const harms = harmsAmong(victims);
  if (kindOf(finding.cause).effect === 'impairs') return false;
  return harms.length === 0 || harms.some(({ certainty }) => certainty !== 'possible');
}

/** Returns false for an observation that many faults can produce, such as a wait or a failing readiness probe. */
function isWitnessedFault(finding: Finding): boolean {
  if (isUnexplainedHarm(finding) || failedPodProbes.includes(factsOf(finding).reason)) return false;
  // A stalled port is a wait, unless its node has seen the port move to the loopback address or keep reopening.
  const portFault = portFaultOf(finding);
  return kindOf(finding.cause).leadType === undefined || portFault === 'rebound' || portFault === 'restarting';
}

function harmsAmong(findings: readonly Finding[]): Finding[] {
  return findings.filter((finding) => isHarm(finding) && raisesAlert(finding));
}

/**
 * Returns true if a service has stopped, and the sites above that service still answer some requests. app-1 was stopped at
 * 09:00, and the shop has failed now and then since 09:01. A bad release of app-2 looks the same, so the stop is only a lead.
 */
export function hasOnlyScatteredHarm(finding: Finding, victims: readonly Finding[]): boolean {
  const harms = harmsAmong(victims);
  const isScattered = ({ cause, certainty }: Finding): boolean =>
    kindOf(cause).effect === 'impairs' && certainty !== 'certain';
  return kindOf(finding.cause).effect === 'stops' && harms.length > 0 && harms.every(isScattered);
}

/** Returns a finding as a lead of the harm above it. */
export function leadOf(finding: Finding): Lead {
  const { cause, about, since, causeSince = since } = finding;
  return {
    type: kindOf(cause).leadType ?? 'fault',
    title: describeTitle(finding),
    text: describeFinding(finding),
    ...(about !== undefined && { about }),
    ...(causeSince !== null && { time: causeSince }),
  };
}

/** @param findings the grouped findings with their silences */
export function withHarmsAndLeads(findings: readonly Finding[], graph: Graph): readonly Finding[] {
  const harmedByCause = groupBy(harmsAmong(findings), ({ causeKey }) => causeKey);
  let findingsByKey: ReadonlyMap<string, Finding> | undefined;
  const findByKey = (key: string): Finding | undefined =>
    (findingsByKey ??= new Map(findings.map((finding) => [finding.key, finding]))).get(key);
  return findings.map((annotated) => {
    const victims = harmedByCause.get(annotated.key) ?? [];
    if (victims.length === 0 && annotated.leads === undefined && annotated.possiblyRelated === undefined)
      return annotated;
    const { leads: observed = [], ...finding } = annotated;
    const harm = harmOf(finding, victims, graph);
    if (harm === undefined ? !isUnexplainedHarm(finding) : harm.link !== 'lead')
      return { ...finding, ...(harm && { harm }) };
    // The examination places the leading finding among its observations, by the depth of each service.
    const ownLead = harm && (observed.find(({ about }) => about === finding.about) ?? leadOf(finding));
    const leads = rankLeads(
      [...new Set([...observed, ownLead ?? [], relatedLeadsOf(finding, findByKey)].flat())],
      ownLead,
      (lead) => isWaitFor(finding, lead, graph),
    );
    return { ...finding, ...(harm && { harm }), ...(leads.length > 0 && { leads }) };
  });
}

/** Every caller of an unhealthy service waits, so such a wait says less than the finding about that service. */
function isWaitFor({ cause, about = '' }: Finding, lead: Lead, graph: Graph): boolean {
  if (lead.type !== 'wait' || kindOf(cause).leadType !== 'fault') return false;
  return graph.reachableFrom([lead.about ?? ''], maxSubjectsBelow).has(about);
}

/** Returns true for a failing check or job, which says that something is wrong and not why. */
function isUnexplainedHarm({ cause, about = '' }: Finding): boolean {
  const { isSymptom = false, isHarm: isHarmKind = false } = kindOf(cause);
  return isSymptom && (isHarmKind || about.startsWith('check/'));
}

/** Returns the victim that is closest to the visitors, or undefined if the leading finding says the harm best itself. */
function harmOf(finding: Finding, victims: readonly Finding[], graph: Graph): Harm | undefined {
  if (victims.length === 0 || kindOf(finding.cause).isOfProbers === true) return undefined;
  const isWitnessed = isWitnessedCause(finding, victims);
  const candidates = victims.filter((victim) => !isWitnessed || !isOwnCheck(victim, finding));
  const gravityOf = (other: Finding): number =>
    2 * Number(isOutage(other)) + Number(factsOf(other).check !== undefined);
  const [main] = [...(isHarm(finding) ? [finding] : []), ...candidates.sort((a, b) => a.key.localeCompare(b.key))]
    .sort((a, b) => gravityOf(b) - gravityOf(a) || Number(a.node !== '') - Number(b.node !== ''))
    .slice(0, maxCompared)
    .map((other) => ({ other, below: graph.reachableFrom([other.about ?? ''], maxSubjectsBelow).size }))
    .sort((a, b) => gravityOf(b.other) - gravityOf(a.other) || b.below - a.below);
  if (main === undefined || main.other === finding) return undefined;
  const { key, node, name, text, statement, since, causeSince = since, certainty } = main.other;
  const link = !isWitnessed ? 'lead' : certainty === 'certain' ? 'cause' : 'probable-cause';
  return { key, node, name, text, ...(statement && { statement }), since: causeSince, link };
}

/** Returns the open faults that fit in time, but lack the evidence of a cause. */
function relatedLeadsOf(
  { possiblyRelated = [], notBlamed = [] }: Finding,
  findByKey: (key: string) => Finding | undefined,
): Lead[] {
  const faults = notBlamed.flatMap(({ key }) => findByKey(findByKey(key)?.causeKey ?? key) ?? []).map(leadOf);
  return possiblyRelated.map((sentence) => ({
    title: sentence,
    ...faults.find(({ text }) => isLedBy(sentence, text)),
    type: 'fault',
    text: `Possibly related: ${sentence}`,
  }));
}
