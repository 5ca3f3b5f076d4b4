/**
 * Reports a flapping network connection as one problem. A connection flaps, for example, when two devices use the same
 * IP address. Each node publishes how often it has lost all its peers. From the second outage on, a single finding
 * about the flapping replaces the repeated "missing" findings.
 */
import { listOf, type NodeStatus } from '@starling/contract';
import { timeless } from '@starling/monitor/api';
import { kindNumbers } from '../../manifest.ts';
import { type GraphSource, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { codecOf, field, type RecordKind } from '@starling/telemetry/records';
import { quietIf } from '../../core/findings/quiet.ts';
import { isShutOut } from '../../records/expired-certificates.ts';

/** A series of outages, in which a node lost all its peers again and again within minutes. */
export interface Outages {
  readonly count: number;
  /** The start of the first outage: Unix time by the clock of the node. */
  readonly sinceMs: number;
}

/** A machine that the node still expects, although the root of its certificate was replaced (left-behind.ts). */
export interface LeftBehind {
  readonly node: string;
  readonly name: string;
  readonly hasShutDown: boolean;
  /** The start of the machine's absence: Unix time by the clock of the node. */
  readonly sinceMs: number;
}

export const noOutages: Outages = { count: 0, sinceMs: 0 };

export const flappingLimits = {
  /** A node must be without peers for this long to count an outage. A shorter gap is an ordinary reconnection. */
  minOutageMs: 3_000,
  /** If one outage of a flapping node lasts this long, the node is reported as missing or cut off, not as flapping. */
  maxOutageMs: 120_000,
  /** A flapping connection counts as stable again once the node has had peers for this long. */
  stableMs: 300_000,
  minOutages: 2,
} as const;

const { text, boolean, time } = field;
const machineField = field.object<LeftBehind>({ node: text(64), name: text(63), hasShutDown: boolean, sinceMs: time });
const leftBehindField = field.appended(field.list(machineField, 8), []);
const example: LeftBehind = { node: 'ab'.repeat(32), name: 'db-1', hasShutDown: false, sinceMs: 1 };

/**
 * @clause 4.18
 * The record has the `count` of times that the origin has lost all its peers, with less than 5 minutes between the
 * outages. `sinceMs` is the time of the first outage. `leftBehind` lists the machines that the origin still expects,
 * although the root of their certificates was replaced, each with the start of its absence. A reader that does not know
 * such a machine derives a finding from the list. Among more than two members, that finding alerts only if two members
 * agree.
 */
export const outagesKind: RecordKind<Outages & { readonly leftBehind: readonly LeftBehind[] }> = {
  name: 'outages',
  number: kindNumbers.outages,
  priority: 'essential',
  summary: 'How often the node has lost all its peers lately, and up to eight machines left under an old root.',
  examples: [
    { ...noOutages, leftBehind: [] },
    { count: 3, sinceMs: 1_800_000_000_000, leftBehind: [example] },
  ],
  ...codecOf(field.object({ count: field.integer(), sinceMs: time, leftBehind: leftBehindField })),
};

/**
 * Describes an unstable connection in a network of only two nodes. Nobody can tell which of the two is at fault, so the
 * text names both.
 * @param toleratedMs how long the policy lets a machine be missing. A shorter outage does not count.
 */
export function flappingFindings(view: FinderView, toleratedMs = 0): FindingDraft[] {
  const findings = findingsOfNodes(view, toleratedMs);
  const [first] = findings;
  if (first === undefined) return [];
  const running = view.nodes.filter(
    (node) => node.state !== 'left' && (missingForMs(node) ?? 0) < flappingLimits.maxOutageMs,
  );
  if (running.length !== 2) return findings;
  const cutOffMs = cutOffForMs(view.asOf);
  if ((cutOffMs ?? 0) >= flappingLimits.maxOutageMs) return [];
  const nodes = running.map(({ id }) => id).sort();
  const name = listOf(nodes.map(view.nameOf).sort());
  return [
    {
      ...(findings.find(({ subject }) => subject === view.asOf.node) ?? first),
      subject: { type: 'pair', nodes, name },
      about: subjectId('path', '', nodes.join(' ')),
      text: 'their connection is flapping',
      statement: {
        subject: name,
        present: 'keep losing their connection',
        past: 'kept losing their connection',
        end: 'have a steady connection again',
        isPlural: true,
      },
      ...quietIf({ 'awaits-peers': cutOffMs !== null }),
    },
  ];
}

function findingsOfNodes({ asOf, nodes, record, localTime, nameOf }: FinderView, toleratedMs: number): FindingDraft[] {
  return nodes.flatMap((node) => {
    const { count: ended, sinceMs } = record(outagesKind, node.id) ?? noOutages;
    if (ended === 0 || node.state === 'left' || isShutOut(node.stopReason)) return [];
    const isSelf = node.id === asOf.node;
    const awayMs = isSelf ? cutOffForMs(asOf) : missingForMs(node);
    const count = ended + Number(awayMs !== null && awayMs >= toleratedMs);
    if (count < flappingLimits.minOutages || (awayMs ?? 0) >= flappingLimits.maxOutageMs) return [];
    return {
      subject: node.id,
      cause: 'connection-flapping',
      severity: 'critical',
      text: `its connection is flapping: it was lost ${count} times${awayMs === null ? '' : ' and is down now'}`,
      statement: {
        subject: nameOf(node.id),
        present: 'has a flapping connection',
        past: 'had a flapping connection',
        ...timeless(`it was lost ${count} times`),
        remark: awayMs === null ? '' : 'it is down now',
        end: 'has a steady connection again',
      },
      since: new Date(localTime(node.id, sinceMs)).toISOString(),
      evidence: { outages: count },
      // Do not notify while this node has no peers: it cannot learn whether another node has already sent the
      // notification.
      ...quietIf({ 'awaits-peers': isSelf && awayMs !== null }),
    };
  });
}

/** In a network of two nodes, both machines need their one connection, whose flapping then inhibits their absences. */
export const flappingGraph: GraphSource = (view) => {
  let pair: SubjectId | null | undefined;
  return {
    needsOf: ({ type }) => {
      if (type !== 'machine') return [];
      if (pair === undefined) pair = flappingFindings(view).find(({ about }) => about !== undefined)?.about ?? null;
      return pair === null ? [] : [{ subject: pair }];
    },
  };
};

function cutOffForMs({ time, cutOffSince }: FinderView['asOf']): number | null {
  return cutOffSince === undefined ? null : Date.parse(time) - Date.parse(cutOffSince);
}

function missingForMs({ state, ageSeconds }: NodeStatus): number | null {
  return state === 'failed' ? 1_000 * ageSeconds : null;
}
