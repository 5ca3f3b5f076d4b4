/** Parses and validates the messages of the stream. */
import { compileValidator, parseJson, type StreamMessage } from '@starling/contract';
import { monitorSchemas } from '@starling/monitor/api';
import { maxNodes } from '../domain/network-view.ts';

/** `unknown`: a message type of a later version, to be ignored. `malformed`: an update is lost, so a new snapshot is needed. */
export type ParsedMessage =
  | { readonly verdict: 'message'; readonly message: StreamMessage }
  | { readonly verdict: 'unknown' }
  | { readonly verdict: 'malformed' };

const validators = {
  snapshot: compileValidator(monitorSchemas.snapshotMessage),
  changes: compileValidator(monitorSchemas.changesMessage),
  upstream: compileValidator(monitorSchemas.upstreamMessage),
  targets: compileValidator(monitorSchemas.targetsMessage),
  fallback: compileValidator(monitorSchemas.fallbackMessage),
  disagreement: compileValidator(monitorSchemas.disagreementMessage),
} as const;

const isEvent = compileValidator(monitorSchemas.timelineEvent);
const malformed: ParsedMessage = { verdict: 'malformed' };

export function readMessage(text: unknown): ParsedMessage {
  const value = typeof text === 'string' ? parseJson(text) : null;
  if (typeof value !== 'object' || value === null || !('type' in value) || typeof value.type !== 'string')
    return malformed;
  if (!Object.hasOwn(validators, value.type)) return { verdict: 'unknown' };
  // A later version may have new types of events: leave them out and use the rest of the message.
  const known =
    'events' in value && Array.isArray(value.events) ? { ...value, events: value.events.filter(isEvent) } : value;
  if (!validators[value.type as keyof typeof validators](known)) return malformed;
  const message = known as StreamMessage;
  return message.type === 'snapshot' && message.nodes.length > maxNodes ? malformed : { verdict: 'message', message };
}
