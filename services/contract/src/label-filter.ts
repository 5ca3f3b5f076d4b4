/** Reads a filter of labels, such as `service=shop/*,state="a,b"`, for the nodes, the command line and the web UI. */
import { parseJson } from '@starling/runtime/basics';

export interface LabelCondition {
  readonly label: string;
  readonly value: string;
  /** True if the label's value only has to begin with `value`. */
  readonly isPrefix: boolean;
}

type ReadFilter =
  { readonly ok: true; readonly value: LabelCondition[] } | { readonly ok: false; readonly reason: string };

export function readFilter(text: string): ReadFilter {
  const pair = /\s*([\w.:/-]+)\s*=\s*("(?:[^"\\]|\\.)*"\s*|(?![\s"=~])[^,]*|)(?:,|$)/y;
  const conditions: LabelCondition[] = [];
  const trimmed = text.trim();
  while (pair.lastIndex < trimmed.length) {
    const rest = trimmed.slice(pair.lastIndex, pair.lastIndex + 40);
    const [, label, written = ''] = pair.exec(trimmed) ?? [];
    const given = written.trim();
    const isQuoted = given.startsWith('"');
    const isPrefix = !isQuoted && given.endsWith('*');
    const value = isQuoted ? parseJson(given) : given.slice(0, isPrefix ? -1 : undefined);
    if (label === undefined || typeof value !== 'string')
      return { ok: false, reason: `expected label=value, but found ${rest}` };
    conditions.push({ label, value, isPrefix });
  }
  return { ok: true, value: conditions };
}

/** Returns the filter that selects the series in which the label has one of these values. */
export function filterOf(label: string, values: readonly string[]): string {
  return [...new Set(values)].map((value) => `${label}=${JSON.stringify(value)}`).join(',');
}

/** Splits an id such as `system.disk.io{disk.io.direction="read"}` into the name and the text between the braces. */
export function splitMetricId(id: string): { readonly name: string; readonly filter: string } {
  const brace = id.endsWith('}') ? id.indexOf('{') : -1;
  return brace === -1 ? { name: id, filter: '' } : { name: id.slice(0, brace), filter: id.slice(brace + 1, -1) };
}

/** Returns the conditions as the `where` of a rule, in which the patterns of one label are alternatives. */
export function patternsOf(conditions: readonly LabelCondition[]): Record<string, string[]> {
  const patterns = new Map<string, string[]>();
  for (const { label, value, isPrefix } of conditions)
    patterns.set(label, [...(patterns.get(label) ?? []), isPrefix ? `${value}*` : value]);
  return Object.fromEntries(patterns);
}

/** Returns the name under which the line of one series travels between nodes, such as `class=5xx, site=shop`. */
export function encodeLineName(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([label, value]) => `${label}=${value}`)
    .sort()
    .join(', ');
}

/** Returns the labels in a name of `encodeLineName`, without their values. */
export function decodeLineLabels(lineName: string): string[] {
  return [...lineName.matchAll(/(?:^|, )([\w.]+)=/g)].map(([, label = '']) => label);
}
