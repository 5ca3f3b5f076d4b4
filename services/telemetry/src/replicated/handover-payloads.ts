/**
 * The payloads with which a node fetches a peer's copy of a state, page by page (PROTOCOL 7.13).
 *
 * @clause 7.13 Fetching a state
 * Every node derives the past of sites and workloads from the records that it sees. A node that is new or was away
 * fetches that past from its peers:
 *
 *     question  = u8 type (3) | text name of a state (at most 64 bytes) | varint page (0 to 15)
 *     answer    = u8 status (as in 7.12) | for 0: u8 settled | u8 count of pages (1 to 16) | at most 32,000 bytes
 *
 * The pages together are the JSON of the state, compressed as in RFC 1950. A node asks up to 6 peers 2 s, 22 s and 142
 * s after it has gone from no peer to one, each with a question of its own, which no peer relays (7.9). It takes up to
 * 3 copies, and only settled copies if there is one. A copy is _settled_ unless its node is in its first run, and has
 * neither taken a settled copy nor asked three times. The node adopts an entry that two copies have, or the only copy.
 * The name of a state that belongs to one Kubernetes cluster ends with a space and that cluster's scope.
 *
 * A node also asks after a stall of 30 s. After a restart or such a stall, it evaluates nothing until its first
 * question about the state `incidents` has ended, for at most 15 s, and only until it finds itself cut off. One copy of
 * that state suffices for the end of a known incident, and for a time in which the node and its other peers were away.
 * The state `recent-values` takes the median of the copies.
 *
 * For the uptimes and the timelines of sites, a node takes up to 6 copies. It also asks for these two states 2 s, 22 s
 * and 142 s after a failed member has returned with the same incarnation. One copy then fills only time in which the
 * node knew the site, and which nobody else has observed. Observed time changes only if two copies agree, or the only
 * copy in a network of two nodes (`services/monitor/src/traffic/checks/slot-merge.ts`).
 */
import { deflateSync, inflateSync } from 'node:zlib';
import { codecOf, field } from '../records/fields.ts';

export const copyLimits = { pageBytes: 32_000, pages: 16 } as const;

export interface PageQuestion {
  /** The name of the state's file. */
  readonly name: string;
  readonly page: number;
}

export interface Page {
  /** False while the peer is new, and may itself still lack the past. */
  readonly isSettled: boolean;
  readonly pageCount: number;
  readonly bytes: Uint8Array;
}

const questionType = 3;
const statuses = { answered: 0, noStore: 2 } as const;
const questionCodec = codecOf(
  field.object<PageQuestion>({ name: field.text(64), page: field.integer(copyLimits.pages - 1) }),
);

export const noCopyAnswer: Uint8Array = Uint8Array.of(statuses.noStore);

export function encodePageQuestion(question: PageQuestion): Uint8Array {
  return Uint8Array.of(questionType, ...questionCodec.encode(question));
}

/** Returns null for a question of another type. */
export function decodePageQuestion(payload: Uint8Array): PageQuestion | null {
  return payload[0] === questionType ? questionCodec.decode(payload.subarray(1)) : null;
}

/** Returns the answer for each page of a text, or null if the compressed text exceeds the limit. */
export function encodePages(text: string, isSettled: boolean): Uint8Array[] | null {
  const { pageBytes, pages } = copyLimits;
  const bytes = deflateSync(text);
  const pageCount = Math.ceil(bytes.length / pageBytes);
  if (pageCount > pages) return null;
  const header = Uint8Array.of(statuses.answered, Number(isSettled), pageCount);
  return Array.from({ length: pageCount }, (_, page) =>
    Buffer.concat([header, bytes.subarray(page * pageBytes, (page + 1) * pageBytes)]),
  );
}

/** Returns null for a refusal. */
export function decodePage(payload: Uint8Array): Page | null {
  const [status, isSettled, pageCount = 0] = payload;
  if (status !== statuses.answered || pageCount === 0 || pageCount > copyLimits.pages) return null;
  return { isSettled: isSettled === 1, pageCount, bytes: payload.subarray(3) };
}

/** @throws Error if a page is lacking or belongs to another copy, or if the text is longer than `maxBytes` */
export function textOfPages(pages: readonly Page[], maxBytes: number): string {
  return inflateSync(Buffer.concat(pages.map(({ bytes }) => bytes)), { maxOutputLength: maxBytes }).toString();
}
