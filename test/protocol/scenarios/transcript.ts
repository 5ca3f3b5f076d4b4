/** How the transcripts show events, messages and records. */
import { type Bundle, decodeBundle, decodeSample, type EngineEvent, kinds, toHex } from '@starling/gossip';
import { decodeMessage } from '../../../services/gossip/src/format/codec.ts';
import type { BundleId, Message } from '../../../services/gossip/src/format/message.ts';

/** The name of a node, by its id or the beginning of it. */
export type NameOf = (id: string) => string;
export type Merged = Extract<EngineEvent, { type: 'bundle-merged' }>;
type Formats<Item extends { readonly type: string }> = {
  readonly [Type in Item['type']]?: (item: Extract<Item, { type: Type }>, nameOf: NameOf) => string;
};

/** The simulator's metrics count in thousandths. */
export const multiplesPerUnit = 1_000;

const eventFormats: Formats<EngineEvent> = {
  'bundle-merged': formatMerged,
  'bundle-rejected': ({ reason, verdict, origin, via }, nameOf) =>
    `${reason} (${verdict}), of ${origin === null ? 'unknown' : nameOf(origin)} from ${via === null ? 'itself' : nameOf(via)}`,
  'equivocation-proven': ({ first, second }, nameOf) =>
    `${formatBytes(first, nameOf)} and ${formatBytes(second, nameOf)}`,
  'leaf-reused': ({ first, second }, nameOf) => `${nameOf(first)} and ${nameOf(second)}`,
  'member-changed': ({ origin, previous, state, incarnation }, nameOf) =>
    `${nameOf(origin)} ${previous === null ? '' : `${previous} -> `}${state}, incarnation ${incarnation}`,
  'member-forgotten': ({ origin }, nameOf) => nameOf(origin),
  'own-identity-conflict': ({ incarnation, sequence, repeated }) =>
    `${incarnation}/${sequence}${repeated ? ', repeated' : ''}`,
  'peer-up': ({ peer, direction }, nameOf) => `${nameOf(peer)}, ${direction}`,
  'peer-down': ({ peer, reason }, nameOf) => `${nameOf(peer)}: ${reason}`,
  'peer-refused': ({ peer, reason }, nameOf) => `${peer === null ? 'unknown peer' : nameOf(peer)}: ${reason}`,
  'limit-reached': ({ limit }) => limit,
  'duplicate-received': ({ origin, via }, nameOf) => `of ${nameOf(origin)} from ${nameOf(via)}`,
};

const messageFormats: Required<Formats<Message>> = {
  hello: ({ nodeId, incarnation }, nameOf) => `of ${nameOf(toHex(nodeId))} ${incarnation}`,
  proof: () => '',
  push: ({ path, bundles }, nameOf) => `${path}: ${bundles.map(({ bytes }) => formatBytes(bytes, nameOf)).join(', ')}`,
  ihave: ({ iHaves }, nameOf) =>
    iHaves.map((iHave) => `${formatId(iHave, nameOf)} over ${pluralize(iHave.hops, 'hop')}`).join(', '),
  graft: ({ wanted }, nameOf) => wanted.map((id) => formatId(id, nameOf)).join(', '),
  prune: ({ prefixes }, nameOf) => prefixes.map((prefix) => nameOf(toHex(prefix))).join(', '),
  digest: ({ entries }, nameOf) => entries.map((entry) => formatId(entry, nameOf)).join(', '),
  'digest-reply': ({ prefixes }, nameOf) => prefixes.map((prefix) => nameOf(toHex(prefix))).join(', '),
  join: ({ address, steps }) => `of ${address}, ${pluralize(steps, 'step')} left`,
  branch: ({ role }) => role,
  live: ({ reader, bundle }, nameOf) => `for ${nameOf(toHex(reader))}: ${formatBytes(bundle.bytes, nameOf)}`,
  question: ({ asker, number }, nameOf) => `${number} of ${nameOf(toHex(asker))}`,
  answer: ({ asker, number, origin }, nameOf) => `of ${nameOf(toHex(origin))} to ${number} of ${nameOf(toHex(asker))}`,
  runs: ({ runs }, nameOf) => runs.map((run) => formatId(run, nameOf)).join(', '),
  'receipt-request': ({ sequences }) => sequences.join(', '),
  receipt: ({ sequences }) => sequences.join(', '),
};

export const eventTypes = Object.keys(eventFormats);
/** Duplicates are shown only on request. */
export const defaultEventTypes = eventTypes.filter((type) => type !== 'duplicate-received');
export const messageTypes = Object.keys(messageFormats);

export function formatEvent(event: EngineEvent, nameOf: NameOf): string {
  const format = eventFormats[event.type] as ((item: EngineEvent, nameOf: NameOf) => string) | undefined;
  return `${event.type} ${format?.(event, nameOf) ?? ''}`.trimEnd();
}

export function formatMessage(bytes: Uint8Array, nameOf: NameOf): string {
  const message = decodeMessage(bytes);
  if (message === null) return 'malformed message';
  const format = messageFormats[message.type] as (item: Message, nameOf: NameOf) => string;
  return `${message.type} ${format(message, nameOf)}`.trimEnd();
}

export function formatMerged({ bundle, path, via, hops, ageMs }: Merged, nameOf: NameOf): string {
  if (via === null) return `${formatBundle(bundle, nameOf)}, own`;
  return `${formatBundle(bundle, nameOf)}, ${path} from ${nameOf(via)}, ${pluralize(hops, 'hop')}, ${Math.floor(ageMs)} ms old`;
}

/** `b 1/4 = 7`: origin, incarnation, sequence and the value of the sample. */
function formatBundle({ origin, incarnation, sequence, records }: Bundle, nameOf: NameOf): string {
  const contents = records.map(({ kind, payload }) => {
    if (kind === kinds.farewell) return ' farewell';
    const multiple = kind === kinds.sample ? decodeSample(payload)?.multiples[0] : undefined;
    return multiple === undefined ? '' : ` = ${multiple / multiplesPerUnit}`;
  });
  return `${nameOf(origin)} ${incarnation}/${sequence}${contents.join('')}`;
}

function formatBytes(bytes: Uint8Array, nameOf: NameOf): string {
  const decoding = decodeBundle(bytes);
  return decoding.ok ? formatBundle(decoding.value, nameOf) : decoding.reason;
}

function formatId({ prefix, incarnation, sequence }: BundleId, nameOf: NameOf): string {
  return `${nameOf(toHex(prefix))} ${incarnation}/${sequence}`;
}

function pluralize(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
