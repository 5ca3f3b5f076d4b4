/** The words with which the page marks what a member has not signed. */
import { printable } from '@starling/contract';
import type { AlteredText, AlteredValue } from '@starling/verification';
import { formatQuantity, metricTitle } from './format.ts';

const quantityOf = (value: number, { metric }: AlteredValue): string => formatQuantity(value, metric.unit, metric.name);

/** Stands beside the signed value, such as `sent as 77.0 %`. A counter is drawn as a rate, but sent as a total. */
export function markOfValue(altered: AlteredValue): string {
  return `${altered.metric.type === 'counter' ? 'total ' : ''}sent as ${quantityOf(altered.sent, altered)}`;
}

/** Stands beside the altered text, such as `signed as node-3`. */
export function markOfText({ signed }: AlteredText): string {
  return signed === null ? 'not signed' : `signed as ${printable(signed)}`;
}

const maxMarks = 3;

export function marksOfLabel(value: AlteredValue | undefined, texts: readonly AlteredText[]): string[] {
  const ofTexts = texts.map((text) => `${text.field === 'name' ? '' : `${printable(text.field)} `}${markOfText(text)}`);
  return [...(value === undefined ? [] : [markOfValue(value)]), ...ofTexts].slice(0, maxMarks);
}

export function describeValue(altered: AlteredValue): string {
  const { metric, sent, signed } = altered;
  const truth = signed === null ? 'no such value is signed' : `signed as ${quantityOf(signed, altered)}`;
  return `${metricTitle(metric.name, metric.attributes)} was sent as ${quantityOf(sent, altered)}, but ${truth}.`;
}

export function describeText(altered: AlteredText): string {
  const sent = altered.sent === null ? 'left out' : `sent as ${printable(altered.sent)}`;
  return `The ${printable(altered.field)} was ${sent}, but ${markOfText(altered)}.`;
}
