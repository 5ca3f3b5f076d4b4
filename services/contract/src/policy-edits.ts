/** The edits of the policy that the web UI can ask for, and the messages between the gateway and the policy editor. */
import type { FromSchema } from 'json-schema-to-ts';
import { object } from './object-schema.js';

export const muteSchema = object(
  {
    name: { type: 'string' },
    rule: { type: 'array', items: { type: 'string' }, description: 'Causes, or findings such as `check-slow:shop`' },
    machine: { type: 'string', description: 'Name of the only node whose findings are muted' },
    on: {
      type: 'object',
      additionalProperties: { type: 'array', items: { type: 'string' } },
      description: 'Patterns for the labels of the nodes',
    },
    severity: { type: 'string', enum: ['warning'], description: 'Present if critical findings are not muted' },
    reason: { type: 'string' },
  },
  ['machine', 'on', 'severity', 'reason'],
);

export type Mute = FromSchema<typeof muteSchema>;

const threshold = { type: ['number', 'string'] } as const;
const patterns = { type: 'object', additionalProperties: { type: 'array', items: { type: 'string' } } } as const;

/** The fields of a rule that the web UI and `starling rules set` can write. */
export const ruleFieldsSchema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    metric: { type: 'string' },
    where: patterns,
    on: patterns,
    above: threshold,
    below: threshold,
    critical: threshold,
    over: { type: 'string' },
    optional: { type: 'boolean' },
    text: { type: 'string' },
  },
} as const;

export type RuleFields = Readonly<FromSchema<typeof ruleFieldsSchema>>;

export type PolicyEdit =
  | { readonly action: 'mute'; readonly mute: Mute }
  | { readonly action: 'unmute'; readonly name: string }
  /** `fields` has all fields of the check for printed instructions. The policy editor takes only the URL. */
  | { readonly action: 'add-check'; readonly name: string; readonly url: string; readonly fields?: object }
  | { readonly action: 'remove-check'; readonly name: string }
  /** Adds an entry to the section `rules`, or replaces these fields of its entry. */
  | { readonly action: 'set-rule'; readonly name: string; readonly fields: RuleFields }
  | { readonly action: 'remove-rule'; readonly name: string };

export interface EditorRequest {
  /** A `PolicyEdit` as JSON, which the editor validates. */
  readonly edit: string;
  /** The fields of the node's answer to `GET /v1/policy`. */
  readonly source: string;
  readonly entry: string | null;
  readonly received: string | null;
}

/** `entry` is the signed policy, or null if the editor has changed the file that the nodes read. */
export type EditorResponse =
  { readonly ok: true; readonly entry: string | null } | { readonly ok: false; readonly reason: string };
