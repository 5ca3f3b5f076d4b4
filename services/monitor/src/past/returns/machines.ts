/** Hands on the past of the machines that their published histories lack: recent values, and the forgotten machines. */
import { printable } from '@starling/contract';
import { type FormerNode, formerNodesFile, lastHeardIn, recentCopy } from '@starling/telemetry/view';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { confirmedEntries } from '../../core/replicated/confirmed-entries.ts';
import type { Return } from './reconcile.ts';

type Context = FeatureContext & Needs<'handOver' | 'networkPast'>;

/** The nodes that are forgotten within this time share one write. */
const saveDelayMs = 20_000;

/**
 * Returns a function that returns the Unix time at which the peers last heard the previous run of this node.
 * @param lastReturn returns a new object after each absence
 */
export function shareRecentValues(
  { self, clock, handOver, networkPast }: Context,
  lastReturn: () => Return,
): () => number | undefined {
  const errorMs = (): number => clock.errorMs?.() ?? 0;
  let lastHeardMs: number | undefined;
  let answeredReturn: Return | undefined;
  handOver(recentCopy, {
    current: () => networkPast.recentCopy(errorMs()),
    // The copies are large, so one good answer is enough for each absence.
    isWanted: () => answeredReturn !== lastReturn(),
    adopt: (copies) => {
      networkPast.inherit(copies, errorMs());
      const heardMs = lastHeardIn(copies, self.id);
      if (heardMs !== undefined) lastHeardMs = heardMs + errorMs();
      if (copies.length > 0 && (self.isFirstRun === true || lastHeardMs !== undefined)) answeredReturn = lastReturn();
    },
  });
  return () => lastHeardMs;
}

export async function keepFormerNodes(context: Context): Promise<void> {
  const { clock, scheduler, handOver } = context;
  const { former } = context.networkPast;
  const state = await context.state(formerNodesFile);
  former.add(state.loaded ?? [], clock.now().wallMs);
  let isSaveDue = false;
  former.onChange = (): void => {
    // A node that has never forgotten another node has no file.
    state.track(() => former.all);
    if (isSaveDue) return;
    isSaveDue = true;
    scheduler.after(saveDelayMs, () => {
      isSaveDue = false;
      return state.save();
    });
  };
  handOver(formerNodesFile, {
    current: () => former.all,
    adopt: (copies) => {
      const told = confirmedEntries(
        copies,
        ({ id }) => id,
        ({ forgottenAtMs }) => forgottenAtMs,
      );
      // A node that was away has forgotten a machine only at its return.
      const news = told.filter(({ id, forgottenAtMs }) =>
        former.all.every((own) => own.id !== id || own.forgottenAtMs > forgottenAtMs + saveDelayMs),
      );
      former.add(news.map(withPrintableTexts), clock.now().wallMs);
    },
  });
}

function withPrintableTexts(node: FormerNode): FormerNode {
  const labels = Object.entries(node.labels).map(([key, value]) => [printable(key), printable(value)] as const);
  return { ...node, name: printable(node.name), version: printable(node.version), labels: Object.fromEntries(labels) };
}
