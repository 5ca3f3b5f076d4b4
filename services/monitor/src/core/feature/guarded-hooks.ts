/** Keeps an error in one feature from hiding the findings of the others, and turns the error into a finding. */
import type { NodeId } from '@starling/gossip';
import type { IsolatedFeature } from '@starling/telemetry/feature';
import type { FinderView, FindingDraft } from '../findings/finder.ts';
import type { RunningFeature } from './feature.ts';

/** Returns all hooks of a feature of the monitor, none of which throws. */
export function guardedHooksOf(isolated: IsolatedFeature<RunningFeature>, self: NodeId): RunningFeature {
  const { name, unguarded: feature, attempt, currentFailure } = isolated;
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

  return {
    ...isolated.hooks,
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
    explainCondition: (...condition) => attempt(() => feature.explainCondition?.(...condition)),
  };
}
