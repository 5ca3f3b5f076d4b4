/**
 * Finds the cause of each finding in the graph.
 *
 * A finding can be explained from below, by a fault of something that its subject needs (spread.ts and evidence.ts), or
 * from beside, by a stronger finding about the same resource. Because a victim picks only one cause, two unrelated faults
 * stay apart even if they have a victim in common.
 */
import type { Finding } from '@starling/contract';
import type { KindOf } from '../../finding-kind.js';
import {
  type Blame,
  certainties,
  datingLags,
  doubtOf,
  doubts,
  explains,
  harmDeadlineOf,
  harmDelays,
  hasOutlived,
  isOlder,
} from './evidence.js';
import type { Graph } from './graph.js';
import { spreadFaults } from './spread.js';
import { anyDiskOf, parseSubject, type SubjectId } from './subject.js';

/** Two findings about one resource are one fault if the leading finding began within these times around the other. */
const sameFault = { beforeMs: 15 * 60_000, afterMs: 3 * 60_000 } as const;

/** A series of planned stops takes over one victim for at most this long, so that the series cannot hide an outage. */
const maxPlannedStopsMs = 5 * 60_000;

export interface Blames {
  /** The deepest cause of each finding that has a cause. */
  readonly causes: ReadonlyMap<Finding, Blame>;
  /** For each finding, the faults below it that its subject has outlived. */
  readonly outlived: ReadonlyMap<Finding, readonly Finding[]>;
}

export interface BlameOptions {
  readonly isSilenced?: (finding: Finding) => boolean;
  /** Returns true if a planned stop has muted the finding so far. */
  readonly wasExpected?: (finding: Finding) => boolean;
}

/** The result does not depend on the order of `findings`. */
export function blame(
  findings: readonly Finding[],
  graph: Graph,
  kindOf: KindOf,
  { isSilenced = () => false, wasExpected = () => false }: BlameOptions = {},
): Blames {
  const placed = findings.filter(({ about }) => about !== undefined).sort((a, b) => compareLeads(a, b, kindOf));
  const outlived = new Map<Finding, Finding[]>();
  if (placed.length < 2) return { causes: new Map(), outlived };
  const faultsAt = spreadFaults(
    placed,
    graph,
    kindOf,
    placed.flatMap(({ about }) => about ?? []),
  );
  const besideOf = explanationsFromBeside(placed, kindOf);
  const candidates = new Map<Finding, Blame[]>();
  const reaching = new Map<Finding, readonly Blame[]>();
  for (const finding of placed) {
    const { id, type } = parseSubject(finding.about ?? '');
    const below = (faultsAt.get(id) ?? []).filter(
      ({ cause, isFailedProbe }) => cause.about !== id && isFailedProbe !== true && kindOf(cause.cause).spares !== type,
    );
    const isInTime = ({ cause }: Blame): boolean =>
      (isNextPlannedStop(cause, finding) && wasExpected(finding)) || !isOlder(finding, cause, graph, kindOf);
    const explaining = below.filter((fault) => explains(fault, finding, graph, kindOf) && isInTime(fault));
    candidates.set(finding, [...besideOf(finding), ...explaining]);
    reaching.set(finding, below);
    // An old failure of an edge can refute a guess, which does not show that the subject has worked since the fault began.
    const harmless = below.filter(
      (fault) =>
        fault.harmDeadlineMs >= harmDeadlineOf(fault.cause, graph, kindOf) &&
        hasOutlived(finding, fault, graph, kindOf),
    );
    outlived.set(finding, [...new Set(harmless.map(({ cause }) => cause))]);
  }
  const order = new Map(placed.map((finding, i) => [finding, i]));
  const isExplained = ({ cause }: Pick<Blame, 'cause'>): number => Number(candidates.get(cause)?.length !== 0);
  const parents = new Map<Finding, Blame>();
  for (const [finding, faults] of candidates) {
    const isCleared = ({ cause }: Blame): boolean => has(reaching.get(finding), cause) && !has(faults, cause);
    // A failed check or path only shows its own cause, and a suspicion may be a mere restart. Neither may bring back a
    // cause that the evidence has cleared.
    const showsClearedCause = ({ cause }: Blame): boolean =>
      (isObservation(cause) || cause.suspicion !== undefined) &&
      isExplained({ cause }) === 1 &&
      candidates.get(cause)?.every(isCleared) === true;
    const workedAtMs = graph.workedAtMs(finding.about ?? '') ?? Number.NEGATIVE_INFINITY;
    const wasSurvived = ({ cause }: Blame): number =>
      Number(workedAtMs > Date.parse(cause.since ?? '') + harmDelays.usualMs);
    // A fault that began well after the victim may be a consequence of the outage, so it counts as the oldest guess.
    const recencyOf = ({ cause }: Blame): number => {
      const startMs = Date.parse(cause.since ?? '') || 0;
      return startMs > Date.parse(finding.since ?? '') + datingLags.measuredMs ? 0 : startMs;
    };
    const [best] = faults
      .filter((fault) => !showsClearedCause(fault))
      .sort(
        (a, b) =>
          a.doubt - b.doubt ||
          isExplained(a) - isExplained(b) ||
          Number(a.isRemote) - Number(b.isRemote) ||
          // A silence of one server must not hide an outage that another server explains as well.
          Number(isSilenced(a.cause)) - Number(isSilenced(b.cause)) ||
          // A fault that the victim survived at first is the weaker explanation.
          wasSurvived(a) - wasSurvived(b) ||
          // Prefer the later fault among guesses, since the victim may have survived the earlier fault.
          (a.doubt === doubts.possible ? recencyOf(b) - recencyOf(a) : 0) ||
          (order.get(a.cause) ?? 0) - (order.get(b.cause) ?? 0),
      );
    if (best !== undefined) parents.set(finding, best);
  }
  return { causes: rootsOf(placed, parents, order), outlived };
}

