import type { ApiRoute } from '@starling/contract';
import { asOf, nodeId, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';
import { monitorPaths } from '../paths.ts';
import { muteSchema, ruleSettingSchema } from '../policy-edits.ts';

const policyResponse = object(
  {
    asOf,
    source: {
      type: 'string',
      enum: ['none', 'signed', 'file'],
      description: 'Where the policy in force on the answering node comes from',
    },
    version: { type: ['string', 'null'], description: 'Digest of the text of the policy in force' },
    received: {
      type: ['string', 'null'],
      description: 'Version of the newest policy, even if it could not be applied',
    },
    text: { type: ['string', 'null'], description: 'The policy in force, with its comments' },
    error: { type: ['string', 'null'], description: 'What the answering node cannot read in the newest policy' },
    entry: { type: ['string', 'null'], description: 'The signed policy, base64url (spec/records.md 4.21)' },
    appliedBy: { type: 'integer', description: 'Number of nodes that apply the whole of the newest policy' },
    pending: {
      type: 'array',
      description: 'The other nodes, without the nodes that left',
      items: object({
        id: nodeId,
        name: { type: 'string' },
        reason: { type: 'string', enum: ['absent', 'unconfirmed', 'other-file', 'error'] },
        error: { type: ['string', 'null'], description: 'What that node cannot read' },
      }),
    },
    origin: {
      type: 'string',
      enum: ['operator', 'file', 'helm'],
      description:
        'Where a change must be made: with an operator key, in the file of STARLING_POLICY, or in the chart values',
    },
    installation: {
      type: 'string',
      description: 'How the answering node is installed: `host`, `compose`, `kubernetes` or `demo`',
    },
    helmRelease: { type: 'string', description: 'The Helm release of the answering node, as `namespace/name`' },
    mutes: {
      type: 'array',
      items: muteSchema,
      description: 'The mutes in force',
    },
    rules: {
      type: 'array',
      items: ruleSettingSchema,
      description: 'The rules of the policy, and the default rules with a threshold',
    },
    references: {
      type: 'array',
      description: 'The entries of the policy that name one of its checks or rules. Absent if none',
      items: object({
        from: { type: 'string', description: 'Such as `check shop` or `route ops`' },
        to: { type: 'string', description: 'Such as `check database`' },
        isNeed: {
          type: 'boolean',
          description: 'True for an item of `needs`, which is removed together with its check',
        },
      }),
    },
    lapsedSince: {
      type: 'string',
      description:
        'Since when the answering node lacks the operator key that signed `entry`. Absent while it has the key',
    },
    lost: {
      type: 'array',
      description:
        'Policies that the answering node had, and that an edit replaced unseen, the newest first. Absent if none',
      items: object({
        version: { type: 'string' },
        since: { type: 'string', description: 'When the policy was replaced' },
        text: { type: 'string' },
      }),
    },
  },
  ['helmRelease', 'references', 'lapsedSince', 'lost'],
);

export type PolicyResponse = FromSchema<typeof policyResponse>;

export const getPolicy = {
  method: 'GET',
  path: monitorPaths.policy,
  summary: 'The policy in force, and which nodes apply it',
  response: policyResponse,
} as const satisfies ApiRoute;

export const applyPolicy = {
  method: 'POST',
  path: monitorPaths.policy,
  summary: 'Spread a policy that an operator key has signed',
  query: {
    entry: { type: 'string', description: 'The signed policy, base64url (spec/records.md 4.21)' },
    replaces: {
      type: 'string',
      description: 'The request fails unless `received` is still this version. Empty for the first policy',
    },
  },
  required: ['entry'],
  isSigned: true,
  savedFiles: ['policy.json'],
  response: policyResponse,
} as const satisfies ApiRoute;
