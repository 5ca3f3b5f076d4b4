/** Parses and validates the messages of the stream. */
import { compileValidator, parseJson, schemas, type StreamMessage } from '@starling/contract';
import { maxNodes } from '../domain/network-view.ts';

/** `unknown`: a message type of a later version, to be ignored. `malformed`: an update is lost, so a new snapshot is needed. */
export type ParsedMessage =
  | { readonly verdict: 'message'; readonly message: StreamMessage }
  | { readonly verdict: 'unknown' }
  | { readonly verdict: 'malformed' };

export type StreamSchemas = Readonly<Record<StreamMessage['type'], Parameters<typeof compileValidator>[0]>>;

const baseSchemas: StreamSchemas = {
  snapshot: schemas.snapshotMessage,
  changes: schemas.changesMessage,
  upstream: schemas.upstreamMessage,
  targets: schemas.targetsMessage,
  fallback: schemas.fallbackMessage,
  disagreement: schemas.disagreementMessage,
};

const isEvent = compileValidator(schemas.timelineEvent);
const malformed: ParsedMessage = { verdict: 'malformed' };

export type MessageReader = (text: unknown) => ParsedMessage;

export function createMessageReader(extended: Partial<StreamSchemas> = {}): MessageReader {
  const validators = new Map(
    Object.entries({ ...baseSchemas, ...extended }).map(([type, schema]) => [type, compileValidator(schema)]),
  );
  return (text) => readMessage(text, validators);
}

function readMessage(text: unknown, validators: ReadonlyMap<string, (value: unknown) => boolean>): ParsedMessage {
  const value = typeof text === 'string' ? parseJson(text) : null;
  if (typeof value !== 'object' || value === null || !('type' in value) || typeof value.type !== 'string')
    return malformed;
  const isValid = validators.get(value.type);
  if (isValid === undefined) return { verdict: 'unknown' };
  // A later version may have new types of events: leave them out and use the rest of the message.
  const known =
    'events' in value && Array.isArray(value.events) ? { ...value, events: value.events.filter(isEvent) } : value;
  if (!isValid(known)) return malformed;
  const message = known as StreamMessage;
  return message.type === 'snapshot' && message.nodes.length > maxNodes ? malformed : { verdict: 'message', message };
}
