/** Reports the errors and the doubts of the network-wide policy. */
import { listOf } from '@starling/contract';
import { inState, unableTo } from '@starling/monitor/api';
import type { FinderView, FindingDraft } from '../findings/finder.ts';
import { receiversKind } from '../../records/notification-records.ts';
import { SustainedSet } from '../../platform/sustained.ts';
import { rulesKind } from '../rules/rules-record.ts';
import { type Doubt, findDoubts } from './doubts.ts';
import type { Policy } from './policy.ts';
import { policyStatusKind } from './record.ts';
import { quietIf } from '../findings/quiet.ts';

/** A node that has just started does not know all nodes and receivers yet, and labels may arrive after a policy. */
const doubtDelayMs = 45_000;
/** Comparing each selector with each node is too costly for every run of the finders. */
const doubtIntervalMs = 15_000;
const maxShownDoubts = 3;

/** Returns a single finding for all nodes that cannot apply the policy. */
export function policyFindings({ nodes, record, nameOf }: FinderView): FindingDraft[] {
  const errorOf = (id: string): string => record(policyStatusKind, id)?.error ?? '';
  const isPresent = (state: string): boolean => state === 'alive' || state === 'suspect';
  const affected = nodes.filter(({ id, state }) => isPresent(state) && errorOf(id) !== '').map(({ id }) => id);
  const [first] = affected.sort();
  if (first === undefined) return [];
  return [
    {
      subject: { type: 'network', nodes: [], name: 'The policy' },
      cause: 'policy-invalid',
      severity: 'warning',
      text: `The policy cannot be applied in full on ${listOf(affected.map(nameOf).sort())}: ${errorOf(first)}`,
      statement: {
        subject: 'the policy',
        ...unableTo('be applied in full'),
        figures: `on ${listOf(affected.map(nameOf).sort())}`,
        detail: errorOf(first),
      },
      evidence: { nodes: affected.length },
    },
  ];
}

export class DoubtWatcher {
  readonly #sustained = new SustainedSet<string>();
  #last: { readonly policy: Policy; readonly atMs: number; readonly doubts: readonly Doubt[] } | null = null;

  /** Returns one finding for the doubts that have lasted. */
  findings(policy: Policy | null, view: FinderView, monotonicMs: number): FindingDraft[] {
    if (policy === null) return [];
    if (this.#last?.policy !== policy || monotonicMs - this.#last.atMs >= doubtIntervalMs)
      this.#last = { policy, atMs: monotonicMs, doubts: doubtsInView(policy, view) };
    const texts = this.#last.doubts.map(({ text }) => text);
    const lasting = this.#sustained.update(texts, monotonicMs, { forMs: doubtDelayMs });
    const doubts = this.#last.doubts.filter(({ text }) => lasting.includes(text));
    if (doubts.length === 0) return [];
    const shown = doubts.slice(0, maxShownDoubts).map(({ text }) => text);
    if (doubts.length > shown.length) shown.push(`and ${doubts.length - shown.length} more`);
    return [
      {
        subject: { type: 'network', nodes: [], name: 'The policy' },
        cause: 'policy-doubtful',
        severity: 'warning',
        ...quietIf({ 'loses-no-alert': !doubts.some(({ losesAlerts }) => losesAlerts) }),
        text: `The policy is doubtful: ${shown.join('; ')}`,
        statement: {
          subject: 'the policy',
          ...inState('doubtful'),
          detail: shown.join('; '),
          end: 'is no longer doubtful',
        },
        evidence: { doubts: doubts.length },
      },
    ];
  }
}

function doubtsInView(policy: Policy, { nodes, record }: FinderView): Doubt[] {
  return findDoubts(policy, {
    nodes,
    receivers: nodes.flatMap(({ id }) => record(receiversKind, id) ?? []),
    rules:
      policy.windows.length + policy.mutes.length === 0
        ? []
        : nodes.flatMap(({ id }) => record(rulesKind, id)?.rules ?? []).map(({ name }) => name),
  });
}
