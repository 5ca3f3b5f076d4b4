/**
 * Checks that all nodes tell the same past: the same incidents, with the same starts, ends and notes. A node may differ only
 * where it says that it has not seen an end. The check reads the lists as they are, so it lets no time pass.
 */
import { groupBy } from '@starling/contract';
import { isAbsence, kindOf } from '../../../services/monitor/src/core/findings/finding-kinds.ts';
import type { Findings } from '../../../services/monitor/src/core/findings/findings.ts';
import type { LoggedIncident } from '../../../services/monitor/src/core/incidents/incident.ts';
import { networkIncidents } from '../../../services/monitor/src/network-incidents.ts';
import type { Fleet } from './fleet.ts';
import type { Machine } from './machine.ts';
import { epochMs } from './time.ts';

/** The time within which a node notices a missing machine or a failed check. A shorter fault may escape a node. */
const detectionMs = 30_000;
/** A node that has returned has asked its peers twice after this time. */
const settlingMs = 45_000;

/** An entry of a node's list of incidents, with times on the fleet's clock. */
interface Told extends Pick<LoggedIncident, 'outcome' | 'finding'> {
  readonly fromMs: number;
  readonly untilMs: number;
}

interface Past {
  readonly name: string;
  readonly byProblem: ReadonlyMap<string, readonly Told[]>;
  readonly notes: string;
}

/** Returns a sentence for each difference between the nodes that have been connected for a while. */
export async function differingPasts(fleet: Fleet): Promise<string[]> {
  const pasts = await Promise.all(fleet.machines.filter(isSettled).map(pastOf));
  return pasts.flatMap((teller) =>
    pasts.flatMap((other) => (other === teller ? [] : differencesOf(teller, other, fleet.nowMs))),
  );
}

/** What a node says about a past moment, in words that do not depend on the node. */
async function momentOf(fleet: Fleet, atMs: number, from: string): Promise<string[]> {
  const query = { at: new Date(epochMs + atMs).toISOString() };
  const { nodes, findings = [] } = await fleet.api('listNodes', { from, query });
  const { silences } = await fleet.api('listSilences', { from, query });
  return [
    ...nodes.map(({ name, state }) => `${name} ${state}`).sort(),
    ...findings.map(({ name, cause, silence }) => `${name}: ${cause}${silence ? ', silenced' : ''}`).sort(),
    ...silences.map(({ node }) => `silence of ${node}`).sort(),
  ];
}

/** Returns a sentence for each full node that describes a past moment in other words than the expected words. */
export async function differingMoments(
  fleet: Fleet,
  expected: ReadonlyMap<number, readonly string[]>,
): Promise<string[]> {
  const differences: string[] = [];
  for (const { name } of fleet.machines.filter(isSettled))
    for (const [atMs, words] of expected) {
      const told = (await momentOf(fleet, atMs, name)).join('; ');
      if (told !== words.join('; '))
        differences.push(`${name} has "${told}" at ${atMs} ms, and not "${words.join('; ')}"`);
    }
  return differences;
}

function isSettled({ node, timeline }: Machine): boolean {
  const view = node.api?.view;
  if (view === undefined || view.asOf().isTelemetryOnly === true) return false;
  const isRunning = (node.process?.pausedUntilMs ?? 0) + settlingMs <= timeline.nowMs;
  return isRunning && view.peers().some(({ connectedSeconds }) => 1_000 * connectedSeconds >= settlingMs);
}

async function pastOf(machine: Machine): Promise<Past> {
  const { name, node, timeline } = machine;
  const { view, findings } = node.api as NonNullable<typeof node.api>;
  const originMs = machine.wallMs() - timeline.nowMs;
  const entries = (await networkIncidents(view, (findings as Findings).log.incidents)).map(
    ({ outcome, finding, startMs, lastMs }): Told => ({
      outcome,
      finding,
      fromMs: startMs - originMs,
      untilMs: outcome === 'open' ? timeline.nowMs : lastMs - originMs,
    }),
  );
  const { notes = [] } = JSON.parse(node.storedFiles.get('report-notes.json') ?? '{}') as {
    notes?: { text: string; atMs: number }[];
  };
  const spread = notes.filter(({ atMs }) => atMs - epochMs + settlingMs <= timeline.nowMs).map(({ text }) => text);
  return { name, byProblem: groupBy(entries, problemOf), notes: spread.sort().join('; ') };
}

