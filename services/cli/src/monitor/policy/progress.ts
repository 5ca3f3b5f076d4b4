import { printable } from '@starling/contract';
import type { PolicyResponse } from '@starling/monitor/api';

const maxNames = 20;
const pendingWords = {
  unconfirmed: 'not confirmed (check STARLING_OPERATOR_KEYS)',
  'other-file': 'with another policy in STARLING_POLICY',
  error: 'applied in part',
  absent: 'absent (they apply it when they return)',
} as const;

/** Such as `applied by 48 of 50; applied in part: a, b`, followed by one line for each error. */
export function formatPolicyProgress({ appliedBy, pending, source }: PolicyResponse): string {
  const groups = Object.entries(pendingWords).flatMap(([reason, words]) => {
    const names = pending.filter((node) => node.reason === reason).map(({ name }) => name);
    const rest = names.length > maxNames ? ` and ${names.length - maxNames} more` : '';
    const heading = source === 'file' && reason === 'unconfirmed' ? 'without this file' : words;
    return names.length === 0 ? [] : `${heading}: ${names.sort().slice(0, maxNames).join(', ')}${rest}`;
  });
  const errors = new Map(pending.flatMap(({ name, error }) => (error === null ? [] : [[error, `${name}: ${error}`]])));
  const summary = [`applied by ${appliedBy} of ${appliedBy + pending.length}`, ...groups].join('; ');
  return [...errors.values(), summary].map((line) => `${printable(line)}\n`).join('');
}

/** Returns true if every running node applies the whole policy. */
export function isAppliedEverywhere({ pending }: PolicyResponse): boolean {
  return pending.every(({ reason }) => reason === 'absent');
}
