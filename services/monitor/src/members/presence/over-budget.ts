/** Names the programs that send more than their share of the budget of all programs (PROTOCOL 5.16). */
import { BoundedMap, type EngineEvent, limits, type NodeId, type Now } from '@starling/gossip';
import type { FindingDraft } from '../../core/findings/finder.ts';
import { quietIf } from '../../core/findings/quiet.ts';

/** The engine repeats its report while the program continues. The finding outlasts a few missing reports. */
const memoryMs = 6 * limits.overBudgetMs;
const maxPrograms = 256;

export class OverBudgetPrograms {
  /** `sinceMs` is a Unix time, and `lastMs` is on the monotonic clock. */
  readonly #reports = new BoundedMap<NodeId, { readonly sinceMs: number; readonly lastMs: number }>(maxPrograms);

  onEvent(event: EngineEvent, { monotonicMs, wallMs }: Now): void {
    if (event.type === 'member-forgotten') this.#reports.delete(event.origin);
    if (event.type !== 'budget-exceeded') return;
    const sinceMs = this.#reports.get(event.origin)?.sinceMs ?? wallMs - limits.overBudgetMs;
    this.#reports.set(event.origin, { sinceMs, lastMs: monotonicMs });
  }

  findings(nowMs: number, nameOf: (id: NodeId) => string): FindingDraft[] {
    for (const [id, { lastMs }] of this.#reports) if (nowMs - lastMs >= memoryMs) this.#reports.delete(id);
    return Array.from(this.#reports, ([id, { sinceMs }]) => overBudgetFinding(id, nameOf(id), sinceMs));
  }
}

/** The finding sends no notification: each node observes the program on its own, and the program delays only itself. */
export function overBudgetFinding(program: NodeId, name: string, sinceMs: number): FindingDraft {
  const present = 'sends more than its share of the network';
  const detail = 'The other members drop the excess, so its events and values are late or lost';
  return {
    subject: program,
    id: 'over-budget',
    cause: 'over-budget',
    severity: 'warning',
    phrases: ['sends too much', 'send too much'],
    text: `${present}. ${detail}`,
    statement: {
      subject: `The program ${name}`,
      present,
      past: 'sent more than its share of the network',
      detail,
      end: 'keeps to its share of the network again',
    },
    since: new Date(sinceMs).toISOString(),
    ...quietIf({ 'loses-no-alert': true }),
  };
}