/** Returns true for a planned stop that can take over a victim which is still recovering, as a second reboot does. */
function isNextPlannedStop({ suspicion, since }: Finding, victim: Finding): boolean {
  return suspicion === 'planned' && Date.parse(since ?? '') - Date.parse(victim.since ?? '') < maxPlannedStopsMs;
}

function has(faults: readonly Blame[] | undefined, finding: Finding): boolean {
  return faults?.some(({ cause }) => cause === finding) === true;
}

function isObservation({ about = '' }: Finding): boolean {
  return ['check', 'path'].includes(parseSubject(about).type);
}

/**
 * Returns a function that lists the leading finding of a finding's subject, and the findings that cover the finding.
 * @param findings in the order of `compareLeads`
 */
function explanationsFromBeside(findings: readonly Finding[], kindOf: KindOf): (finding: Finding) => Blame[] {
  const alertingCovers = findings.filter(({ cause, isQuiet }) => isQuiet !== true && kindOf(cause).covers);
  const coversOf = (finding: Finding): Finding[] => alertingCovers.filter((other) => covers(other, finding, kindOf));
  const leads = new Map<SubjectId | undefined, Finding>();
  for (const finding of findings) {
    // A critical level, such as a full disk, leads instead of its forecast. A finding about pressure never leads instead of
    // the forecast: its severity swings, and each swing would send a message about a new cause.
    const mayYield = finding.severity === 'warning' || kindOf(finding.cause).effect === 'impairs';
    const yields = mayYield && coversOf(finding).some(({ about }) => about === finding.about);
    if (!yields && !leads.has(finding.about)) leads.set(finding.about, finding);
  }
  return (finding) => {
    const lead = leads.get(finding.about) ?? finding;
    return [lead, ...coversOf(finding)]
      .filter((other) => (lead !== finding || other.about !== finding.about) && isSameFault(other, finding, kindOf))
      .map((cause) => ({
        cause,
        doubt: cause.about === finding.about ? doubts.certain : doubts.probable,
        isRemote: false,
      }));
  };
}

function covers(finding: Finding, other: Finding, kindOf: KindOf): boolean {
  if (finding.node !== other.node || kindOf(finding.cause).covers?.includes(other.cause) !== true) return false;
  const isShared = isAboutWholeMachine(finding) || anyDiskOf(finding.about ?? '') !== undefined;
  return finding.about === other.about || (isShared && isAboutWholeMachine(other));
}

/** Returns true for a finding about a machine, or about its memory, its CPUs or all of its disks. */
function isAboutWholeMachine({ about = '' }: Finding): boolean {
  return parseSubject(about).name === '';
}

/** A resource's forecast and its level are one fault even if they are hours apart. */
function isSameFault(lead: Finding, other: Finding, kindOf: KindOf): boolean {
  const hasForecast = [lead, other].some(({ cause }) => kindOf(cause).effect === undefined);
  const isCovered = covers(lead, other, kindOf) || covers(other, lead, kindOf);
  if ((hasForecast && isCovered && lead.about === other.about) || lead.since === null || other.since === null)
    return true;
  const leadMs = Date.parse(other.since) - Date.parse(lead.since);
  return leadMs <= sameFault.beforeMs && -leadMs <= sameFault.afterMs;
}

/** Orders findings by how well they lead an incident: the strongest evidence first, and then the oldest. */
function compareLeads(a: Finding, b: Finding, kindOf: KindOf): number {
  const rankOf = (finding: Finding): number =>
    8 * (doubtOf(finding, kindOf) ?? certainties.length) +
    4 * Number(kindOf(finding.cause).isSymptom === true) +
    2 * Number(finding.isQuiet === true) +
    Number(finding.severity === 'warning');
  return rankOf(a) - rankOf(b) || compareTexts(a.since ?? '~', b.since ?? '~') || compareTexts(a.key, b.key);
}

function compareTexts(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}

/** Follows each finding's chain of causes to its end. In a cycle, the finding that comes first in `order` is the cause. */
function rootsOf(
  findings: readonly Finding[],
  parents: Map<Finding, Blame>,
  order: ReadonlyMap<Finding, number>,
): Map<Finding, Blame> {
  const visited = new Set<Finding>();
  for (const start of findings) {
    const chain: Finding[] = [];
    let next: Finding | undefined = start;
    for (; next !== undefined && !visited.has(next); next = parents.get(next)?.cause) {
      visited.add(next);
      chain.push(next);
    }
    const cycle = next !== undefined && chain.includes(next) ? chain.slice(chain.indexOf(next)) : [];
    const [first] = cycle.sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0));
    if (first !== undefined) parents.delete(first);
  }
  const roots = new Map<Finding, Blame>();
  for (const start of findings) {
    const chain: [Finding, Blame][] = [];
    for (let next = start, parent; !roots.has(next) && (parent = parents.get(next)); next = parent.cause)
      chain.push([next, parent]);
    for (const [finding, parent] of chain.reverse()) {
      const { cause, doubt, isRemote } = roots.get(parent.cause) ?? parent;
      // A victim of a finding that is listed anyway is no news, however weak the link from that finding to the root is.
      const inherited = parent.cause.suspicion === undefined ? Math.min(doubt, doubts.probable) : doubt;
      roots.set(finding, { cause, doubt: Math.max(inherited, parent.doubt), isRemote: isRemote || parent.isRemote });
    }
  }
  return roots;
}
