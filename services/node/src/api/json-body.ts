/** Writes the JSON of a response piece by piece, so that a large one neither blocks the node nor is in memory as a whole. */
import { Readable } from 'node:stream';
import { chunksInSlices } from '@starling/runtime';

/**
 * A response whose lists may be produced while they are written. A field may also be a function, which is called once the
 * fields before it are written.
 */
export type LazyBody<Body> = {
  readonly [Field in keyof Body]: NonNullable<Body[Field]> extends readonly (infer Item)[]
    ? Iterable<Item | undefined>
    : Body[Field] | (() => Body[Field]);
};

/** Characters. A response that is shorter shows a single moment, and has a `Content-Length`. */
const maxWholeLength = 131_072;
/** Characters in each chunk of a longer response. Larger chunks survive the young generation, and inflate the heap. */
export const chunkLength = 16_384;

export function jsonBody(body: object): string | Readable {
  const pieces = jsonPieces(body);
  let start = '';
  while (start.length < maxWholeLength) {
    const { done, value } = pieces.next();
    if (done === true) return start;
    if (value === '') break;
    start += value;
  }
  const stream = Readable.from(chunksInSlices(pieces, chunkLength), { objectMode: false });
  stream.unshift(start);
  return stream;
}

/** A list may contain undefined, which gives an empty piece: there the writer may return to the event loop. */
export function* jsonPieces(body: object): Generator<string, void> {
  let separator = '';
  yield '{';
  for (const [name, field] of Object.entries(body)) {
    const value: unknown = typeof field === 'function' ? field() : field;
    if (value === undefined) continue;
    yield `${separator}${JSON.stringify(name)}:`;
    separator = ',';
    if (isList(value)) yield* piecesOfList(value);
    else yield JSON.stringify(value);
  }
  yield '}';
}

function* piecesOfList(items: Iterable<unknown>): Generator<string> {
  let separator = '';
  yield '[';
  for (const item of items) {
    yield item === undefined ? '' : separator + JSON.stringify(item);
    if (item !== undefined) separator = ',';
  }
  yield ']';
}

function isList(value: unknown): value is Iterable<unknown> {
  return typeof value === 'object' && value !== null && Symbol.iterator in value;
}
