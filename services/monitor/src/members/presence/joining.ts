/** Notes about the way into the network: a node that waits for its first peer, and a network that has lost its seeds. */
import { inState } from '@starling/monitor/api';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { quietIf } from '../../core/findings/quiet.ts';

/** A seed may be away for this long without a note, which is longer than a reboot. */
const seedGraceMs = 300_000;

export function joiningFindings({ asOf, nameOf }: FinderView): FindingDraft[] {
  const subject = `Starling on ${nameOf(asOf.node)}`;
  const note = { subject: asOf.node, severity: 'warning' } as const;
  if (asOf.waitingSince !== undefined) {
    const text = 'waiting for its first peer: it has reached no other node at its seeds';
    const statement = {
      subject,
      ...inState('waiting for its first peer'),
      detail: 'it has reached no other node at its seeds',
      end: 'no longer waits for a peer',
    };
    return [
      {
        ...note,
        cause: 'waiting-for-peer',
        text,
        statement,
        since: asOf.waitingSince,
        ...quietIf({ 'not-joined': true }),
      },
    ];
  }
  if (asOf.noSeedSince === undefined || Date.parse(asOf.time) - Date.parse(asOf.noSeedSince) < seedGraceMs) return [];
  const text = 'none of its seeds is a running member: name new ones with "starling seeds"';
  const statement = {
    subject,
    present: 'has no running seed',
    past: 'had no running seed',
    detail: 'new machines have no fixed address at which they can join',
    end: 'has a running seed again',
  };
  return [
    { ...note, cause: 'no-seed', text, statement, since: asOf.noSeedSince, ...quietIf({ 'loses-no-alert': true }) },
  ];
}
