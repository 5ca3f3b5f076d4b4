/** The entry of the list of gaps, and its form for people. */
import { groupBy, printable } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { type GapInfo, gapReasonOf } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';

const states = ['failing', 'open', 'accepted'] as const;
const maxNamedMachines = 10;

export interface Gap {
  readonly subject: string;
  /** Null for a gap of a cluster or of the network. */
  readonly node: NodeId | null;
  readonly reason: string;
  readonly text: string;
  readonly remedy: string;
  readonly state: (typeof states)[number];
  /** A Unix time by this node's clock; undefined if the start is unknown. */
  readonly sinceMs?: number | undefined;
  readonly check?: GapInfo['check'];
}

interface Particulars {
  readonly text?: string | undefined;
  readonly sinceMs?: number | undefined;
  readonly isLost?: boolean | undefined;
}

/** @param reason a name of the table `gapReasons` */
export function gapOf(subject: string, node: NodeId | null, reason: string, particulars: Particulars = {}): Gap {
  const row = gapReasonOf(reason);
  const { text = row.text, sinceMs, isLost = false } = particulars;
  const state = isLost ? 'failing' : row.class === 'accepted' ? 'accepted' : 'open';
  return { subject, node, reason, text, remedy: row.remedy, state, sinceMs };
}

/** Makes one entry of the gaps that several machines share, and puts the gravest entries first. */
export function describeGaps(gaps: readonly Gap[], { nameOf }: Pick<FinderView, 'nameOf'>): GapInfo[] {
  const gravestFirst = [...gaps].sort((a, b) => states.indexOf(a.state) - states.indexOf(b.state));
  return [...groupBy(gravestFirst, ({ subject, reason }) => `${reason} ${subject}`).values()].map((alike) => {
    const { subject, reason, text, remedy, state, check } = alike[0];
    // The nodes that report a gap of their cluster are not the place of the gap.
    const nodes = alike.some(({ node }) => node === null) ? [] : [...new Set(alike.flatMap(({ node }) => node ?? []))];
    const sinceMs = alike.reduce((first, gap) => Math.min(first, gap.sinceMs ?? Infinity), Infinity);
    return {
      subject: printable(subject),
      machines: nodes.map(nameOf).sort().slice(0, maxNamedMachines),
      machineCount: nodes.length,
      reason: printable(reason),
      text: printable(alike.every((gap) => gap.text === text) ? text : `${text}, among other reasons`),
      since: Number.isFinite(sinceMs) ? new Date(sinceMs).toISOString() : null,
      remedy,
      state,
      ...(check && { check }),
    };
  });
}
