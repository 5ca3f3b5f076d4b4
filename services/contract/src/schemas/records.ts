/** The records of one node: signed, and decoded. */
import { object } from '../object-schema.ts';
import { asOf } from './network.ts';
import { nodeId } from './node.ts';

export const signedBundle = object({
  bytes: { type: 'string', description: 'base64' },
  incarnation: { type: 'integer' },
  sequence: { type: 'integer' },
  kinds: { type: 'array', items: { type: 'integer' }, description: 'Of the records in it' },
  ageSeconds: { type: 'number', description: 'Time since its publication, as the gossip has counted it; not signed' },
});

/** Lets a third party verify the records of a node without trusting the node that answers. */
export const recordResponse = object({
  asOf,
  id: nodeId,
  cluster: { type: 'string' },
  bundles: {
    type: 'array',
    description: 'The current bundles, newest first, exactly as signed (spec/PROTOCOL.md section 4)',
    items: signedBundle,
  },
  credential: { type: 'string', description: 'base64 (spec/PROTOCOL.md section 3)' },
  equivocation: {
    anyOf: [{ type: 'null' }, object({ first: { type: 'string' }, second: { type: 'string' } })],
    description: 'Two conflicting bundles, base64, that prove the equivocation',
  },
});

export const decodedRecordResponse = object({
  asOf,
  id: nodeId,
  kind: { type: 'string', description: 'Name of the kind' },
  state: {
    type: 'string',
    enum: ['readable', 'unreadable', 'absent'],
    description: '`absent`: the node has published no record of this kind since it started',
  },
  value: { description: 'The content, in the form of its kind; null unless it is readable' },
});
