/** JSON Schemas of what the gateway itself sends. */
import { object } from '../object-schema.ts';
import { nodeId } from './node.ts';
import { peer } from './peers.ts';

/** Whether the gateway reaches the node that it shows. */
export const upstreamStatus = object({
  state: { type: 'string', enum: ['connecting', 'up', 'unreachable'] },
  since: { type: 'string', format: 'date-time' },
  detail: { type: ['string', 'null'], description: 'Why the node is unreachable and how to fix it' },
});

/** Another target that is shown by default, because the designated one does not answer. */
export const fallback = object({
  designated: { type: 'string', description: 'Name of the designated target' },
  shown: { type: 'string', description: 'Name of the target that is shown instead' },
  since: { type: 'string', format: 'date-time', description: 'Since when the designated target has not answered' },
  answersAgain: { type: 'boolean', description: 'It answers again, and is shown as soon as it has done so for 30 s' },
});
const currentFallback = {
  anyOf: [fallback, { type: 'null' }],
  description: 'Null while the designated target is shown by default',
} as const;

/** Gateway only: the designated node, the nodes that can be shown, and whether the designated node is reachable. */
export const gatewayStatus = object(
  {
    designated: {
      type: 'string',
      description: 'Name of the requested target (parameter `target`); by default the designated one',
    },
    targets: {
      type: 'array',
      items: object({ name: { type: 'string' } }),
      maxItems: 128,
      description: 'The nodes whose view can be shown',
    },
    upstream: upstreamStatus,
    fallback: currentFallback,
    hint: { type: 'string', description: 'A line for the page (STARLING_GATEWAY_HINT); absent if there is none' },
    warning: { type: 'string', description: 'A line that the page always shows (STARLING_GATEWAY_WARNING)' },
  },
  ['hint', 'warning'],
);

/** Gateway only. */
export const connectionsResponse = object({
  nodes: {
    type: 'array',
    items: object({ id: nodeId, name: { type: 'string' }, peers: { type: 'array', items: peer } }),
    description: 'The targets that answered, of at most 32 that were asked',
  },
});

/** Gateway to browser, between the messages of the node: the connection to the node changed. */
export const upstreamMessage = object({ type: { const: 'upstream' }, upstream: upstreamStatus });

/** Gateway to browser: the list of targets changed. */
export const targetsMessage = object({ type: { const: 'targets' }, targets: gatewayStatus.properties.targets });

/** Gateway to browser, if it did not select a target: another one is shown, or the designated one again. */
export const fallbackMessage = object({ type: { const: 'fallback' }, fallback: currentFallback });

const comparedState = { type: 'string', enum: ['alive', 'suspect', 'failed', 'left', 'unknown'] } as const;

/** Two targets have different views: one sees nodes as alive or suspect that the other does not. */
export const disagreement = object(
  {
    shown: { type: 'string', description: 'Name of the target that is shown by default' },
    other: { type: 'string', description: 'Name of the target with another view' },
    since: { type: 'string', format: 'date-time' },
    total: { type: 'integer', description: 'Number of nodes about which they disagree' },
    differences: {
      type: 'array',
      items: object({
        shownState: comparedState,
        otherState: comparedState,
        count: { type: 'integer' },
        names: { type: 'array', items: { type: 'string' }, maxItems: 5 },
      }),
      description: 'The nodes by their states in the two views',
    },
    sides: {
      type: 'array',
      items: object({
        name: { type: 'string', description: 'Name of a target on this side' },
        reporting: {
          type: 'array',
          items: nodeId,
          description: 'The nodes that report on this side, but not on all sides',
        },
      }),
      description:
        'One entry for each different view, at most four. The first entry is the view that is shown by default',
    },
  },
  ['sides'],
);

/** Gateway only. */
export const disagreementResponse = object({
  disagreement: { anyOf: [disagreement, { type: 'null' }], description: 'Null while the targets that answer agree' },
});

/** Gateway to browser: null when all views agree again. */
export const disagreementMessage = object({
  type: { const: 'disagreement' },
  disagreement: { anyOf: [disagreement, { type: 'null' }] },
});

/** Gateway only: the trusted roots, against which the browser verifies credentials. */
export const trustResponse = object({
  roots: { type: 'array', items: object({ fingerprint: { type: 'string' }, pem: { type: 'string' } }) },
});