/** The two sides of a cut have different words for one fault, and each side misses the other side with its senders. */
function problemOf({ finding }: Told): string {
  const isAway = isAbsence(finding) || ['cut-off', 'zone-unreachable', 'no-sender'].includes(finding.cause);
  return isAway ? 'absence' : finding.key;
}

function hasSameKey(a: Told, b: Told): boolean {
  return a.finding.key === b.finding.key;
}

/** A machine that starts again without reaching its peers continues its `missing` as its own `cut-off`. */
function isSameOutage(a: Told, b: Told): boolean {
  return hasSameKey(a, b) || (hasSameSubject(a, b) && [a, b].some(({ finding }) => finding.cause === 'cut-off'));
}

/** Where a node lacks an entry's key, a machine's own `cut-off` stands for the `missing` of its peers. */
function hasSameSubject({ finding: a }: Told, { finding: b }: Told): boolean {
  return a.key === b.key || (a.node !== '' && a.node === b.node);
}

function differencesOf(teller: Past, other: Past, nowMs: number): string[] {
  const differences = [...teller.byProblem].flatMap(([problem, entries]) =>
    entries
      .filter((entry) => mustBeShared(entry, nowMs))
      .flatMap((entry) => {
        const versions = (other.byProblem.get(problem) ?? []).filter((version) => overlap(version, entry));
        const claim = `${teller.name} has "${entry.finding.sentence}" ${describePeriod(entry)}`;
        if (versions.length === 0) return `${claim}, and ${other.name} lacks it`;
        const isAlike = versions.some((version) => hasSameKey(version, entry)) ? isSameOutage : hasSameSubject;
        const alike = versions.filter((version) => isAlike(version, entry));
        if (alike.length === 0 || alike.some(({ outcome }) => outcome !== 'resolved' && outcome !== 'open')) return [];
        // One node may have two entries for a fault that has paused for a moment, so both sides are joined.
        const own = entries.filter((part) => isAlike(part, entry) && alike.some((version) => overlap(version, part)));
        return isSamePeriod(own, alike) ? [] : `${claim}, and ${other.name} ${alike.map(describePeriod).join(' and ')}`;
      }),
  );
  if (teller.notes !== other.notes)
    differences.push(`${teller.name} has the notes "${teller.notes}", and ${other.name} "${other.notes}"`);
  return differences;
}

function mustBeShared({ outcome, finding, fromMs, untilMs }: Told, nowMs: number): boolean {
  const isAlerting = finding.isQuiet !== true && kindOf(finding.cause).isTransient !== true;
  return isAlerting && outcome === 'resolved' && untilMs - fromMs >= detectionMs && untilMs + settlingMs <= nowMs;
}

function overlap(a: Told, b: Told): boolean {
  return a.fromMs <= b.untilMs && b.fromMs <= a.untilMs;
}

function isSamePeriod(a: readonly Told[], b: readonly Told[]): boolean {
  const startOf = (parts: readonly Told[]): number => Math.min(...parts.map(({ fromMs }) => fromMs));
  const endOf = (parts: readonly Told[]): number => Math.max(...parts.map(({ untilMs }) => untilMs));
  return Math.abs(startOf(a) - startOf(b)) <= detectionMs && Math.abs(endOf(a) - endOf(b)) <= detectionMs;
}

function describePeriod({ outcome, fromMs, untilMs }: Told): string {
  const end = outcome === 'open' ? 'now' : `${Math.round(untilMs / 1_000)} s`;
  return `from ${Math.round(fromMs / 1_000)} s to ${end}`;
}
