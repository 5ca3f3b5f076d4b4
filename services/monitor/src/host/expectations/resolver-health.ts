/** Partial faults of a machine's name servers: their record (PROTOCOL 4.23) and their findings. */
import { inState, type Statement } from '@starling/monitor/api';
import { kindNumbers } from '../../manifest.ts';
import { subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { codecOf, field, type RecordKind } from '@starling/telemetry/records';
import { type Degradation, goodQuality, type Quality, qualityField } from '../../core/verdicts/quality.ts';
import { reportDegradation } from '../../core/verdicts/verdict.ts';

export interface ResolverHealth {
  readonly quality: Quality;
  /** Set while the name servers resolve the machine's search domain, but no public name. */
  readonly publicFailure: Degradation | null;
}

/**
 * @clause 4.23
 * `quality` describes the origin's name servers, as in kind 51 (4.22).
 * @see ResolverHealth
 */
export const resolverHealthKind: RecordKind<ResolverHealth> = {
  name: 'resolver-health',
  number: kindNumbers['resolver-health'],
  priority: 'essential',
  summary: 'Whether the name servers of the machine lose queries, are slow, or resolve only internal names.',
  examples: [
    { quality: goodQuality, publicFailure: null },
    { quality: goodQuality, publicFailure: { isConfirmed: true, sinceMs: 1_800_000_000_000 } },
  ],
  ...codecOf(
    field.object<ResolverHealth>({
      quality: qualityField,
      publicFailure: field.optional(field.object({ isConfirmed: field.boolean, sinceMs: field.time }), null),
    }),
  ),
};

/** Returns the worst partial fault of each machine. The graph joins a fault that most machines share. */
export function resolverFindings({ nodes, record, localTime, nameOf }: FinderView): FindingDraft[] {
  return nodes.flatMap(({ id, state }): FindingDraft | [] => {
    const health = state === 'alive' ? record(resolverHealthKind, id) : undefined;
    if (health === undefined) return [];
    const { quality, publicFailure } = health;
    const draft = (
      cause: string,
      { isConfirmed, sinceMs }: Degradation,
      text: string,
      words: Omit<Statement, 'subject'>,
    ): FindingDraft => ({
      subject: id,
      about: subjectId('resolver', id),
      cause,
      severity: 'warning',
      text,
      statement: { subject: `DNS on ${nameOf(id)}`, ...words },
      since: new Date(localTime(id, sinceMs)).toISOString(),
      suspicion: isConfirmed ? undefined : 'early',
    });
    if (publicFailure?.isConfirmed === true || (publicFailure !== null && quality.unreliable === null))
      return draft('dns-public-names', publicFailure, 'DNS resolves internal names, but no public names', {
        present: 'resolves no public names',
        past: 'resolved no public names',
        remark: 'internal names still work',
        end: 'resolves public names again',
      });
    const fault = quality.unreliable === null ? 'slow' : 'unreliable';
    const degradation = quality[fault];
    if (degradation === null) return [];
    const { text, evidence } = reportDegradation(fault, [{ quality }]);
    const detail = fault === 'slow' ? `a query takes ${text}` : `${text} of the queries fail`;
    const pastDetail = fault === 'slow' ? `a query took ${text}` : `${text} of the queries failed`;
    const words = { ...inState(fault), detail, pastDetail, end: `is ${fault === 'slow' ? 'fast' : 'reliable'} again` };
    return { ...draft(`dns-${fault}`, degradation, `DNS is ${fault}: ${detail}`, words), evidence };
  });
}
