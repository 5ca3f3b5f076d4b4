/** Keeps an error in one feature from ending the node or hiding the results of the others. */
import type { FeatureContext, RunningFeature } from './feature.ts';
import type { Needs } from './needs.ts';
import type { Now } from '@starling/gossip';
import { type Log, openState, type State, TaskGroup } from '@starling/runtime';

/** The parts of the context of which each feature has its own instance. */
export type IsolatedParts = Pick<FeatureContext, 'guard' | 'scheduler' | 'state'>;

export interface IsolationOptions extends Needs<'scheduler' | 'storage'> {
  /** The name of the feature, for people. */
  readonly name: string;
  readonly clock: { now(): Now };
  readonly log: Pick<Log, 'error'>;
  readonly fallbacks?: object | undefined;
}

type Offers = Readonly<Record<string, (...parameters: unknown[]) => unknown>>;

interface Failure {
  readonly message: string;
  /** The Unix time of the first error. */
  readonly sinceMs: number;
  /** The monotonic time of the last error. */
  readonly lastMs: number;
}

/** `Hooks` may have more members than `RunningFeature`. A later layer guards its own hooks with `attempt`. */
export interface IsolatedFeature<Hooks extends RunningFeature = RunningFeature> {
  readonly name: string;
  /** The hooks as the feature has returned them. */
  readonly unguarded: Hooks;
  /** The hooks of `RunningFeature` and the offers, none of which throws. */
  readonly hooks: RunningFeature & { readonly offers: Offers };
  /** Runs a call of the feature, and returns undefined if the call throws. */
  readonly attempt: <Result>(call: () => Result) => Result | undefined;
  /** Returns null if the feature has had no error lately. */
  readonly currentFailure: () => Failure | null;
}

/** A feature counts as failed until it has run this long without an error. */
export const featureFailureMs = 5 * 60_000;

/** A call that throws has no result. The feature is called again next time, and counts as failed meanwhile. */
export async function startIsolated<Hooks extends RunningFeature & { readonly offers?: object }>(
  start: (parts: IsolatedParts) => Hooks | Promise<Hooks>,
  { name, clock, scheduler, storage, log, fallbacks = {} }: IsolationOptions,
): Promise<IsolatedFeature<Hooks>> {
  let failure: Failure | null = null;

  const currentFailure = (): Failure | null =>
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

  const tasks = new TaskGroup(scheduler, onError);
  const states: State<unknown>[] = [];
  const feature = await start({
    guard: (call) => void attempt(call),
    scheduler: tasks,
    state: async (declaration) => {
      const state = await openState(declaration, storage(declaration));
      states.push(state);
      return state;
    },
  });
  const hooks: IsolatedFeature['hooks'] = {
    ...feature,
    offers: isolateOffers((feature.offers ?? {}) as Offers, fallbacks as Offers, attempt),
    readings: () => attempt(() => feature.readings?.()) ?? [],
    ...(feature.series && { series: () => attempt(() => feature.series?.()) ?? [] }),
    ...(feature.exportedSeries && { exportedSeries: () => attempt(() => feature.exportedSeries?.()) ?? [] }),
    onReadings: (...measurement) => attempt(() => feature.onReadings?.(...measurement)),
    ...(feature.onRecorded && { onRecorded: (...recorded) => attempt(() => feature.onRecorded?.(...recorded)) }),
    ...(feature.onEvent && { onEvent: (event, now) => attempt(() => feature.onEvent?.(event, now)) }),
    stop: async () => {
      tasks.cancelAll();
      await feature.stop?.();
      await Promise.all(states.map((state) => state.save()));
    },
  };
  return { name, unguarded: feature, hooks, attempt, currentFailure };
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
