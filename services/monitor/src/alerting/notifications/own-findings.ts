/** The findings that a sender makes up about itself, without a finder. */
import type { NodeId } from '@starling/gossip';
import { type Finding, inState } from '@starling/monitor/api';
import type { OwnNode } from '@starling/telemetry/feature';
import { completeFinding } from '../../core/findings/finder.ts';
import type { Notification } from './message.ts';
import type { KnownProblem } from './known-problem.ts';
import type { SenderView } from './sender-view.ts';

/** The sender that has reported this node as missing may be gone itself, and only that sender knew the finding. */
export function ownAbsenceIn(view: SenderView, self: Pick<OwnNode, 'id' | 'name'>): KnownProblem[] {
  return view.senders.size > 0 && view.otherSenders.length === 0 ? [{ finding: ownAbsence(self) }] : [];
}

function ownAbsence({ id, name }: Pick<OwnNode, 'id' | 'name'>): Finding {
  return completeFinding(
    {
      subject: id,
      cause: 'missing',
      severity: 'critical',
      text: 'missing',
      statement: { subject: name, ...inState('missing'), end: 'is back' },
    },
    { nameOf: () => name },
  );
}

export function testMessage(
  { id, name }: { readonly id: NodeId; readonly name: string },
  severity: Finding['severity'],
): Notification {
  const text = 'test notification, no action needed';
  const draft = {
    subject: id,
    cause: 'test',
    severity,
    text,
    phrases: ['sends a test', 'send a test'],
  } as const;
  return { items: [{ finding: completeFinding(draft, { nameOf: () => name }), status: 'begun', note: 'test' }] };
}
