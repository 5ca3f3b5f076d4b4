/** Builds findings and graphs from short descriptions. Each test node's id is its name. */
import type { NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { completeFinding, type FindingDraft } from '../findings/finder.ts';
import { Graph } from './graph.ts';
import { type Need, parseSubject, type SubjectId } from './subject.ts';

export const startMs = Date.UTC(2026, 11, 22, 6, 0);

/** Returns a critical finding about the subject. Its id is its cause and its subject's name. */
export function findingAbout(about: SubjectId, cause: string, minute = 0, more: Partial<FindingDraft> = {}): Finding {
  const { node, name } = parseSubject(about);
  const draft: FindingDraft = {
    subject: node === '' ? { type: 'network', nodes: [], name } : node,
    about,
    cause,
    id: `${cause}:${name}`,
    severity: 'critical',
    text: cause,
    since: new Date(startMs + minute * 60_000).toISOString(),
    ...more,
  };
  return completeFinding(draft, { nameOf: (id) => id });
}

export function graphOf(
  edges: Readonly<Record<SubjectId, readonly (SubjectId | Need)[]>>,
  workedAtMinute: Readonly<Record<SubjectId, number>> = {},
  nodes: readonly NodeStatus[] = [],
): Graph {
  return new Graph({ nodes }, [
    {
      needsOf: ({ id }) => (edges[id] ?? []).map((need) => (typeof need === 'string' ? { subject: need } : need)),
      workedAtMs: ({ id }) => (id in workedAtMinute ? startMs + 60_000 * (workedAtMinute[id] ?? 0) : undefined),
      clientsOf: ({ id }) =>
        Object.keys(edges).filter((client) =>
          edges[client]?.some((need) => (typeof need === 'string' ? need : need.subject) === id),
        ),
      watchedSubjects: () => Object.keys(edges).filter((id) => id.startsWith('check//')),
      subjects: () => Object.keys(edges),
    },
  ]);
}
