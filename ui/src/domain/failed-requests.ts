/** Says which parts of the page are old because their requests fail. */
import { listOf } from '@starling/contract';
import { formatSpan } from './format.ts';

export interface FailedRequest {
  readonly url: string;
  readonly reason: string;
  /** When the last answer arrived, page clock. */
  readonly answeredAtMs: number;
}

/** What the page draws from a route, by a segment of its path. Any other route is named by its first segment. */
const baseParts: ReadonlyMap<string, string> = new Map([
  ['history', 'charts'],
  ['series', 'charts'],
  ['nodes', 'details'],
  ['metrics', 'the chosen value'],
  ['trace', 'the way of a record'],
]);

function partOf(url: string, parts: ReadonlyMap<string, string>): string {
  const [first = '', ...later] = url.replace(/\?.*/s, '').split('/').slice(2);
  return parts.get(later.at(-1) ?? '') ?? parts.get(first) ?? first.replaceAll('-', ' ');
}

/** Returns a text such as `Not up to date: checks (40 s old).` with the first reason, or null without a failure. */
export function describeFailures(
  failures: readonly FailedRequest[],
  nowMs: number,
  furtherParts: Readonly<Record<string, string>> = {},
): string | null {
  const parts = new Map([...baseParts, ...Object.entries(furtherParts)]);
  const newestFirst = failures.toSorted((a, b) => b.answeredAtMs - a.answeredAtMs);
  const ages = new Map(
    newestFirst.map(({ url, answeredAtMs }) => [partOf(url, parts), Math.max(0, nowMs - answeredAtMs)]),
  );
  const named = [...ages].map(([part, ageMs]) => `${part} (${formatSpan(ageMs / 1_000)} old)`).sort();
  return failures[0] === undefined ? null : `Not up to date: ${listOf(named, named.length)}. ${failures[0].reason}`;
}
