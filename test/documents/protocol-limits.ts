/** Generates spec/limits.md from the limits of the core and their comments. */
import { readFileSync } from 'node:fs';
import { limits, reportedLimits } from '../../services/gossip/src/limits.ts';
import { code, page, table } from './markdown.ts';

const source = readFileSync(new URL('../../services/gossip/src/limits.ts', import.meta.url), 'utf8');

function commentOf(name: string): string {
  const [, comment = ''] = new RegExp(`/\\*\\*((?:(?!\\*/)[^])*)\\*/\\s+${name}:`).exec(source) ?? [];
  return comment.replaceAll(/\s*\n\s*\*?\s*/g, ' ').trim();
}

export function protocolLimitsPage(): string {
  const counted = new Set<string>(reportedLimits);
  const rows = Object.entries(limits).map(([name, value]) => [
    code(name),
    value.toLocaleString('en-US'),
    counted.has(name) ? 'yes' : '',
    commentOf(name),
  ]);
  return page(
    'Protocol limits',
    `A name ends with its unit; the other limits are counts. When a node drops data because of a counted limit, it logs that
and raises \`starling_limits_reached_total\`. Section 11 of [the protocol](PROTOCOL.md) says which limits all nodes must share.

${table(['Limit', 'Value', 'Counted', 'Note'], rows)}`,
  );
}
