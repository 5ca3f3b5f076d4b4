/** Keeps an error in one feature from ending the node or hiding the findings of the others. */
import type { FinderView, FindingDraft } from '@starling/monitor/core/findings/finder';
import type { FeatureContext, RunningFeature, Started } from '@starling/monitor/core/feature/feature';
import type { Needs } from '@starling/monitor/core/feature/needs';
import type { NodeId, Now } from '@starling/gossip';
import { type Log, openState, type State, TaskGroup } from '@starling/runtime';

/** The parts of the context of which each feature has its own instance. */
export type IsolatedParts = Pick<FeatureContext, 'guard' | 'scheduler' | 'state'>;

export interface IsolationOptions extends Needs<'scheduler' | 'storage'> {
  /** The name of the feature, for people. */
  readonly name: string;
  readonly self: NodeId;
  readonly clock: { now(): Now };
  readonly log: Pick<Log, 'error'>;
  readonly fallbacks?: object | undefined;
}

type Offers = Readonly<Record<string, (...parameters: unknown[]) => unknown>>;

/** A feature counts as failed until it has run this long without an error. */
export const featureFailureMs = 5 * 60_000;

/** A call that throws has no result. The feature is called again next time, and its failure is a finding meanwhile. */
export async function startIsolated(
  start: (parts: IsolatedParts) => Started<{ readonly offers?: object }>,
  { name, self, clock, scheduler, storage, log, fallbacks = {} }: IsolationOptions,
): Promise<RunningFeature & { readonly offers: Offers }> {
  /** `sinceMs` is Unix time, `lastMs` is on the monotonic clock. */
  let failure: { readonly message: string; readonly sinceMs: number; readonly lastMs: number } | null = null;

  const currentFailure = (): typeof failure =>
    failure !== null && clock.now().monotonicMs - failure.lastMs < featureFailureMs ? failure : null;

  const onError = (error: unknown): void => {
    const { wallMs, monotonicMs } = clock.now();
    const earlier = currentFailure();
    if (earlier === null)
      log.error({ feature: name, err: error }, 'A feature failed; the node runs without its results');
    const message = error instanceof Error ? error.message : String(error);
    failure = { message, sinceMs: earlier?.sinceMs ?? wallMs, lastMs: monotonicMs };
  };

  const attempt = <Result>(call: () => Result, fallback?: () => Result): Result | undefined => {
    try {
      const result = call();
      if (result instanceof Promise) result.catch(onError);
      return result;
    } catch (error) {
      onError(error);
      return fallback?.();
    }
  };

  const failureFindings = ({ nameOf }: FinderView): FindingDraft[] => {
    const current = currentFailure();
    if (current === null) return [];
    return [
      {
        subject: self,
        id: `feature-failed:${name}`,
        cause: 'feature-failed',
        severity: 'warning',
        phrases: ['has an internal error', 'have internal errors'],
        text: `its part "${name}" failed, so findings may be missing: ${current.message}. Its log has the details`,
        statement: {
          subject: `Starling on ${nameOf(self)}`,
          present: `has an internal error in its part "${name}"`,
          past: `had an internal error in its part "${name}"`,
          detail: current.message,
          remark: 'findings may be missing, and its log has the details',
          end: 'runs without errors again',
        },
        since: new Date(current.sinceMs).toISOString(),
      },
    ];
  };

  const tasks = new TaskGroup(scheduler, onError);
  const states: State<unknown>[] = [];
  const feature = await start({
    guard: (call) => void attempt(call),
    scheduler: tasks,
    state: async (declaration) => {
      const state = await openState(declaration, storage(declaration), tasks);
      states.push(state);
      return state;
    },
  });
  return {
    ...feature,
    offers: isolateOffers((feature.offers ?? {}) as Offers, fallbacks as Offers, attempt),
    findings: (view) => [...(attempt(() => feature.findings?.(view)) ?? []), ...failureFindings(view)],
    review: (findings, view, graph) => attempt(() => feature.review?.(findings, view, graph)) ?? findings,
    // The graph asks each of its parts about each subject, so a feature without edges must not add a part.
    ...(feature.graph && {
      graph: (view) => {
        const part = attempt(() => feature.graph?.(view));
        if (part === undefined) return {};
        return {
          needsOf: (subject) => attempt(() => part.needsOf?.(subject)) ?? [],
          workedAtMs: (subject) => attempt(() => part.workedAtMs?.(subject)),
          passesOf: (subject) => attempt(() => part.passesOf?.(subject)) ?? [],
          servedAtMs: (subject) => attempt(() => part.servedAtMs?.(subject)),
          routersOf: (subject) => attempt(() => part.routersOf?.(subject)) ?? [],
          declarersOf: (subject) => attempt(() => part.declarersOf?.(subject)) ?? [],
          clientsOf: (subject) => attempt(() => part.clientsOf?.(subject)) ?? [],
          watchedSubjects: () => attempt(() => part.watchedSubjects?.()) ?? [],
          subjects: () => attempt(() => part.subjects?.()) ?? [],
        } satisfies Required<typeof part>;
      },
    }),
    lookForCause: (subjects) => attempt(() => feature.lookForCause?.(subjects)),
    lookForHarm: (testTimeOf) => attempt(() => feature.lookForHarm?.(testTimeOf)),
    readings: () => attempt(() => feature.readings?.()) ?? [],
    ...(feature.series && { series: () => attempt(() => feature.series?.()) ?? [] }),
    explainCondition: (...condition) => attempt(() => feature.explainCondition?.(...condition)),
    onReadings: (...measurement) => attempt(() => feature.onReadings?.(...measurement)),
    ...(feature.onRecorded && { onRecorded: (...recorded) => attempt(() => feature.onRecorded?.(...recorded)) }),
    ...(feature.onEvent && { onEvent: (event, now) => attempt(() => feature.onEvent?.(event, now)) }),
    stop: async () => {
      tasks.cancelAll();
      await feature.stop?.();
      await Promise.all(states.map((state) => state.save()));
    },
  };
}

function isolateOffers(
  offers: Offers,
  fallbacks: Offers,
  attempt: (call: () => unknown, fallback: () => unknown) => unknown,
): Offers {
  const isolated = Object.entries(offers).map(([name, offer]): [string, Offers[string]] => [
    name,
    (...parameters) =>
      attempt(
        () => offer(...parameters),
        () => fallbacks[name]?.(...parameters),
      ),
  ]);
  return Object.fromEntries(isolated);
}
