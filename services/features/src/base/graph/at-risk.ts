/**
 * Names the checks that a new fault is about to take down. A lost machine is known within seconds, and a check needs longer
 * to fail. The first message therefore names these checks, and their failure needs no second message.
 */
import type { Finding } from '@starling/contract';
import type { KindOf } from '../../finding-kind.js';
import type { Blames } from './blame.js';
import { doubts, type Fault, letsRequestsThrough } from './evidence.js';
import type { Graph } from './graph.js';
import { spreadFaults } from './spread.js';
import { parseSubject } from './subject.js';

/** After these times, the checks above a fault have been probed, so that a check without a finding is safe. */
const riskTimes = { withoutVictimMs: 45_000, withVictimMs: 120_000 } as const;
const maxNames = 8;

/** Returns the names of the checks at risk for each cause that is new. */
export function checksAtRisk(
  findings: readonly Finding[],
  causes: Blames['causes'],
  graph: Graph,
  { kindOf, nowMs }: { readonly kindOf: KindOf; readonly nowMs: number },
): Map<Finding, string[]> {
  const harmful = new Set([...causes].flatMap(([victim, { cause }]) => (kindOf(victim.cause).isHarm ? cause : [])));
  const isNew = (finding: Finding): boolean =>
    nowMs - Date.parse(finding.since ?? '') < riskTimes[harmful.has(finding) ? 'withVictimMs' : 'withoutVictimMs'];
  const faults = findings.filter(({ cause }) => kindOf(cause).effect === 'stops');
  const newCauses = faults.filter(
    (fault) => !causes.has(fault) && isNew(fault) && (harmful.has(fault) || fault.suspicion === undefined),
  );
  const names = new Map(newCauses.map((cause): [Finding, string[]] => [cause, []]));
  if (names.size === 0) return names;
  const failed = new Set(faults.flatMap((fault) => (fault.suspicion && causes.has(fault) ? [] : fault.about)));
  const checks = graph.watchedSubjects().filter((check) => !failed.has(check));
  const faultsAt = spreadFaults(faults, graph, kindOf, checks);
  for (const check of checks.sort()) {
    const reaching = (faultsAt.get(check) ?? []).filter((fault) => predictsOutage(fault, kindOf));
    for (const cause of new Set(reaching.map((fault) => causes.get(fault.cause)?.cause ?? fault.cause))) {
      const known = names.get(cause);
      if (known !== undefined && known.length < maxNames) known.push(parseSubject(check).name);
    }
  }
  return names;
}

function predictsOutage(fault: Fault, kindOf: KindOf): boolean {
  const { cause, doubt, isFailedProbe, isAssumed } = fault;
  // Predict nothing from an assumed need for a lost machine, such as one of several name servers or a closed port.
  if (isAssumed === true && kindOf(cause.cause).class === 'absence') return false;
  return doubt < doubts.possible && !letsRequestsThrough(fault, kindOf) && isFailedProbe !== true;
}
