/** The payloads with which a node fetches a peer's copy of a state, page by page (PROTOCOL 7.13). */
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
