/** Finds the entries of a policy that name one of its checks or rules, so that a removal can warn about these entries. */
import type { PolicyResponse } from '@starling/monitor/api';
import { findingKinds } from '../findings/finding-kinds.ts';
import type { Policy } from './policy.ts';

type Reference = NonNullable<PolicyResponse['references']>[number];

export function referencesIn({ checks, jobs, routes, windows, mutes, rules }: Policy): Reference[] {
  const needsOf = (noun: string, { name, needs }: Pick<Policy['jobs'][number], 'name' | 'needs'>): Reference[] =>
    needs
      .filter(({ type }) => type === 'check')
      .map((need) => ({ from: `${noun} ${name}`, to: `check ${need.name}`, isNeed: true }));
  const mutedBy = (from: string, findings: readonly string[]): Reference[] =>
    findings.map((finding) => {
      const [kind = '', thing = ''] = finding.split(':');
      return { from, to: /^check(?:-|$)/.test(kind) ? `check ${thing}` : `rule ${kind}`, isNeed: false };
    });
  const removable = new Set([
    ...checks.map(({ name }) => `check ${name}`),
    // A default rule outlasts its entry.
    ...rules.filter(({ name }) => !findingKinds.has(name)).map(({ name }) => `rule ${name}`),
  ]);
  return [
    ...checks.flatMap((check) => needsOf('check', check)),
    ...jobs.flatMap((job) => needsOf('job', job)),
    ...routes.flatMap((route) =>
      route.checks.map((name) => ({ from: `route ${route.receiver}`, to: `check ${name}`, isNeed: false })),
    ),
    ...windows.flatMap((window) => mutedBy(`window ${window.name}`, window.rules)),
    ...mutes.flatMap((mute) => mutedBy(`mute ${mute.name}`, mute.rule)),
  ].filter(({ to }) => removable.has(to));
}
