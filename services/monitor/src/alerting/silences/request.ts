/** Validates a user's request for a new silence. */
import { findNodes, type NodeStatus, printable, ProblemError } from '@starling/contract';
import { maxSilenceTextBytes } from '@starling/monitor/api';
import { parseDuration, readDuration } from '@starling/runtime';
import { ownerSelectorOf } from '../../core/policy/owner-selector.ts';
import { selectsNode } from './findings.ts';
import { maxSilenceMs, type SilenceValue } from './record.ts';

type Query = Readonly<Partial<Record<'node' | 'label' | 'rule' | 'for' | 'start' | 'reason', string>>>;

export interface SilenceRequest extends Omit<SilenceValue, 'by' | 'client'> {
  readonly durationMs: number;
}

/**
 * Parses a request for a silence. A node or label that matches nothing is rejected, since a typo would otherwise show
 * only when people are paged.
 */
// oxlint-disable-next-line complexity
export function readSilenceRequest(query: Query, nodes: readonly NodeStatus[], nowMs: number): SilenceRequest {
  const { node = '', label = '', rule = '', reason = '' } = query;
  const reject = (detail: string): ProblemError => new ProblemError('malformed-request', detail);
  if (node + label + rule === '') throw reject('Say what to silence: a node, a label or a rule.');
  for (const [name, text] of Object.entries({ node, label, rule, reason }))
    if (Buffer.byteLength(text) > maxSilenceTextBytes)
      throw reject(`The ${name} is longer than ${maxSilenceTextBytes} bytes.`);
  if (printable(rule) !== rule) throw reject('The rule contains invisible characters.');
  const duration = readDuration(1_000, maxSilenceMs)(query.for ?? '');
  if (!duration.ok) throw reject(`A silence lasts between 1s and 7d, such as 30m or 2h, not "${query.for ?? ''}".`);
  const startMs = query.start === undefined ? undefined : readStart(query.start, nowMs);
  if (startMs !== undefined && !(startMs + duration.value > nowMs && startMs + duration.value <= nowMs + maxSilenceMs))
    throw reject(
      'The start must be a delay such as 2h, or a time such as 2027-01-03T02:00+01:00, and the silence must end within the next 7 days.',
    );
  if (label !== '' && !/^[^=]+=/.test(label)) throw reject(`The label "${label}" is not of the form key=value.`);
  const selector = { node: node === '' ? null : nameOrId(node, nodes), label: label || null, rule: null };
  const isOfOwners = node === '' && ownerSelectorOf(label) !== null;
  if (!isOfOwners && !nodes.some((one) => selectsNode(selector, one)))
    throw new ProblemError(
      'unknown-node',
      `${node === '' ? 'No node has' : `${node} does not have`} the label ${label}.`,
    );
  return { node: selector.node ?? '', label, rule, reason: reason.trim(), durationMs: duration.value, startMs };
}

/** Returns NaN for an invalid text. A time needs its offset, since the node does not know the user's time zone. */
function readStart(text: string, nowMs: number): number {
  if (/^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/.test(text)) return Date.parse(text);
  return Math.floor(nowMs + (parseDuration(text) ?? Number.NaN));
}

function nameOrId(text: string, nodes: readonly NodeStatus[]): string {
  const [found, ...others] = findNodes(nodes, text);
  if (found === undefined) throw new ProblemError('unknown-node', `No node is named "${text}".`);
  if (found.name === text) return text;
  if (others.length > 0) throw new ProblemError('ambiguous-name', `The ids of ${others.length + 1} nodes begin so.`);
  return found.id;
}
