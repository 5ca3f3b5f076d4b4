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
        ({ id, wasStillMember = false }) => `${id} ${wasStillMember}`,
        ({ forgottenAtMs }) => forgottenAtMs,
      );
      const news = told.filter((outline) => former.all.every((own) => own.id !== outline.id || isBetter(outline, own)));
      former.add(news.sort(compareCompleteness).map(withPrintableTexts), clock.now().wallMs);
    },
  });
}

/** Orders the outlines of one member. An outline is more complete if it has a later run, or the removal of the member. */
function compareCompleteness(a: FormerNode, b: FormerNode): number {
  return a.incarnation - b.incarnation || Number(b.wasStillMember === true) - Number(a.wasStillMember === true);
}

function isBetter(told: FormerNode, own: FormerNode): boolean {
  const order = compareCompleteness(told, own);
  if (order !== 0) return order > 0;
  const laterMs = told.forgottenAtMs - own.forgottenAtMs;
  // A node that was away has missed the end of a run, or has forgotten a machine only at its return.
  return own.wasStillMember === true ? laterMs > saveDelayMs : laterMs < -saveDelayMs;
}

function withPrintableTexts(node: FormerNode): FormerNode {
  const labels = Object.entries(node.labels).map(([key, value]) => [printable(key), printable(value)] as const);
  return { ...node, name: printable(node.name), version: printable(node.version), labels: Object.fromEntries(labels) };
}
