/** Sentences about the nodes whose view is shown, for the page and the terminal. */
import { printable } from '@starling/runtime/basics';
import { stateWords } from './presence.ts';
import { formatCount } from './quantities.ts';
import type { Disagreement, Fallback } from './types.ts';

/** The name of the target through which the chart reaches whichever node its service chooses. */
const anyNode = 'any';

/** Such as `node-1 has not answered since 14:22. This is the view of node-3.` */
export function fallbackText(
  { designated, shown, since, answersAgain }: Fallback,
  formatTime: (iso: string) => string,
): string {
  const [absent, present] = [
    designated === anyNode ? 'The service of the nodes' : printable(designated),
    printable(shown),
  ];
  return answersAgain
    ? `${absent} answers again and will soon be shown. Until then, this is the view of ${present}.`
    : `${absent} has not answered since ${formatTime(since)}. This is the view of ${present}.`;
}

/**
 * Such as `node-1 and node-7 have disagreed about 3 machines since 14:22.` If each misses nodes that the other reaches:
 * `The network has been split since 14:22: node-1 and node-7 reach different machines.`
 */
export function disagreementText(
  { shown, other, since, total, differences }: Disagreement,
  formatTime: (iso: string) => string,
): string {
  const nodes = total === 1 ? '1 machine' : `${formatCount(total)} machines`;
  const names = `${printable(shown)} and ${printable(other)}`;
  const isSplit =
    differences.some(({ shownState, otherState }) => shownState === 'failed' && otherState === 'alive') &&
    differences.some(({ shownState, otherState }) => shownState === 'alive' && otherState === 'failed');
  if (isSplit) return `The network has been split since ${formatTime(since)}: ${names} reach different machines.`;
  return `${names} have disagreed about ${nodes} since ${formatTime(since)}.`;
}

const words = { ...stateWords, unknown: 'unknown' } as const;

/** One line for each group of nodes, such as `node-1 sees 7 machines as missing, node-7 as reporting: web-1, web-2 and 5 more`. */
export function differenceTexts({ shown, other, differences }: Disagreement): string[] {
  return differences.map(({ shownState, otherState, count, names }) => {
    const more = count > names.length ? ` and ${formatCount(count - names.length)} more` : '';
    const nodes = `${formatCount(count)} ${count === 1 ? 'machine' : 'machines'}`;
    const states = `${shown} sees ${nodes} as ${words[shownState]}, ${other} as ${words[otherState]}`;
    return printable(`${states}: ${names.join(', ')}${more}`);
  });
}
